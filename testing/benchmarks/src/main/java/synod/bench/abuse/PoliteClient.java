package synod.bench.abuse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.bench.load.BlockingClient;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;

/**
 * A client that makes one small call at a time, about 20 per second. If it loses its connection, it continues its session at the next
 * server and repeats the call. The duration of the call includes that time.
 */
final class PoliteClient implements Runnable {
    /** The calls that a server may refuse while its data is at the limit. */
    static final Set<String> ADDING = Set.of("create", "setData");

    private static final String PARENT = "/polite";
    private static final int CHILDREN = 300;
    private static final int VALUE_BYTES = 100;
    private static final int SESSION_MILLIS = 10_000;

    /** ZooKeeper's client leaves a server that is silent for two thirds of the session timeout. */
    private static final int SILENCE_MILLIS = SESSION_MILLIS * 2 / 3;

    private static final long PAUSE_MILLIS = 50;

    /** One try of a call. It returns an error code. */
    private interface Attempt {
        int run(boolean isRepeated) throws IOException;
    }

    private final InetAddress from;
    private final Crowd.Ports ports;
    private final int home;
    private final PoliteCalls calls;
    private final CountDownLatch end;
    private int server;
    private @Nullable BlockingClient connection;
    private @Nullable ConnectReply session;

    /**
     * @param home the index of the server that this client begins with
     * @param end the client stops when this is zero
     */
    PoliteClient(InetAddress from, Crowd.Ports ports, int home, PoliteCalls calls, CountDownLatch end) {
        this.from = from;
        this.ports = ports;
        this.home = home;
        this.server = home;
        this.calls = calls;
        this.end = end;
    }

    /** Returns the requests that create the znodes of the polite clients. */
    static List<ClientRequest> znodes() {
        List<ClientRequest> creates = new ArrayList<>();
        creates.add(Requests.create(PARENT, VALUE_BYTES, CreateMode.PERSISTENT));
        for (int i = 0; i < CHILDREN; i++) {
            creates.add(Requests.create(PARENT + "/child-" + i, 0, CreateMode.PERSISTENT));
        }
        return creates;
    }

    @Override
    public void run() {
        String own = PARENT + "/lock-" + home;
        try {
            while (end.getCount() > 0) {
                call("getData", Requests.get(PARENT), ErrorCode.OK);
                call("setData", Requests.set(PARENT, VALUE_BYTES), ErrorCode.OK);
                call("getChildren", new ClientRequest.GetChildren(Paths.of(PARENT), false, false), ErrorCode.OK);
                call("sync", new ClientRequest.Sync(Paths.of(PARENT)), ErrorCode.OK);
                if (call("create", Requests.create(own, 0, CreateMode.EPHEMERAL), ErrorCode.NODE_EXISTS)) {
                    call("delete", Requests.delete(own), ErrorCode.NO_NODE);
                }
                measure("new session", isRepeated -> visit());
                if (!ports.http().isEmpty()) {
                    measure("/health/live", isRepeated -> probe());
                }
            }
            disconnect();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @param ifRepeated the result of the request if an earlier try has taken effect */
    private boolean call(String name, ClientRequest request, ErrorCode ifRepeated) throws InterruptedException {
        return measure(name, isRepeated -> {
            try {
                int error = connected().call(request);
                return isRepeated && error == ifRepeated.code() ? ErrorCode.OK.code() : error;
            } catch (IOException e) {
                if (disconnect() && !isRepeated) {
                    calls.onLostConnection();
                }
                server = (server + 1) % ports.client().size();
                throw e;
            }
        });
    }

    /** Repeats a call until it is answered, or the run is over. Returns true if it has succeeded. */
    private boolean measure(String name, Attempt attempt) throws InterruptedException {
        if (end.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            return false;
        }
        long began = System.nanoTime();
        for (boolean isRepeated = false; ; isRepeated = true) {
            try {
                int error = attempt.run(isRepeated);
                calls.onAnswer(name, System.nanoTime() - began, error);
                return error == ErrorCode.OK.code();
            } catch (IOException e) {
                if (end.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    calls.onWait(name + ", unanswered", System.nanoTime() - began);
                    return false;
                }
            }
        }
    }

    private BlockingClient connected() throws IOException {
        if (connection != null) {
            return connection;
        }
        BlockingClient fresh = BlockingClient.withExactErrors();
        connection = fresh;
        fresh.connect(from, ports.client().get(server), SILENCE_MILLIS);
        if (session == null) {
            session = fresh.openSession(SESSION_MILLIS);
        } else if (!fresh.resume(session)) {
            session = null;
            calls.onEndedSession();
            throw new IOException("the session has expired");
        }
        return fresh;
    }

    /** Closes the connection. Returns false if that fails, or if there is none. */
    private boolean disconnect() {
        BlockingClient open = connection;
        connection = null;
        try (open) {
            return open != null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Opens a session and closes it, as a command-line tool does. */
    private int visit() throws IOException {
        try (BlockingClient visitor = BlockingClient.withExactErrors()) {
            visitor.connect(from, ports.client().get(home), SILENCE_MILLIS);
            visitor.openSession(SESSION_MILLIS);
            return visitor.call(new ClientRequest.CloseSession());
        }
    }

    /** Asks the HTTP port as a liveness probe does. */
    private int probe() throws IOException {
        InetSocketAddress port = ports.http().get(home);
        byte[] request = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try (BlockingClient prober = BlockingClient.withExactErrors()) {
            prober.connect(from, port, SILENCE_MILLIS);
            prober.write(request, request.length);
            return (prober.readLine().contains(" 200") ? ErrorCode.OK : ErrorCode.SYSTEM_ERROR).code();
        }
    }
}
