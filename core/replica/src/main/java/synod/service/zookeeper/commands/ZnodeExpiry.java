package synod.service.zookeeper.commands;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.ZnodeExpirySettings;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;

/**
 * Finds empty containers and znodes whose time to live has passed, on the leader. It only proposes to remove them: if a
 * znode has changed when the command is applied, it stays.
 */
final class ZnodeExpiry {
    /** Removes a znode by a command. */
    @FunctionalInterface
    interface Removal {
        /** @param mzxid and {@code pzxid}: the znode as it was when it was found */
        void remove(Bytes path, long mzxid, long pzxid);
    }

    /** The number of znodes that are checked between two batches of inputs. */
    private static final int LOOKS = 1_000;

    /**
     * A pass with this many removals races the clients. It then leaves znodes that have changed since its start to the next pass, because
     * new containers with ascending names would keep it from ever reaching the paths behind them. It also makes up for late turns.
     */
    private static final int LONG_PASS = 32;

    /** A long pass makes up for at most this delay, so a pause is not followed by a flood of removals. */
    private static final long CATCH_UP_NANOS = 100_000_000L;

    private static final long MINUTE_NANOS = 60_000_000_000L;

    private final ZnodeExpirySettings settings;
    private final Tree tree;
    private final long spacingNanos;
    private final Znode node = new Znode();
    private boolean leading;
    private long nextPassAt;
    private long nextRemovalAt;

    /** The last zxid at the start of the pass. */
    private long passZxid;

    private long passRemovals;

    /** The last path that was checked; null between two passes. */
    private @Nullable Bytes seen;

    /** The first pass is due one interval after the start of this server. Elections do not postpone a pass. */
    ZnodeExpiry(ZnodeExpirySettings settings, Tree tree, long now) {
        this.nextPassAt = now + settings.checkNanos();
        this.settings = settings;
        this.tree = tree;
        this.spacingNanos = MINUTE_NANOS / settings.perMinute();
    }

    void onElected(long now) {
        leading = true;
        nextRemovalAt = now;
    }

    void onSteppedDown() {
        leading = false;
    }

    void onTick(long now, long wallMillis, Removal removal) {
        if (!leading) {
            return;
        }
        if (seen == null && now >= nextPassAt) {
            seen = Bytes.EMPTY;
            passZxid = tree.lastZxid();
            passRemovals = 0;
            nextPassAt = now + settings.checkNanos();
        }
        for (int looks = 0; looks < LOOKS && seen != null; looks++) {
            Bytes next = tree.nextLapsing(seen);
            if (next != null && isLapsed(next, wallMillis) && !waitsForNextPass()) {
                if (now < nextRemovalAt) {
                    return;
                }
                long dueAt = passRemovals++ < LONG_PASS ? now : Math.max(nextRemovalAt, now - CATCH_UP_NANOS);
                nextRemovalAt = dueAt + spacingNanos;
                removal.remove(next, node.mzxid(), node.pzxid());
            }
            seen = next;
        }
    }

    private boolean isLapsed(Bytes path, long wallMillis) {
        return tree.find(path, node) && node.isLapsed(wallMillis, settings.unusedMillis());
    }

    private boolean waitsForNextPass() {
        return passRemovals >= LONG_PASS && Math.max(node.mzxid(), node.pzxid()) > passZxid;
    }

    /** Returns the time at which {@link #onTick} is due; {@code now} if there is more to check. */
    long deadline(long now) {
        if (!leading) {
            return Long.MAX_VALUE;
        }
        return seen == null ? nextPassAt : Math.max(now, nextRemovalAt);
    }
}
