package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.Sites.SECOND;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.MemoryDisk;
import synod.replica.EnsembleSeed;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.world.mirror.ScriptedLockClient.Grant;

/** A read-only site becomes writable, serves clients, and is lost. Its successor begins with data from the read-only time. */
@Tag("full")
final class LostPromotionTest {
    enum Opening {
        PROMOTE,
        REMOVE,
        END_FENCE
    }

    /** The first zxid and the first grant that the clients of a site have seen. */
    private record Shown(long zxid, Grant grant) {}

    private final SitePair pair = new SitePair(1, 1);

    private Site frozenFor(Opening opening) {
        pair.create("/a");
        if (opening == Opening.END_FENCE) {
            assertThat(pair.source.operate(MirrorTasks::fence)).isEmpty();
            return pair.source;
        }
        pair.follow(WHOLE).cut();
        return pair.mirror;
    }

    private void open(Site site, Opening opening) {
        switch (opening) {
            case PROMOTE -> {
                long received =
                        site.leader().status().mirrors().get(0).io().received().zxid();
                pair.sites.checker.onLossAccepted(site);
                assertThat(site.operate(
                                (tasks, then) -> tasks.promoteWithLoss(pair.source.name, received, false, then)))
                        .isEmpty();
                pair.sites.await("the promotion", () -> site.isIn(MirrorPhase.PROMOTED, pair.source));
            }
            case REMOVE -> site.submit(new ShippingCommand.Remove(pair.source.name));
            case END_FENCE -> site.submit(new ShippingCommand.Unfence());
        }
    }

    private Shown use(Site site) {
        long first =
                pair.clientOf(site).write(persistent("/" + site.name + "-own")).zxid();
        pair.sites.run(125 * SECOND);
        return new Shown(first, new ScriptedLockClient(site).acquire("/lock", 0));
    }

    private MemoryDisk recover(Site site) {
        return SiteBackups.save(site, stopped -> stopped.recoverWithoutSessions(stopped.lastAccepted(), false, 1));
    }

    private Site seed(MemoryDisk file, boolean isWritable) {
        return SiteBackups.seed(pair.sites, file, new EnsembleSeed.Options(isWritable, false, 0));
    }

    private static void assertAbove(Shown lost, Shown next) {
        assertThat(next.grant.sequencer()).matches(lost.grant.sequencer()::isOlderThan, "is newer");
        assertThat(next.grant.fence()).isGreaterThan(lost.grant.fence());
        assertThat(next.zxid >>> 32).as("the epoch").isGreaterThan((lost.zxid >>> 32) + 1_000);
    }

    @ParameterizedTest
    @EnumSource
    void writableSeedContinuesAboveIt(Opening opening) {
        Site site = frozenFor(opening);
        MemoryDisk backup = SiteBackups.backUp(site);
        open(site, opening);
        Shown lost = use(site);

        assertAbove(lost, use(seed(backup, true)));
    }

    @ParameterizedTest
    @EnumSource
    void readOnlySeedContinuesAboveItOnceItIsWritable(Opening opening) {
        Site site = frozenFor(opening);
        MemoryDisk backup = SiteBackups.backUp(site);
        open(site, opening);
        Shown lost = use(site);

        Site next = seed(backup, false);
        open(next, opening);

        assertAbove(lost, use(next));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondSeedContinuesAboveTheFirst(boolean isWritable) {
        MemoryDisk backup = SiteBackups.backUp(frozenFor(Opening.END_FENCE));
        Shown lost = useSeed(backup, new EnsembleSeed.Options(isWritable, true, 0));

        assertAbove(lost, useSeed(backup, new EnsembleSeed.Options(isWritable, true, lost.zxid)));
    }

    private Shown useSeed(MemoryDisk backup, EnsembleSeed.Options options) {
        Site site = SiteBackups.seed(pair.sites, backup, options);
        if (!options.isWritable()) {
            open(site, Opening.END_FENCE);
        }
        return use(site);
    }

    private void switchOver(Site from, Site to) {
        pair.sites.awaitEqual(from, to);
        assertThat(to.operate((tasks, then) -> tasks.promote(from.name, then))).isEmpty();
        pair.sites.await("the switch", () -> to.isIn(MirrorPhase.FINISHED, from));
    }

    /** The mirror owes a leap, and so does the source if it is recovered while it is fenced. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryContinuesAboveASwitchAndBackWithOwedLeaps(boolean doesSourceOwe) {
        pair.create("/a");
        pair.follow(WHOLE);
        MemoryDisk survivor = recover(pair.source);
        Site mirror = seed(recover(pair.mirror), false);
        switchOver(pair.source, mirror);
        use(mirror);
        Site source = doesSourceOwe ? seed(recover(pair.source), false) : pair.source;
        pair.follow(source, mirror, mirror.config(WHOLE, "/", 0, false));
        switchOver(mirror, source);
        Shown lost = use(source);
        long last = pair.clientOf(source).write(persistent("/last")).zxid();

        Shown next = use(seed(survivor, false));

        assertThat(next.zxid).isGreaterThan(last);
        assertAbove(lost, next);
    }

    @ParameterizedTest
    @EnumSource
    void recoveredSiteContinuesAboveItOnceItIsWritable(Opening opening) {
        Site site = frozenFor(opening);
        MemoryDisk survivor = recover(site);
        long frozen = site.leader().replica().front().state().zxid();
        open(site, opening);
        Shown lost = use(site);

        Site next = seed(survivor, false);
        assertThat(next.leader().replica().front().state().zxid() >>> 32).isEqualTo(frozen >>> 32);
        open(next, opening);

        assertAbove(lost, use(next));
    }

    @Test
    void secondRecoveryContinuesAboveThePromotionAfterTheFirst() {
        Site second = seed(recover(frozenFor(Opening.PROMOTE)), false);
        MemoryDisk survivor = recover(second);
        open(second, Opening.PROMOTE);
        Shown lost = use(second);

        Site third = seed(survivor, false);
        open(third, Opening.PROMOTE);

        assertAbove(lost, use(third));
    }

    @Test
    void offlineRecoveryLeapsOnlyAtTheFirstOpening() {
        Site site = frozenFor(Opening.END_FENCE);
        MemoryDisk saved = SiteBackups.save(site, stopped -> stopped.recover(stopped.undecidedWithoutGap()));
        open(site, Opening.END_FENCE);
        Shown lost = use(site);
        Site next = seed(saved, false);
        open(next, Opening.END_FENCE);
        assertAbove(lost, use(next));

        assertThat(next.operate(MirrorTasks::fence)).isEmpty();
        open(next, Opening.END_FENCE);

        var state = next.leader().replica().front().state();
        assertThat(state.zxid()).isEqualTo(state.shipping().leapZxid());
    }
}
