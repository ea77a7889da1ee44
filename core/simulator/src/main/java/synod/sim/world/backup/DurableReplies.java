package synod.sim.world.backup;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;

/**
 * Knows the writes that the disk of one server must have. The server has acknowledged them or a later write, and all records that it
 * had then are durable. It can reply before, because the votes of the others may be a majority.
 */
final class DurableReplies {
    private record Reply(long position, long zxid) {}

    private final SimServer node;
    private final ArrayDeque<Reply> waiting = new ArrayDeque<>();
    private @Nullable SimDisk disk;
    private long persisted;
    private long forced;
    private long zxid;

    DurableReplies(SimServer node) {
        this.node = node;
    }

    void onStarted(long position) {
        zxid = zxid();
        disk = node.replica() == null ? null : node.disk();
        waiting.clear();
        persisted = position;
        forced = position;
    }

    /** The files are replaced by those of another protocol. */
    void onLeft() {
        disk = null;
    }

    void onPersist() {
        persisted++;
    }

    void onAcknowledged(long written) {
        waiting.add(new Reply(persisted, written));
        onForced(forced);
    }

    void onForced(long position) {
        forced = position;
        while (!waiting.isEmpty() && waiting.getFirst().position <= forced) {
            zxid = Math.max(zxid, waiting.removeFirst().zxid);
        }
    }

    /** Returns true if the disk has the files of Multi-Paxos. */
    boolean hasLog() {
        return disk == node.disk();
    }

    /** Returns the zxid up to which the disk has all writes; 0 if nothing is certain. */
    long zxid() {
        return hasLog() && !node.mayLoseDisk() ? zxid : 0;
    }
}
