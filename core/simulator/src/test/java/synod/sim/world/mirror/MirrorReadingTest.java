package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.get;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorPort.Folder;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorStatus.ApplyState;
import synod.sim.world.SimRequests;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Items 28 to 35 of {@code testing/integration/conformance/mirroring.md}: clients of a mirror, and its status. */
@Tag("full")
final class MirrorReadingTest {
    private static final long HOUR_MILLIS = 3_600_000;

    @Test
    void m28_readsNeverGoBack() {
        SitePair pair = new SitePair(1, 3).follow(WHOLE);
        pair.create("/a");
        pair.awaitEqual();
        pair.cut();
        pair.set("/a", "new");

        pair.client.moveTo(pair.mirror.servers());
        pair.sites.run(SECOND);
        assertThat(pair.client.server()).isNull();
        pair.heal();
        for (SiteServer server : pair.mirror.servers()) {
            pair.client.moveTo(List.of(server));
            assertThat(pair.client.call(get("/a")).text()).isEqualTo("new");
        }
        assertThat(pair.client.endedSessions).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m29_syncWaitsForTheSource(boolean isWhole) {
        SitePair pair = new SitePair(1, 1, 3, MirrorSettings.DEFAULTS).follow(isWhole ? WHOLE : part("/a"));
        pair.create("/a");
        pair.sites.line.delayNanos = 200 * MILLISECOND;
        SiteClient reader = pair.clientOf(pair.mirror);
        reader.timeoutMillis = 20_000;
        reader.call(get("/"));
        ClientRequest sync = new ClientRequest.Sync(Paths.of("/a"));
        for (int i = 0; i < 3; i++) {
            pair.set("/a", "v" + i);
            reader.send(sync, result -> {});
            assertThat(reader.call(get("/a")).text()).isEqualTo("v" + i);
        }

        pair.cut();
        long began = pair.sites.now();
        assertThat(reader.call(sync).error()).isEqualTo(SiteClient.LOST);
        assertThat(pair.sites.now() - began).isBetween(4 * SECOND, 5 * SECOND + 20 * MILLISECOND);
    }

    @Test
    void m30_watchesFireOnceAndInOrder() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        pair.awaitEqual();
        SiteClient once = pair.clientOf(pair.mirror);
        SiteClient always = pair.clientOf(pair.mirror);
        once.call(new ClientRequest.GetData(Paths.of("/a"), true));
        always.call(new ClientRequest.AddWatch(Paths.of("/a"), true));

        pair.set("/a", "1");
        pair.create("/a/b");
        pair.set("/a", "1");
        pair.write(new Request.SetAcl(Paths.of("/a"), Acl.OPEN, -1));
        pair.write(SimRequests.delete("/a/b"));
        pair.sites.run(SECOND);

        assertThat(once.events).containsExactly("3 /a");
        assertThat(always.events).containsExactly("3 /a", "1 /a/b", "3 /a", "2 /a/b");
    }

    @Test
    void m30_watchesThatMoveFromTheSourceNeitherMissNorInventEvents() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        Stream.of("/same", "/changed", "/tree").forEach(pair::create);
        SiteClient mover = pair.clientOf(pair.source);
        long seen = mover.call(get("/same")).zxid();
        mover.moveTo(List.of());
        pair.set("/changed", "x");
        pair.create("/tree/leaf");
        pair.awaitEqual();

        mover.moveTo(pair.mirror.servers());
        List<Bytes> data = List.of(Paths.of("/same"), Paths.of("/changed"));
        mover.call(new ClientRequest.SetWatches(
                seen, new RearmedWatches(data, List.of(), List.of(), List.of(), List.of(Paths.of("/tree"))), false));

