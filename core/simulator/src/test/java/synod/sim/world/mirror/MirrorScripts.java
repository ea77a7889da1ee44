package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.replica.ReplicaSettings;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.zookeeper.SessionRules;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.ClientRequest;

/** Scripted simulations for planted bugs whose situation is rare among random faults. */
public final class MirrorScripts {
    private static final long HOLD_NANOS = 2 * Sites.SECOND;

    private static final List<Runnable> ALL = List.of(
            () -> new MirrorApplyTest().m13_entriesFromTwoServersHaveEffectOnce(),
            () -> new MirrorApplyTest().m13_lateChunkHasNoEffect(),
            () -> new MirrorApplyTest().m14_damageInTheMiddleOfTheRelayLogIsReported(),
            () -> new MirrorApplyTest().copyContinuesFromSnapshot(),
            () -> new MirrorPromotionTest().m41_promotionWaitsForTheLastEntries(),
            () -> new MirrorPromotionTest().m47_fenceCoversAllMirroredZnodesOfPart(),
            () -> new MirrorPromotionTest().m48_oldSourceIsFencedAndCanReturn(),
            () -> new MirrorPromotionTest().m47_sourceServesAgainIfTheLineFails(2),
            () -> new MirrorPromotionTest().m45_newSequencersAreAboveAllOfTheOldSource(true),
            () -> new MirrorLocksTest().promotionWaitsForLongestLeaseAndRaisesTokenAndFence(),
            () -> new MirrorPromotionTest().lateAddDoesNotReplaceThePromotedSiteDuringTheSwitchBack(false));

    private MirrorScripts() {}

    /** Runs the script with this number, from 1. Returns the first error; null if there is none, or no such script. */
    public static @Nullable String run(long number) {
        return number <= ALL.size() ? failureOf(ALL.get((int) number - 1)) : null;
    }

    /** A batch without entries is chosen after the mirror has passed its position. Returns the first error, or null. */
    public static @Nullable String lateBatch(long seed) {
        return failureOf(() -> {
            SitePair pair = new SitePair(seed, 1, 1, MirrorSettings.TINY).follow(SitePair.WHOLE);
            pair.create("/a");
            pair.awaitEqual();
            Position passed = pair.state().applied();
            pair.set("/a", "newer");
            pair.awaitEqual();
            ShippingCommand late =
                    new ShippingCommand.Mirrored(pair.state().generation(), ChangeBatch.of(passed, passed, List.of()));
            pair.mirror.operate((tasks, then) -> tasks.submit(late, then));
            pair.awaitEqual();
        });
    }

    /**
     * A follower forwards a write, which stays in the network during a switch and the switch back. Its client has seen it absent at the
     * other site. Returns the first error, or null.
     */
    public static @Nullable String writeFromBeforeTwoSwitches(long seed) {
        return writeFromBeforeTwoSwitches(seed, false);
    }

    /** The same for a local session, which the other site declares expired. */
    public static @Nullable String localWriteFromBeforeTwoSwitches(long seed) {
        return writeFromBeforeTwoSwitches(seed, true);
    }

    private static @Nullable String writeFromBeforeTwoSwitches(long seed, boolean isLocal) {
        SessionRules rules = new SessionRules(isLocal, true, SessionRules.NEVER, SessionRules.DEFAULT_KEPT_CHANGES);
        Workload sessions = new Workload() {
            @Override
            public ReplicaSettings settings(SimServer node, ReplicaSettings settings) {
                return settings.withZooKeeper(settings.zookeeper().withSessions(rules));
            }
        };
        return failureOf(() -> {
            SitePair pair = new SitePair(seed, 3, 1, MirrorSettings.DEFAULTS, sessions).follow(SitePair.WHOLE);
            SiteServer leader = pair.source.leader();
            String linked = pair.status().io().server();
            SiteServer follower = pair.source.servers().stream()
                    .filter(server -> server != leader && !server.toString().equals(linked))
                    .findFirst()
                    .orElseThrow();
            pair.client.moveTo(List.of(follower));
            pair.create("/a");
            long session = pair.client.session();
            pair.source.world.network().hold(follower.node.id, HOLD_NANOS);
            long releasedAt = pair.sites.now() + HOLD_NANOS;
            pair.client.send(new ClientRequest.Write(SitePair.persistent("/late")), result -> {});
            pair.promote();
            pair.client.moveTo(pair.mirror.servers());
            assertThat(pair.client.call(SitePair.get("/late")).error()).isEqualTo(ErrorCode.NO_NODE.code());
            assertThat(pair.client.session() == session)
                    .as("the session survives")
                    .isEqualTo(!isLocal);

            pair.source.submit(new ShippingCommand.Configure(pair.mirror.config(SitePair.WHOLE, "/", 0, false), true));
            pair.sites.await("the old source follows", () -> pair.source.isIn(MirrorPhase.FOLLOWING, pair.mirror));
            pair.sites.run(Sites.SECOND / 5);
            assertThat(pair.source.operate((tasks, then) -> tasks.promote(pair.mirror.name, then)))
                    .isEmpty();
            pair.sites.await("the switch back ends", () -> pair.source.isIn(MirrorPhase.FINISHED, pair.mirror));
            assertThat(pair.sites.now()).isLessThan(releasedAt);
            pair.sites.run(HOLD_NANOS);

            assertThat(SitePair.view(pair.source).znodes())
                    .as("a write lands after its client has seen it absent")
                    .doesNotContainKey("/late");
        });
    }

    private static @Nullable String failureOf(Runnable script) {
        try {
            script.run();
            return null;
        } catch (AssertionError | RuntimeException failure) {
            // The name of the script says which rule has failed.
            return failure + "\nat " + Arrays.toString(failure.getStackTrace());
        }
    }
}
