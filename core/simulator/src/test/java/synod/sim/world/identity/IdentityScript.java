package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import synod.replica.identity.ServerIdentity;
import synod.replica.log.Durability;
import synod.replica.members.MemberChanges.Outcome;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.ViolationException;

/** The world of one script, and the steps that scripts share. The seed changes only the timing and the winners of elections. */
abstract class IdentityScript {
    static final long SECOND = IdentityWorld.SECOND;

    private static final long TIMEOUT_NANOS = 120 * SECOND;

    final List<String> log = new ArrayList<>();
    final IdentityWorld world;

    IdentityScript(long seed, MemberPolicy policy) {
        world = new IdentityWorld(seed, policy, Durability.Mode.DISK, log::add);
    }

    static PaxosReplica node(SimHost host) {
        return Objects.requireNonNull(host.replica());
    }

    static ServerIdentity identity(SimHost host) {
        return Objects.requireNonNull(host.identity());
    }

    static ServerList linesOf(SimHost... hosts) {
        return Deployment.linesOf(List.of(hosts));
    }

    static List<SimHost> followers(List<SimHost> hosts) {
        return hosts.stream().filter(host -> !node(host).log().isLeading()).toList();
    }

    static void restartWith(SimHost host, ServerList lines) {
        host.files.lines = lines;
        host.restart();
    }

    // ---- conditions

    final void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ViolationException(otherwise + world.describe());
        }
    }

    final void await(String what, BooleanSupplier condition) {
        world.await(what, TIMEOUT_NANOS, condition);
    }

    /** Checks the condition after each event, so that the script can act before the server continues. */
    final void awaitMoment(String what, BooleanSupplier condition) {
        require(stepUntil(TIMEOUT_NANOS, condition), "waited in vain for " + what);
    }

    private boolean stepUntil(long nanos, BooleanSupplier condition) {
        long end = world.timeline.now() + nanos;
        while (!condition.getAsBoolean() && world.timeline.now() < end) {
            world.timeline.step(end);
        }
        return condition.getAsBoolean();
    }

    /** Fails if something happens within the next 20 seconds. */
    final void forbid(String what, BooleanSupplier condition) {
        require(!world.passUntil(20 * SECOND, condition), what);
    }

    final boolean hasLogged(SimHost host, String words) {
        return log.stream().anyMatch(line -> line.contains(" " + host + ": ") && line.contains(words));
    }

    final void awaitHealthy(Deployment cluster) {
        await("the health of " + cluster.name(), cluster::isHealthy);
        world.checker.checkEnd(cluster);
    }

    // ---- steps of an operator

    /** Bootstraps a new deployment, and writes to it. */
    final Deployment running(String name, int size) {
        Deployment cluster = world.deploy(name, size);
        cluster.hosts().forEach(SimHost::start);
        awaitHealthy(cluster);
        return cluster;
    }

    /** Empties some machines, bootstraps a cluster of only these, and writes to it. */
    final Deployment bootstrap(SimHost... hosts) {
        Deployment cluster = new Deployment(hosts[0].deployment, List.of(hosts));
        cluster.hosts().forEach(host -> host.files.lines = cluster.lines());
        cluster.hosts().forEach(Mistakes::empty);
        awaitHealthy(cluster);
        return cluster;
    }

    final void write(SimHost host) {
        int before = world.checker.acknowledged();
        await("a write at " + host, () -> {
            boolean isDone = world.checker.acknowledged() > before;
            if (!isDone && host.isServing()) {
                world.checker.write(host);
            }
            return isDone;
        });
    }

    final Outcome requestMembers(SimHost asked, ServerList wanted) {
        List<Outcome> outcomes = new ArrayList<>();
        await(
                "the end of earlier changes",
                () -> asked.isServing() && !node(asked).members().isBusy());
        asked.changeMembers(wanted, outcomes::add);
        await("the outcome of the change", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    final void changeMembers(SimHost asked, ServerList wanted) {
        Outcome outcome = requestMembers(asked, wanted);
        require(outcome == Outcome.DONE, "the change has ended with " + outcome);
    }

    /** Runs a forced recovery, and returns as soon as the first files of the new timeline exist. */
    final void recover(SimHost host) {
        SimDirectory before = host.files.data;
        BooleanSupplier isDone = () -> host.files.data != before;
        for (long waited = 0; !stepUntil(SECOND, isDone); waited += SECOND) {
            require(waited < TIMEOUT_NANOS, "waited in vain for the recovery");
            world.checker.look();
            Remedies.recover(host);
        }
    }

    final void followAdvice(Deployment cluster) {
        Remedies.apply(world, List.of(cluster));
        world.checker.checkEnd(cluster);
    }
}
