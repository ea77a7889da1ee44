package synod.it.differential;

import static synod.testkit.Await.await;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.ZooDefs.OpCode;
import synod.it.cluster.RawClient;
import synod.kernel.Bytes;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;

/** Runs a scene on one cluster, and records all replies and events as text. */
final class SceneRun implements AutoCloseable {
    private final Scene scene;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final Transcript transcript = new Transcript();
    private final List<SceneSession> sessions = new ArrayList<>();
    private long mark;
    private int unknownSessions;

    SceneRun(Cluster cluster, Scene scene) throws IOException {
        this.scene = scene;
        ServerProcess leader = cluster.awaitLeader();
        servers.add(leader);
        for (ServerProcess server : cluster.servers()) {
            if (server != leader) {
                servers.add(server);
            }
        }
        for (int i = 0; i < scene.sessions(); i++) {
            sessions.add(new SceneSession(server(i), transcript, "session " + i));
        }
        RawClient first = sessions.get(0).client();
        RawClient.Frame made = first.call(1_600_000_000, OpCode.create, Requests.create(scene.root()));
        if (made.header().getErr() != 0) {
            throw new IllegalStateException("the znode of scene '" + scene.name() + "' is not made: error "
                    + made.header().getErr());
        }
        transcript.begin(made.header().getZxid());
        for (SceneSession session : sessions) {
            session.pendingEvents("", false, made.header().getZxid());
        }
    }

    private ServerProcess server(int place) {
        return servers.get(place % servers.size());
    }

    /** Runs all steps. Returns one text for each step, with the reply and the events of each session. */
    List<String> perform() throws IOException {
        List<String> answers = new ArrayList<>();
        for (Step step : scene.steps()) {
            answers.add(perform(step));
        }
        return answers;
    }

    /** Returns the text of all replies and events. */
    Transcript transcript() {
        return transcript;
    }

    private String perform(Step step) throws IOException {
        SceneSession session = sessions.get(step.session());
        boolean isFree = step.act() instanceof Action.AwaitEvents || isClosing(step.act());
        StringBuilder text = new StringBuilder(act(session, step.act()));
        if (step.act() instanceof Action.Disconnect) {
            // A later step waits for the events that the end of the session causes.
            return "";
        }
        for (int i = 0; i < sessions.size(); i++) {
            text.append(sessions.get(i)
                    .pendingEvents(" | s" + i + ": ", isFree, session.identity().zxid()));
        }
        return text.toString();
    }

    /** Returns true if the step ends a session. The order of the events for its ephemeral znodes is not defined. */
    private static boolean isClosing(Action act) {
        return act instanceof Action.Request request && request.type() == OpCode.closeSession;
    }

    private String act(SceneSession session, Action act) throws IOException {
        if (act instanceof Action.Connect connect) {
            String answer = connect(session, connect);
            if (!answer.equals("closed")) {
                return answer;
            }
            // A server refuses a client that has seen a later zxid. On a slow machine, a follower can be behind.
            awaitZxid(server(connect.server()), session.identity().zxid());
            return connect(session, connect);
        }
        if (act instanceof Action.MarkZxid) {
            mark = session.identity().zxid();
            return "";
        }
        if (!session.isOpen()) {
            return "no connection";
        }
        if (act instanceof Action.Request request) {
            return session.answer(session.send(request, mark), request.type(), isClosing(act));
        }
        if (act instanceof Action.RawFrame rawFrame) {
            byte[] frame = rawFrame.frame().toArray();
            session.client().sendFrame(frame);
            return session.answer(
                    frame.length < 4 ? null : ByteBuffer.wrap(frame).getInt(), rawFrame.type(), false);
        }
        if (act instanceof Action.Pipeline pipeline) {
            List<Integer> numbers = new ArrayList<>();
            for (Action.Request request : pipeline.requests()) {
                numbers.add(session.send(request, mark));
            }
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < numbers.size() && session.isOpen(); i++) {
                String answer = session.answer(
                        numbers.get(i), pipeline.requests().get(i).type(), false);
                text.append(text.isEmpty() ? "" : ", then ").append(answer);
            }
            return text.toString();
        }
        if (act instanceof Action.AwaitEvents await) {
            return session.await(await.events());
        }
        session.disconnect();
        return "";
    }

    private static void awaitZxid(ServerProcess server, long zxid) {
        await().until(() -> server.ask("srvr")
                .orElse("")
                .lines()
                .anyMatch(line -> line.startsWith("Zxid: ") && Long.decode(line.substring("Zxid: ".length())) >= zxid));
    }

    private String connect(SceneSession session, Action.Connect connect) throws IOException {
        if (connect.mode() == Action.ConnectMode.AFTER_BREAK) {
            session.disconnect();
        }
        RawClient before = session.client();
        Action.Identity identity = session.identity();
        ServerProcess server = server(connect.server());
        RawClient fresh = new RawClient(server);
        byte[] answer;
        try {
            fresh.sendFrame(connect.frame().apply(identity).toArray());
            answer = fresh.receiveFrame();
        } catch (SocketTimeoutException e) {
            fresh.disconnect();
            return "silence";
        } catch (EOFException | SocketException e) {
            fresh.disconnect();
            return "closed";
        }
        ByteBuffer in = ByteBuffer.wrap(answer);
        long id = in.getLong(8);
        if (id != 0 && id != identity.id()) {
            transcript.call(id, "unknown session " + unknownSessions++);
        }
        String text = transcript.greeting(answer, identity);
        if (id == 0) {
            text += ", then " + fresh.bytesUntilClosed() + " bytes and the end";
        } else if (connect.mode() == Action.ConnectMode.PROBE) {
            fresh.send(1, OpCode.closeSession);
            fresh.bytesUntilClosed();
        } else {
            if (connect.mode() == Action.ConnectMode.WHILE_OPEN) {
                text += ", and on the old connection " + before.bytesUntilClosed() + " bytes and the end";
                before.disconnect();
            }
            byte[] password = new byte[in.getInt(16)];
            in.position(20).get(password);
            session.take(fresh, server, new Action.Identity(id, Bytes.wrap(password), identity.zxid()));
            return text;
        }
        fresh.disconnect();
        return text;
    }

    /** Closes every session, so that none expires and changes the zxids of the next scene. */
    @Override
    public void close() throws IOException {
        for (SceneSession session : sessions) {
            session.end();
        }
    }
}
