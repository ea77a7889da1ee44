package synod.snapshot;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.Bytes;

/** Writes one snapshot under a temporary name. */
final class SnapshotWriter implements Writer {
    private final Disk disk;
    private final SnapshotInfo info;
    private final UnaryOperator<SnapshotInfo> installed;
    private final Supplier<@Nullable SnapshotInfo> heldTwin;
    private final ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES);
    private final CRC32C all = new CRC32C();
    private @Nullable DiskFile file;
    private int seed;
    private int blocks;
    private long length;
    private long forced;

    /**
     * @param installed called with the snapshot when it is durable under its final name
     * @param heldTwin returns the snapshot that has this name and must stay, or null
     */
    SnapshotWriter(
            Disk disk,
            SnapshotInfo info,
            UnaryOperator<SnapshotInfo> installed,
            Supplier<@Nullable SnapshotInfo> heldTwin) {
        this.heldTwin = heldTwin;
        this.disk = disk;
        this.info = info;
        this.installed = installed;
        if (disk.exists(SnapshotFormat.RETIRED)) {
            disk.rename(SnapshotFormat.RETIRED, SnapshotFormat.WRITING);
        }
        // The old content of the file is removed when the snapshot is complete.
        file = disk.open(SnapshotFormat.WRITING);
        seed = put(SnapshotFormat.HEADER, SnapshotFormat.putHeader(block, info.slot(), info.header()));
    }

    @Override
    public void write(Bytes piece) {
        int done = 0;
        do {
            int count = Math.min(SnapshotFormat.CONTENT_BYTES, piece.length() - done);
            block.put(SnapshotFormat.BLOCK_HEADER_BYTES, piece.array(), piece.offset() + done, count);
            done += count;
            put(done < piece.length() ? SnapshotFormat.DATA_GOES_ON : SnapshotFormat.DATA, count);
        } while (done < piece.length());
    }

    @Override
    public SnapshotInfo commit() {
        SnapshotInfo twin = heldTwin.get();
        if (twin != null) {
            // It has the same state, but can have other blocks. Its reader would get parts of both files.
            abort();
            return twin;
        }
        long whole = length + SnapshotFormat.BLOCK_HEADER_BYTES + 16;
        put(SnapshotFormat.FOOTER, SnapshotFormat.putFooter(block, whole, blocks + 1, (int) all.getValue()));
        DiskFile complete = open();
        complete.truncate(whole);
        complete.fsync();
        complete.close();
        file = null;
        disk.rename(SnapshotFormat.WRITING, new SnapshotFormat.Name(info.slot(), info.journalPosition()).toString());
        disk.fsyncDirectory();
        return installed.apply(new SnapshotInfo(info.slot(), info.journalPosition(), whole, info.header()));
    }

    @Override
    public void abort() {
        if (file != null) {
            file.close();
            file = null;
            disk.delete(SnapshotFormat.WRITING);
        }
    }

    private int put(int kind, int contentLength) {
        int checksum = SnapshotFormat.seal(block, kind, contentLength, blocks, seed);
        SnapshotFormat.chain(all, checksum);
        int size = SnapshotFormat.BLOCK_HEADER_BYTES + contentLength;
        open().write(length, block.clear().limit(size));
        block.clear();
        blocks++;
        length += size;
        if (length - forced >= SnapshotFormat.FORCED_BYTES) {
            open().fsync();
            forced = length;
        }
        return checksum;
    }

    private DiskFile open() {
        DiskFile opened = file;
        if (opened == null) {
            throw new IllegalStateException("this snapshot is already committed or aborted");
        }
        return opened;
    }
}
