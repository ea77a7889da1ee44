package synod.feature.mirror.apache;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.NotConnectedException;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;
import synod.tree.Stat;

/**
 * Checks that writes of clients can explain the differences between the mirror and ZooKeeper, before a new copy replaces the mirror's
 * znodes. ZooKeeper has no name for its history, and an emptied ensemble soon reaches its old zxid again. So the Stats are the evidence.
 */
final class LossCheck {
    private static final int PATIENCE_SECONDS = 10;

    private final ApacheSession session;
    private final CopiedZnodes copied;
    private Bytes after = Paths.ROOT;
    private boolean isComplete;
    private boolean hasPersistent;
    private boolean hasSurvivor;

    LossCheck(ApacheSession session, CopiedZnodes copied) {
        this.session = session;
        this.copied = copied;
    }

    /** Returns true when all znodes of the mirror are checked. */
    boolean isComplete() {
        return isComplete;
    }

    /** Checks a group of znodes. Returns the evidence of a loss, or null. */
    @Nullable
    String next() throws InterruptedException {
        List<ZnodeRow> group = nextGroup();
        if (group.isEmpty()) {
            isComplete = true;
            return hasPersistent && !hasSurvivor ? "it has none of the znodes of the mirror" : null;
        }
        after = group.get(group.size() - 1).path();
        List<ZnodeRow> rows = group.stream()
                .filter(row -> !Paths.contains(Paths.ZOOKEEPER, row.path()))
                .toList();
        List<CompletableFuture<Stat>> stats =
                askFor(rows.stream().map(ZnodeRow::path).toList());
        List<ZnodeRow> missing = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            ZnodeRow row = rows.get(i);
            Stat stat = session.find(stats.get(i));
            if (stat == null) {
                missing.add(row);
            } else if (!canFollow(row, stat)) {
                return "its " + Paths.text(row.path()) + " is no later version of that of the mirror";
            }
            hasPersistent |= !row.isEphemeral();
            hasSurvivor |= stat != null && stat.czxid() == row.czxid();
        }
        return checkDeleted(missing);
    }

    private List<ZnodeRow> nextGroup() throws InterruptedException {
        try {
            return copied.after(after, ApacheTree.GROUP_ZNODES).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new NotConnectedException("this server cannot read its own znodes: " + e);
        }
    }

    private List<CompletableFuture<Stat>> askFor(List<Bytes> paths) throws InterruptedException {
        return session.sendAll(
                paths.stream().map(path -> Call.exists(Paths.text(path))).toList());
    }

    /** A deletion leaves its zxid at the parent. This reads the parents after the children, so it sees that zxid. */
    private @Nullable String checkDeleted(List<ZnodeRow> missing) throws InterruptedException {
        List<CompletableFuture<Stat>> parents =
                askFor(missing.stream().map(row -> Paths.parent(row.path())).toList());
        for (int i = 0; i < missing.size(); i++) {
            Stat parent = session.find(parents.get(i));
            if (parent != null && parent.pzxid() <= missing.get(i).czxid()) {
                return "it lacks " + Paths.text(missing.get(i).path()) + ", which no client has deleted";
            }
        }
        return null;
    }

    /** Returns true if a znode can have this Stat at a later time. Versions and counters wrap around, and a counter has 31 known bits. */
    static boolean canFollow(ZnodeRow earlier, Stat later) {
        if (later.czxid() != earlier.czxid()) {
            return later.czxid() > earlier.czxid();
        }
        boolean hasLaterData = later.mzxid() == earlier.mzxid()
                ? later.mtime() == earlier.mtime()
                : later.mzxid() > earlier.mzxid() && later.version() - earlier.version() > 0;
        int newChildren = (ChildCounter.of(later, false) - earlier.creates()) << 1;
        return later.ctime() == earlier.ctime() && hasLaterData && newChildren >= 0;
    }
}
