package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.changeLog;
import static synod.sim.world.mirror.SitePair.get;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.row;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorDiff;
import synod.service.mirror.tasks.MirrorPort.Folder;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorStatus.ApplyState;
import synod.service.mirror.tasks.MirrorStatus.IoState;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.disk.SimDisk;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Items 12 to 18 and 36 to 38 of {@code testing/integration/conformance/mirroring.md}: relay log, apply task and divergence. */
@Tag("full")
final class MirrorApplyTest {
    /** Each kind of mirror is killed 250 times, after 1 to 60 messages and disk operations. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m12_killsNeitherRepeatNorSkipEntries(boolean isWhole) {
        SitePair pair = new SitePair(1, isWhole ? 3 : 1).follow(isWhole ? WHOLE : part("/p", "/q"));
        SiteWriter writer = pair.load(30);
        SplittableRandom random = new SplittableRandom(12);
        for (int kills = 0; kills < 250; kills++) {
            SiteServer leader = pair.mirror.leader();
            pair.kill(leader, 1 + random.nextInt(60));
        }
        writer.stop();

        pair.awaitEqual();
        assertThat(pair.mirror.notes)
                .as("a copy would hide a wrong entry")
                .noneMatch(note -> note.contains("does not have the changes"));
    }

    @Test
    void m13_entriesFromTwoServersHaveEffectOnce() {
        SitePair pair = new SitePair(1, 3).follow(WHOLE);
        pair.create("/a");
        pair.awaitEqual();
        pair.control(false, true);
        pair.sites.run(SECOND);
        Position from = pair.state().applied();
        pair.set("/a", "once");
        SiteServer origin = pair.source.leader();
        ChangeBatch batch = ChangeBatch.of(from, origin.tasks().position(), changeLog(origin, from.zxid()));

        ShippingCommand command = new ShippingCommand.Mirrored(pair.state().generation(), batch);
        List<Boolean> effects = new ArrayList<>();
        for (SiteServer server : pair.mirror.servers()) {
            server.node.input(replica -> replica.mirrors().submit(command, refusal -> effects.add(refusal == null)));
        }
        pair.sites.await("all commands are applied", () -> effects.size() == 3);

        assertThat(effects).containsExactlyInAnyOrder(true, false, false);
        pair.awaitEqual();
    }

    @Test
    void m13_lateChunkHasNoEffect() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        SiteServer origin = pair.source.leader();
        TreeChunk late = TreeChunk.scan(
                origin.replica().tree().rows(),
                WHOLE,
                PathRange.of(Paths.ROOT),
                100,
                origin.tasks().position(),
                Lineage.EMPTY);
        pair.set("/a", "newer");
        pair.awaitEqual();
        pair.control(false, true);
        pair.mirror.submit(new ShippingCommand.Repair("a", Paths.ROOT, false));

        ShippingCommand command = new ShippingCommand.Chunk(pair.state().generation(), late);
        assertThat(pair.mirror.operate((tasks, then) -> tasks.submit(command, then)))
                .isNotEmpty();
    }

    @Test
    void copyContinuesFromSnapshot() {
        SitePair pair = new SitePair(1, 1);
        IntStream.range(0, 40).forEach(i -> pair.create("/n" + i));
        pair.sites.line.delayNanos = 100 * MILLISECOND;
        pair.mirror.submit(new ShippingCommand.Configure(pair.source.config(WHOLE, "/", 0, false), false));
        pair.sites.await("some chunks are copied", () -> pair.status().apply().copiedZnodes() > 10);
        SiteServer server = pair.mirror.leader();
        server.node.input(PaxosReplica::onSnapshotWanted);
        pair.sites.run(50 * MILLISECOND);
        pair.kill(server, 1);

        assertThat(pair.status().apply().copiedZnodes()).isBetween(11L, 39L);
        pair.awaitEqual();
    }

    /** Damages each of the last 350 bytes, which are two records. */
    @ParameterizedTest
    @ValueSource(strings = {"flipped", "shortened", "torn", "deleted"})
    void m14_damagedRelayLogIsFetchedAgain(String damage) {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        SiteServer server = pair.mirror.leader();
        SimDisk folder = server.folder(Folder.RELAY);
        for (int back = 1; back <= 350; back += damage.equals("deleted") ? 67 : 1) {
            pair.control(true, false);
            for (int i = 0; i < 2; i++) {
                pair.set("/a", "v" + i);
                pair.sites.run(150 * MILLISECOND);
            }
            server.node.crashHere();
            damage(folder, damage, back);
            server.node.start();
            pair.control(true, true);
            pair.awaitEqual();
        }
        assertThat(pair.copies()).isOne();
    }

