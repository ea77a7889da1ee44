package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.host.ViolationException;
import synod.tree.Paths;

/** A source and its whole mirror, the commands of their operator, and the checks that span both sites. */
final class TwoSites {
    private static final long SECOND = IdentityWorld.SECOND;
    private static final long TIMEOUT_NANOS = 90 * SECOND;
    private static final String NAME = "main";

    final Deployment source;
    final Deployment mirror;
    private final IdentityWorld world;

    /** The highest zxid that clients could see at each site, and at each machine since it was emptied. */
    private final Map<String, Long> shown = new HashMap<>();

    private boolean isPromoted;

    /** The ensemble of the source at the promotion. It may take writes until the mirror reaches it, but a later timeline must not. */
    private long unfenced;

    /** Starts both sites, and waits until the mirror follows. */
    TwoSites(IdentityWorld world, int sourceSize, int mirrorSize) {
        this.world = world;
        world.sites = this;
        source = world.deploy("a", sourceSize);
        mirror = world.deploy("b", mirrorSize);
        world.hosts.forEach(SimHost::start);
        await("the bootstrap", () -> all(source, this::isAtNewestLevel) && all(mirror, this::isAtNewestLevel));
        world.checker.checkEnd(source);
        submit(mirror, new ShippingCommand.Configure(following(source), false));
        awaitEqual(source, mirror);
    }

    private boolean isAtNewestLevel(PaxosReplica node) {
        return node.featureLevel() == FeatureLevel.SUPPORTED.highest();
    }

    private static MirrorConfig following(Deployment site) {
        return MirrorConfig.of(
                NAME, site.hosts().stream().map(host -> host.name).toList(), PathFilter.whole(true));
    }

    private static boolean all(Deployment site, Predicate<PaxosReplica> condition) {
        return site.hosts().stream()
                .allMatch(host -> host.isServing() && condition.test(Objects.requireNonNull(host.replica())));
    }

    private static ShippingState shipping(PaxosReplica node) {
        return node.mirrors().state();
    }

    private static PaxosReplica anyNode(Deployment site) {
        return Objects.requireNonNull(site.host(1).replica());
    }

    private void await(String what, BooleanSupplier condition) {
        world.await(what, TIMEOUT_NANOS, condition);
    }

    private void operate(Deployment site, BiConsumer<MirrorTasks, Consumer<@Nullable String>> command) {
        await("a quorum at " + site.name(), site::isHealthy);
        List<String> answers = new ArrayList<>();
        Objects.requireNonNull(site.host(1).run)
                .server
                .input(node -> command.accept(
                        node.mirrors(), refusal -> answers.add(Objects.requireNonNullElse(refusal, ""))));
        await("the answer of " + site.name(), () -> !answers.isEmpty());
        if (!answers.get(0).isEmpty()) {
            throw new ViolationException(site.name() + " refuses a command: " + answers.get(0));
        }
    }

    private void submit(Deployment site, ShippingCommand command) {
        operate(site, (tasks, then) -> tasks.submit(command, then));
    }

    private boolean hasCaughtUp(Deployment origin, Deployment follower) {
        return origin.isHealthy()
                && all(follower, node -> {
                    MirrorState state = shipping(node).whole();
                    return state != null
                            && state.copy() == null
                            && state.applied().equals(anyNode(origin).mirrors().position());
                });
    }

    private void awaitEqual(Deployment origin, Deployment follower) {
        await(follower.name() + " to catch up", () -> hasCaughtUp(origin, follower));
    }

    // ---- the operator

    /** Promotes the mirror at its applied position. The operator believes that the source is lost, so the sites are cut. */
    void promote() {
        world.areSitesCut = true;
        world.pass(2 * SECOND);
        operate(
                mirror,
                (tasks, then) -> tasks.promoteWithLoss(
                        NAME,
                        Objects.requireNonNull(tasks.state().whole()).applied().zxid(),
                        true,
                        then));
        isPromoted = true;
        unfenced = source.hosts().stream()
                .filter(SimHost::isServing)
                .mapToLong(SimHost::ensembleId)
                .findFirst()
                .orElse(0);
        await("the promotion", () -> all(mirror, node -> !shipping(node).isReadOnly()));
        world.count("promotion");
    }

    boolean isPromoted() {
        return isPromoted;
    }

