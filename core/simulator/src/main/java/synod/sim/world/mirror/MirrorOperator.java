package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.disk.CrashStyle;
import synod.sim.host.ViolationException;
import synod.tree.Paths;

/**
 * Carries out a {@link MirrorPlan}: adds the mirrors, promotes, and switches back. It repeats each step until it sees the result, because
 * a request can get lost. While the faults last it is also careless: it stops, repairs, promotes and cancels at random, and repeats old
 * requests.
 */
final class MirrorOperator {

    /** Gives a request to the tasks of a server, with the receiver of its refusal. */
    private interface Order extends BiConsumer<MirrorTasks, Consumer<@Nullable String>> {}

    private final Sites sites;
    private final MirrorPlan plan;
    private final MirrorClients clients;
    private final SplittableRandom random;
    private final Site first;
    private final Site second;
    private PathFilter filter;

    /** True if the filter has a subtree below an ephemeral znode of the site, which may never go away. */
    private boolean isFilterRefused;

    private boolean isSemiSync;
    private boolean isCareless = true;
    private boolean hasFirstCopy;
    private int promotions;

    /** A request for the first promotion, which a paused server passes on only after the switch back. */
    private @Nullable ShippingCommand latePromotion;

    /** The operator waits until this time before it insists on the next step. */
    private long idleUntil;

    MirrorOperator(Sites sites, MirrorPlan plan, MirrorClients clients) {
        this.sites = sites;
        this.plan = plan;
        this.clients = clients;
        this.random = sites.random.split();
        this.first = sites.all.get(0);
        this.second = sites.all.get(1);
        this.filter = plan.filter();
        this.isSemiSync = plan.isSemiSync();
    }

    void begin() {
        sites.timeline.after(random.nextLong(2 * SECOND), () -> {
            step();
            meddleLater();
        });
    }

    /** Ends the random requests and the delay. After a jump of the source's clock, a delay can last a day. */
    void calmDown() {
        isCareless = false;
    }

    /** Lets the source answer without its mirror. */
    void endSemiSync() {
        isSemiSync = false;
    }

    /** Returns true if the plan is complete, and the first site takes writes. */
    boolean isFinished() {
        MirrorState mirror = second.mirrorOf(first);
        SiteServer source = first.newest();
        return promotions == plan.promotions()
                && (promotions == 1 || (mirror != null && isSteady(mirror) && hasFirstCopy))
                && source != null
                && !source.state().isReadOnly();
    }

    private Site source() {
        return isSwitched() ? second : first;
    }

    private Site standby() {
        return isSwitched() ? first : second;
    }

    private boolean isSwitched() {
        return promotions == 1 && plan.switchesBack();
    }

    // ---- the plan

    private void step() {
        sites.timeline.after(random.nextLong(SECOND), this::step);
        MirrorState mirror = standby().mirrorOf(source());
        if (mirror == null || (promotions == 2 && mirror.phase().isWritable())) {
            if (!isIdle()) {
                add();
            }
            return;
        }
        if (!hasFirstCopy && !mirror.applied().isNone()) {
            hasFirstCopy = true;
            idleUntil = sites.now() + random.nextLong(plan.isShared() ? 4 * SECOND : 16 * SECOND);
            clients.onFirstCopy();
            latePromotion = new ShippingCommand.Advance(
                    first.name, mirror.attempt(), MirrorPhase.FOLLOWING, MirrorPhase.COMPARING, 0, "");
        }
        if (plan.hasChain() && sites.all.get(2).mirrorOf(second) == null) {
            MirrorConfig chain = second.config(PathFilter.whole(filter.hasSessions()), "/", 0, false);
            submit(sites.all.get(2), new ShippingCommand.Configure(chain, true));
        }
        if (mirror.phase() == MirrorPhase.FOLLOWING) {
            whileFollowing(mirror);
        } else if (mirror.phase() == MirrorPhase.FINISHED) {
            onPromoted();
        } else if (mirror.phase() == MirrorPhase.PROMOTED && plan.separates()) {
            onPromoted();
            forgetMirror();
        }
    }

    private boolean isIdle() {
        return isCareless && sites.now() < idleUntil;
    }

    /** Clients with both sites in their connect strings must reach the one that takes writes. */
    private MirrorConfig.Serve serve() {
        return plan.isShared() && plan.switchesBack() ? MirrorConfig.Serve.READONLY : MirrorConfig.Serve.ALL;
    }

