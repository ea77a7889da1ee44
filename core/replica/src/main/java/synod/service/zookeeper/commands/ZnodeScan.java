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

    /** @param visitor receives the znodes; a child can come before its parent */
    public ZnodeScan(Consumer<StoredZnode> visitor) {
        loader.divertZnodesTo(visitor);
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
            throw new UnusableStateException("the znodes cannot be read (" + e.getMessage()
                    + "): another version of Synod wrote them; use that version");
        }
    }
}
