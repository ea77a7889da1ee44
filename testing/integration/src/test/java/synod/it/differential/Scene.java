package synod.it.differential;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import synod.it.cluster.RawClient;
import synod.kernel.Bytes;

/**
 * A list of named steps. Several sessions execute them in turn, below a root znode of the scene. Session 0 uses the leader, and
 * the others use the next servers. On a standalone cluster all use the same server.
 */
final class Scene {
    private final String name;
    private final int sessions;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> names = new HashSet<>();

    Scene(String name, int sessions) {
        this.name = name;
        this.sessions = sessions;
    }

    String name() {
        return name;
    }

    int sessions() {
        return sessions;
    }

    List<Step> steps() {
        return List.copyOf(steps);
    }

    /** Returns the root znode of the scene. It exists at the start, and everybody may use it. */
    String root() {
        return "/" + name.replace(' ', '-');
    }

    /** Returns a path below the root of the scene. */
    String at(String rest) {
        return root() + rest;
    }

    Scene add(int session, String what, Action act) {
        if (!names.add(what)) {
            throw new IllegalArgumentException("scene '" + name + "' has two steps named '" + what + "'");
        }
        steps.add(new Step(what, session, act));
        return this;
    }

    /** Adds a request. */
    Scene ask(int session, String what, int type, Record... body) {
        List<Record> records = List.of(body);
        return ask(session, what, type, mark -> records);
    }

    /** Adds a request that contains the marked zxid. */
    Scene ask(int session, String what, int type, LongFunction<List<Record>> body) {
        return add(session, what, new Action.Request(null, type, body));
    }

    /** Adds a request with this xid. */
    Scene askWithXid(int session, String what, int xid, int type, Record... body) {
        List<Record> records = List.of(body);
        return add(session, what, new Action.Request(xid, type, mark -> records));
    }

    /** Adds a request as bytes, which may be invalid. */
    Scene sendFrame(int session, String what, int type, byte[] frame) {
        return add(session, what, new Action.RawFrame(type, Bytes.wrap(frame)));
    }

    Scene pipeline(int session, String what, Action.Request... asked) {
        return add(session, what, new Action.Pipeline(List.of(asked)));
    }

    /** Adds a reconnect of the session. The old connection is closed first. */
    Scene reconnect(int session, String what, int server) {
        return connect(session, what, server, Action.ConnectMode.AFTER_BREAK, Scene::reconnectRequest);
    }

    /** Returns the connect request for an existing session. */
    static ConnectRequest reconnectRequest(Action.Identity who) {
        return new ConnectRequest(
                0, who.zxid(), 10_000, who.id(), who.password().toArray(), false);
    }

    Scene connect(
            int session, String what, int server, Action.ConnectMode kind, Function<Action.Identity, Record> request) {
        return add(session, what, new Action.Connect(server, kind, who -> bytes(request.apply(who))));
    }

    Scene auth(int session, String credentials) {
        return ask(
                session,
                "s" + session + " says it is " + credentials,
                OpCode.auth,
                Requests.auth("digest", credentials));
    }

    /** Encodes records without the length of the frame. */
    static Bytes bytes(Record... records) {
        try {
            return Bytes.wrap(RawClient.bytes(records));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