    private static void damage(SimDisk folder, String damage, int fromEnd) {
        int back = fromEnd;
        for (String name :
                folder.list().stream().sorted(Comparator.reverseOrder()).toList()) {
            byte[] bytes = folder.contents(name);
            int at = bytes.length - back;
            back -= bytes.length;
            if (at >= 0) {
                switch (damage) {
                    case "flipped" -> folder.flipBit(name, 8L * at + at % 8);
                    case "shortened" -> folder.put(name, Arrays.copyOf(bytes, at));
                    case "torn" -> folder.put(name, Arrays.copyOf(Arrays.copyOf(bytes, at), bytes.length));
                    default -> folder.remove(name);
                }
                return;
            }
        }
        throw new AssertionError("the relay log has fewer than " + fromEnd + " bytes");
    }

    @Test
    void m14_damageInTheMiddleOfTheRelayLogIsReported() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        pair.control(true, false);
        for (int i = 0; i < 30; i++) {
            pair.set("/a", "x".repeat(1_000));
        }
        pair.sites.run(SECOND);
        damage(pair.mirror.leader().folder(Folder.RELAY), "flipped", 20_000);
        pair.control(true, true);

        pair.awaitEqual();
        assertThat(pair.mirror.notes).anyMatch(note -> note.contains("is damaged after"));
        assertThat(pair.copies()).isOne();
    }

    @Test
    void m15_fullRelayLogDoesNotStopTheSource() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        pair.control(true, false);
        for (int i = 0; i < 90; i++) {
            long began = pair.sites.now();
            pair.set("/a", "x".repeat(1_000));
            assertThat(pair.sites.now() - began).isLessThan(10 * MILLISECOND);
            pair.sites.run(100 * MILLISECOND);
        }
        MirrorStatus full = pair.status();
        assertThat(full.io().state()).isEqualTo(IoState.FULL);
        assertThat(full.io().relayBytes())
                .isLessThan(MirrorSettings.TINY.maxBytes() + 2L * MirrorSettings.TINY.windowBytes());

        pair.control(true, true);
        pair.awaitEqual();
        assertThat(pair.copies()).isOne();
    }

    /** Changes a znode in the memory of a mirror with one server. */
    private static void spoil(SitePair pair, String path, UnaryOperator<ZnodeRow> change) {
        pair.sites.checker.comparesStates = false;
        pair.mirror.leader().replica().tree().rows().put(change.apply(row(pair.mirror, path)), new Changes());
    }

    private static ZnodeRow withFlippedBit(ZnodeRow row) {
        byte[] data = Objects.requireNonNull(row.data()).toArray();
        data[0] ^= 1;
        return row.with(row.kind(), row.path(), Bytes.wrap(data));
    }

    @Test
    void m16_entryThatDoesNotFitStopsTheApplyTask() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        pair.create("/a");
        long before = pair.set("/a", "old");
        pair.awaitEqual();
        spoil(pair, "/a", row -> row.withCounters(7, 0, 0));
        pair.set("/a", "new");
        pair.create("/later");
        pair.sites.run(200 * MILLISECOND);

        MirrorStatus.Apply apply = pair.status().apply();
        assertThat(apply.state()).isEqualTo(ApplyState.FAILED);
        assertThat(apply.applied().zxid()).isEqualTo(before);
        assertThat(apply.failure()).contains("DATA of /a with version 2", "the mirror has version 7");
        assertThat(pair.clientOf(pair.mirror).call(get("/a")).text()).isEqualTo("old");

        pair.mirror.submit(new ShippingCommand.Repair("a", Paths.of("/a"), false));
        pair.awaitEqual();
    }

    @Test
    void m17_largeTransactionsStayAtomic() {
        SitePair pair = new SitePair(1, 1, 1, MirrorSettings.DEFAULTS).follow(WHOLE);
        pair.write(SimRequests.create("/big", "x".repeat(1_048_000), CreateMode.PERSISTENT));
        pair.awaitEqual();
        Tree tree = pair.mirror.leader().replica().tree();
        long before = tree.nodeCount();

        pair.client.send(
                new ClientRequest.Write(new Request.Multi(IntStream.range(0, 10_000)
                        .mapToObj(i -> persistent("/big/" + i))
                        .toList())),
                result -> {});
        pair.sites.await("the mirror has a part", () -> tree.nodeCount() > before);

        assertThat((long) tree.nodeCount()).isEqualTo(before + 10_000);
        pair.awaitEqual();
        assertThat(pair.copies()).isOne();
    }

    @Test
    void m18_newerFormatIsRefusedAndThePositionStays() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        Position before = pair.state().applied();
        pair.sites.line.tap = (from, to, message) -> {
            byte[] bytes = message.encode().toArray();
            bytes[0] += (byte) (from.site == pair.source ? 1 : 0);
            return Bytes.wrap(bytes);
        };
        pair.create("/a");
        pair.sites.run(3 * SECOND);

        assertThat(pair.status().io().lastError()).contains("uses format 2", "upgrade the older one");
        assertThat(pair.state().applied()).isEqualTo(before);
        pair.sites.line.tap = SiteLine.FAITHFUL;
        pair.awaitEqual();
        assertThat(pair.copies()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m36_flippedBitStopsTheMirror(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : part("/a"));
        pair.create("/a");
        pair.set("/a", "data");
        pair.awaitEqual();
        spoil(pair, "/a", MirrorApplyTest::withFlippedBit);
        pair.sites.run(MirrorSettings.TINY.compareNanos() + SECOND);

        assertThat(pair.status().apply().failure()).contains("differ from the source");
        assertThat(pair.mirror.notes).anyMatch(note -> note.contains("synod mirror diff"));
    }

    /** Scaled down to 20,000 znodes. The bytes of the three chunks do not grow with the tree, and each hash has about 150. */
    @Test
    void m37_diffNamesTheDifferencesWithFewBytes() {
        SitePair pair = new SitePair(1, 1, 1, MirrorSettings.DEFAULTS);
        for (int i = 0; i < 4; i++) {
            pair.write(new Request.Multi(IntStream.range(5_000 * i, 5_000 * (i + 1))
                    .mapToObj(n -> SimRequests.create("/n" + n, "data", CreateMode.PERSISTENT))
                    .toList()));
        }
        pair.follow(WHOLE).sites.run(5 * SECOND);
        List<String> spoilt = List.of("/n7", "/n7777", "/n17777");
        spoilt.forEach(path -> spoil(pair, path, MirrorApplyTest::withFlippedBit));
        long before = pair.sites.line.bytes;

        MirrorDiff diff = pair.mirror.leader().await((tasks, then) -> tasks.diff("a", Paths.ROOT, then));

        assertThat(diff.differences().stream().map(found -> Paths.text(found.path())))
                .containsExactlyInAnyOrderElementsOf(spoilt);
        assertThat(diff.isExact()).isTrue();
        assertThat(pair.sites.line.bytes - before).isLessThan(300_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m38_repairMakesBothEqualDuringWrites(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : part("/a", "/p"));
        pair.create("/a");
        pair.set("/a", "data");
        pair.awaitEqual();
        spoil(pair, "/a", MirrorApplyTest::withFlippedBit);
        spoil(pair, "/a", row -> row.with(row.kind(), Paths.of("/a/extra"), null));
        SiteWriter writer = pair.load(30);
        pair.sites.await("the mirror stops", () -> !pair.state().failure().isEmpty());

        pair.mirror.submit(new ShippingCommand.Repair("a", Paths.of("/a"), false));
        pair.sites.await("the copy ends", () -> pair.state().copy() == null);
        pair.sites.checker.comparesStates = true;
        pair.sites.run(5 * SECOND);
        writer.stop();
        pair.awaitEqual();
    }
}
