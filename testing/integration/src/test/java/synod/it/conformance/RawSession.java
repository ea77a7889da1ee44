package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;
import synod.it.cluster.RawClient;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;

/**
 * Session on one connection that encodes its requests itself. It keeps the events of its watches until the test takes
 * them.
 */
final class RawSession implements AutoCloseable {
    /** Usual session timeout. It is long, because no thread sends pings. */
    static final int TIMEOUT_MILLIS = Cluster.SESSION_MILLIS;

    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;

    private final RawClient client;
    private final ConnectResponse session;
    private final List<WatchEvent> events = new ArrayList<>();
    private int sent;
    private int answered;

    /** Event of a watch, with the zxid of its header. */
    record WatchEvent(EventType type, String path, long zxid) {
        @Override
        public String toString() {
            return type + " " + path;
        }
    }

    /** Reply to a request. */
    record Reply(RawClient.Frame frame) {
        Code code() {
            return Objects.requireNonNull(
                    Code.get(frame.header().getErr()),
                    () -> "no client knows code " + frame.header().getErr());
        }

        long zxid() {
            return frame.header().getZxid();
        }

        /** Requires a reply without an error. */
        Reply ok() {
            return is(Code.OK);
        }

        /** Requires a reply with this code. */
        Reply is(Code code) {
            assertThat(code()).isEqualTo(code);
            return this;
        }

        <R extends Record> R read(R record) throws IOException {
            return ok().frame.read(record);
        }

        /** Returns the path in the reply to a create request. */
        String path() throws IOException {
            return read(new CreateResponse()).getPath();
        }

        /** Returns the result of each operation of a multi. */
        List<OpResult> results() throws IOException {
            return read(new MultiResponse()).getResultList();
        }

        /** Returns the error code of each operation of a multi. */
        List<Integer> codes() throws IOException {
            return results().stream()
                    .map(result -> result instanceof OpResult.ErrorResult error ? error.getErr() : 0)
                    .toList();
        }
    }

    private RawSession(ServerProcess server, int timeoutMillis, long id, byte[] password) throws IOException {
        client = new RawClient(server);
        session = client.handshake(timeoutMillis, id, password);
        assertThat(session.getTimeOut()).as("a session").isPositive();
    }

    /** Opens a new session. */
    static RawSession open(ServerProcess server, int timeoutMillis) throws IOException {
        return new RawSession(server, timeoutMillis, 0, new byte[16]);
    }

    /** Reconnects to this session on a new connection. The server then closes the old one. */
    RawSession moveTo(ServerProcess server) throws IOException {
        return new RawSession(server, session.getTimeOut(), session.getSessionId(), session.getPasswd());
    }

    /** Takes over the session of a client. The client loses its connection and then reconnects. */
    static RawSession takeOver(ServerProcess server, ZooKeeper client) throws IOException {
        return new RawSession(server, client.getSessionTimeout(), client.getSessionId(), client.getSessionPasswd());
    }

    long sessionId() {
        return session.getSessionId();
    }

    /** Sends a request without waiting for its reply. */
    void send(int type, Record... body) throws IOException {
        client.send(++sent, type, body);
    }

    /** Receives the reply to the earliest request without one. Keeps the events that arrive before it. */
    Reply receive() throws IOException {
        RawClient.Frame frame = receive(++answered);
        assertThat(frame.header().getXid()).as("replies arrive in order").isEqualTo(answered);
        return new Reply(frame);
    }

    /** Sends a request and waits for its reply. */
    Reply call(int type, Record... body) throws IOException {
        send(type, body);
        return receive();
    }

    private RawClient.Frame receive(int xid) throws IOException {
        RawClient.Frame frame = client.receive();
        while (frame.header().getXid() == EVENT_XID && xid != EVENT_XID) {
            WatcherEvent event = frame.read(new WatcherEvent());
            assertThat(event.getState()).isEqualTo(Watcher.Event.KeeperState.SyncConnected.getIntValue());
            assertThat(frame.header().getErr()).isZero();
            events.add(new WatchEvent(
                    EventType.fromInt(event.getType()),
                    event.getPath(),
                    frame.header().getZxid()));
            frame = client.receive();
        }
        return frame;
    }

