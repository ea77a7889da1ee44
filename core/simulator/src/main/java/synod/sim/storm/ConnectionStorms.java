package synod.sim.storm;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import synod.kernel.Bytes;

/** Scenarios in which servers fail, or many clients connect at once. */
final class ConnectionStorms {
    private static final int TIMEOUT = 8_000;
    private static final long DEADLINE = Storm.SECOND;
    private static final int CACHES = 60;
    private static final int ZNODES = 1_000;
    private static final Bytes SMALL = Bytes.wrap(new byte[100]);

    private ConnectionStorms() {}

    private record Caches(Storm storm, List<TreeCache> all, Meter reads, Meter others) {
        long loads() {
            return all.stream().mapToLong(TreeCache::loads).sum();
        }

        boolean areLoaded() {
            return all.stream().allMatch(TreeCache::isLoaded);
        }
    }

    /** Starts an ensemble with caches on all servers, or on all but the leader, and with other clients at work. */
    private static Caches caches(boolean isOn, boolean sparesLeader) {
        Storm storm = new Storm(3, isOn);
        List<StormServer> followers =
                storm.servers().stream().filter(server -> !server.isLeading()).toList();
        List<StormClient> clients = StormLoad.connect(storm, 40, 1, TIMEOUT, followers);
        List<String> paths =
                IntStream.range(0, ZNODES).mapToObj(i -> "/storm" + i).toList();
        StormLoad.create(storm, clients.get(0), paths);
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter reads = new Meter(storm, Long.MAX_VALUE);
        List<TreeCache> caches = new ArrayList<>();
        for (int i = 0; i < CACHES; i++) {
            int server = storm.servers()
                    .indexOf(
                            sparesLeader
                                    ? followers.get(i % followers.size())
                                    : storm.servers().get(i % 3));
            caches.add(new TreeCache(storm, 1_000 + i, server, paths, reads));
        }
        Caches all = new Caches(storm, caches, reads, new Meter(storm, DEADLINE));
        caches.forEach(TreeCache::start);
        storm.runUntil("the caches are loaded", all::areLoaded);
        Meter others = new Meter(storm, DEADLINE);
        new StormLoad(storm, clients).start(600, StormLoad.read(StormLoad.ZNODE), others);
        new StormLoad(storm, clients).start(100, StormLoad.write(StormLoad.ZNODE, SMALL), others);
        storm.run(5 * Storm.SECOND);
        return new Caches(storm, caches, reads, others);
    }

    /** S1: the leader is lost while caches are connected to the other servers. */
    static StormOutcome leaderLost(boolean isOn) {
        Caches caches = caches(isOn, true);
        Storm storm = caches.storm;
        long loads = caches.loads();
        storm.leader().kill();
        storm.run(15 * Storm.SECOND);
        long again = caches.loads() - loads;
        return new OutcomeBuilder()
                .count("caches that loaded again", again)
                .count("sessions that ended", storm.lostSessions())
                .add("answers of the others before", caches.others.goodput(1, 5), "/s")
                .add("answers of the others afterwards", caches.others.goodput(10, 19), "/s")
                .require(again == 0 && storm.lostSessions() == 0)
                .of(caches.others);
    }

    /** S2: a server is lost, and all its caches load again from the others. */
    static StormOutcome serverLost(boolean isOn) {
        Caches caches = caches(isOn, false);
        Storm storm = caches.storm;
        long loads = caches.loads();
        StormServer follower = storm.servers().stream()
                .filter(server -> !server.isLeading())
                .findFirst()
                .orElseThrow();
        long began = storm.now();
        follower.kill();
        storm.run(Storm.SECOND * 3 / 2);
        storm.runUntil("the caches are loaded again", caches::areLoaded);
        double seconds = (storm.now() - began) / (double) Storm.SECOND;
        storm.run(5 * Storm.SECOND);
        double before = caches.others.p99(1, 5);
        double during = caches.others.p99(5, 5 + (int) Math.ceil(seconds));
        return new OutcomeBuilder()
                .count("caches that loaded again", caches.loads() - loads)
                .count("reads for that", (caches.loads() - loads) * ZNODES)
                .add("time until all were loaded", seconds, "s")
                .add("p99 of the others before", before, "ms")
                .add("p99 of the others during the load", during, "ms")
                .count("sessions that ended", storm.lostSessions())
                .require(during <= 2 * before && seconds <= 120 && storm.lostSessions() == 0)
                .of(caches.others);
    }

