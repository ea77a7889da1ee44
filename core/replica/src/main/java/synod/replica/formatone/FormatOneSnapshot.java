package synod.replica.formatone;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFile;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.SnapshotHeader;
import synod.replica.snapshot.StateSnapshot;
import synod.replica.wire.peer.ValueCodec;
import synod.snapshot.BlockSink;
import synod.snapshot.SnapshotFile;
import synod.snapshot.SnapshotInfo;

/**
 * Passes on the blocks of a snapshot in a present format. Those of a later format than 1 stay as they are.
 *
 * <pre>
 * header       = 0:1 for a seed, or  server:1  membership without the length of its addresses
 * first block  = 1:1  slot:8  zxid:8  attachments:8  leaderships:8  count:1  (node:1  counter:4  coin:8  next:8)*
 * then         = the sessions and the tree, as in the present format
 * </pre>
 */
public final class FormatOneSnapshot implements BlockSink {
    private static final int FORMAT = 1;
    private static final int COUNT_AT = 1 + 4 * Long.BYTES;
    private static final int STREAM_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES;

    private final BlockSink sink;
    private boolean hasHead;
    private boolean isFormatOne;

    FormatOneSnapshot(BlockSink sink) {
        this.sink = sink;
    }

    /** Reads a snapshot file of any format, as {@link SnapshotFile#read} does, and fails in the same ways. */
    public static SnapshotInfo read(DiskFile file, String name, BlockSink sink) {
        FormatOneSnapshot blocks = new FormatOneSnapshot(sink);
        SnapshotInfo info = SnapshotFile.read(file, name, blocks);
        blocks.finish();
        return blocks.isFormatOne ? convert(info) : info;
    }

    /** Returns the description of the converted snapshot, for a journal that begins anew. */
    static SnapshotInfo convert(SnapshotInfo old) {
        return SnapshotInfo.of(old.slot(), 1, new SnapshotHeader(members(old), Bytes.EMPTY).encode());
    }

    /** Returns the members that a snapshot of format 1 names; null for a seed. */
    static @Nullable Membership members(SnapshotInfo old) {
        ByteWriter header = new ByteWriter(old.header().length() + Integer.BYTES);
        header.write(old.header());
        header.writeSized(Bytes.EMPTY);
        ByteReader in = new ByteReader(header.toBytes());
        try {
            return in.readByte() == 0 ? null : ValueCodec.decodeConfiguration(in);
        } catch (MalformedBytesException e) {
            throw new UnusableStateException(
                    "the members in the snapshot of slot " + old.slot() + " cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void onBlock(Bytes block) {
        if (!hasHead) {
            hasHead = true;
            isFormatOne = block.length() > COUNT_AT
                    && block.at(0) == FORMAT
                    && block.length() == COUNT_AT + 1 + STREAM_BYTES * (block.at(COUNT_AT) & 0xff);
            (isFormatOne ? heads(block) : List.of(block)).forEach(sink::onBlock);
        } else if (block.length() > 0 || !isFormatOne) {
            // An empty block would end the section.
            sink.onBlock(block);
        }
    }

    /** Ends the section of ZooKeeper, the only service of format 1. */
    void finish() {
        if (isFormatOne) {
            sink.onBlock(Bytes.EMPTY);
        }
    }

    /** Splits the first block into that of the log and that of the ZooKeeper service. */
    private static List<Bytes> heads(Bytes old) {
        Bytes slot = old.slice(1, Long.BYTES);
        Bytes zxidAndAttachments = old.slice(1 + Long.BYTES, 2 * Long.BYTES);
        Bytes leaderships = old.slice(1 + 3 * Long.BYTES, Long.BYTES);
        ByteWriter log = new ByteWriter(old.length());
        log.writeByte(StateSnapshot.BY_POSITION);
        log.writeInt(FeatureLevel.NONE);
        log.write(slot);
        log.write(leaderships);
        log.writeInt(old.at(COUNT_AT) & 0xff);
        log.write(old.slice(COUNT_AT + 1, old.length() - COUNT_AT - 1));
        return List.of(log.toBytes(), zxidAndAttachments);
    }
}
