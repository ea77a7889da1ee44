package synod.bench.trial;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import synod.bench.load.LoadConnection;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/** Client that sends one request at a time and waits at most a second for each reply. */
final class BlockingClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int SESSION_MILLIS = 30_000;
    private static final int RECONFIG_MILLIS = 60_000;
    private static final int BUFFER_BYTES = 512;

    private final Socket socket = new Socket();
    private final ByteWriter out = new ByteWriter(BUFFER_BYTES);
    private final ReplyDecoder reply = new ReplyDecoder();
    private int xid;

    private BlockingClient() {}

    /**
     * Connects and opens a session.
     *
     * @throws IOException if the server does not grant a session in time
     */
    static BlockingClient open(InetSocketAddress server) throws IOException {
        BlockingClient client = new BlockingClient();
        try {
            client.socket.connect(server, TIMEOUT_MILLIS);
            client.socket.setSoTimeout(TIMEOUT_MILLIS);
            client.socket.setTcpNoDelay(true);
            RequestEncoder.connect(client.out, LoadConnection.newSession(SESSION_MILLIS));
            if (!ConnectReply.decode(client.exchange()).isGranted()) {
                throw new IOException("the server granted no session");
            }
            return client;
        } catch (MalformedBytesException e) {
            client.close();
            throw new IOException("cannot read the reply to a connect request: " + e.getMessage(), e);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** Reads a znode; returns the error code. */
    int getData(Bytes path) throws IOException {
        xid++;
        RequestEncoder.writeGetData(out, xid, path, false);
        return error();
    }

    /** Writes a znode; returns the error code. */
    int setData(Bytes path, Bytes data) throws IOException {
        xid++;
        RequestEncoder.writeSetData(out, xid, path, data);
        return error();
    }

    /**
     * Changes the members; returns the error code.
     *
     * @param members the lines of all servers, separated by commas
     */
    int reconfig(String members) throws IOException {
        socket.setSoTimeout(RECONFIG_MILLIS);
        xid++;
        RequestEncoder.encode(
                out,
                xid,
                new ClientRequest.Reconfig(null, null, Bytes.wrap(members.getBytes(StandardCharsets.UTF_8)), -1));
        return error();
    }

    /** Closes the connection but not the session, which expires later. */
    @Override
    public void close() throws IOException {
        socket.close();
    }

    private int error() throws IOException {
        try {
            reply.wrap(exchange());
        } catch (MalformedBytesException e) {
            throw new IOException("cannot read a reply: " + e.getMessage(), e);
        }
        if (reply.xid() != xid) {
            throw new IOException("the server answered xid " + reply.xid() + " instead of " + xid);
        }
        return reply.error();
    }

    private Bytes exchange() throws IOException {
        socket.getOutputStream().write(out.array(), 0, out.length());
        out.reset();
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return Bytes.wrap(frame);
    }
}
