package synod.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/** Sessions with TLS, each with a znode of its own. One thread sends a window of requests on each, and reads the replies in turn. */
public final class TlsClients implements AutoCloseable {
    public static final int CONNECTIONS = 12;
    public static final int WINDOW = 21;

    private static final int SESSION_MILLIS = 30_000;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final Bytes VALUE = Bytes.wrap(new byte[100]);

    private final List<Session> sessions = new ArrayList<>();

    /** Opens the sessions, and creates their znodes. */
    public void connect(SSLContext context, List<InetSocketAddress> servers) throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            InetSocketAddress server = servers.get(i % servers.size());
            Session session =
                    new Session(context.getSocketFactory().createSocket(server.getAddress(), server.getPort()), i);
            sessions.add(session);
            session.open();
        }
    }

    /** Sends setData or getData for this time, and returns the number of replies. */
    public long run(boolean writes, long millis) throws IOException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (Session session : sessions) {
            session.sendWindow(writes);
        }
        long replies = 0;
        for (int turn = 0; System.nanoTime() - end < 0; turn = (turn + 1) % sessions.size()) {
            sessions.get(turn).awaitReplies();
            sessions.get(turn).sendWindow(writes);
            replies += WINDOW;
        }
        for (Session session : sessions) {
            session.awaitReplies();
        }
        return replies;
    }

    @Override
    public void close() throws IOException {
        for (Session session : sessions) {
            session.socket.close();
        }
    }

    private static final class Session {
        private final Socket socket;
        private final ReadableByteChannel channel;
        private final Bytes path;
        private final ReplyStream in = new ReplyStream(BUFFER_BYTES);
        private final ByteWriter out = new ByteWriter(BUFFER_BYTES);
        private int lastSent;
        private int lastAnswered;

        Session(Socket socket, int number) throws IOException {
            this.socket = socket;
            this.channel = Channels.newChannel(socket.getInputStream());
            this.path = Bytes.wrap(("/tls" + number).getBytes(StandardCharsets.US_ASCII));
        }

        void open() throws IOException {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(SESSION_MILLIS);
            RequestEncoder.connect(out, LoadConnection.newSession(SESSION_MILLIS));
            flush();
            ConnectReply reply = in.nextConnect();
            for (; reply == null; reply = in.nextConnect()) {
                in.fill(channel);
            }
            if (!reply.isGranted()) {
                throw new IOException("the server refused a new session");
            }
            Request create = new Request.Create(path, VALUE, Acl.OPEN, CreateMode.PERSISTENT, false);
            RequestEncoder.encode(out, ++lastSent, new ClientRequest.Write(create));
            flush();
            awaitReplies();
        }

        void sendWindow(boolean writes) throws IOException {
            for (int i = 0; i < WINDOW; i++) {
                if (writes) {
                    RequestEncoder.writeSetData(out, ++lastSent, path, VALUE);
                } else {
                    RequestEncoder.writeGetData(out, ++lastSent, path, false);
                }
            }
            flush();
        }

        private void flush() throws IOException {
            socket.getOutputStream().write(out.array(), 0, out.length());
            out.reset();
        }

        void awaitReplies() throws IOException {
            while (lastAnswered < lastSent) {
                ReplyDecoder reply = in.next();
                if (reply == null) {
                    in.fill(channel);
                } else if (reply.xid() != ++lastAnswered || reply.error() != 0) {
                    throw new IOException("xid " + lastAnswered + " was answered with xid " + reply.xid()
                            + " and error " + reply.error());
                }
            }
        }
    }
}
