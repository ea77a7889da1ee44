package synod.sim.storm;

import java.util.List;
import synod.kernel.Bytes;
import synod.wire.zookeeper.ClientRequest;

/** Scenarios in which clients send more than a server can answer. */
final class OverloadStorms {
    private static final int TIMEOUT = 8_000;
    private static final long DEADLINE = Storm.SECOND;
    private static final Bytes SMALL = Bytes.wrap(new byte[100]);

    private OverloadStorms() {}

    /** Measures the highest rate of a request in two seconds. */
    private static double capacity(ClientRequest request) {
        return capacity(request, new Storm(1, false));
    }

    static double writeCapacity(Storm storm) {
        return capacity(StormLoad.write(StormLoad.ZNODE, SMALL), storm);
    }

    private static double capacity(ClientRequest request, Storm storm) {
        List<StormClient> clients = StormLoad.connect(storm, 100, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, Long.MAX_VALUE);
        for (StormClient client : clients) {
            for (int i = 0; i < 10; i++) {
                again(storm, client, request, meter);
            }
        }
        storm.run(3 * Storm.SECOND);
        return meter.goodput(1, 3);
    }

    private static void again(Storm storm, StormClient client, ClientRequest request, Meter meter) {
        long sent = storm.now();
        client.send(request, result -> {
            meter.onAnswer(sent, true);
            again(storm, client, request, meter);
        });
    }

    /** S3: one client sends a hundred times as much as it may. */
    static StormOutcome greedyClient(boolean isOn) {
        return limitedClient(isOn, 100);
    }

    /** One client sends a multiple of its limit. */
    static StormOutcome limitedClient(boolean isOn, double multiple) {
        int limit = 50;
        Storm storm = new Storm(1, isOn);
        List<StormClient> others = StormLoad.connect(storm, 50, 1, TIMEOUT, storm.servers());
        List<StormClient> greedy = StormLoad.connect(storm, 1, 1_000, TIMEOUT, storm.servers());
        StormLoad.create(storm, others.get(0), List.of(StormLoad.ZNODE));
        storm.limit("principal/ip:10.0.3.232", "rate=" + limit + " burst=1");
        Meter meter = new Meter(storm, DEADLINE);
        Meter greed = new Meter(storm, Long.MAX_VALUE);
        new StormLoad(storm, others).start(3_000, StormLoad.read(StormLoad.ZNODE), meter);
        storm.run(5 * Storm.SECOND);
        new StormLoad(storm, greedy).start(multiple * limit, StormLoad.write(StormLoad.ZNODE, SMALL), greed);
        storm.run(15 * Storm.SECOND);
        double before = meter.p99(1, 5);
        double during = meter.p99(8, 19);
        double rate = meter.goodput(8, 19) / meter.goodput(1, 5);
        double greedyRate = greed.goodput(8, 19);
        return new OutcomeBuilder()
                .add("p99 of the others before", before, "ms")
                .add("p99 of the others during", during, "ms")
                .add("their rate, compared with before", 100 * rate, "%")
                .add("rate of the greedy client (limit " + limit + ")", greedyRate, "/s")
                .require(rate > 0.9 && greedyRate > 0.9 * limit && greedyRate < 1.1 * limit && during < 2 * before)
                .goal("the p99 of the others grows by less than 20 %", during < 1.2 * before)
                .of(greed);
    }

    /** S6: three times as many writes as the server can execute. */
    static StormOutcome tripleLoad(boolean isOn) {
        ClientRequest write = StormLoad.write(StormLoad.ZNODE, SMALL);
        double capacity = capacity(write);
        Storm storm = new Storm(1, isOn);
        List<StormClient> clients = StormLoad.connect(storm, 200, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, DEADLINE);
        new StormLoad(storm, clients).start(3 * capacity, write, meter);
        storm.run(10 * Storm.SECOND);
        long earlyBytes = storm.servers().get(0).takeMaxOpenBytes();
        storm.run(10 * Storm.SECOND);
        long lateBytes = storm.servers().get(0).takeMaxOpenBytes();
        double goodput = meter.goodput(5, 19);
        return new OutcomeBuilder()
                .add("capacity", capacity, "/s")
                .add("requests", meter.offered(5, 19), "/s")
                .add("useful answers", goodput, "/s")
                .add("requests in the server, first 10 s", earlyBytes / 1e3, "kB")
                .add("requests in the server, next 10 s", lateBytes / 1e3, "kB")
                .count("sessions that ended", storm.lostSessions())
                .require(goodput > 0.9 * capacity && storm.lostSessions() == 0 && lateBytes < 1.1 * earlyBytes)
                .of(meter);
    }

    /** Returns the p99 in milliseconds, from one second after the load has fallen from three times the capacity to half of it. */
    static double recovery() {
        ClientRequest write = StormLoad.write(StormLoad.ZNODE, SMALL);
        double capacity = capacity(write);
        Storm storm = new Storm(1, true);
        List<StormClient> clients = StormLoad.connect(storm, 200, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, Long.MAX_VALUE);
        StormLoad high = new StormLoad(storm, clients);
        high.start(3 * capacity, write, meter);
        storm.run(5 * Storm.SECOND);
        high.stop();
        new StormLoad(storm, clients).start(capacity / 2, write, meter);
        storm.run(5 * Storm.SECOND);
        return meter.p99(6, 9);
    }