    /** Empties all servers of a site but one. The survivor of a source may have missed the last writes, which the mirror has. */
    void loseQuorum(Deployment site, boolean isSurvivorBehind) {
        SimHost survivor = site.host(1);
        world.pass(3 * SECOND);
        survivor.isIsolated = isSurvivorBehind;
        world.pass(isSurvivorBehind ? 4 * SECOND : 0);
        site.hosts().stream()
                .filter(host -> host != survivor && host.isServing())
                .forEach(world.checker::write);
        world.pass(3 * SECOND);
        for (SimHost lost : site.hosts().subList(1, site.hosts().size())) {
            Mistakes.empty(lost);
            shown.remove(lost.name);
        }
        survivor.isIsolated = false;
        await("the outage", () -> !survivor.isServing());
    }

    /** Connects the sites, and follows their advice until one takes writes and the other one mirrors it. */
    void settle() {
        world.areSitesCut = false;
        Remedies.apply(world, List.of(source, mirror));
        if (isPromoted) {
            if (!world.passUntil(
                            30 * SECOND,
                            () -> all(source, node -> shipping(node).isFrozen()))
                    && awaitsMirror()) {
                // The survivor has missed the fence, and the mirror does not connect again.
                world.count("fence by hand");
                operate(source, MirrorTasks::fence);
            }
            await(
                    "the fence",
                    () -> all(source, node -> shipping(node).isFrozen())
                            && all(
                                    mirror,
                                    node -> Objects.requireNonNull(shipping(node)
                                                            .mirrors()
                                                            .get(NAME))
                                                    .phase()
                                            == MirrorPhase.FINISHED));
            denyFailback();
            submit(source, new ShippingCommand.Configure(following(mirror), false));
        } else if (!world.passUntil(
                20 * SECOND, () -> all(source, node -> !shipping(node).isReadOnly()))) {
            // A recovery of the mirror has changed its id.
            world.count("wait for a mirror ended by hand");
            for (String id : shipping(anyNode(source)).awaitedMirrors()) {
                operate(source, (tasks, then) -> tasks.forget(id, then));
            }
        }
        Deployment writable = isPromoted ? mirror : source;
        Deployment follower = isPromoted ? source : mirror;
        await("the link", () -> hasCaughtUp(writable, follower) || hasBranched(follower));
        if (hasBranched(follower)) {
            world.count("branch at a mirror");
            // The command saves the branch first.
            world.savedSite = follower.name();
            submit(follower, new ShippingCommand.Repair(NAME, Paths.ROOT, true));
        }
        world.checker.checkEnd(writable);
        awaitEqual(writable, follower);
        for (Deployment site : List.of(source, mirror)) {
            // Any one server may still lack the last writes.
            requireNotBelow(
                    site.name(),
                    site.hosts().stream()
                            .mapToLong(host -> Objects.requireNonNull(host.replica())
                                    .status()
                                    .zxid())
                            .max()
                            .orElseThrow());
        }
    }

    /** A promoted site cannot tell after its recovery whether the old source has taken over again. The manual leaves that to the operator. */
    private void denyFailback() {
        for (String id : shipping(anyNode(mirror)).awaitedMirrors()) {
            if (ShippingState.isOldSource(id)) {
                world.count("failback denied by hand");
                operate(mirror, (tasks, then) -> tasks.forget(id, then));
            }
        }
    }

    private boolean awaitsMirror() {
        return all(source, node -> !shipping(node).awaitedMirrors().isEmpty());
    }

    private static boolean hasBranched(Deployment site) {
        return all(
                site,
                node -> node.mirrors().status().mirrors().stream()
                        .anyMatch(each -> !each.io().branchedAt().isNone()));
    }

    // ---- checks

    void look() {
        for (SimHost host : world.hosts) {
            PaxosReplica node = host.replica();
            if (node == null || !host.isServing() || shipping(node).serve() == MirrorConfig.Serve.NONE) {
                continue;
            }
            long zxid = node.status().zxid();
            requireNotBelow(host.name, zxid);
            shown.put(host.name, zxid);
            shown.merge(host.deployment, zxid, Math::max);
            if (isPromoted && source.hosts().contains(host) && !shipping(node).isReadOnly()) {
                checkSecondWriter(host);
            }
        }
    }

    private void checkSecondWriter(SimHost host) {
        if (world.waivesMirrors) {
            world.count("two sites after a waiver");
        } else if (host.ensembleId() != unfenced) {
            throw new ViolationException("both sites take writes: " + host + " was recovered after the promotion");
        }
    }

    private void requireNotBelow(String place, long zxid) {
        long before = shown.getOrDefault(place, 0L);
        if (zxid < before) {
            throw new ViolationException(
                    place + " goes back from zxid " + Long.toHexString(before) + " to " + Long.toHexString(zxid));
        }
    }
}
