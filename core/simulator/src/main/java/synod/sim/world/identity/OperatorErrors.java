package synod.sim.world.identity;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.Services;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;
import synod.sim.world.WorldResult;

/** The runs of {@code sim identity}: two clusters, some mistakes, and then the remedies that the servers name. {@link SiteErrors} has those with a mirror. */
public final class OperatorErrors {
    private static final long SECOND = IdentityWorld.SECOND;

    private final IdentityWorld world;
    private final SplittableRandom random;
    private final Mistakes mistakes;
    private final Deployment production;
    private final Deployment staging;

    private OperatorErrors(IdentityWorld world, int nodes) {
        this.world = world;
        this.random = world.random;
        this.mistakes = new Mistakes(world);
        this.production = world.deploy("a", nodes > 0 ? nodes : world.pick(List.of(2, 3, 3, 3, 3, 3, 4, 5)));
        this.staging = world.deploy("b", world.pick(List.of(1, 1, 2, 3, 3)));
        staging.hosts().forEach(host -> host.files.volumes.isShared = true);
    }

    /** @param nodes the size of the first cluster; 0 if the seed decides */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        IdentityWorld world = new IdentityWorld(
                seed,
                seed % 2 == 0 ? MemberPolicy.STRICT : MemberPolicy.ZOOKEEPER,
                seed % 5 == 0 ? Durability.Mode.REPLICAS : Durability.Mode.DISK,
                trace);
        world.hasCertificates = seed % 7 == 5;
        return world.run(seed % 11 == 4 ? () -> SiteErrors.play(world) : new OperatorErrors(world, nodes)::play);
    }

    private void play() {
        bootstrap();
        List<Mistakes.Kind> kinds = random.nextInt(12) == 0 ? Mistakes.HARMLESS : List.of(Mistakes.Kind.values());
        world.crashPercent = world.pick(List.of(0, 5, 20));
        world.hosts.forEach(this::drawFileCrashes);
        for (int left = random.nextInt(1, 6); left > 0; left--) {
            work(random.nextLong(world.pick(List.of(SECOND / 20, 2 * SECOND, 8 * SECOND))));
            List<SimHost> targets = world.hosts.stream()
                    .filter(host -> !world.spared.contains(host))
                    .toList();
            SimHost host = world.pick(targets);
            mistakes.make(
                    world.pick(kinds),
                    production.hosts().contains(host) ? production : staging,
                    host,
                    world.pick(targets));
        }
        work(random.nextLong(6 * SECOND));
        world.trace("the faults end");
        world.crashPercent = 0;
        for (SimHost host : world.hosts) {
            host.isIsolated = false;
            host.files.volumes.obstacle = null;
            host.files.data.veto = "".equals(host.files.data.veto) ? null : host.files.data.veto;
            host.start();
            if (host.run != null) {
                host.run.server.crashAfter(Long.MAX_VALUE);
            }
        }
        world.pass(SECOND);
        Remedies.apply(world, List.of(production, staging));
        world.checker.checkEnd(production);
        world.checker.checkEnd(staging);
        if (world.isIntact) {
            world.count("intact run");
        }
    }

    /** These crashes outlast the other faults, so that they also hit the remedies. */
    private void drawFileCrashes(SimHost host) {
        int[] left = {random.nextInt(3)};
        host.files.volumes.crashes = () -> random.nextInt(20) == 0 && left[0]-- > 0;
    }

    private void bootstrap() {
        int size = production.hosts().size();
        SimHost last = production.host(size);
        boolean isLastLate = world.policy == MemberPolicy.ZOOKEEPER && size > 2 && random.nextInt(4) == 0;
        boolean isCloned = staging.hosts().size() == size && random.nextBoolean();
        world.isIntact = !isCloned && !isLastLate;
        world.hosts.stream()
                .filter(host -> !(isLastLate && host == last)
                        && !(isCloned && staging.hosts().contains(host)))
                .forEach(SimHost::start);
        if (random.nextInt(10) == 0) {
            // The mistakes hit the bootstrap.
            return;
        }
        world.await("the bootstrap", 30 * SECOND, isLastLate ? production.host(1)::isServing : production::isHealthy);
        if (random.nextInt(4) > 0) {
            work(SECOND);
        }
        for (SimHost clone : isCloned ? staging.hosts() : List.<SimHost>of()) {
            clone.isClone = true;
            Mistakes.replaceData(
                    clone, production.host(clone.number.value()).files.data.copy());
        }
        if (isLastLate) {
            arriveLate(last);
        } else if (size > 2 && random.nextInt(3) == 0) {
            int first = random.nextInt(size - size / 2);
            world.spared.addAll(production.hosts().subList(first, first + size / 2 + 1));
        }
        world.trace("policy " + world.policy + ", staging is a copy: " + isCloned + ", spared: " + world.spared);
    }

    /** A voter that has missed the bootstrap may stop the others only if it has znodes. */
    private void arriveLate(SimHost late) {
        Services.Use use = world.pick(List.of(Services.Use.values()));
        if (use != Services.Use.HOLDS_DATA) {
            production.hosts().stream().filter(host -> host != late).forEach(world.spared::add);
        }
        mistakes.runAlone(late, random.nextBoolean(), use);
        if (use != Services.Use.HOLDS_DATA) {
            world.await("the late voter", 30 * SECOND, production::isHealthy);
        }
    }

    /** Lets time pass, with writes and disk snapshots. The last write is in flight at the end. */
    private void work(long nanos) {
        for (int i = 0; i < 3; i++) {
            world.pass(nanos / 3);
            world.hosts.stream().filter(host -> random.nextInt(4) == 0).forEach(mistakes::backUp);
            world.hosts.stream()
                    .filter(host -> random.nextInt(3) == 0 && host.isServing())
                    .forEach(world.checker::write);
        }
        world.pass(random.nextLong(30 * IdentityWorld.MILLISECOND));
    }
}
