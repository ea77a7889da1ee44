package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.view;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.MalformedBytesException;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PendingCopy;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.world.SimRequests;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * Gives a mirror well-formed entries and chunks that no source would send: any rows for any paths, with extreme numbers. They pass
 * the checks of the I/O task, and then reach the mirror's log. The server must keep running, load its snapshots, and take writes
 * after a promotion.
 */
@Tag("full")
final class MirrorHostileSourceTest {
    private static final int SEEDS = Integer.getInteger("synod.fuzz", Integer.getInteger("synod.worlds", 100) / 25);
    private static final long[] NUMBERS = {
        0, 0, 0, 1, 2, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
    };
    private static final List<String> PATHS = List.of(
            "/",
            "/p",
            "/p/p",
            "/p/q",
            "/p/p/p",
            "/q",
            "/q/p",
            "/zookeeper",
            "/zookeeper/config",
            "/zookeeper/config/p",
            "/zookeeper/quota",
            "/zookeeper/quota/p",
            "/zookeeper/quota/p/zookeeper_limits",
            "/zookeeper/quota/p/zookeeper_stats",
            "/synod",
            "/synod/fences",
            "/synod/fences/p",
            "/synod/limits",
            "/synod/limits/p");

    private SplittableRandom random = new SplittableRandom(0);

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyRowsLeaveServerThatWorks(long seed) {
        random = new SplittableRandom(seed);
        SitePair pair = new SitePair(seed, 1, 1, MirrorSettings.TINY);
        pair.follow(
                pair.source.config(seed % 3 > 0 ? WHOLE : part("/p/p", "/q"), seed % 6 == 0 ? "/far" : "/", 0, false));
        pair.sites.checker.comparesStates = false;
        pair.control(false, true);
        pair.source.leader().node.die();
        for (int round = 0; round < 60; round++) {
            MirrorState state = pair.state();
            if (!state.failure().isEmpty() || random.nextInt(10) == 0) {
                pair.mirror.submit(new ShippingCommand.Repair("a", Paths.ROOT, random.nextInt(4) == 0));
            }
            ShippingCommand command = draw(pair.state());
            if (command != null) {
                pair.mirror.operate((tasks, then) -> tasks.submit(command, then));
            }
            if (round % 10 == 9) {
                restart(pair.mirror);
            }
        }

        long applied = pair.state().applied().zxid();
        pair.sites.checker.onLossAccepted(pair.mirror);
        assertThat(pair.mirror.operate((tasks, then) -> tasks.promoteWithLoss("a", applied, true, then)))
                .isEmpty();
        SiteWriter writer = new SiteWriter(pair.sites, pair.mirror.servers(), "", 200);
        pair.sites.run(SECOND);
        writer.stop();
        writer.client.moveTo(List.of());
        pair.sites.run(6 * SECOND);
        assertThat(pair.clientOf(pair.mirror).write(persistent("/last")).zxid()).isGreaterThan(applied);
        restart(pair.mirror);
    }

    private static void restart(Site site) {
        SiteServer server = site.leader();
        server.node.input(PaxosReplica::onSnapshotWanted);
        site.sites.run(50 * MILLISECOND);
        TreeView before = view(site);
        server.node.crashHere();
        server.node.start();
        assertThat(view(site)).isEqualTo(before);
    }

    /** Returns the command that the apply task would submit for a random message; null if the message is refused. */
    private @Nullable ShippingCommand draw(MirrorState state) {
        Position from = state.position();
        PendingCopy copy = state.copy();
        Position next = new Position(
                from.isNone() ? 7 : from.formation(),
                random.nextInt(30) == 0 ? number() - 1 : from.zxid() + 1 + random.nextInt(3),
                from.number() + 1);
        try {
            if (from.isNone()) {
                MirrorMessage refusal = new MirrorMessage.Refused(MirrorMessage.Reason.TOO_OLD, next, next, "");
                return new ShippingCommand.Jump(
                        state.generation(),
                        ((MirrorMessage.Refused) MirrorMessage.decode(refusal.encode())).position());
            }
            if (copy != null && random.nextBoolean()) {
                TreeChunk chunk =
                        new TreeChunk(from, Lineage.EMPTY, copy.missing(), 0, true, rows(from, true, 15), sessions());
                MirrorMessage.decode(new MirrorMessage.Chunk(1, chunk).encode());
                return new ShippingCommand.Chunk(state.generation(), chunk);
            }
            ChangeBatch batch = ChangeBatch.of(
                    from, next, List.of(ChangeEntry.of(next, number(), number(), sessions(), rows(next, false, 2))));
            ((MirrorMessage.Batch) MirrorMessage.decode(new MirrorMessage.Batch(batch).encode()))
                    .batch()
                    .check(true);
            return new ShippingCommand.Mirrored(state.generation(), batch);
        } catch (MalformedBytesException refused) {
            return null;
        }
    }

    private long number() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    private long zxid(Position newest) {
        return random.nextInt(100) == 0 ? number() : Math.max(0, newest.zxid() - random.nextInt(4));
    }

    private List<ZnodeRow> rows(Position position, boolean isChunk, int maximum) {
        List<ZnodeRow> rows = new ArrayList<>();
        for (int i = random.nextInt(maximum + 1); i > 0; i--) {
            ZnodeRow.Kind kind = isChunk || random.nextBoolean()
                    ? ZnodeRow.Kind.PUT
                    : List.of(ZnodeRow.Kind.values()).get(random.nextInt(7));
            List<Acl> acl = random.nextInt(4) > 0
                    ? Acl.OPEN
                    : List.of(Acl.OPEN.get(0), Acl.of((int) number(), random.nextBoolean() ? "" : "ip", ""));
            rows.add(new ZnodeRow(
                    kind,
                    Paths.of(PATHS.get(random.nextInt(PATHS.size()))),
                    zxid(position),
                    zxid(position),
                    zxid(position),
                    number(),
                    number(),
                    random.nextInt(3) == 0 ? number() : 0,
                    (int) number(),
                    (int) number(),
                    (int) number(),
                    (int) number(),
                    acl,
                    random.nextBoolean() ? null : SimRequests.bytes(random.nextBoolean() ? "count=1,bytes=9" : "x")));
        }
        return rows;
    }

    private SessionRows sessions() {
        List<SessionRows.Item> items = Stream.generate(() -> new SessionRows.Item(
                        random.nextInt(4) == 0 ? number() : 1, 2_000 * random.nextInt(-1, 3), random.nextBoolean()))
                .limit(random.nextInt(3))
                .toList();
        return new SessionRows(
                random.nextBoolean(),
                random.nextInt(20) == 0 ? number() : 5,
                SimRequests.bytes("k".repeat(random.nextInt(40))),
                items);
    }
}
