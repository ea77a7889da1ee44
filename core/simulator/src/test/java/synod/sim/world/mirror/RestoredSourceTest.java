package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.MemoryDisk;
import synod.replica.EnsembleSeed.Options;
import synod.replica.StoppedServer;
import synod.replica.log.LogApplier;
import synod.service.leaps.Leaps;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.tasks.MirrorSettings;
import synod.sim.world.SimRequests;
import synod.sim.world.mirror.ScriptedLockClient.Grant;
import synod.tree.CreateMode;

/** A source goes on after its backup, is lost, and is restored from that backup. */
@Tag("full")
final class RestoredSourceTest {
    private static final String BRANCHED = "does not have the changes after";
    private static final String OLD_TOKEN = "synod token issue";

    private final SitePair pair = new SitePair(1, 1);

    /** A zxid and a grant that the clients of a site have seen. */
    private record Shown(long zxid, Grant grant) {}

    private Shown use(Site site) {
        long zxid = pair.clientOf(site).write(persistent("/" + site.name)).zxid();
        pair.sites.run(125 * SECOND);
        return new Shown(zxid, new ScriptedLockClient(site).acquire("/lock", 0));
    }

    private static void assertAbove(Shown lost, Shown next) {
        assertThat(next.zxid >>> 32).as("the epoch").isGreaterThan((lost.zxid >>> 32) + 1_000);
        assertThat(next.grant.sequencer()).matches(lost.grant.sequencer()::isOlderThan, "is newer");
        assertThat(next.grant.fence()).isGreaterThan(lost.grant.fence());
    }

    private static ShippingState state(Site site) {
        return Objects.requireNonNull(site.newest()).state();
    }

    private static long zxid(Site site) {
        return site.leader().replica().front().state().zxid();
    }

    private MemoryDisk save(boolean isOfDisk) {
        return isOfDisk
                ? SiteBackups.save(pair.source, stopped -> stopped.recover(stopped.undecidedWithoutGap()))
                : SiteBackups.backUp(pair.source);
    }

    /** Starts the restored source where no mirror reaches it. */
    private Site restore(MemoryDisk backup) {
        Site restored = SiteBackups.seed(pair.sites, backup, Options.DEFAULT);
        pair.sites.run(30 * SECOND);
        assertThat(state(restored).isReadOnly()).isTrue();
        assertThat(state(restored).serve()).isEqualTo(MirrorConfig.Serve.NONE);
        return restored;
    }

    private void connect(Site restored) {
        pair.sites.line.replace(pair.source, restored.leader());
    }