    private void add() {
        long delayMillis = isCareless && promotions == 0 ? plan.delayMillis() : 0;
        Site site = standby();
        ShippingCommand add = new ShippingCommand.Configure(
                source().config(filter, plan.under(), delayMillis, isSemiSync, serve()), true);
        request(
                site,
                add.getClass().getSimpleName(),
                (tasks, then) -> tasks.submit(add, then.andThen(this::onAddAnswered)));
        repeatLater(site, add);
    }

    private void onAddAnswered(@Nullable String refusal) {
        isFilterRefused = refusal != null && refusal.contains("is ephemeral");
    }

    /** A request can arrive after the next promotion, which it must not undo. */
    private void repeatLater(Site site, ShippingCommand add) {
        sites.timeline.after(random.nextLong(16 * SECOND), () -> {
            if (isCareless) {
                MirrorState mirror = site.mirrorOf(site == first ? second : first);
                if (mirror != null && mirror.phase().isWritable()) {
                    site.world.count("late add at a promoted site");
                }
                submit(site, add);
                if (random.nextBoolean()) {
                    repeatLater(site, add);
                }
            }
        });
    }

    private boolean isSteady(MirrorState mirror) {
        return mirror.phase() == MirrorPhase.FOLLOWING
                && mirror.control().equals(MirrorControl.RUNNING)
                && hasFinalSettings(mirror);
    }

    private boolean hasFinalSettings(MirrorState mirror) {
        return mirror.config().delayMillis() == 0 && mirror.config().isSemiSync() == isSemiSync;
    }

    private void whileFollowing(MirrorState mirror) {
        if (promotions > 0 && dropBranch()) {
            return;
        }
        if (promotions == 0 && first.mirrorOf(second) != null) {
            // The switch was cancelled after the operator had reversed it. The status asks for the removal of one
            // mirror.
            submit(first, new ShippingCommand.Remove(second.name));
            return;
        }
        if (promotions == 2 && latePromotion != null) {
            sendLatePromotion(latePromotion);
            latePromotion = null;
        }
        boolean promotes = promotions < plan.promotions() && hasFirstCopy && !isIdle();
        if ((promotes || !isCareless) && !mirror.control().equals(MirrorControl.RUNNING)) {
            submit(standby(), new ShippingCommand.Control(source().name, MirrorControl.RUNNING));
        } else if (!isCareless && !hasFinalSettings(mirror)) {
            filter = isFilterRefused ? mirror.config().filter() : filter;
            add();
        } else if (promotes) {
            request(standby(), "promote", this::promote);
        }
    }

    private void sendLatePromotion(ShippingCommand late) {
        second.world.count("late promotion");
        request(
                second,
                "late promotion",
                (tasks, then) -> tasks.submit(late, then.andThen(refusal -> {
                    if (refusal == null) {
                        throw new ViolationException("a request for an earlier mirror begins a promotion");
                    }
                })));
    }

    /** An old source needs a new copy only if it has a branch. Returns true if it has one. */
    private boolean dropBranch() {
        boolean hasBranch = standby().servers().stream()
                .filter(SiteServer::hasTasks)
                .flatMap(server -> server.tasks().status().mirrors().stream())
                .anyMatch(status -> !status.io().branchedAt().isNone());
        if (hasBranch) {
            if (!isSwitched() || plan.promotion() != MirrorPlan.Promotion.WITH_LOSS) {
                throw new ViolationException("the source has a branch after a planned switch");
            }
            first.world.count("branch dropped");
            submit(first, new ShippingCommand.Repair(second.name, Paths.ROOT, true));
        }
        return hasBranch;
    }

    private void promote(MirrorTasks tasks, Consumer<@Nullable String> then) {
        List<MirrorStatus> all = tasks.status().mirrors();
        if (plan.promotion() == MirrorPlan.Promotion.PLANNED || promotions > 0) {
            tasks.promote(source().name, then);
            if (isCareless && promotions == 0 && plan.switchesBack() && random.nextInt(3) == 0) {
                reverseOnceFenced(sites.now() + 3 * SECOND);
            }
        } else if (!all.isEmpty() && (hasFirstCopy || !plan.separates())) {
            if (plan.separates()) {
                sites.line.lose(first);
            }
            sites.checker.onLossAccepted(second);
            boolean asItIs = random.nextInt(3) == 0;
            Position accepted =
                    asItIs ? all.get(0).apply().applied() : all.get(0).io().received();
            tasks.promoteWithLoss(first.name, accepted.zxid(), asItIs, then);
        }
    }

