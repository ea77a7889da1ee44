package synod.replica;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.tree.Identity;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.RequestHeader;

/** A client that uses the bytes of the client protocol. It runs the ensemble while it waits for an answer. */
final class TestClient {
    /** A reply with its decoded header. */
    record Answer(int xid, long zxid, int error, Bytes body) {}

    /** An event of a watch. */
    record Event(int type, String path) {}

    private static long lastConnection;

    final Ensemble ensemble;
    final Ensemble.Node node;
    final long connection = ++lastConnection;
    final ArrayDeque<Answer> answers = new ArrayDeque<>();
    final List<Event> events = new ArrayList<>();

    /** The zxid of each event. */
    final List<Long> eventZxids = new ArrayList<>();

    boolean closed;

    /** The maximum number of bytes that this client received at once. */
    int longestDelivery;

    boolean readable = true;

    /** True if the requests from now on have waited too long before they reach the server. */
    boolean isLate;

    private boolean hasOldForm;

    @Nullable
    CloseReason reason;

    /** The last answer to a ping. */
    @Nullable
    Answer pong;

    long session;
    Bytes password = Bytes.EMPTY;
    int timeoutMillis = -1;
    private boolean greeted;
    private int lastXid;

    private boolean onlyReads;

    /** True if the server has accepted this client as read-only. */
    boolean isReadOnly;

    /** The identities in the certificate of this client. */
    final List<Identity> proved;

    private long seenZxid;

    private TestClient(Ensemble ensemble, Ensemble.Node node, List<Identity> proved) {
        this.ensemble = ensemble;
        this.node = node;
        this.proved = proved;
    }

    /** Connects for a new session and waits for it. */
    static TestClient connect(Ensemble ensemble, Ensemble.Node node, int timeoutMillis) {
        return resume(ensemble, node, timeoutMillis, 0, Bytes.wrap(new byte[16]));
    }

    /** Connects with a certificate. */
    static TestClient connectAs(Ensemble ensemble, Ensemble.Node node, int timeoutMillis, List<Identity> proved) {
        return join(new TestClient(ensemble, node, proved), timeoutMillis, 0, Bytes.wrap(new byte[16]));
    }

    static TestClient resume(Ensemble ensemble, Ensemble.Node node, int timeoutMillis, long session, Bytes password) {
        return join(new TestClient(ensemble, node, List.of()), timeoutMillis, session, password);
    }

    /** Like {@link #resume}, for a client that accepts a read-only server. */
    static TestClient reader(Ensemble ensemble, Ensemble.Node node, int timeoutMillis, long session, Bytes password) {
        TestClient client = new TestClient(ensemble, node, List.of());
        client.onlyReads = true;
        return join(client, timeoutMillis, session, password);
    }

    private static TestClient join(TestClient client, int timeoutMillis, long session, Bytes password) {
        client.greet(timeoutMillis, session, password);
        client.ensemble.runUntil("connected", () -> client.greeted || client.closed);
        return client;
    }

    /** Sends a connect request, and does not wait for the answer. */
    static TestClient begin(Ensemble ensemble, Ensemble.Node node, int timeoutMillis, long session, Bytes password) {
        TestClient client = new TestClient(ensemble, node, List.of());
        client.greet(timeoutMillis, session, password);
        return client;
    }

    /** Sends the connect request of a client that has seen a zxid, and does not wait for the answer. */
    static TestClient beginAfter(Ensemble ensemble, Ensemble.Node node, long zxid, long session, Bytes password) {
        TestClient client = new TestClient(ensemble, node, List.of());
        client.seenZxid = zxid;
        client.greet(10_000, session, password);
        return client;
    }

    /** Connects without the flag for read-only servers, as the clients for Node.js and Go do. */
    static TestClient inOldForm(Ensemble ensemble, Ensemble.Node node, int timeoutMillis) {
        TestClient client = new TestClient(ensemble, node, List.of());
        client.hasOldForm = true;
        client.greet(timeoutMillis, 0, Bytes.EMPTY);
        ensemble.runUntil("connected", client::isConnected);
        return client;
    }

