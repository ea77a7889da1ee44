package synod.replica.zab;

import synod.zab.Zab;
import synod.zab.ZabSettings;

/**
 * Decides when the other servers are better off without this one, because its journal takes no record. Apache ZooKeeper shuts down on a full
 * disk, and buffers without a limit for a hanging one. This server waits for its disk instead, which must not make the ensemble wait.
 */
final class JournalStall {
    /** A server that holds up clients gets this part of the time after which a connection ends. */
    private static final int SYNC_PARTS = 3;

    private static final int CHECKS_PER_TICK = 4;

    private final ZabJournal journal;
    private final ZabSettings settings;
    private final ZabMemory memory;
    private final long checkNanos;

    /** The durable position at the last check; -1 if no record waited. */
    private long durable = -1;

    private long checkedAt;
    private long nanos;
    private boolean isFull;

    JournalStall(ZabJournal journal, ZabSettings settings, ZabMemory memory) {
        this.journal = journal;
        this.settings = settings;
        this.memory = memory;
        this.checkNanos = settings.tickNanos() / CHECKS_PER_TICK;
    }

    /** Measures the stall. Returns true if this server should be withdrawn now. */
    boolean check(long now, Zab core) {
        if (!isWaiting() || journal.durable() != durable) {
            durable = isWaiting() ? journal.durable() : -1;
            checkedAt = now;
            nanos = 0;
            isFull = false;
            return false;
        }
        if (now >= checkedAt + checkNanos) {
            // In a longer gap this process did not run, and neither did the thread of its journal.
            nanos += Math.min(now - checkedAt, 2 * checkNanos);
            checkedAt = now;
            if (core.isServing() ? holdsUpClients(core) : hasLasted(settings.initNanos())) {
                return true;
            }
        }
        return core.isWithdrawn();
    }

    /** The commits show that the others have a quorum without this disk. If all disks stall, an election would not help. */
    private boolean holdsUpClients(Zab core) {
        return hasLasted(settings.syncNanos() / SYNC_PARTS)
                && journal.unwrittenBytes() >= memory.unwrittenBytes()
                && 2 * journal.unwrittenBytesUpTo(core.deliveredUpTo()) >= journal.unwrittenBytes();
    }

    /** A slow disk gets some time, but a full one will not recover by itself. */
    private boolean hasLasted(long limitNanos) {
        return isFull || nanos >= limitNanos;
    }

    private boolean isWaiting() {
        return journal.written() > journal.durable();
    }

    /** Notes that the next record has found no space. */
    void onFull() {
        isFull = true;
    }

    /** Returns when {@link #check} is due. */
    long deadline() {
        return durable < 0 ? Long.MAX_VALUE : checkedAt + checkNanos;
    }
}
