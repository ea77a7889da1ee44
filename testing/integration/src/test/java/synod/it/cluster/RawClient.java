package synod.it.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import synod.kernel.Bytes;
import synod.testkit.ServerProcess;
import synod.testkit.Wire;

/** A {@link Wire} that encodes and decodes with Apache ZooKeeper's records, so that Synod's codec is not its own judge. */
public final class RawClient extends Wire {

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
        super(new Socket(InetAddress.getLoopbackAddress(), server.clientPort(), from, 0), 20_000);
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

    /** Closes the connection without a request to close the session. */
    public void disconnect() throws IOException {
        close();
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
