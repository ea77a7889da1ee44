package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.changeLog;
import static synod.sim.world.mirror.SitePair.get;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.row;
import static synod.sim.world.mirror.SitePair.view;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.service.locks.state.LockStatus;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorPort.Folder;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorStatus.ApplyState;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;
import synod.sim.world.SimRequests;
import synod.sim.world.mirror.SiteClient.Result;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Items 39 to 49 of {@code testing/integration/conformance/mirroring.md}: promotions. */
@Tag("full")
final class MirrorPromotionTest {
    private static final List<MirrorPhase> PLANNED =
            List.of(MirrorPhase.COMPARING, MirrorPhase.PAUSING, MirrorPhase.FENCING);

    @Test
    void m39_positionThatHasMovedIsRefused() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        // The question takes time, in which no entry may arrive.
        pair.sites.run(1_000_000_000L);
        long digest = pair.mirror.leader().state().digest();
        long planned = pair.status().io().received().zxid();
        assertThat(pair.mirror.leader().state().digest()).isEqualTo(digest);
        pair.create("/a");
        pair.awaitEqual();

        assertThat(pair.beginPromotionWithLoss(planned)).contains("look at the plan again");
        assertThat(pair.mirror.operate((tasks, then) -> tasks.promoteWithLoss("a", planned, true, then)))
                .contains("look at the plan again");
        assertThat(pair.state().phase()).isEqualTo(MirrorPhase.FOLLOWING);
    }

    /** 200 sources. A stalled relay log closes the window in some, so that heartbeats overtake entries. */
    @Test
    void m40_lostEntriesAreThoseAfterTheReceivedPosition() {
        long told = 0;
        long untold = 0;
        for (int seed = 1; seed <= 200; seed++) {
            SitePair pair = new SitePair(seed, 1, 1, MirrorSettings.TINY).follow(WHOLE);
            pair.sites.line.delayNanos = 20 * MILLISECOND;
            pair.mirror.leader().stall(Folder.RELAY, seed % 3 * SECOND);
            TreeMap<Long, String> answered = new TreeMap<>();
            for (int i = 0; i < 10 + seed % 3 * 10 + seed % 7; i++) {
                answered.put(
                        pair.write(SimRequests.create("/n" + i, "x".repeat(1_000), CreateMode.PERSISTENT)), "/n" + i);
                pair.sites.run(pair.sites.random.nextLong(seed % 3 * 45L * MILLISECOND + MILLISECOND));
            }
            pair.source.leader().node.die();
            pair.cut();
            pair.sites.run(2 * SECOND);
            MirrorStatus plan = pair.status();
            pair.promoteWithLoss();

            Set<String> kept = view(pair.mirror).znodes().keySet();
            answered.forEach((zxid, path) -> assertThat(kept.contains(path))
                    .isEqualTo(zxid <= plan.io().received().zxid()));
            long newest = plan.source().position().zxid();
            assertThat(plan.lag().entriesToReceive())
                    .isEqualTo(newest - plan.io().received().zxid());
            told += plan.lag().entriesToReceive();
            untold += answered.tailMap(newest, false).size();
        }
        assertThat(told).isPositive();
        assertThat(untold).isPositive();
    }

    @Test
    void m41_promotionWithTheSourceLosesNothing() {
        SitePair pair = new SitePair(3, 1);
        pair.follow(pair.source.config(WHOLE, "/", 3_600_000, false));
        pair.control(false, true);
        pair.create("/tail");
        pair.control(true, true);
        pair.promote();

        assertThat(view(pair.mirror).znodes()).containsKey("/tail");
    }

    /** The window closes just before the pause, so the answers of the source overtake its last entries. */
    @Test
    void m41_promotionWaitsForTheLastEntries() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        pair.sites.line.delayNanos = 300 * MILLISECOND;
        pair.beginPromotion();
        pair.awaitPhase(MirrorPhase.PAUSING);
        pair.mirror.leader().stall(Folder.RELAY, 3 * SECOND);
        for (int i = 0; i < 25; i++) {
            pair.set("/a", "x".repeat(1_000));
        }
        pair.awaitPhase(MirrorPhase.FINISHED);

        assertThat(row(pair.mirror, "/a").version()).isEqualTo(25);
    }

    @Test
    void m42_longestRelayLogIsUsed() {
        SitePair pair = new SitePair(1, 3).follow(WHOLE);
        pair.sites.run(SECOND);
        SiteServer leader = pair.mirror.leader();
        SiteServer follower = pair.mirror.servers().get(leader.node.id.value() % 3);
        pair.sites.line.cut(server -> server.site == pair.mirror && server != follower);
        pair.create("/at-one-follower");
        pair.sites.run(SECOND);
        pair.cut();
        assertThat(view(pair.mirror).znodes()).doesNotContainKey("/at-one-follower");

        pair.promoteWithLoss();
        assertThat(view(pair.mirror).znodes()).containsKey("/at-one-follower");
    }

    /** Kills the mirror after each of its first 60 effects, and the source too in a planned promotion. */
    @ParameterizedTest
    @ValueSource(strings = {"mirror", "source", "lost source"})
    void m43_promotionSurvivesCrashBetweenAnyTwoSteps(String victim) {
        for (int effects = 1; effects <= 60; effects++) {
            SitePair pair = new SitePair(1, 1).follow(WHOLE);
            pair.create("/a");
            pair.awaitEqual();
            boolean isLost = victim.equals("lost source");
            if (isLost) {
                pair.cut();
                pair.sites.checker.onLossAccepted(pair.mirror);
            }
            SiteServer server = pair.mirror.leader();
            (victim.equals("source") ? pair.source.leader() : server).node.crashAfter(effects);
            long zxid = pair.state().applied().zxid();
            pair.sites.await("the promotion ends", () -> {
                if (pair.mirror.isIn(MirrorPhase.FOLLOWING, pair.source)) {
                    server.node.input(replica -> promote(replica.mirrors(), isLost, zxid));
                }
                pair.sites.run(SECOND / 2);
                return pair.mirror.isIn(isLost ? MirrorPhase.PROMOTED : MirrorPhase.FINISHED, pair.source);
            });

            pair.sites.all.forEach(Site::heal);
            assertThat(pair.clientOf(pair.mirror).write(persistent("/a/b")).error())
                    .isZero();
            assertThat(pair.source.leader().state().isFrozen()).isEqualTo(!isLost);
        }
    }

    private static void promote(MirrorTasks tasks, boolean isLost, long zxid) {
        if (isLost) {
            tasks.promoteWithLoss("a", zxid, false, refusal -> {});
        } else {
            tasks.promote("a", refusal -> {});
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void m43_cancelBringsBackMirrorThatFollows(int phase) {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.sites.line.delayNanos = 100 * MILLISECOND;
        pair.beginPromotion();
        pair.awaitPhase(PLANNED.get(phase));
        assertThat(pair.mirror.operate((tasks, then) -> tasks.cancel("a", then)))
                .isEmpty();
        pair.sites.run(SECOND);
        if (PLANNED.get(phase) == MirrorPhase.FENCING) {
            pair.source.submit(new ShippingCommand.Unfence());
        }

        pair.create("/later");
        pair.awaitEqual();
        assertThat(pair.state().phase()).isEqualTo(MirrorPhase.FOLLOWING);
    }

    @Test
    void m44_clientThatSawLostWriteConnects() {
        SitePair pair = new SitePair(3, 1).follow(WHOLE);
        pair.create("/kept");
        pair.awaitEqual();
        pair.cut();
        pair.kill(pair.source.leader(), 1);
        pair.sites.run(2 * SECOND);
        long lost = pair.create("/lost");
        pair.promoteWithLoss();

        pair.client.moveTo(pair.mirror.servers());
        Result result = pair.client.call(get("/lost"));
        assertThat(result.error()).isEqualTo(ErrorCode.NO_NODE.code());
        assertThat(result.zxid()).isGreaterThan(lost);
        assertThat(pair.client.endedSessions).isZero();
    }

    /** The sequencer of a recipe is the czxid of its znode. Both holders are running. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m45_newSequencersAreAboveAllOfTheOldSource(boolean isWhole) {
        SitePair pair = new SitePair(3, 1).follow(isWhole ? WHOLE : part("/lock"));
        pair.create("/lock");
        pair.awaitEqual();
        pair.cut();
        pair.promoteWithLoss();
        Request acquire = SimRequests.create("/lock/n", "", CreateMode.EPHEMERAL_SEQUENTIAL);
        long successor = row(
                        pair.mirror, pair.clientOf(pair.mirror).write(acquire).text())
                .czxid();

        for (int elections = 0; elections < 3; elections++) {
            pair.kill(pair.source.leader(), 1);
            pair.sites.run(2 * SECOND);
            assertThat(pair.write(acquire)).isLessThan(successor);
        }
    }

    /** The sequencer of a named lock begins with the instance of its node. */
    @Test
    void m45_onlyTheWritableSideGrantsNamedLocks() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        long old = new ScriptedLockClient(pair.source)
                .acquire("/lock", 0)
                .sequencer()
                .instance();
        assertRefusesLocks(pair.mirror);
        pair.promote();

        assertThat(new ScriptedLockClient(pair.mirror)
                        .acquire("/lock", 0)
                        .sequencer()
                        .instance())
                .isGreaterThan(old + Integer.MAX_VALUE);
        assertRefusesLocks(pair.source);
    }

    /** Tries to create a node, and to acquire the lock of the root. */
    private static void assertRefusesLocks(Site site) {
        ScriptedLockClient client = new ScriptedLockClient(site);
        client.create("/other", "");
        assertThat(client.awaitReply().status()).isEqualTo(LockStatus.READ_ONLY);
        client.ask(1, 0);
        assertThat(client.awaitReply().status()).isEqualTo(LockStatus.READ_ONLY);
    }

    @Test
    void m45_fenceOfNamedLockLeapsAndIsFree() {
        SitePair pair = new SitePair(1, 1);
        String fence = Paths.text(FencePaths.of(Paths.of("/lock")));
        pair.create("/synod");
        // A new session takes a zxid that the tree does not have yet.
        long zxid = pair.clientOf(pair.source).call(get("/")).zxid();
        FencePaths.write(
                pair.source.leader().replica().tree(),
                Paths.of(fence),
                Paths.of("/lock"),
                true,
                zxid,
                0,
                new Changes());
        pair.follow(WHOLE).cut();
        int held = row(pair.mirror, fence).version();
        pair.promoteWithLoss();

        assertThat(row(pair.mirror, fence).version()).isEven().isGreaterThan(held + 65_536);
    }

    @Test
    void m46_sessionsGetWholeTimeoutAfterPromotion() {
        SitePair pair = new SitePair(1, 3).follow(WHOLE);
        pair.write(SimRequests.create("/comes", "", CreateMode.EPHEMERAL));
        pair.clientOf(pair.source).write(SimRequests.create("/stays-away", "", CreateMode.EPHEMERAL));
        pair.awaitEqual();
        pair.cut();
        pair.sites.run(10 * SECOND);
        pair.promoteWithLoss();

        pair.sites.run(3 * SECOND);
        pair.client.moveTo(pair.mirror.servers());
        pair.sites.run(900 * MILLISECOND);
        assertThat(view(pair.mirror).znodes()).containsKeys("/comes", "/stays-away");
        pair.sites.run(6 * SECOND);
        assertThat(view(pair.mirror).znodes()).containsKey("/comes").doesNotContainKey("/stays-away");
    }

    @Test
    void m47_plannedSwitchLosesAndRepeatsNothing() {
        SitePair pair = new SitePair(1, 3, 3, MirrorSettings.DEFAULTS).follow(WHOLE);
        pair.client.moveTo(Stream.concat(pair.source.servers().stream(), pair.mirror.servers().stream())
                .toList());
        pair.sites.await("the client is at the source", () -> {
            if (pair.mirror.servers().contains(pair.client.server())) {
                pair.client.moveTo(Stream.concat(pair.source.servers().stream(), pair.mirror.servers().stream())
                        .toList());
            }
            return pair.source.servers().contains(pair.client.server());
        });
        pair.create("/count");
        // The times of the answers, and the number of writes whose connection has ended.
        List<Long> answers = new ArrayList<>();
        int[] unknown = {0};
        for (int millis = 0; millis < 1_500; millis++) {
            if (millis == 300) {
                pair.mirror.leader().node.input(replica -> promote(replica.mirrors(), false, 0));
            }
            if (pair.client.server() != null) {
                pair.client.send(new ClientRequest.Write(SimRequests.setData("/count", "", -1)), result -> {
                    unknown[0] += result.error() == SiteClient.LOST ? 1 : 0;
                    if (result.error() == 0) {
                        answers.add(result.zxid());
                    }
                });
            }
            pair.sites.run(MILLISECOND);
        }
        pair.sites.run(SECOND);

        assertThat(answers)
                .anyMatch(zxid -> zxid < pair.state().promotionZxid())
                .anyMatch(zxid -> zxid > pair.state().promotionZxid());
        assertThat(row(pair.mirror, "/count").version()).isBetween(answers.size(), answers.size() + unknown[0]);
        assertThat(pair.client.endedSessions).isZero();
    }

    /** The line fails in each phase, before the source has the request of that phase. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void m47_sourceServesAgainIfTheLineFails(int phase) {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.sites.line.delayNanos = 100 * MILLISECOND;
        pair.beginPromotion();
        pair.awaitPhase(PLANNED.get(phase));
        pair.cut();
        long cutAt = pair.sites.now();
        pair.create("/again");
        assertThat(pair.sites.now() - cutAt).isLessThan(15 * SECOND);

        pair.sites.run(30 * SECOND);
        pair.heal();
        pair.awaitPhase(MirrorPhase.FOLLOWING);
        assertThat(pair.state().cancellation()).isNotEmpty();
        pair.awaitEqual();
    }

    @Test
    void m47_fenceCoversAllMirroredZnodesOfPart() {
        SitePair pair =
                new SitePair(1, 1).follow(PathFilter.part(List.of("/a", "/a/b/c"), List.of("/a/b", "/a/n"), true));
        Stream.of("/a", "/a/b", "/a/b/c").forEach(pair::create);
        pair.promote();

        assertThat(pair.client
                        .write(SimRequests.setData("/a/b", "needed by /a/b/c", -1))
                        .error())
                .isEqualTo(-102);
        assertThat(pair.client
                        .write(SimRequests.create("/a/n", "", CreateMode.PERSISTENT_SEQUENTIAL))
                        .error())
                .isEqualTo(-102);
        pair.create("/a/b/excluded");
    }

    @Test
    void writeFromBeforeASwitchHasNoEffectAfterTheSwitchBack() {
        assertThat(MirrorScripts.writeFromBeforeTwoSwitches(1)).isNull();
        assertThat(MirrorScripts.localWriteFromBeforeTwoSwitches(1)).isNull();
    }

    @Test
    void m48_oldSourceIsFencedAndCanReturn() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        long common = pair.create("/common");
        pair.awaitEqual();
        pair.cut();
        pair.create("/branch");
        pair.promoteWithLoss();
        pair.clientOf(pair.mirror).write(persistent("/new"));
        pair.heal();
        pair.awaitPhase(MirrorPhase.FINISHED);
        pair.source.leader().node.crashHere();
        assertThat(pair.source.leader().state().isFrozen()).isTrue();

        pair.source.submit(new ShippingCommand.Configure(pair.mirror.config(WHOLE, "/", 0, false), false));
        pair.sites.run(2 * SECOND);
        assertThat(pair.source
                        .leader()
                        .status()
                        .mirrors()
                        .get(0)
                        .io()
                        .branchedAt()
                        .zxid())
                .isEqualTo(common);
        assertThat(changeLog(pair.source.leader(), common).stream()
                        .flatMap(entry -> entry.rows().stream())
                        .map(row -> Paths.text(row.path())))
                .containsExactly("/branch", "/");

        pair.source.submit(new ShippingCommand.Repair("b", Paths.ROOT, true));
        pair.awaitEqual(pair.mirror, pair.source);
        assertThat(pair.source.operate((tasks, then) -> tasks.promote("b", then)))
                .isEmpty();
        pair.sites.await("the switch back ends", () -> pair.source.isIn(MirrorPhase.FINISHED, pair.mirror));
        pair.create("/back");
        assertThat(view(pair.source).znodes()).containsKeys("/common", "/new").doesNotContainKey("/branch");
        pair.follow(WHOLE).awaitEqual();
        assertThat(pair.copies()).isOne();
    }

    @Test
    void m49_mirrorStopsBeforeTheMistake() {
        SitePair pair = new SitePair(1, 1);
        pair.follow(pair.source.config(WHOLE, "/", 5_000, false));
        pair.create("/a");
        long last = pair.create("/a/b");
        long mistake = pair.write(new Request.Multi(List.of(SimRequests.delete("/a/b"), SimRequests.delete("/a"))));
        pair.create("/later");

        pair.mirror.submit(
                new ShippingCommand.Control("a", new MirrorControl(true, true, mistake, MirrorControl.NEVER)));
        pair.sites.run(10 * SECOND);

        assertThat(pair.status().apply().state()).isEqualTo(ApplyState.STOPPED);
        assertThat(pair.state().applied().zxid()).isEqualTo(last);
        assertThat(view(pair.mirror).znodes()).containsKey("/a/b").doesNotContainKey("/later");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateAddDoesNotReplaceThePromotedSite(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : SitePair.part("/a"));
        ShippingCommand late = new ShippingCommand.Configure(pair.state().config(), true);
        pair.create("/a");
        pair.promote();
        pair.clientOf(pair.mirror).write(persistent("/a/new"));

        assertThat(pair.mirror.operate((tasks, then) -> tasks.submit(late, then)))
                .contains("was promoted");
        pair.sites.run(3 * SECOND);
        assertThat(view(pair.mirror).znodes()).containsKey("/a/new");
    }

    /** The paused site still has writes that the old source lacks, and the switch back can be cancelled. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateAddDoesNotReplaceThePromotedSiteDuringTheSwitchBack(boolean isWhole) {
        PathFilter filter = isWhole ? WHOLE : SitePair.part("/a");
        SitePair pair = new SitePair(1, 1).follow(filter);
        ShippingCommand late = new ShippingCommand.Configure(pair.state().config(), true);
        pair.create("/a");
        pair.promote();
        pair.follow(pair.source, pair.mirror, pair.mirror.config(filter, "/", 0, false));
        pair.sites.line.delayNanos = 300 * MILLISECOND;
        assertThat(pair.source.operate((tasks, then) -> tasks.promote(pair.mirror.name, then)))
                .isEmpty();
        pair.sites.await("the switch back pauses", () -> pair.source.isIn(MirrorPhase.PAUSING, pair.mirror));
        pair.source.leader().stall(Folder.RELAY, 3 * SECOND);
        assertThat(pair.clientOf(pair.mirror).write(persistent("/a/new")).error())
                .isZero();
        SiteServer promoted = pair.mirror.leader();
        pair.sites.await("the promoted site is paused", () -> promoted.state().isClosed(Paths.of("/a")));

        String refusal = pair.mirror.operate((tasks, then) -> tasks.submit(late, then));
        pair.sites.run(30 * SECOND);

        assertThat(view(pair.mirror).znodes()).containsKey("/a/new");
        assertThat(view(pair.source).znodes()).containsKey("/a/new");
        assertThat(refusal).contains("was promoted");
        assertThat(pair.source.isIn(MirrorPhase.FINISHED, pair.mirror)).isTrue();
    }

    /** A source that is recovered from data older than its first mirror has no position, like the other ensemble here. */
    @Test
    void promotedMirrorThatItsSourceDoesNotKnowKeepsItsWritesAndBothSitesSaySo() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        Site recovered = pair.add(1, MirrorSettings.TINY);
        MirrorConfig old = pair.state().config();
        List<String> addresses = List.of(recovered.leader().toString());
        pair.mirror.submit(new ShippingCommand.Configure(
                new MirrorConfig(old.name(), addresses, "", false, WHOLE, old.under(), 0, old.serve(), false), false));
        pair.sites.await("the refusal", () -> pair.mirror.notes.toString().contains("--discard-branch"));
        pair.cut();
        pair.promoteWithLoss();
        assertThat(pair.status().io().lastError()).doesNotContain("--discard-branch");

        pair.mirror.notes.clear();
        pair.heal();
        pair.sites.run(20 * SECOND);
        assertThat(pair.status().io().state()).isEqualTo(MirrorStatus.IoState.REFUSED);
        assertThat(pair.status().io().lastError()).contains("takes writes too", "synod mirror fence");
        assertThat(pair.mirror.notes.toString()).contains("takes writes too").doesNotContain("--discard-branch");
        assertThat(recovered.notes)
                .filteredOn(note -> note.contains("cannot fence this ensemble"))
                .hasSize(1);
        assertThat(recovered.leader().state().isReadOnly()).isFalse();
    }
}