    /** Takes the events that arrived before the last reply. */
    List<String> receivedEvents() {
        return takeEvents().stream().map(WatchEvent::toString).toList();
    }

    /** Takes the events of all earlier changes. A ping ensures that they have arrived. */
    List<String> events() throws IOException {
        ping();
        return receivedEvents();
    }

    /** Takes the events that arrived before the last reply, with their zxids. */
    List<WatchEvent> takeEvents() {
        List<WatchEvent> takeEvents = List.copyOf(events);
        events.clear();
        return takeEvents;
    }

    void ping() throws IOException {
        client.send(PING_XID, OpCode.ping);
        assertThat(receive(PING_XID).header().getXid()).isEqualTo(PING_XID);
    }

    Reply create(String path) throws IOException {
        return create(path, CreateMode.PERSISTENT, Ids.OPEN_ACL_UNSAFE);
    }

    Reply create(String path, CreateMode mode, @Nullable List<ACL> acl) throws IOException {
        return call(OpCode.create, new CreateRequest(path, new byte[0], acl, mode.toFlag()));
    }

    Reply delete(String path) throws IOException {
        return delete(path, -1);
    }

    Reply delete(String path, int version) throws IOException {
        return call(OpCode.delete, new DeleteRequest(path, version));
    }

    Reply set(String path, String data) throws IOException {
        return set(path, data, -1);
    }

    Reply set(String path, String data, int version) throws IOException {
        return call(OpCode.setData, new SetDataRequest(path, data.getBytes(StandardCharsets.UTF_8), version));
    }

    Reply setAcl(String path, @Nullable List<ACL> acl) throws IOException {
        return call(OpCode.setACL, new SetACLRequest(path, acl, -1));
    }

    Reply acl(String path) throws IOException {
        return call(OpCode.getACL, new GetACLRequest(path));
    }

    Reply exists(String path, boolean watch) throws IOException {
        return call(OpCode.exists, new ExistsRequest(path, watch));
    }

    boolean isThere(String path) throws IOException {
        return exists(path, false).code() == Code.OK;
    }

    Stat stat(String path) throws IOException {
        return exists(path, false).read(new ExistsResponse()).getStat();
    }

    Reply get(String path, boolean watch) throws IOException {
        return call(OpCode.getData, new GetDataRequest(path, watch));
    }

    String data(String path) throws IOException {
        return new String(get(path, false).read(new GetDataResponse()).getData(), StandardCharsets.UTF_8);
    }

    Reply children(String path, boolean watch) throws IOException {
        return call(OpCode.getChildren, new GetChildrenRequest(path, watch));
    }

    List<String> names(String path) throws IOException {
        return children(path, false).read(new GetChildrenResponse()).getChildren();
    }

    Reply addWatch(String path, AddWatchMode mode) throws IOException {
        return call(OpCode.addWatch, new AddWatchRequest(path, mode.getMode()));
    }

    Reply checkWatches(String path, Watcher.WatcherType type) throws IOException {
        return call(OpCode.checkWatches, new CheckWatchesRequest(path, type.getIntValue()));
    }

    Reply removeWatches(String path, Watcher.WatcherType type) throws IOException {
        return call(OpCode.removeWatches, new RemoveWatchesRequest(path, type.getIntValue()));
    }

    Reply auth(String scheme, String credentials) throws IOException {
        return call(OpCode.auth, new AuthPacket(0, scheme, credentials.getBytes(StandardCharsets.UTF_8)));
    }

    Reply multi(MultiBody.Part... parts) throws IOException {
        return call(OpCode.multi, new MultiBody(Arrays.asList(parts)));
    }

    Reply multiRead(MultiBody.Part... parts) throws IOException {
        return call(OpCode.multiRead, new MultiBody(Arrays.asList(parts)));
    }

    /** Returns the number of bytes that the server sends before it closes the connection. */
    int bytesUntilClosed() throws IOException {
        return client.bytesUntilClosed();
    }

    /** Closes the session and its connection. */
    void end() throws IOException {
        call(OpCode.closeSession).ok();
        assertThat(client.bytesUntilClosed()).isZero();
    }

    /** Closes only the connection. The session stays until it expires. */
    @Override
    public void close() throws IOException {
        client.disconnect();
    }
}