    /** Returns the milliseconds from the start of three times the load to the first refusal. */
    static long detection() {
        ClientRequest write = StormLoad.write(StormLoad.ZNODE, SMALL);
        double capacity = capacity(write);
        Storm storm = new Storm(1, true);
        List<StormClient> clients = StormLoad.connect(storm, 200, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, Long.MAX_VALUE);
        new StormLoad(storm, clients).start(capacity / 2, write, meter);
        storm.run(2 * Storm.SECOND);
        long began = storm.now();
        new StormLoad(storm, clients).start(2.5 * capacity, write, meter);
        storm.runUntil("a request is refused", () -> storm.counted("refusals") > 0);
        return (storm.now() - began) / Storm.MILLISECOND;
    }

    /** S7: a short stall, and clients that repeat what was not answered in time. */
    static StormOutcome retries(boolean isOn) {
        ClientRequest read = StormLoad.read(StormLoad.ZNODE);
        double capacity = capacity(read);
        Storm storm = new Storm(1, isOn);
        List<StormClient> clients = StormLoad.connect(storm, 200, 1, 30_000, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, DEADLINE);
        RetryingCallers callers = new RetryingCallers(storm, clients, read, meter);
        callers.start(0.7 * capacity);
        storm.run(10 * Storm.SECOND);
        storm.servers().get(0).pause(10 * Storm.SECOND);
        storm.run(70 * Storm.SECOND);
        double before = meter.goodput(2, 9);
        double after = meter.goodput(50, 79);
        return new OutcomeBuilder()
                .add("capacity", capacity, "/s")
                .add("useful answers before the stall", before, "/s")
                .add("useful answers 30 s after the stall", after, "/s")
                .add("p99 before", meter.p99(2, 9), "ms")
                .add("p99 30 s after", meter.p99(50, 79), "ms")
                .require(after > 0.95 * before && meter.p99(50, 79) <= 1.5 * meter.p99(2, 9))
                .of(meter);
    }

    /** S9: long writes next to short ones. */
    static StormOutcome longWrites(boolean isOn) {
        Storm storm = new Storm(1, isOn);
        List<StormClient> small = StormLoad.connect(storm, 50, 1, TIMEOUT, storm.servers());
        List<StormClient> large = StormLoad.connect(storm, 5, 1_000, TIMEOUT, storm.servers());
        StormLoad.create(storm, small.get(0), List.of(StormLoad.ZNODE, "/large"));
        Meter meter = new Meter(storm, DEADLINE);
        Meter ofLarge = new Meter(storm, Long.MAX_VALUE);
        new StormLoad(storm, small).start(1_000, StormLoad.write(StormLoad.ZNODE, SMALL), meter);
        storm.run(5 * Storm.SECOND);
        ClientRequest write = StormLoad.write("/large", Bytes.wrap(new byte[200_000]));
        for (StormClient client : large) {
            for (int i = 0; i < 100; i++) {
                again(storm, client, write, ofLarge);
            }
        }
        storm.run(10 * Storm.SECOND);
        double rate = meter.goodput(7, 14) / meter.goodput(1, 5);
        long bytes = storm.servers().get(0).takeMaxOpenBytes();
        return new OutcomeBuilder()
                .add("short writes, compared with before", 100 * rate, "%")
                .add("their p99 before", meter.p99(1, 5), "ms")
                .add("their p99 during", meter.p99(7, 14), "ms")
                .add("long writes", ofLarge.goodput(2, 9), "/s")
                .add("requests in the server, of 100 MB", bytes / 1e6, "MB")
                // A real server may keep 128 MiB of 1,000 MiB. This scenario has a tenth of the load.
                .require(rate > 0.5 && bytes < 12_800_000)
                .of(meter);
    }

    /** S11: half of what the server can do. */
    static StormOutcome halfLoad(boolean isOn) {
        double capacity = capacity(StormLoad.read(StormLoad.ZNODE));
        Storm storm = new Storm(1, isOn);
        List<StormClient> clients = StormLoad.connect(storm, 100, 1, TIMEOUT, storm.servers());
        StormLoad.create(storm, clients.get(0), List.of(StormLoad.ZNODE));
        Meter meter = new Meter(storm, DEADLINE);
        new StormLoad(storm, clients).start(0.4 * capacity, StormLoad.read(StormLoad.ZNODE), meter);
        new StormLoad(storm, clients).start(0.02 * capacity, StormLoad.write(StormLoad.ZNODE, SMALL), meter);
        long delayed = storm.delayed();
        storm.run(20 * Storm.SECOND);
        return new OutcomeBuilder()
                .add("useful answers", meter.goodput(1, 19), "/s")
                .add("requests", meter.offered(1, 19), "/s")
                .add("p99", meter.p99(1, 19), "ms")
                .count("requests that had to wait", storm.delayed() - delayed)
                .count("overload step", storm.highestStep())
                .require(meter.goodput(1, 19) > 0.99 * meter.offered(1, 19)
                        && storm.delayed() == delayed
                        && storm.highestStep() == 0)
                .of(meter);
    }
}
