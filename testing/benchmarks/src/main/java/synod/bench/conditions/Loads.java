package synod.bench.conditions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import synod.bench.conditions.Clients.Activity;
import synod.kernel.Bytes;
import synod.testkit.LinkQuality;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** The scripts of the rows with much data or many clients. */
final class Loads {
    /** The longest session of the default settings. These clients send no pings, so a row must not leave them idle for longer. */
    private static final int SESSION_MILLIS = 40_000;

    private static final int CREATES_PER_MULTI = 1_000;
    private static final int LARGE_VALUE_BYTES = 100_000;
    private static final int LARGE_VALUES = 600;
    private static final int LAGGARD_LIMIT_SECONDS = 30;

    private Loads() {}

    static void largeWrites(Stage stage) throws InterruptedException {
        ProbeSession writer = stage.clients.session(stage.leader, SESSION_MILLIS);
        writer.create("/large0", 0, CreateMode.PERSISTENT);
        stage.begin();
        stage.clients.start(() -> overwrite(writer, 1, 500_000, 500_000));
        stage.endure(12_000);
    }

    /** The laggard has missed all data, and the writes continue while it catches up. */
    static void returnLaggard(Stage stage, int roundTripMillis, int bytesPerSecond)
            throws IOException, InterruptedException {
        stage.kill(stage.victim);
        stage.network.change(stage.victim, LinkQuality.roundTrip(roundTripMillis));
        ProbeSession writer = stage.clients.session(stage.leader, SESSION_MILLIS);
        Random random = new Random(1);
        for (int i = 0; i < LARGE_VALUES; i++) {
            writer.create("/large" + i, 0, CreateMode.PERSISTENT);
            writer.insist(write(i, LARGE_VALUE_BYTES, random));
        }
        stage.clients.start(() -> overwrite(writer, LARGE_VALUES, LARGE_VALUE_BYTES, bytesPerSecond));
        stage.begin(LAGGARD_LIMIT_SECONDS);
        stage.probes.killHolder();
        long begin = System.nanoTime();
        stage.launch(stage.victim);
        stage.awaitServing(stage.victim);
        stage.setFigureSince(begin);
    }

    /** The server of the watchers is killed. Half of them then go to each other server, as the random order of clients has it. */
    static void reconnectWatchers(Stage stage) throws IOException, InterruptedException {
        List<Activity> arrivals = new ArrayList<>();
        List<Activity> returns = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            Bytes path = ProbeSession.path("/watched" + i);
            ProbeSession watcher = stage.clients.session(stage.victim, SESSION_MILLIS);
            RearmedWatches watches = new RearmedWatches(List.of(), List.of(), List.of(), List.of(), List.of(path));
            int next = i % 2 == 0 ? stage.leader : stage.bystander;
            arrivals.add(() -> watcher.insist(new ClientRequest.AddWatch(path, true)));
            returns.add(() -> {
                watcher.moveTo(next);
                watcher.insist(new ClientRequest.SetWatches(watcher.lastZxid(), watches, false));
            });
        }
        stage.clients.runAll(arrivals);
        createChildren(stage.clients.session(stage.leader, SESSION_MILLIS), 50_000, CreateMode.PERSISTENT);
        stage.begin();
        stage.probes.killHolder();
        stage.kill(stage.victim);
        long begin = System.nanoTime();
        stage.clients.runAll(returns);
        stage.setFigureSince(begin);
    }

    static void listChildren(Stage stage) throws IOException, InterruptedException {
        Bytes parent =
                createChildren(stage.clients.session(stage.leader, SESSION_MILLIS), 50_000, CreateMode.PERSISTENT);
        List<Activity> arrivals = new ArrayList<>();
        List<Activity> lists = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            ProbeSession reader = stage.clients.session(i % stage.servers.size(), SESSION_MILLIS);
            arrivals.add(() -> reader.insist(new ClientRequest.Sync(parent)));
            lists.add(() -> {
                reader.insist(new ClientRequest.Sync(parent));
                reader.insist(new ClientRequest.GetChildren(parent, false, false));
            });
        }
        stage.clients.runAll(arrivals);
        stage.begin();
        stage.probes.killHolder();
        long begin = System.nanoTime();
        stage.clients.runAll(lists);
        stage.setFigureSince(begin);
    }

    static void endLargeSession(Stage stage) throws IOException, InterruptedException {
        ProbeSession owner = stage.clients.session(stage.leader, SESSION_MILLIS);
        Bytes parent = createChildren(owner, 200_000, CreateMode.EPHEMERAL);
        ProbeSession observer = stage.clients.session(stage.bystander, SESSION_MILLIS);
        observer.insist(new ClientRequest.Sync(parent));
        stage.begin(15);
        stage.probes.killHolder();
        long begin = System.nanoTime();
        stage.clients.start(() -> owner.call(new ClientRequest.CloseSession()));
        // The parent can be deleted only after its last child.
        observer.repeat(
                new ClientRequest.Write(new Request.Delete(parent, -1)),
                error -> error == 0 || error == ErrorCode.NO_NODE.code());
        stage.setFigureSince(begin);
    }

    /** Creates the children of one parent, and returns the parent. */
    private static Bytes createChildren(ProbeSession session, int count, CreateMode mode)
            throws IOException, InterruptedException {
        session.create("/parent", 0, CreateMode.PERSISTENT);
        for (int first = 0; first < count; first += CREATES_PER_MULTI) {
            List<Request> creates = IntStream.range(first, first + CREATES_PER_MULTI)
                    .mapToObj(i -> ProbeSession.creation("/parent/child" + i, 0, mode))
                    .toList();
            session.insist(new ClientRequest.Write(new Request.Multi(creates)));
            // The header of the reply does not show that a multi has failed.
            String last = "/parent/child" + (first + CREATES_PER_MULTI - 1);
            if (session.call(new ClientRequest.Exists(ProbeSession.path(last), false)) != 0) {
                throw new IOException("the servers have refused to create " + last);
            }
        }
        if (session.expired() > 0) {
            throw new IOException("the session that creates the children has expired");
        }
        return ProbeSession.path("/parent");
    }

    /** Writes the large znodes in turn, at a fixed rate if the servers keep up. */
    private static void overwrite(ProbeSession writer, int znodes, int valueBytes, int bytesPerSecond)
            throws InterruptedException {
        Random random = new Random(2);
        long due = System.nanoTime();
        for (int i = 0; ; i++) {
            writer.insist(write(i % znodes, valueBytes, random));
            due += TimeUnit.SECONDS.toNanos(valueBytes) / bytesPerSecond;
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        }
    }

    /** The bytes are random, so that compression helps no system. */
    private static ClientRequest write(int znode, int bytes, Random random) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return new ClientRequest.Write(new Request.SetData(ProbeSession.path("/large" + znode), Bytes.wrap(value), -1));
    }
}
