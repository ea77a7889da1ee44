package synod.sim.world.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.Schemes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.ChangePage;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.Reach;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.restore.LiveTree;
import synod.service.zookeeper.restore.RestoreException;
import synod.service.zookeeper.restore.Restorer;
import synod.service.zookeeper.restore.Rewind;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.restore.Scratch;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.backup.WriteLedger.Acknowledged;
import synod.sim.world.backup.WriteLedger.Saved;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

/**
 * Records the history of znodes on each server, as {@code synod history} and {@code synod restore} need it. It must show each
 * acknowledged write once. It must lead back to saved moments of random subtrees, also those of other workloads: these restores run on a
 * copy of the tree. An {@link UndoClient} restores a subtree of its own through the log.
 */
public final class HistoryWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final int MAX_MOMENTS = 12;
    private static final int PAGE_CHANGES = 50;
    private static final int FRAME_BYTES = 4 << 10;
    private static final String LEDGER = "/history";
    private static final Caller SUPER = new Caller(
            1,
            List.of(Identity.of("super", ""), new Identity(Schemes.RESTORE, Bytes.EMPTY)),
            false,
            FeatureLevel.SUPPORTED.highest());

    private static final Restorer ADMIN = new Restorer() {
        @Override
        public boolean may(int permission, List<Acl> acl) {
            return true;
        }

        @Override
        public Acl grant() {
            throw new ViolationException("a restore changes an access list for the super user");
        }
    };

    private final SplittableRandom random;
    private final WriteLedger ledger = new WriteLedger(LEDGER);
    private final Map<NodeId, SimHistory> histories = new TreeMap<>();
    private final List<SavedMoment> moments = new ArrayList<>();
    private boolean isOver;

    public HistoryWorkload(long seed) {
        random = new SplittableRandom(seed ^ 0x415L);
    }

    private SimHistory historyOf(NodeId node) {
        return histories.computeIfAbsent(node, id -> new SimHistory(random.split()));
    }

    @Override
    public void syncHistory(SimServer node) {
        if (!node.usesZab()) {
            historyOf(node.id).fsync();
        }
    }

    private @Nullable HistoryView viewOf(SimServer node) {
        PaxosReplica replica = node.replica();
        return replica == null ? null : historyOf(node.id).view(replica.front().state());
    }

    /** A server gets the disk for its history at its first start, with either protocol. */
    @Override
    public Services services(ReplicaSettings settings, Services services) {
        historyOf(settings.self());
        return services;
    }

    @Override
    public void onLoaded(SimServer node, ZooKeeperState state) {
        historyOf(node.id).record(state);
    }

    @Override
    public void onEnded(SimServer node, CrashStyle style) {
        historyOf(node.id).crash(style);
    }

    @Override
    public void onCreated(World world) {
        ledger.offer(world, (server, zxid) -> {});
        SimClient client = world.clients().get(0);
        UndoClient undo = new UndoClient(world, client, random.split(), this::viewOf);
        client.script().offer(6, (key, value) -> {
            if (!isOver) {
                undo.act();
            }
        });
    }

    @Override
    public void onFormed(World world) {
        world.timeline().after(random.nextLong(2 * SECOND), () -> {
            SimServer node = world.nodes().get(random.nextInt(world.nodes().size()));
            PaxosReplica replica = node.replica();
            HistoryView view = viewOf(node);
            if (replica != null && view != null) {
                ZooKeeperState state = replica.front().state();
                // A long walk through the tree sends a sign of life, at which the server can crash.
                node.guarded(() -> {
                    judgePage(world, node, state.tree(), view);
                    restoreOnCopy(world, state, view);
                    save(state);
                });
            }
            if (!isOver) {
                onFormed(world);
            }
        });
    }

    private void save(ZooKeeperState state) {
        List<Bytes> roots = new ArrayList<>();
        TreeRows rows = state.tree().rows();
        for (Bytes path = rows.next(Paths.ROOT, true); path != null; path = rows.next(path, random.nextInt(4) == 0)) {
            if (!Paths.contains(Paths.ZOOKEEPER, path) && !Paths.contains(Paths.SYNOD, path)) {
                roots.add(path);
            }
        }
        if (!roots.isEmpty()) {
            moments.add(SavedMoment.of(state, roots.get(random.nextInt(roots.size()))));
        }
        if (moments.size() > MAX_MOMENTS) {
            moments.remove(random.nextInt(moments.size()));
        }
    }

    private void restoreOnCopy(World world, ZooKeeperState state, HistoryView view) {
        SavedMoment moment = moments.isEmpty() ? null : moments.get(random.nextInt(moments.size()));
        if (moment == null || moment.zxid() > view.zxid()) {
            return;
        }
        long zxid = Math.max(state.zxid(), state.tree().newestZxid());
        Tree copy = copyOf(state.tree(), moment.root(), zxid);
        try (Rewind rewind = rewind(moment, ADMIN, view, copy, random)) {
            rewind.plan(0);
            for (List<Request> piece = rewind.writes().next();
                    !piece.isEmpty();
                    piece = rewind.writes().next()) {
                for (Request request : piece) {
                    Reply reply = copy.execute(request, SUPER, ++zxid, 0, new Changes());
                    if ((reply instanceof Reply.Multi multi ? multi.results() : List.of(reply))
                            .stream().anyMatch(Reply.Failed.class::isInstance)) {
                        throw new ViolationException("a restore from the history of a server fails at " + request);
                    }
                }
            }
            world.judge(Check.RESTORE);
            moment.requireIn(copy);
        } catch (RestoreException e) {
            if (e.code() == RestoreException.Code.NO_AUTH) {
                throw new ViolationException("an access list stops a restore of the super user: " + e.getMessage());
            }
            requireExpected(e, moment, view, world);
        }
    }

    /** Returns a tree with only one subtree and its ancestors. It shares no memory with the original. */
    private static Tree copyOf(Tree tree, Bytes root, long zxid) {
        List<Bytes> paths = new ArrayList<>(tree.rows().paths(root));
        for (Bytes above = Paths.parent(root); above.length() > 1; above = Paths.parent(above)) {
            paths.add(0, above);
        }
        Tree copy = new Tree();
        copy.rows().moveTo(zxid);
        for (Bytes path : paths) {
            ZnodeRow row = tree.rows().find(path);
            if (row != null) {
                copy.rows().put(row, new Changes());
            }
        }
        return copy;
    }

    /** Returns a restore that sorts in many small files, and writes small pieces. */
    static Rewind rewind(SavedMoment moment, Restorer client, HistoryView view, Tree tree, SplittableRandom random) {
        LiveTree live = new LiveTree() {
            @Override
            public <T> T read(Function<Tree, T> reader) {
                return reader.apply(tree);
            }
        };
        Scratch scratch = new Scratch(new SimDisk(Chance.of(random)), 256 << random.nextInt(8));
        Rewind.Target target = new Rewind.Target(moment.root(), moment.zxid(), Rewind.Target.UNSEEN);
        return new Rewind(target, client, view, live, scratch, FRAME_BYTES >> random.nextInt(4));
    }

    /** A restore may be refused for a gap, a guard or an access list. A missing znode must be one that the model lacks, or the parent. */
    static void requireExpected(RestoreException refusal, SavedMoment moment, HistoryView view, World world) {
        SavedZnode root = moment.znodes().get(Paths.text(moment.root()));
        boolean isExpected = switch (refusal.code()) {
            case TOO_EARLY -> moment.zxid() < view.reach().zxid();
            case GUARDED, NO_AUTH -> true;
            case NO_NODE ->
                root == null
                        || root.isEphemeral()
                        || String.valueOf(refusal.getMessage()).contains("does not exist either");
            case CHANGED, SEQUENCE, NO_CHANGE, TOO_MANY_MULTIS, NO_ROOM, CANCELLED -> false;
        };
        if (!isExpected) {
            throw new ViolationException("a restore from the history of a server is refused: " + refusal.getMessage());
        }
        world.count(refusal.code() == RestoreException.Code.TOO_EARLY ? "history ends at a gap" : "restore forbidden");
    }

    private void judgePage(World world, SimServer node, Tree tree, HistoryView view) {
        ChangePage page = new ChangePage(
                new ChangePage.Query(
                        Paths.ROOT,
                        true,
                        false,
                        PAGE_CHANGES,
                        ChangePage.Cursor.NEWEST,
                        0,
                        change -> Paths.text(change.path()).startsWith(LEDGER)),
                acl -> true);
        page.select(view);
        page.lookAt(tree);
        List<ChangeGroup> changes = page.complete(view);
        if (view.reach().limit() == Reach.Limit.DISK) {
            throw new ViolationException("the history of " + node + " has a damaged block");
        }
        // A mirror may copy the result of several writes, so only the writes after its last change are judged.
        long mirrored = changes.stream()
                .filter(entry -> entry.first().author().cause() == ZnodeChange.Cause.MIRROR)
                .mapToLong(entry -> entry.first().zxid())
                .max()
                .orElse(0);
        if (mirrored > 0 && !node.hasMirrorPort()) {
            throw new ViolationException("the history of " + node + " names a mirror as the author of a change");
        }
        ChangePage.Cursor next = page.next();
        // After a restart, the state can be older than the start of the history.
        long oldest = Math.min(view.reach().zxid(), view.zxid());
        for (Acknowledged write :
                ledger.between(Math.max(mirrored, next == null ? oldest : next.zxid()), view.zxid())) {
            List<ChangeGroup> found = changes.stream()
                    .filter(entry -> entry.first().zxid() == write.zxid())
                    .toList();
            world.judge(Check.HISTORY);
            if (found.size() != 1 || !shows(found.get(0), write)) {
                throw new ViolationException("the history of " + node + " has "
                        + found.stream().map(ChangeGroup::first).toList() + " for " + write);
            }
        }
    }

    private static boolean shows(ChangeGroup entry, Acknowledged write) {
        ZnodeChange.Image before = entry.first().before();
        ZnodeChange.Image after = entry.after();
        return Paths.text(entry.first().path()).equals(write.path())
                && before != null
                && before.version() == write.version() - 1
                && after != null
                && Saved.of(after.data(), write.zxid(), after.version()).equals(write.saved());
    }

    @Override
    public void onFaultsEnded(World world) {
        isOver = true;
    }
}
