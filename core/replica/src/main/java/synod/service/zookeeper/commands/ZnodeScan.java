package synod.service.zookeeper.commands;

import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.UnusableStateException;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.tree.StoredZnode;

/** Passes on the znodes of a {@link ZooKeeperSection}. Only the sessions and the access lists stay in memory. */
public final class ZnodeScan {
    private final ZooKeeperLoader loader = new ZooKeeperLoader(ZooKeeperSettings.DEFAULT_SESSION_SECRET);
    private boolean isComplete;
    private long znodes;

    /**
     * The size of a state, and the zxid of its last change.
     *
     * @param znodes with the root counted twice, as in ZooKeeper's metric
     */
    public record Totals(long znodes, int sessions, long zxid) {}

    /** @param visitor receives the znodes; a child can come before its parent */
    public ZnodeScan(Consumer<StoredZnode> visitor) {
        loader.divertZnodesTo(znode -> {
            znodes++;
            visitor.accept(znode);
        });
    }

    /**
     * Takes the next block. The sections of other services may follow.
     *
     * @throws UnusableStateException if another version wrote the block
     */
    public void accept(Bytes block) {
        isComplete |= block.length() == 0;
        try {
            if (!isComplete) {
                loader.accept(block);
            }
        } catch (MalformedBytesException e) {
            throw unreadable(e);
        }
    }

    /**
     * Returns the totals after the last block.
     *
     * @throws UnusableStateException if blocks are missing
     */
    public Totals finish() {
        try {
            return loader.totals(znodes + 1);
        } catch (MalformedBytesException e) {
            throw unreadable(e);
        }
    }

    private static UnusableStateException unreadable(MalformedBytesException cause) {
        return new UnusableStateException("the znodes cannot be read (" + cause.getMessage()
                + "): another version of Synod wrote them; use that version");
    }
}
