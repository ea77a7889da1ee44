package synod.service.zookeeper.history;

import java.util.OptionalLong;
import synod.kernel.Bytes;

/**
 * Changes on their way from the event loop to the disk.
 *
 * @param changes in the {@link ChangeFormat}; empty if the block only is a checkpoint
 * @param values are still missing in the changes
 * @param firstMillis the time of the first change, in milliseconds since 1970
 * @param lastMillis the time of the last change
 * @param lastZxid the zxid of the last change, or of the checkpoint
 * @param checkpoint the digest of the tree, if a snapshot has the state at the end of this block
 */
public record HistoryBlock(
        Bytes changes, LongValues values, long firstMillis, long lastMillis, long lastZxid, OptionalLong checkpoint) {}