    boolean isConnected() {
        return greeted && !closed;
    }

    /** Connects as a client that accepts refusals. It does not mark its requests. */
    static TestClient withRefusals(Ensemble ensemble, Ensemble.Node node, int timeoutMillis) {
        TestClient client = new TestClient(ensemble, node, List.of());
        node.connect(client);
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(
                out, new ConnectRequest(0, 0, timeoutMillis, 0, Bytes.wrap(new byte[16]), false, true).withRefusals());
        node.frame(client, out.toBytes().slice(Integer.BYTES, out.length() - Integer.BYTES));
        ensemble.runUntil("connected", client::isConnected);
        return client;
    }

    private void greet(int timeoutMillis, long session, Bytes password) {
        TestClient client = this;
        client.node.connect(client);
        ByteWriter out = new ByteWriter(64);
        out.writeInt(0);
        out.writeLong(seenZxid);
        out.writeInt(timeoutMillis);
        out.writeLong(session);
        out.writeSized(password);
        if (!hasOldForm) {
            out.writeBoolean(client.onlyReads);
        }
        client.node.frame(client, out.toBytes());
    }

    /** Sends a request and returns its xid at once. */
    int send(int type, ByteWriter body) {
        int xid = type == OpCode.PING ? -2 : ++lastXid;
        ByteWriter out = new ByteWriter(64);
        out.writeInt(xid);
        out.writeInt(type);
        out.write(body.array(), 0, body.length());
        node.frame(this, out.toBytes());
        return xid;
    }

    Answer await() {
        ensemble.runUntil("answered", () -> !answers.isEmpty() || closed);
        if (answers.isEmpty()) {
            throw new AssertionError("closed: " + reason);
        }
        return answers.removeFirst();
    }

    Answer call(int type, ByteWriter body) {
        int xid = send(type, body);
        Answer answer = await();
        if (answer.xid != xid) {
            throw new AssertionError("answer to " + answer.xid + " instead of " + xid);
        }
        return answer;
    }

    Answer write(Request request) {
        ByteWriter frame = new ByteWriter(256);
        RequestEncoder.encode(frame, 1, new ClientRequest.Write(request));
        int bodyAt = Integer.BYTES + RequestHeader.LENGTH;
        ByteWriter body = new ByteWriter(256);
        body.write(frame.array(), bodyAt, frame.length() - bodyAt);
        return call(RequestEncoder.typeOf(request), body);
    }

    Answer create(String path, String data, int flags) {
        return call(OpCode.CREATE, createBody(path, data, flags));
    }

    /** Creates a znode that only the identities of this client may use. */
    Answer createOwn(String path) {
        ByteWriter body = new ByteWriter(64);
        text(body, path);
        text(body, "");
        body.writeInt(1);
        body.writeInt(31);
        text(body, "auth");
        text(body, "");
        body.writeInt(0);
        return call(OpCode.CREATE, body);
    }

    Answer auth(String scheme, String credentials) {
        return call(OpCode.AUTH, authBody(scheme, credentials));
    }

    static ByteWriter authBody(String scheme, String credentials) {
        ByteWriter body = new ByteWriter(64);
        body.writeInt(0);
        text(body, scheme);
        text(body, credentials);
        return body;
    }

    static ByteWriter createBody(String path, String data, int flags) {
        return createBody(path, data, flags, "world", "anyone");
    }

    /** Returns the body of a create whose ACL gives all rights to one identity. */
    static ByteWriter createBody(String path, String data, int flags, String scheme, String id) {
        ByteWriter body = new ByteWriter(64);
        text(body, path);
        text(body, data);
        body.writeInt(1);
        body.writeInt(31);
        text(body, scheme);
        text(body, id);
        body.writeInt(flags);
        return body;
    }

