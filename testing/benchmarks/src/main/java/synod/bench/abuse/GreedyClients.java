package synod.bench.abuse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import synod.bench.load.BlockingClient;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/** The work of the greedy clients during one run. */
final class GreedyClients {
    private static final int MEGABYTE = 1_000_000;
    private static final String LARGE = "/large";
    private static final String WRITTEN = "/written";
    private static final String FILLED = "/filled";
    private static final String WATCHED = "/watched";

    /** A long path makes the events long. */
    private static final String CHANGED = WATCHED + "/" + "c".repeat(1_000);

    private static final int BATCH = 500;
    private static final int SHORTEST_SESSION_MILLIS = 4_000;
    private static final int REFUSED_CREATES = 100;

    // The znodes below FILLED have the numbers from deleted to created - 1. They stay from one phase to the next.
    private int created;
    private int deleted;
    private int refused;

    /** Returns the requests that create the znodes of the greedy clients. Only the super user may send them. */
    static List<ClientRequest> znodes() {
        List<ClientRequest> creates = new ArrayList<>();
        creates.add(Requests.create(LARGE, MEGABYTE, CreateMode.PERSISTENT));
        String principals = "/synod/limits/principal";
        for (String path : List.of(WRITTEN, FILLED, WATCHED, CHANGED, "/synod", "/synod/limits", principals)) {
            creates.add(Requests.create(path, 0, CreateMode.PERSISTENT));
        }
        String limit = principals + "/ip:" + Greed.LIMITED.address().getHostAddress();
        creates.add(Requests.create(limit, Paths.of("rate=1"), CreateMode.PERSISTENT));
        return creates;
    }

    /** Starts the clients of one kind. */
    void start(Greed kind, Crowd crowd) {
        switch (kind) {
            case READS -> crowd.start(150, calls(crowd, 1, random -> Requests.get(LARGE)));
            case PIPELINED_READS -> crowd.start(4, calls(crowd, 100, random -> Requests.get(LARGE)));
            case MULTI_READS -> crowd.start(2, calls(crowd, 1, GreedyClients::multiRead));
            case WRITES -> crowd.start(8, calls(crowd, 10, random -> Requests.set(WRITTEN, between(random, MEGABYTE))));
            case LIMITED -> crowd.start(160, calls(crowd, 2, random -> Requests.set(WRITTEN, MEGABYTE / 2)));
            case CREATES -> crowd.start(1, (client, random) -> fillAndEmpty(crowd, client.session()));
            case DEAF_WATCHERS -> {
                crowd.start(10, (client, random) -> watchWithoutReading(crowd, client.session()));
                crowd.start(1, calls(crowd, BATCH, random -> Requests.set(CHANGED, 1)));
            }
            case WATCHES -> crowd.start(4, (client, random) -> setWatches(crowd, client.session(), random));
            case SESSIONS -> crowd.start(8, (client, random) -> openSessions(crowd, client));
            case HALF_FRAMES -> crowd.start(300, (client, random) -> sendHalfFrame(crowd, client.session(), random));
            case IDLE -> {
                Crowd.Ports ports = crowd.ports();
                for (List<InetSocketAddress> all : List.of(ports.client(), ports.http(), ports.lock())) {
                    all.forEach(port -> crowd.start(1, (client, random) -> stayIdle(crowd, client, port)));
                }
            }
        }
    }

    /** Returns a number from half of the maximum to the maximum. */
    private static int between(Random random, int max) {
        return max / 2 + random.nextInt(max / 2 + 1);
    }

    private static ClientRequest multiRead(Random random) {
        // Small ones are answered, and large ones must be refused.
        int reads = random.nextBoolean() ? 600 : 1 + random.nextInt(30);
        return new ClientRequest.MultiRead(Collections.nCopies(reads, Requests.get(LARGE)));
    }

    /** Returns work that sends a request several times at once, reads the replies, and begins again. */
    private static Crowd.Work calls(Crowd crowd, int atOnce, Function<Random, ClientRequest> requests) {
        return (client, random) -> {
            BlockingClient connection = client.session();
            while (!crowd.isOver()) {
                connection.send(requests.apply(random), atOnce);
                for (int i = 0; i < atOnce; i++) {
                    connection.receive(1);
                    crowd.count(1);
                }
            }
        };
    }

    private void fillAndEmpty(Crowd crowd, BlockingClient connection) throws IOException {
        while (!crowd.isOver()) {
            if (refused < REFUSED_CREATES) {
                int error =
                        connection.call(Requests.create(FILLED + "/" + created, MEGABYTE / 10, CreateMode.PERSISTENT));
                boolean isThere = error == ErrorCode.OK.code() || error == ErrorCode.NODE_EXISTS.code();
                created += isThere ? 1 : 0;
                refused += isThere ? 0 : 1;
            } else if (deleted < created) {
                connection.call(Requests.delete(FILLED + "/" + deleted));
                deleted++;
            } else {
                refused = 0;
            }
            crowd.count(1);
        }
    }

    private static void watchWithoutReading(Crowd crowd, BlockingClient connection)
            throws IOException, InterruptedException {
        connection.call(new ClientRequest.AddWatch(Paths.of(WATCHED), true));
        while (crowd.pause(1_000)) {
            connection.send(new ClientRequest.Ping(), 1);
        }
    }

    private static void setWatches(Crowd crowd, BlockingClient connection, Random random) throws IOException {
        String prefix = "/absent-" + "w".repeat(between(random, 200)) + "-";
        while (!crowd.isOver()) {
            for (int i = 0; i < BATCH; i++) {
                connection.add(new ClientRequest.Exists(Paths.of(prefix + random.nextLong()), true));
            }
            connection.flush();
            connection.receive(BATCH);
            crowd.count(BATCH);
        }
    }

    /** Opens sessions, and returns so that their connections are closed. The sessions stay until they expire. */
    private static void openSessions(Crowd crowd, Crowd.Client client) throws IOException {
        for (int i = 0; i < BATCH / 2; i++) {
            client.session(SHORTEST_SESSION_MILLIS * (1 + i % 5));
            crowd.count(1);
        }
    }

    private static void sendHalfFrame(Crowd crowd, BlockingClient connection, Random random)
            throws IOException, InterruptedException {
        byte[] piece = new byte[MEGABYTE / 100];
        connection.write(ByteBuffer.allocate(Integer.BYTES).putInt(MEGABYTE).array(), Integer.BYTES);
        crowd.count(1);
        for (int i = between(random, 98); i > 0; i--) {
            connection.write(piece, piece.length);
        }
        crowd.pause(Long.MAX_VALUE);
    }

    private static void stayIdle(Crowd crowd, Crowd.Client client, InetSocketAddress port)
            throws IOException, InterruptedException {
        for (int i = 0; i < 600; i++) {
            client.connect(port);
            crowd.count(1);
        }
        // The server may have closed them after this time.
        crowd.pause(10_000);
    }
}