    /** S4: ten times as many clients connect as were connected. */
    static StormOutcome manyConnect(boolean isOn) {
        Storm storm = new Storm(1, isOn);
        int timeout = 4_000;
        List<StormClient> clients = StormLoad.connect(storm, 1_000, 1, timeout, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, DEADLINE);
        new StormLoad(storm, clients).start(500, StormLoad.read(StormLoad.ZNODE), meter);
        storm.run(3 * Storm.SECOND);
        List<StormClient> more = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            StormClient client = new StormClient(storm, 10_000 + i, timeout, isOn, storm.servers());
            more.add(client);
            client.start();
        }
        long began = storm.now();
        long reconnects = storm.counted("connections given up");
        storm.runUntil("all are connected", () -> more.stream().allMatch(StormClient::isConnected));
        double seconds = (storm.now() - began) / (double) Storm.SECOND;
        storm.run(2 * Storm.SECOND);
        double answerMillis = storm.counted("connect nanos") / (double) Storm.MILLISECOND;
        return new OutcomeBuilder()
                .add("time until all were connected", seconds, "s")
                .count("connections that their clients gave up", storm.counted("connections given up") - reconnects)
                .count("connects that their clients gave up", storm.counted("connects given up"))
                .add("slowest answer to a connect request", answerMillis, "ms")
                .add("p99 of the earlier clients meanwhile", meter.p99(3, 3 + (int) Math.ceil(seconds)), "ms")
                .count("sessions that ended", storm.lostSessions())
                .require(seconds < 30 && storm.lostSessions() == 0)
                .require(storm.counted("connects given up") == 0 && answerMillis <= timeout / 2.0)
                .of(meter);
    }

    /** S5: the disk of the leader does not answer for ten seconds. */
    static StormOutcome diskStalls(boolean isOn) {
        Storm storm = new Storm(3, isOn);
        List<StormClient> clients = StormLoad.connect(storm, 60, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, DEADLINE);
        new StormLoad(storm, clients).start(500, StormLoad.write(StormLoad.ZNODE, SMALL), meter);
        storm.run(5 * Storm.SECOND);
        StormServer leader = storm.leader();
        long began = storm.now();
        leader.stallDisk(10 * Storm.SECOND);
        storm.runUntil(
                "another server leads",
                () -> !leader.isLeading() && storm.servers().stream().anyMatch(StormServer::isLeading));
        double seconds = (storm.now() - began) / (double) Storm.SECOND;
        storm.run(20 * Storm.SECOND);
        return new OutcomeBuilder()
                .add("time until another server led", seconds, "s")
                .count("sessions that ended", storm.lostSessions())
                .add("p99 before", meter.p99(1, 5), "ms")
                .add("p99 ten seconds afterwards", meter.p99(20, 24), "ms")
                .require(seconds < 3 && storm.lostSessions() == 0)
                .require(meter.p99(20, 24) <= 1.1 * meter.p99(1, 5))
                .of(meter);
    }

    /** S8: each write to one znode has many watchers. */
    static StormOutcome manyWatchers(boolean isOn) {
        Storm storm = new Storm(1, isOn);
        List<StormClient> watchers = StormLoad.connect(storm, 2_000, 1_000, 30_000, storm.servers());
        List<StormClient> clients = StormLoad.connect(storm, 50, 1, TIMEOUT, storm.servers());
        List<StormClient> writer = StormLoad.connect(storm, 1, 900, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE, "/watched"));
        Meter ofWatchers = new Meter(storm, Long.MAX_VALUE);
        watchers.forEach(watcher -> {
            Runnable watch = () -> watcher.send(
                    StormLoad.watch("/watched"),
                    result -> ofWatchers.onAnswer(storm.now(), result == StormClient.Result.OK));
            watcher.onEvent(watch);
            watch.run();
        });
        storm.run(2 * Storm.SECOND);
        Meter meter = new Meter(storm, DEADLINE);
        Meter ofWriter = new Meter(storm, Long.MAX_VALUE);
        new StormLoad(storm, clients).start(500, StormLoad.read(StormLoad.ZNODE), meter);
        storm.run(5 * Storm.SECOND);
        new StormLoad(storm, writer).start(10, StormLoad.write("/watched", SMALL), ofWriter);
        storm.run(10 * Storm.SECOND);
        double before = meter.p99(1, 5);
        double during = meter.p99(7, 14);
        return new OutcomeBuilder()
                .add("p99 of the others before", before, "ms")
                .add("p99 of the others during", during, "ms")
                .add("writes to the watched znode", ofWriter.goodput(7, 14), "/s")
                .add("reads of the watchers", ofWatchers.goodput(9, 16), "/s")
                .require(during <= 2 * before && meter.goodput(7, 14) > 0.99 * meter.offered(7, 14))
                .of(meter);
    }
}