    private void awaitRefusal(Site site, String text) {
        pair.sites.await(
                "the refusal: " + text,
                () -> site.leader().status().mirrors().stream()
                        .anyMatch(mirror -> mirror.io().lastError().contains(text)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void zxidsAndTokensContinueAboveThoseOfEachEarlierEnsemble(boolean hadLocks) {
        if (hadLocks) {
            new ScriptedLockClient(pair.source).acquire("/early", 0);
        }
        MemoryDisk backup = SiteBackups.backUp(pair.source);
        long saved = zxid(pair.source);
        Shown lost = use(pair.source);

        Site first = SiteBackups.seed(pair.sites, backup, Options.DEFAULT);
        Shown restored = use(first);
        assertAbove(lost, restored);
        assertThat(zxid(first) >>> 32).as("one leap").isEqualTo(Leaps.afterRestore(saved) >>> 32);

        long printed = SiteBackups.describe(backup, Options.DEFAULT).zxid();
        assertAbove(restored, use(SiteBackups.seed(pair.sites, backup, new Options(false, true, printed))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void promotedMirrorFencesItWithItsOldToken(boolean isOfDisk) {
        pair.follow(WHOLE);
        MemoryDisk backup = save(isOfDisk);
        pair.create("/later");
        pair.awaitEqual();
        pair.cut();
        pair.promoteWithLoss();
        long promoted = state(pair.mirror).leapZxid();

        Site restored = restore(backup);
        connect(restored);
        pair.awaitPhase(MirrorPhase.FINISHED);

        assertThat(state(restored).isFrozen()).isTrue();
        assertThat(state(restored).awaitedMirrors()).isEmpty();
        assertThat(zxid(pair.mirror)).isGreaterThan(zxid(restored));
        assertThat(state(pair.mirror).leapZxid() == promoted)
                .as("the mirror keeps its zxids")
                .isEqualTo(!isOfDisk);
        restored.submit(new ShippingCommand.Configure(pair.mirror.config(WHOLE, "/", 0, false), false));
        awaitRefusal(restored, BRANCHED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holderOfALostEphemeralLearnsThatItsSessionHasExpired(boolean isOfDisk) {
        pair.create("/early");
        assertSessionEnds(save(isOfDisk), Options.DEFAULT);
    }

    @Test
    void writableSeedOfAMirrorEndsTheSessionsToo() {
        pair.create("/early");
        pair.follow(WHOLE).awaitEqual();
        assertSessionEnds(SiteBackups.backUp(pair.mirror), Options.DEFAULT.writable());
    }

    @Test
    void importThatLeapsEndsTheSessionsToo() {
        pair.create("/early");
        MemoryDisk imported = SiteBackups.save(pair.source, stopped -> stopped.apply(stopped.undecidedWithoutGap()));
        assertSessionEnds(imported, new Options(false, true, zxid(pair.source) + 1));
    }

    private void assertSessionEnds(MemoryDisk backup, Options options) {
        pair.write(SimRequests.create("/lock", "", CreateMode.EPHEMERAL));

        pair.client.moveTo(SiteBackups.seed(pair.sites, backup, options).servers());
        pair.sites.await("the client has an answer", () -> pair.client.server() != null);

        assertThat(pair.client.endedSessions).isOne();
    }

    @Test
    void followingMirrorEndsTheWaitAndGetsNoDataForItsOldToken() {
        pair.follow(WHOLE);
        MemoryDisk backup = save(false);
        pair.cut();

        Site restored = restore(backup);
        connect(restored);
        awaitRefusal(pair.mirror, OLD_TOKEN);

        assertThat(pair.clientOf(restored).write(persistent("/new")).error()).isZero();
        assertThat(pair.beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FOLLOWING);
        assertThat(SitePair.view(pair.mirror).znodes()).doesNotContainKey("/new");
        assertThat(state(restored).activeFences()).isEmpty();
    }

    @Test
    void mirrorWithLaterWritesLearnsOfItsBranch() {
        pair.follow(WHOLE);
        MemoryDisk backup = save(false);
        pair.create("/later");
        pair.awaitEqual();
        pair.cut();

        connect(restore(backup));
        pair.sites.line.issueTokens();

        awaitRefusal(pair.mirror, BRANCHED);
    }

    @Test
    void eachMirrorMustConnect() {
        pair.follow(WHOLE);
        Site silent = pair.add(1, MirrorSettings.TINY);
        pair.follow(silent, pair.source, pair.source.config(WHOLE, "/", 0, false));
        MemoryDisk backup = save(false);
        silent.submit(new ShippingCommand.Remove(pair.source.name));
        pair.cut();

        Site restored = restore(backup);
        connect(restored);
        awaitRefusal(pair.mirror, OLD_TOKEN);

        List<String> awaited = state(restored).awaitedMirrors();
        assertThat(awaited).hasSize(1);
        assertThat(state(restored).serve()).isEqualTo(MirrorConfig.Serve.NONE);
        assertThat(SiteBackups.describe(SiteBackups.backUp(restored), Options.DEFAULT)
                        .awaitedMirrors())
                .hasSize(2);
        assertThat(restored.operate((tasks, then) -> tasks.forget(awaited.getFirst(), then)))
                .isEmpty();
        assertThat(state(restored).serve()).isEqualTo(MirrorConfig.Serve.ALL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheWaiverSkipsTheWaitAndVotersMustAgreeOnIt(boolean isOfDisk) {
        pair.follow(WHOLE);
        MemoryDisk backup = save(isOfDisk);

        assertThat(SiteBackups.describe(backup, Options.CLONE).awaitedMirrors()).isEmpty();
        assertThat(SiteBackups.describe(backup, Options.DEFAULT.writable()).awaitedMirrors())
                .hasSize(1);
        assertThat(Stream.of(Options.DEFAULT, Options.CLONE, new Options(false, true, 1L << 55))
                        .map(options -> SiteBackups.describe(backup, options).identity()))
                .doesNotHaveDuplicates();
    }

    /** The old source may have followed the promoted site, and taken over again, after this disk's last write. */
    @Test
    void recoveredSuccessorWaitsForItsOldSource() {
        pair.follow(WHOLE);
        pair.cut();
        pair.promoteWithLoss();

        SiteBackups.save(pair.mirror, stopped -> {
            LogApplier recovered = stopped.recoverWithoutSessions(stopped.lastAccepted(), true, 1);
            assertThat(stopped.zookeeper().shipping().awaitedMirrors()).containsExactly("way-back");
            return recovered;
        });
    }

    @Test
    void anotherServerNumberBeginsNoWait() {
        pair.follow(WHOLE);

        assertThat(SiteBackups.describe(SiteBackups.save(pair.source, StoppedServer::renumber), Options.DEFAULT)
                        .awaitedMirrors())
                .isEmpty();
    }
}