    /** The mirror misses the answer about the fence and restarts. The operator sees the fence, and reverses the replication already. */
    private void reverseOnceFenced(long until) {
        SiteServer source = first.newest();
        boolean isFenced = source != null
                && source.state().fences().values().stream()
                        .anyMatch(fence -> fence.state() == SourceFence.State.FENCED);
        if (!isCareless || sites.now() >= until || first.mirrorOf(second) != null) {
            return;
        }
        if (!isFenced || !second.isIn(MirrorPhase.FENCING, first)) {
            sites.timeline.after(Sites.MILLISECOND, () -> reverseOnceFenced(until));
            return;
        }
        first.world.count("reversed during a switch");
        sites.line.lose(first);
        sites.timeline.after(random.nextLong(6 * SECOND), sites.line::regain);
        for (SiteServer server : second.servers()) {
            server.node.losePower(CrashStyle.LOST);
            sites.timeline.after(random.nextLong(SECOND), server.node::start);
        }
        submit(first, new ShippingCommand.Configure(second.config(filter, plan.under(), 0, isSemiSync, serve()), true));
    }

    private void onPromoted() {
        if (promotions < plan.promotions()) {
            promotions++;
            // Writers that stay for a while try the fence.
            long pause = random.nextLong(2 * SECOND);
            idleUntil = sites.now() + pause;
            if (plan.switchesBack()) {
                sites.timeline.after(pause, () -> clients.writeAt(source()));
            }
            if (promotions == 2) {
                first.world.count("way back");
            }
        }
    }

    /** A source would wait for a lost semi-synchronous mirror after each election. */
    private void forgetMirror() {
        SiteServer source = first.newest();
        if (source != null) {
            source.state().subscribers().keySet().forEach(id -> submit(first, new ShippingCommand.Forget(id)));
        }
    }

    // ---- random requests

    private void meddleLater() {
        sites.timeline.after(random.nextLong(4 * SECOND), () -> {
            if (isCareless) {
                // A new copy at an old source would hide its branch.
                if (promotions == 0) {
                    SiteServer server =
                            second.servers().get(random.nextInt(second.servers().size()));
                    request(server, "random request", this::meddle);
                }
                meddleLater();
            }
        });
    }

    private void meddle(MirrorTasks tasks, Consumer<@Nullable String> then) {
        String name = first.name;
        long never = MirrorControl.NEVER;
        int action = random.nextInt(promotions == 0 && plan.promotions() > 0 ? 19 : 13);
        second.world.trace(null, "the operator takes action " + action);
        Consumer<MirrorControl> control = wanted -> tasks.submit(new ShippingCommand.Control(name, wanted), then);
        switch (action) {
            case 0 -> control.accept(new MirrorControl(random.nextBoolean(), random.nextBoolean(), never, never));
            case 1 ->
                tasks.submit(new ShippingCommand.Repair(name, Paths.of(SiteWriter.drawPath(random)), false), then);
            case 2 -> tasks.diff(name, Paths.ROOT, diff -> second.world.count("diff"));
            case 3 -> includeMore();
            case 4 -> tasks.status();
            case 5 -> tasks.submit(new ShippingCommand.Repair(name, Paths.ROOT, true), then);
            case 6 -> control.accept(new MirrorControl(true, true, clients.answeredZxid() + random.nextInt(30), never));
            case 13 -> tasks.cancel(name, then);
            case 14, 15, 16, 17, 18 -> promote(tasks, then);
            default -> control.accept(MirrorControl.RUNNING);
        }
    }

    private void includeMore() {
        if (!filter.isWhole()) {
            Bytes path = Paths.of(SiteWriter.drawPath(random));
            filter = new PathFilter(
                    false,
                    Stream.concat(filter.includes().stream(), Stream.of(path)).toList(),
                    filter.excludes().stream()
                            .filter(excluded -> !excluded.equals(path))
                            .toList(),
                    filter.hasEphemerals(),
                    false);
            add();
        }
    }

    private static void submit(Site site, ShippingCommand command) {
        request(site, command.getClass().getSimpleName(), (tasks, then) -> tasks.submit(command, then));
    }

    private static void request(Site site, String what, Order order) {
        SiteServer server = site.newest();
        if (server != null && server.node.isServing()) {
            request(server, what, order);
        }
    }

    private static void request(SiteServer server, String what, Order order) {
        server.node.input(replica -> order.accept(
                replica.mirrors(),
                refusal -> server.site.world.trace(
                        null, "the operator's " + what + (refusal == null ? " is accepted" : " gets: " + refusal))));
    }
}
