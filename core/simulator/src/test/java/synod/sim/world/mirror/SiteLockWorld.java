package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.disk.DiskFaults;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.sim.world.locks.LockLedger;

/**
 * Two sites whose clients want the same lock, while an operator switches back and forth under faults. Sometimes the active site is lost
 * in the end. Two clients must never believe at the same time that they hold the lock, each holder must have a higher token, and no site
 * may accept the fenced write of a former holder.
 */
public final class SiteLockWorld {
    private static final PathFilter WHOLE = PathFilter.whole(true);
    private static final int HOLDERS_OF_SITE = 2;
    private static final int SWITCHES = 3;

    private final Sites sites;
    private final SplittableRandom random;
    private final LockLedger ledger = new LockLedger();
    private Site active;
    private Site standby;

    private SiteLockWorld(Sites sites, int nodes) {
        this.sites = sites;
        this.random = sites.random.split();
        WorldSettings settings = new WorldSettings(nodes, 0, 0, 0, 0, nodes > 1, true);
        this.active = sites.add(settings, MirrorSettings.TINY);
        this.standby = sites.add(settings, MirrorSettings.TINY);
    }

    /** Runs the world of a seed. Each fourth one has ensembles with faults, and the others have single servers. */
    public static WorldResult run(long seed, @Nullable Consumer<String> trace) {
        Sites sites = new Sites(seed, trace);
        try {
            new SiteLockWorld(sites, seed % 4 == 0 ? 3 : 1).run();
            return sites.result(seed, null);
        } catch (ViolationException broken) {
            return sites.result(seed, String.valueOf(broken.getMessage()));
        } catch (RuntimeException unexpected) {
            return sites.result(seed, unexpected + " at " + List.of(unexpected.getStackTrace()));
        }
    }

    private void run() {
        sites.all.forEach(site -> site.world.nodes().forEach(node -> node.disk().faults(DiskFaults.NONE)));
        startClients(active);
        sites.run(2 * SECOND);
        follow();
        startClients(standby);
        sites.all.forEach(site -> site.world.planFaults());
        for (int i = 0; i < SWITCHES; i++) {
            sites.run(random.nextLong(10 * SECOND));
            if (i == SWITCHES - 1) {
                sites.all.forEach(Site::heal);
            }
            repeat("a switch", () -> {
                operate((tasks, then) -> tasks.promote(active.name, then));
                return standby.isIn(MirrorPhase.FINISHED, active);
            });
            swap();
            follow();
        }
        awaitHolder();
        if (random.nextInt(3) == 0) {
            loseActiveSite();
            awaitHolder();
        }
    }

    private void startClients(Site site) {
        ledger.start(site.world, HOLDERS_OF_SITE, random);
    }

    /** Sends a request to the standby site. It can get lost. */
    private void operate(BiConsumer<MirrorTasks, Consumer<@Nullable String>> request) {
        standby.leader().node.input(replica -> request.accept(replica.mirrors(), refusal -> {}));
    }

    /** Repeats an attempt each second. Faults can prevent it for long, so they end after some attempts. */
    private void repeat(String what, BooleanSupplier attempt) {
        long patience = sites.now() + 30 * SECOND;
        sites.await(what, () -> {
            if (sites.now() > patience) {
                sites.all.forEach(Site::heal);
            }
            sites.run(SECOND);
            return attempt.getAsBoolean();
        });
    }

    private void follow() {
        ShippingCommand add = new ShippingCommand.Configure(active.config(WHOLE, "/", 0, false), true);
        repeat(standby + " follows", () -> {
            if (!standby.isIn(MirrorPhase.FOLLOWING, active)) {
                operate((tasks, then) -> tasks.submit(add, then));
                return false;
            }
            return !Objects.requireNonNull(standby.mirrorOf(active)).applied().isNone();
        });
    }

    private void swap() {
        Site former = active;
        active = standby;
        standby = former;
    }

    /** The mirror misses the last grants. */
    private void loseActiveSite() {
        sites.awaitEqual(active, standby);
        sites.line.cut(server -> true);
        sites.run(random.nextLong(SECOND, 10 * SECOND));
        active.world.nodes().forEach(SimServer::die);
        sites.checker.onLossAccepted(standby);
        long applied =
                Objects.requireNonNull(standby.mirrorOf(active)).applied().zxid();
        standby.operate((tasks, then) -> tasks.promoteWithLoss(active.name, applied, true, then));
        swap();
        sites.run(100 * SECOND);
    }

    private void awaitHolder() {
        long before = ledger.acquisitions();
        sites.await("a client of " + active + " gets the lock", () -> ledger.acquisitions() > before + 1);
    }
}
