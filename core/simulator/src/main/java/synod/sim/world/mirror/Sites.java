package synod.sim.world.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.tasks.MirrorSettings;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;

/** Several ensembles with one virtual time, the line between them, and the checks of their mirrors. */
final class Sites {
    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;

    private static final long PATIENCE_NANOS = 120 * SECOND;

    final Timeline timeline = new Timeline();
    final SplittableRandom random;
    final List<Site> all = new ArrayList<>();
    final SiteLine line;
    final MirrorChecker checker = new MirrorChecker();

    private final long seed;
    private final @Nullable Consumer<String> trace;

    Sites(long seed, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed ^ 0x317707L);
        this.line = new SiteLine(this, random.split());
        this.seed = seed;
        this.trace = trace;
    }

    /** Starts an ensemble, and waits until it is formed. The ensembles are named a, b, c and so on. */
    Site add(WorldSettings settings, MirrorSettings limits) {
        return add(settings, limits, List.of());
    }

    /** Starts an ensemble with further workloads. The caller tells them when to begin. */
    Site add(WorldSettings settings, MirrorSettings limits, List<Workload> workloads) {
        Site site = create(settings, limits, workloads);
        site.world.nodes().forEach(SimServer::start);
        site.world.form();
        return site;
    }

    /** Creates an ensemble, but does not start it. */
    private Site create(WorldSettings settings, MirrorSettings limits, List<Workload> workloads) {
        String name = String.valueOf((char) ('a' + all.size()));
        Consumer<String> out = trace;
        Site site =
                new Site(this, name, settings, limits, workloads, out == null ? null : text -> out.accept(name + text));
        all.forEach(earlier -> earlier.world.addSite(site.world));
        all.add(site);
        return site;
    }

    /** Runs all phases of the first ensemble, whose workloads add the others. */
    WorldResult run(WorldSettings settings, List<Workload> workloads) {
        return result(
                seed,
                create(settings, MirrorSettings.TINY, workloads).world.run().failure());
    }

    long now() {
        return timeline.now();
    }

    void run(long nanos) {
        all.get(0).world.runUntil(now() + nanos);
    }

    /** Runs until a condition is true, for at most two minutes. */
    void await(String what, BooleanSupplier condition) {
        await(what, PATIENCE_NANOS, condition);
    }

    void await(String what, long limitNanos, BooleanSupplier condition) {
        long end = now() + limitNanos;
        for (long step = MILLISECOND / 4; !condition.getAsBoolean(); step = Math.min(2 * step, 10 * MILLISECOND)) {
            if (now() >= end) {
                throw new ViolationException(limitNanos / SECOND + " s were not enough: " + what
                        + all.stream().map(Site::describe).collect(Collectors.joining()));
            }
            run(step);
        }
    }

    /** Waits until all servers of a mirror have the position of their source. The checker has then compared their znodes. */
    void awaitEqual(Site origin, Site follower) {
        await(follower + " catches up with " + origin, () -> follower.hasCaughtUpWith(origin));
    }

    /** Adds up the results of all ensembles. */
    WorldResult result(long seed, @Nullable String failure) {
        TreeMap<String, Integer> effects = new TreeMap<>();
        long operations = 0;
        long fingerprint = 0;
        for (Site site : all) {
            WorldResult part = site.world.result(failure);
            part.effects().forEach((effect, count) -> effects.merge(effect, count, Integer::sum));
            operations += part.operations();
            fingerprint = 31 * fingerprint + part.fingerprint();
        }
        return new WorldResult(seed, failure, now(), timeline.events(), operations, effects, fingerprint);
    }
}
