package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.get;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.view;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.Subscriber;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorStatus.IoState;
import synod.service.mirror.tasks.ShippingStatus.Acknowledgement;
import synod.sim.disk.CrashStyle;
import synod.sim.world.SimRequests;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/** Items 50 to 55 of {@code testing/integration/conformance/mirroring.md}: chains, cycles and semi-sync. */
@Tag("full")
final class MirrorChainTest {
    @Test
    void m50_lastOfThreeReplacesTheMiddleOne() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        Site last = pair.add(1, MirrorSettings.TINY);
        pair.follow(last, pair.mirror, pair.mirror.config(WHOLE, "/", 0, false));
        pair.create("/a");
        pair.awaitEqual();
        pair.awaitEqual(pair.mirror, last);
        assertThat(last.leader().tasks().position())
                .isEqualTo(pair.source.leader().tasks().position());

        pair.mirror.leader().node.die();
        pair.create("/b");
        last.submit(new ShippingCommand.Configure(MirrorConfig.of("b", List.of("a:1"), WHOLE), false));
        assertThat(last.operate((tasks, then) -> tasks.promote("b", then))).isEmpty();
        pair.sites.await("the promotion ends", () -> last.isIn(MirrorPhase.FINISHED, pair.mirror));
        assertThat(view(last).znodes()).containsKeys("/a", "/b");
        assertThat(last.world.countOf("copy completed")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void m51_cycleIsRefusedAtItsLastLink(int size) {
        SitePair pair = new SitePair(1, 1);
        pair.create("/a");
        Site last = pair.follow(WHOLE).mirror;
        for (int i = 2; i < size; i++) {
            Site next = pair.add(1, MirrorSettings.TINY);
            pair.follow(next, last, last.config(WHOLE, "/", 0, false));
            last = next;
        }
        pair.sites.run(size * SECOND);
        pair.source.submit(new ShippingCommand.Configure(last.config(WHOLE, "/", 0, false), true));
        pair.sites.run(30 * SECOND);

        MirrorStatus.Io io = pair.source.leader().status().mirrors().get(0).io();
        assertThat(io.state()).isEqualTo(IoState.REFUSED);
        assertThat(io.lastError()).contains("cycle");
        assertThat(view(pair.source).znodes()).containsKey("/a");
    }

    /** The mirror misses the answer about the fence. After its restart, it cannot know that its new follower is its source. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void switchEndsAlthoughTheFencedSourceFollowsAlready(boolean isWhole) {
        PathFilter filter = isWhole ? WHOLE : part("/a");
        SitePair pair = new SitePair(1, 1);
        pair.create("/a");
        // A part is copied again in both directions, which must outlast the answer about the fence.
        IntStream.range(0, 40).forEach(i -> pair.create("/a/" + i));
        pair.follow(filter).sites.line.delayNanos = 100 * MILLISECOND;
        pair.beginPromotion();
        pair.sites.await(
                "the source is fenced",
                () -> pair.source.leader().state().fences().values().stream()
                        .anyMatch(fence -> fence.state() == SourceFence.State.FENCED));
        pair.sites.line.lose(pair.source);
        SiteServer mirror = pair.mirror.leader();
        mirror.node.losePower(CrashStyle.LOST);
        mirror.node.start();
        pair.source.submit(new ShippingCommand.Configure(pair.mirror.config(filter, "/", 0, false), true));
        pair.sites.run(15 * SECOND);
        assertThat(pair.source.leader().status().mirrors().get(0).io().state()).isEqualTo(IoState.STREAMING);
        assertThat(pair.state().phase()).isEqualTo(MirrorPhase.FENCING);

        pair.sites.line.regain();
        pair.awaitPhase(MirrorPhase.FINISHED);
        assertThat(pair.clientOf(pair.mirror).write(persistent("/a/later")).error())
                .isZero();
        pair.awaitEqual(pair.mirror, pair.source);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cycleAfterASwitchIsRefused(boolean isWhole) {
        PathFilter filter = isWhole ? WHOLE : part("/a");
        SitePair pair = new SitePair(1, 1);
        pair.create("/a");
        pair.follow(filter).promote();
        pair.follow(pair.source, pair.mirror, pair.mirror.config(filter, "/", 0, false));
        pair.sites.run(2 * SECOND);
        pair.mirror.submit(new ShippingCommand.Remove(pair.source.name));
        pair.mirror.submit(new ShippingCommand.Configure(pair.source.config(filter, "/", 0, false), true));
        pair.sites.run(5 * SECOND);

        assertThat(pair.status().io().lastError()).contains("cycle");
    }

    @Test
    void fenceOfAnEarlierSwitchExcusesNoCycleOfAWiderMirror() {
        SitePair pair = new SitePair(1, 1);
        pair.create("/a");
        pair.create("/b");
        pair.follow(part("/a")).promote();
        pair.follow(pair.source, pair.mirror, pair.mirror.config(part("/a"), "/", 0, false));
        pair.mirror.submit(new ShippingCommand.Remove(pair.source.name));
        pair.follow(part("/b"));
        pair.mirror.submit(new ShippingCommand.Configure(pair.source.config(part("/a", "/b"), "/", 0, false), true));
        pair.sites.run(5 * SECOND);

        assertThat(pair.status().io().lastError()).contains("cycle");
    }

    @Test
    void m52_twoEnsemblesMirrorEachOtherWithoutEcho() {
        SitePair pair = new SitePair(1, 1).follow(part("/east"));
        pair.follow(pair.source, pair.mirror, pair.mirror.config(part("/west"), "/", 0, false));
        SiteClient west = pair.clientOf(pair.mirror);
        pair.create("/east");
        west.write(persistent("/west"));
        for (int i = 0; i < 1_000; i++) {
            pair.set("/east", "x");
            assertThat(west.write(SimRequests.setData("/west", "y", -1)).error())
                    .isZero();
            pair.sites.run(50 * MILLISECOND);
        }
        pair.sites.run(7 * SECOND);
        List<Position> before = pair.sites.all.stream()
                .map(site -> site.leader().tasks().position())
                .toList();
        pair.sites.run(5 * SECOND);

        assertThat(pair.sites.all.stream().map(site -> site.leader().tasks().position()))
                .isEqualTo(before);
        pair.awaitEqual();
        pair.awaitEqual(pair.mirror, pair.source);
        for (Site site : pair.sites.all) {
            assertThat(site.leader().status().changeLogBytes()).isLessThan(2 * MirrorSettings.TINY.keptBytes());
        }
    }

    private static SitePair semiSync(long seed, int servers) {
        SitePair pair = new SitePair(seed, servers, 1, MirrorSettings.TINY);
        pair.sites.line.delayNanos = 30 * MILLISECOND;
        pair.follow(pair.source.config(WHOLE, "/", 0, true));
        pair.create("/a");
        awaitSemiSync(pair);
        return pair;
    }

    private static void awaitSemiSync(SitePair pair) {
        pair.sites.await(
                "semi-sync is on",
                () -> pair.source.servers().stream()
                        .allMatch(server -> server.tasks().acknowledgement() == Acknowledgement.SEMI_SYNC));
    }

    /** The source still takes writes outside the part, which its successor will never confirm. */
    @Test
    void lateReportOfAPromotedPartDoesNotMakeTheSourceWait() {
        SitePair pair = new SitePair(1, 1);
        pair.follow(pair.source.config(part("/a"), "/", 0, true));
        pair.create("/a");
        awaitSemiSync(pair);
        pair.promote();
        SiteServer source = pair.source.leader();
        Subscriber last = source.state().subscribers().values().iterator().next();

        pair.source.submit(new ShippingCommand.Subscribe(new Subscriber(last.id(), last.neededZxid(), true)));
        pair.create("/outside");

        assertThat(source.status().acknowledgement()).isEqualTo(Acknowledgement.ASYNC);
    }

    /** 200 sources. */
    @Test
    void m53_answeredWritesSurviveTheSource() {
        for (int seed = 1; seed <= 200; seed++) {
            SitePair pair = semiSync(seed, 1 + seed % 2 * 2);
            List<String> answered = new ArrayList<>();
            for (int i = 0; i < 15 + seed % 11; i++) {
                String path = "/n" + i;
                pair.client.send(new ClientRequest.Write(persistent(path)), result -> {
                    if (result.error() == 0) {
                        answered.add(path);
                    }
                });
                pair.sites.run(pair.sites.random.nextLong(30 * MILLISECOND));
            }
            pair.cut();
            pair.source.servers().forEach(server -> server.node.die());
            pair.promoteWithLoss();

            assertThat(answered)
                    .isNotEmpty()
                    .isSubsetOf(view(pair.mirror).znodes().keySet());
        }
    }

    @Test
    void m53_fastMirrorDoesNotConfirmForAnother() {
        SitePair pair = semiSync(1, 1);
        pair.source.submit(new ShippingCommand.Subscribe(
                new Subscriber("silent", pair.state().position().zxid(), true)));
        long began = pair.sites.now();
        pair.set("/a", "waits");

        assertThat(pair.sites.now() - began).isGreaterThan(800 * MILLISECOND);
        assertThat(pair.source.leader().tasks().acknowledgement()).isEqualTo(Acknowledgement.DEGRADED);
    }

    @Test
    void writesStopWaitingWhenTheMirrorBecomesAsynchronous() {
        SitePair pair = semiSync(1, 3);
        pair.mirror.submit(new ShippingCommand.Configure(pair.source.config(WHOLE, "/", 0, false), false));
        pair.sites.run(SECOND / 2);
        long began = pair.sites.now();
        pair.set("/a", "does not wait");

        assertThat(pair.sites.now() - began).isLessThan(30 * MILLISECOND);
        assertThat(pair.source.leader().tasks().acknowledgement()).isEqualTo(Acknowledgement.ASYNC);
    }

    @Test
    void m54_sourceContinuesWithoutTheMirrorAndReturnsToSemiSync() {
        SitePair pair = semiSync(1, 1);
        pair.sites.run(SECOND);
        pair.source.notes.clear();
        pair.cut();
        long began = pair.sites.now();
        pair.set("/a", "waits");
        assertThat(pair.sites.now() - began).isBetween(900 * MILLISECOND, 1_200 * MILLISECOND);
        for (int i = 0; i < 5; i++) {
            began = pair.sites.now();
            pair.set("/a", "does not wait");
            assertThat(pair.sites.now() - began).isLessThan(10 * MILLISECOND);
            pair.sites.run(SECOND);
        }

        pair.heal();
        awaitSemiSync(pair);
        assertThat(pair.set("/a", "waits again"))
                .isEqualTo(pair.state().applied().zxid());
        assertThat(pair.source.notes).hasSize(2);
        assertThat(pair.source.notes.get(0)).contains("semi-sync is off");
        assertThat(pair.source.notes.get(1)).contains("semi-sync is on");
    }

    /** The client checks the order of the replies. */
    @Test
    void m55_heldAnswersKeepOrderAndSession() {
        SitePair pair = semiSync(1, 3);
        pair.sites.line.delayNanos = 300 * MILLISECOND;
        pair.client.call(new ClientRequest.AddWatch(Paths.of("/a"), false));
        List<String> read = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            pair.client.send(
                    new ClientRequest.Write(SimRequests.setData("/a", "v" + i, -1)),
                    result -> assertThat(result.wasSemiSync()).isTrue());
            pair.client.send(get("/a"), result -> read.add(result.text()));
            pair.sites.run(200 * MILLISECOND);
        }
        pair.sites.run(SECOND);

        assertThat(read).isEqualTo(IntStream.range(0, 40).mapToObj(i -> "v" + i).toList());
        assertThat(pair.client.events).hasSize(40);
        assertThat(pair.client.endedSessions).isZero();
    }
}