    Answer set(String path, String data, int version) {
        return call(OpCode.SET_DATA, setBody(path, data, version));
    }

    static ByteWriter setBody(String path, String data, int version) {
        ByteWriter body = new ByteWriter(64);
        text(body, path);
        text(body, data);
        body.writeInt(version);
        return body;
    }

    Answer get(String path, boolean watch) {
        return call(OpCode.GET_DATA, readBody(path, watch));
    }

    static ByteWriter readBody(String path, boolean watch) {
        ByteWriter body = new ByteWriter(64);
        text(body, path);
        body.writeBoolean(watch);
        return body;
    }

    Answer sync() {
        ByteWriter body = new ByteWriter(16);
        text(body, "/");
        return call(OpCode.SYNC, body);
    }

    /** Changes the members. */
    Answer reconfig(@Nullable String joining, @Nullable String leaving, @Nullable String members, long version) {
        return call(OpCode.RECONFIG, reconfigBody(joining, leaving, members, version));
    }

    static ByteWriter reconfigBody(
            @Nullable String joining, @Nullable String leaving, @Nullable String members, long version) {
        ByteWriter body = new ByteWriter(64);
        for (String argument : new @Nullable String[] {joining, leaving, members}) {
            if (argument == null) {
                body.writeInt(-1);
            } else {
                text(body, argument);
            }
        }
        body.writeLong(version);
        return body;
    }

    /** Adds a persistent watch. */
    Answer addWatch(String path, boolean recursive) {
        ByteWriter body = new ByteWriter(16);
        text(body, path);
        body.writeInt(recursive ? 1 : 0);
        return call(OpCode.ADD_WATCH, body);
    }

    /** Sets persistent watches again. The client has received all events up to {@code seen}. */
    Answer setWatches(long seen, List<String> persistent, List<String> recursive) {
        ByteWriter body = new ByteWriter(64);
        body.writeLong(seen);
        for (List<String> list :
                List.of(List.<String>of(), List.<String>of(), List.<String>of(), persistent, recursive)) {
            body.writeInt(list.size());
            list.forEach(path -> text(body, path));
        }
        return call(OpCode.SET_WATCHES2, body);
    }

    /** Returns the data in an answer to getData. */
    static String data(Answer answer) {
        try {
            return text(new ByteReader(answer.body).readSized());
        } catch (MalformedBytesException e) {
            throw new AssertionError(answer.toString(), e);
        }
    }

    void ping() {
        send(OpCode.PING, new ByteWriter(1));
    }

    void disconnect() {
        closed = true;
        node.disconnect(this);
    }

    void receive(byte[] buffer, int offset, int length) {
        longestDelivery = Math.max(longestDelivery, length);
        ByteReader in = new ByteReader(Bytes.copyOf(buffer, offset, length));
        try {
            while (in.remaining() > 0) {
                frame(in.readSized());
            }
        } catch (MalformedBytesException e) {
            throw new AssertionError("a client cannot read what it was sent", e);
        }
    }

    private void frame(Bytes frame) throws MalformedBytesException {
        ByteReader in = new ByteReader(frame);
        if (!greeted) {
            greeted = true;
            in.readInt();
            timeoutMillis = in.readInt();
            session = in.readLong();
            password = in.readSized();
            isReadOnly = !hasOldForm && in.readByte() != 0;
            return;
        }
        Answer answer = new Answer(in.readInt(), in.readLong(), in.readInt(), in.readBytes(in.remaining()));
        if (answer.xid == -1) {
            ByteReader event = new ByteReader(answer.body);
            int type = event.readInt();
            event.readInt();
            events.add(new Event(type, text(event.readSized())));
            eventZxids.add(answer.zxid);
        } else if (answer.xid != -2) {
            answers.addLast(answer);
        } else {
            pong = answer;
        }
    }

    private static String text(Bytes bytes) {
        return new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.UTF_8);
    }

    private static void text(ByteWriter out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes, 0, bytes.length);
    }
}