        assertThat(mover.events).containsExactlyInAnyOrder("3 /changed", "1 /tree/leaf");
    }

    @Test
    void m31_lagGrowsWhileTheLineIsCut() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.sites.run(2 * SECOND);
        assertThat(pair.status().lag()).isEqualTo(new MirrorStatus.Lag(0, false, 0, 0, 0));

        pair.cut();
        for (long seconds = 3; seconds <= 30; seconds += 3) {
            pair.sites.run(3 * SECOND);
            assertThat(pair.status().lag().isUncertain()).isTrue();
            assertThat(pair.status().lag().millis()).isBetween(seconds * 1_000, seconds * 1_000 + 1_200);
        }
    }

    /** The apply task is stopped, so the age of the oldest missing entry is known. No clock can see the 50 ms of the line. */
    @ParameterizedTest
    @ValueSource(longs = {-HOUR_MILLIS, HOUR_MILLIS})
    void m32_lagIsRightWithClocksAnHourApart(long offsetMillis) {
        SitePair pair = new SitePair(1, 1);
        pair.mirror.leader().node.jumpWall(offsetMillis);
        pair.sites.line.delayNanos = 50 * MILLISECOND;
        pair.follow(WHOLE).create("/a");
        pair.sites.run(5 * SECOND);
        pair.control(true, false);
        pair.set("/a", "x");
        long writtenAt = pair.sites.now();

        for (int i = 0; i < 10; i++) {
            pair.sites.run(700 * MILLISECOND);
            pair.set("/a", "y");
            long truth = (pair.sites.now() - writtenAt) / MILLISECOND;
            assertThat(pair.status().lag().millis()).isBetween(truth - 100, truth + 100);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m33_numbersOfEntriesAreExact(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : part("/a"));
        pair.create("/a");
        pair.awaitEqual();
        pair.control(true, false);
        for (int i = 1; i <= 5; i++) {
            pair.set("/a", "x");
            pair.sites.run(100 * MILLISECOND);
            assertThat(pair.status().lag().entriesToApply()).isEqualTo(i);
        }
    }

    @Test
    void m34_statusAnswersWhileTasksAreBlocked() {
        SitePair pair = new SitePair(1, 3).follow(WHOLE);
        pair.load(50);
        SiteServer server = pair.mirror.leader();
        for (Runnable block : List.<Runnable>of(
                () -> server.stall(Folder.RELAY, 60 * SECOND),
                () -> pair.source.leader().stall(Folder.CHANGES, 60 * SECOND),
                pair::cut,
                () -> pair.mirror.world.network().isolate(server.node.id))) {
            block.run();
            pair.sites.run(2 * SECOND);
            long began = pair.sites.now();
            assertThat(server.status().mirrors()).hasSize(1);
            assertThat(pair.source.leader().status().subscribers()).hasSize(1);
            assertThat(pair.sites.now() - began).isLessThan(10 * MILLISECOND);
        }
    }

    @Test
    void m35_delayHoldsOverRestartsAndElections() {
        SitePair pair = new SitePair(1, 3);
        pair.create("/a");
        pair.mirror.servers().forEach(server -> server.node.jumpWall(HOUR_MILLIS));
        pair.follow(pair.source.config(WHOLE, "/", 60_000, false));
        TreeMap<Long, Long> writtenAt = new TreeMap<>();
        for (SiteServer server : pair.mirror.servers()) {
            long now = pair.sites.now();
            writtenAt.put(pair.set("/a", "x"), now);
            pair.kill(server, 1);
            pair.sites.run(7 * SECOND);
        }
        pair.mirror.leader().node.die();
        pair.sites.run(5 * SECOND);

        writtenAt.forEach((zxid, time) -> {
            MirrorStatus status = pair.status();
            assertThat(status.apply().state()).isEqualTo(ApplyState.DELAYED);
            assertThat(status.lag().millis()).isZero();
            assertThat(status.lag().delayLeftMillis()).isPositive();
            pair.sites.await(
                    "the entry is applied", () -> pair.state().applied().zxid() >= zxid);
            assertThat(pair.sites.now() - time).isBetween(60 * SECOND, 61 * SECOND);
        });
    }

    /** A server with a full relay log opens no link, so it gets no heartbeat. */
    @Test
    void m35_delayedMirrorContinuesAfterRestartWithFullRelayLog() {
        SitePair pair = new SitePair(1, 1);
        pair.follow(pair.source.config(WHOLE, "/", 30_000, false));
        pair.create("/a");
        while (pair.status().io().relayBytes() < MirrorSettings.TINY.maxBytes()) {
            pair.set("/a", "x".repeat(1_000));
            pair.sites.run(50 * MILLISECOND);
        }
        pair.sites.run(SECOND);
        pair.kill(pair.mirror.leader(), 1);

        pair.awaitEqual();
    }

    /** The line forges acknowledgements, so the source never waits. */
    @Test
    void sourceThatIgnoresTheWindowIsDisconnected() {
        SitePair pair = new SitePair(1, 1);
        long[] sent = {0};
        pair.sites.line.tap = (from, to, message) -> {
            sent[0] +=
                    message instanceof MirrorMessage.Batch batch ? batch.batch().bytes() : 0;
            return message instanceof MirrorMessage.Ping ping && ping.token() % 2 == 0
                    ? new MirrorMessage.Ack(sent[0], -1, false).encode()
                    : message.encode();
        };
        pair.follow(WHOLE);
        pair.create("/a");
        pair.control(true, false);
        for (int i = 0; i < 200; i++) {
            pair.set("/a", "x".repeat(1_000));
            pair.sites.run(300 * MILLISECOND);
        }

        assertThat(pair.status().io().relayBytes())
                .isLessThan(MirrorSettings.TINY.maxBytes() + 2L * MirrorSettings.TINY.windowBytes());
    }

    @Test
    void delayedMirrorDoesNotCopyByItself() {
        SitePair pair = new SitePair(1, 1);
        pair.create("/a");
        pair.follow(pair.source.config(WHOLE, "/", 10_000, false));
        pair.cut();
        pair.source.submit(new ShippingCommand.Forget(
                pair.source.leader().state().subscribers().firstKey()));
        pair.write(SimRequests.delete("/a"));
        pair.heal();
        pair.sites.run(30 * SECOND);

        MirrorStatus status = pair.status();
        assertThat(SitePair.view(pair.mirror).znodes()).containsKey("/a");
        assertThat(status.io().state()).isEqualTo(MirrorStatus.IoState.REFUSED);
        assertThat(status.io().lastError()).contains("--skip-delay");
        assertThat(status.lag().isUncertain()).isTrue();
        assertThat(status.lag().millis()).isGreaterThan(20_000);

        pair.mirror.submit(new ShippingCommand.Repair("a", Paths.ROOT, false));
        pair.awaitEqual();
    }
}
