package synod.it.differential;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;
import synod.it.cluster.RawClient;
import synod.kernel.Bytes;
import synod.testkit.Product;
import synod.testkit.ServerProcess;

/** A session in a scene, with its connection. The session still exists when the server has closed the connection. */
final class SceneSession {
    private static final int EVENT_XID = -1;

    /** The xid of requests that wait for pending events. It is far from the xids of scenes. */
    private static final int MAX_SYNCS = 1_000;

    private static final int PROBE_XID = 1_700_000_000;

    private final Transcript transcript;
    private RawClient client;
    private ServerProcess server;
    private Action.Identity identity;
    private boolean isOpen = true;
    private int xid;

    /** Opens a new session. */
    SceneSession(ServerProcess server, Transcript transcript, String name) throws IOException {
        this.transcript = transcript;
        this.server = server;
        this.client = new RawClient(server);
        ConnectResponse response = client.handshake(10_000);
        this.identity = new Action.Identity(response.getSessionId(), Bytes.wrap(response.getPasswd()), 0);
        transcript.call(identity.id(), name);
    }

    Action.Identity identity() {
        return identity;
    }

    boolean isOpen() {
        return isOpen;
    }

    RawClient client() {
        return client;
    }

    /** Replaces the connection by a new one that the server has accepted. */
    void take(RawClient fresh, ServerProcess at, Action.Identity now) {
        client = fresh;
        server = at;
        identity = now;
        isOpen = true;
    }

    void disconnect() throws IOException {
        client.disconnect();
        isOpen = false;
    }

    /** Sends a request and returns its xid. */
    int send(Action.Request request, long mark) throws IOException {
        int number = request.xid() == null ? ++xid : request.xid();
        client.send(number, request.type(), request.body().apply(mark).toArray(new org.apache.jute.Record[0]));
        return number;
    }

    /**
     * Returns the next reply as text, after the events that arrive before it.
     *
     * @param expected the xid of the request, or null if it is unknown
     */
    String answer(@Nullable Integer expected, int type, boolean isFree) {
        List<String> events = new ArrayList<>();
        String answer = next(expected, type, events);
        return join("", events, isFree) + answer;
    }

    private String next(@Nullable Integer expected, int type, List<String> events) {
        try {
            RawClient.Frame frame = client.receive();
            for (; frame.header().getXid() == EVENT_XID; frame = client.receive()) {
                events.add(transcript.event(frame));
            }
            int number = frame.header().getXid();
            identity = new Action.Identity(
                    identity.id(),
                    identity.password(),
                    Math.max(identity.zxid(), frame.header().getZxid()));
            String text = (expected != null && expected == number ? "" : "to request " + number + ": ")
                    + transcript.reply(type, frame);
            return transcript.isLast(type, frame.header().getErr()) ? text + last() : text;
        } catch (SocketTimeoutException e) {
            isOpen = false;
            return "silence";
        } catch (EOFException | SocketException e) {
            isOpen = false;
            return "closed";
        } catch (IOException e) {
            isOpen = false;
            return "undecodable reply: " + e.getMessage();
        }
    }

    /** Waits until the server closes the connection after its last reply. */
    private String last() throws IOException {
        int bytes = client.bytesUntilClosed();
        isOpen = false;
        return ", then " + bytes + " bytes and the end";
    }

    /**
     * Returns the events of the session up to now. Events of all earlier changes are included.
     *
     * @param isFree true if the order of the events is not defined
     * @param zxid the last change
     */
    String pendingEvents(String prefix, boolean isFree, long zxid) throws IOException {
        if (!isOpen) {
            return "";
        }
        List<String> events = new ArrayList<>();
        // Apache's leader can answer a sync before it has applied a write that a follower has answered. Synod must not.
        int syncs = server.product() == Product.APACHE ? MAX_SYNCS : 1;
        String answer;
        do {
            try {
                client.send(PROBE_XID, OpCode.sync, new SyncRequest("/"));
            } catch (SocketException e) {
                isOpen = false;
                return prefix + "closed ";
            }
            answer = next(PROBE_XID, OpCode.sync, events);
        } while (isOpen && identity.zxid() < zxid && --syncs > 0);
        return join(prefix, events, isFree) + (isOpen ? "" : prefix + answer + " ");
    }

    /** Waits for this number of events. */
    String await(int count) throws IOException {
        List<String> events = new ArrayList<>();
        try {
            while (events.size() < count) {
                events.add(transcript.event(client.receive()));
            }
        } catch (EOFException | SocketException e) {
            isOpen = false;
            return join("", events, true) + "closed";
        }
        return join("", events, true);
    }

    private static String join(String prefix, List<String> events, boolean isFree) {
        List<String> shown = new ArrayList<>(events);
        if (isFree) {
            java.util.Collections.sort(shown);
        }
        StringBuilder text = new StringBuilder();
        for (String event : shown) {
            text.append(prefix).append(event).append("; ");
        }
        return text.toString();
    }

    /** Closes the session if it still exists. */
    void end() throws IOException {
        if (!isOpen) {
            client.disconnect();
            client = new RawClient(server);
            byte[] password = identity.password().toArray();
            if (client.handshake(10_000, identity.id(), password).getTimeOut() <= 0) {
                client.disconnect();
                return;
            }
        }
        client.send(Integer.MAX_VALUE, OpCode.closeSession);
        client.bytesUntilClosed();
        client.disconnect();
    }
}
