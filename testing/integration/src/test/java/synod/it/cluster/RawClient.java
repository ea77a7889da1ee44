package synod.it.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import synod.kernel.Bytes;
import synod.testkit.ServerProcess;

/**
 * Client that sends single requests. It sends no pings and does not reconnect. It can also send invalid requests.
 */
public final class RawClient implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /**
     * A reply or an event.
     *
     * @param body the bytes after the header
     */
    public record Frame(ReplyHeader header, Bytes body) {
        /** Decodes the record at the start of the body. */
        public <R extends Record> R read(R record) throws IOException {
            record.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(body.toArray())), "record");
            return record;
        }
    }

    /** Opens a connection to a server and sends nothing. */
    public RawClient(ServerProcess server) throws IOException {
        this(server, InetAddress.getLoopbackAddress());
    }

    /** Opens a connection from another loopback address, so that the server sees another client. */
    public RawClient(ServerProcess server, InetAddress from) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort(), from, 0);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(20_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Requests a new session, or an existing one if {@code sessionId} is not 0. */
    public ConnectResponse handshake(int timeoutMillis, long sessionId, byte[] password) throws IOException {
        return handshake(new ConnectRequest(0, 0, timeoutMillis, sessionId, password, false));
    }

    /** Sends this connect request, and returns the response. */
    public ConnectResponse handshake(ConnectRequest request) throws IOException {
        sendFrame(bytes(request));
        ConnectResponse response = new ConnectResponse();
        response.deserialize(BinaryInputArchive.getArchive(new ByteArrayInputStream(receiveFrame())), "connect");
        return response;
    }

    /** Requests a new session. */
    public ConnectResponse handshake(int timeoutMillis) throws IOException {
        return handshake(timeoutMillis, 0, new byte[16]);
    }

    /** Sends a request and does not wait for the reply. */
    public void send(int xid, int type, Record... body) throws IOException {
        Record[] records = new Record[body.length + 1];
        records[0] = new RequestHeader(xid, type);
        System.arraycopy(body, 0, records, 1, body.length);
        sendFrame(bytes(records));
    }

    /** Sends bytes as a frame with their length. */
    public void sendFrame(byte[] body) throws IOException {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        DataOutputStream frame = new DataOutputStream(whole);
        frame.writeInt(body.length);
        frame.write(body);
        sendRaw(whole.toByteArray());
    }

    /** Sends bytes without a length. */
    public void sendRaw(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Waits for the next reply or event. */
    public Frame receive() throws IOException {
        ByteArrayInputStream rest = new ByteArrayInputStream(receiveFrame());
        ReplyHeader header = new ReplyHeader();
        header.deserialize(BinaryInputArchive.getArchive(rest), "header");
        return new Frame(header, Bytes.wrap(rest.readAllBytes()));
    }

    /** Sends a request, and returns the next reply or event. */
    public Frame call(int xid, int type, Record... body) throws IOException {
        send(xid, type, body);
        return receive();
    }

    /** Returns the next frame without its length. */
    public byte[] receiveFrame() throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    /** Waits until the server closes the connection. Returns the number of bytes that arrived before that. */
    public int bytesUntilClosed() throws IOException {
        int bytes = 0;
        try {
            while (in.read() >= 0) {
                bytes++;
            }
        } catch (EOFException | SocketException e) {
            // The socket is reset if the server had unread bytes.
            return bytes;
        }
        return bytes;
    }

    /** Closes the connection without a request to close the session. */
    public void disconnect() throws IOException {
        socket.close();
    }

    @Override
    public void close() throws IOException {
        disconnect();
    }

    /** Encodes records one after the other. */
    public static byte[] bytes(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        for (Record record : records) {
            record.serialize(archive, "record");
        }
        return bytes.toByteArray();
    }
}
