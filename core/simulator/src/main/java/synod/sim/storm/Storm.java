package synod.sim.storm;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.service.flow.load.FlowSettings;
import synod.sim.host.NetworkFaults;
import synod.sim.host.RunLog;
import synod.sim.host.SimNetwork;
import synod.sim.host.Timeline;
import synod.tree.Identity;

/** Servers and clients of one run, with their common clock. */
final class Storm {
    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;
    static final long NETWORK_NANOS = MILLISECOND / 5;

    private static final int TICK_MILLIS = 2_000;
    private static final int SEED = 7;

    /** The servers are about 20 times slower than real ones, and so are these limits. */
    private static final FlowSettings FLOW =
            new FlowSettings(true, 5 * MILLISECOND, 16, 5_000, 64 << 10, 32, 50, 4 << 20, 100, 250 * MILLISECOND);

    private static final NetworkFaults NETWORK = NetworkFaults.none(NETWORK_NANOS, 0);

    final Timeline timeline = new Timeline();
    final SimNetwork network;
    private final List<StormServer> servers = new ArrayList<>();
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private final boolean isOn;
    private final long fsyncNanos;
    final SplittableRandom random;

    /** True if servers stall so often that one may suspect its link to the leader. */
    boolean hasRandomStalls;

    private int highestStep;

    /**
     * Starts servers and waits until they serve clients.
     *
     * @param isOn true for flow control
     */
    Storm(int count, boolean isOn) {
        this(count, isOn, 2 * MILLISECOND);
    }

    /** @param fsyncNanos the duration of an fsync */
    Storm(int count, boolean isOn, long fsyncNanos) {
        this(count, isOn, fsyncNanos, SEED);
    }

    Storm(int count, boolean isOn, long fsyncNanos, long seed) {
        this.random = new SplittableRandom(seed);
        this.isOn = isOn;
        this.fsyncNanos = fsyncNanos;
        this.network = new SimNetwork(timeline, new RunLog() {}, new SplittableRandom(seed), count, () -> NETWORK);
        Membership members = Membership.ofVoters(IntStream.rangeClosed(1, count).toArray());
        for (int i = 1; i <= count; i++) {
            NodeId id = NodeId.of(i);
            ReplicaSettings settings =
                    ReplicaSettings.defaults(id, members, TICK_MILLIS).withFlow(FLOW.with(isOn));
            servers.add(new StormServer(this, settings, random.split()));
        }
        servers.forEach(StormServer::start);
        runUntil("all servers serve", () -> servers.stream().allMatch(StormServer::isServing));
    }

    long fsyncNanos() {
        return fsyncNanos;
    }

    boolean isOn() {
        return isOn;
    }

    long now() {
        return timeline.now();
    }

    void after(long nanos, Runnable action) {
        timeline.after(nanos, action);
    }

    /** Runs an action again and again until the end of the run. */
    void every(long nanos, Runnable action) {
        after(nanos, () -> {
            action.run();
            every(nanos, action);
        });
    }

    /** Runs for this time. */
    void run(long nanos) {
        timeline.runUntil(now() + nanos);
    }

    void runUntil(String what, BooleanSupplier condition) {
        long end = timeline.now() + 120 * SECOND;
        while (!condition.getAsBoolean()) {
            if (timeline.now() > end) {
                throw new IllegalStateException("not within two minutes: " + what);
            }
            run(10 * MILLISECOND);
        }
    }

    List<StormServer> servers() {
        return servers;
    }

    StormServer leader() {
        return servers.stream()
                .filter(server -> server.isUp() && server.isLeading())
                .findFirst()
                .orElseThrow();
    }

    long nextConnection() {
        return timeline.nextConnection();
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    /** Keeps the highest value under a name, for {@link #counted}. */
    void max(String what, long value) {
        counts.merge(what, value, Math::max);
    }

    /** Returns the number of sessions that ended although their clients were running. */
    long lostSessions() {
        return counted("sessions expired") + counted("sessions lost");
    }

    /** Returns the number of requests that had to wait for their admission. */
    long delayed() {
        return servers.stream()
                .filter(StormServer::isUp)
                .mapToLong(
                        server -> server.replica().front().admission().stats().delayed())
                .sum();
    }

    /** Returns the highest overload step of the run. */
    int highestStep() {
        return highestStep;
    }

    void onStep(int step) {
        highestStep = Math.max(highestStep, step);
    }

    /** Sets a limit below {@code /synod/limits}, as the super user. */
    void limit(String place, String text) {
        StormClient operator = new StormClient(this, 0, 30_000, false, servers, List.of(Identity.of("super", "")));
        operator.start();
        runUntil("the operator is connected", operator::isConnected);
        String path = "";
        int[] open = {0};
        for (String name : ("synod/limits/" + place).split("/", -1)) {
            path += "/" + name;
            open[0]++;
            operator.send(StormLoad.create(path, path.endsWith(place) ? text : ""), result -> open[0]--);
        }
        runUntil("the limit is set", () -> open[0] == 0);
    }

    /** Returns how often something has happened. */
    long counted(String what) {
        return counts.getOrDefault(what, 0L);
    }

    /** Returns the address of a client machine. */
    static Bytes address(int machine) {
        String text = "10." + (machine >> 16 & 0xff) + "." + (machine >> 8 & 0xff) + "." + (machine & 0xff);
        return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}
