package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.identity.links.IpAddress;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;
import synod.sim.host.Timeline;
import synod.sim.host.ViolationException;
import synod.sim.world.WorldResult;

/** The time, the network and the machines of one run. A script drives it, and the checks run meanwhile. */
final class IdentityWorld {
    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;

    private static final long LOOK_NANOS = SECOND / 2;

    final Timeline timeline = new Timeline();
    final List<SimHost> hosts = new ArrayList<>();
    final SplittableRandom random;
    final MemberPolicy policy;
    final Durability.Mode durability;
    final IdentityChecker checker = new IdentityChecker(this);
    final TimelineChecker timelines = new TimelineChecker(this);

    /** The machines that no fault touches. They are a quorum, or there are none. */
    final List<SimHost> spared = new ArrayList<>();

    /** The probability that a step of a start crashes. */
    int crashPercent;

    /** True if each machine has a certificate for its name, which its peers check. */
    boolean hasCertificates;

    /** This many quarantined copies on one machine show a loop. A script that causes more raises it. */
    int tooManyCopies = 10;

    /** True while no disk, file or address was touched. No server may then advise moving data. */
    boolean isIntact;

    /** Null in a run without a mirror. */
    @Nullable
    TwoSites sites;

    boolean areSitesCut;

    /** True if the operator waives the wait for the mirrors in each recovery. */
    boolean waivesMirrors;

    /** The site whose writes the operator has saved, so that a new copy may replace them. */
    String savedSite = "";

    private final long seed;
    private final @Nullable Consumer<String> trace;
    private final SortedMap<String, Integer> counts = new TreeMap<>();
    private int addresses;

    IdentityWorld(long seed, MemberPolicy policy, Durability.Mode durability, @Nullable Consumer<String> trace) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.policy = policy;
        this.durability = durability;
        this.trace = trace;
    }

    WorldResult run(Runnable script) {
        String failure = null;
        try {
            script.run();
        } catch (RuntimeException e) {
            failure = e + "\nat " + Stream.of(e.getStackTrace()).limit(4).toList();
        }
        return new WorldResult(
                seed,
                failure,
                timeline.now(),
                timeline.events(),
                checker.acknowledged(),
                counts,
                timeline.events() * 31 + random.nextLong());
    }

    /** Adds stopped machines with empty disks and the right lines. */
    Deployment deploy(String name, int size) {
        Deployment deployment = new Deployment(
                name,
                IntStream.rangeClosed(1, size)
                        .mapToObj(number -> new SimHost(this, name, NodeId.of(number)))
                        .toList());
        deployment.hosts().forEach(host -> host.files.lines = deployment.lines());
        hosts.addAll(deployment.hosts());
        return deployment;
    }

    void pass(long nanos) {
        passUntil(nanos, () -> false);
    }

    /** Returns true as soon as a condition holds, or false after a time. */
    boolean passUntil(long nanos, BooleanSupplier condition) {
        long end = timeline.now() + nanos;
        while (!condition.getAsBoolean()) {
            if (timeline.now() >= end) {
                return false;
            }
            timeline.runUntil(Math.min(end, timeline.now() + LOOK_NANOS));
            timelines.look();
            checker.look();
            if (sites != null) {
                sites.look();
            }
        }
        return true;
    }

    void await(String what, long nanos, BooleanSupplier condition) {
        if (!passUntil(nanos, condition)) {
            throw new ViolationException("waited in vain for " + what + describe());
        }
    }

    String describe() {
        return hosts.stream()
                .map(host -> "\n" + host + " " + Long.toHexString(host.ensembleId()) + ": "
                        + (host.isUp()
                                ? host.status().state() + ", " + host.status().remedy() + ": "
                                        + host.status().reason()
                                : "down: " + host.refusal))
                .collect(Collectors.joining());
    }

    boolean drawsCrash(SimHost host) {
        return !spared.contains(host) && random.nextInt(100) < crashPercent;
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // ---- the network

    IpAddress newAddress() {
        addresses++;
        return new IpAddress(Bytes.wrap(new byte[] {10, 0, 0, (byte) addresses}), "10.0.0." + addresses, false);
    }

    @Nullable
    IpAddress resolve(SimHost asking, String name) {
        for (SimHost host : hosts) {
            if (host.name.equals(name) && (host == asking || !host.isNameWithdrawn)) {
                return asking.staleNames.getOrDefault(name, host.address);
            }
        }
        return null;
    }

    @Nullable
    SimHost hostAt(IpAddress address) {
        return hosts.stream()
                .filter(host -> host.address.equals(address))
                .findFirst()
                .orElse(null);
    }

    /** Isolated machines are one side of a partition. */
    boolean connects(SimHost one, SimHost other) {
        return one.isIsolated == other.isIsolated;
    }

    // ---- the record

    boolean isTracing() {
        return trace != null;
    }

    void trace(String line) {
        if (trace != null) {
            trace.accept(String.format(Locale.ROOT, "%12.6f %s", timeline.now() / 1e9, line));
        }
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }
}
