package synod.server.loop;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.replica.disk.Backups;
import synod.replica.snapshot.SnapshotTransfers;
import synod.server.disk.SnapshotThread;

/** Gives the steps of a backup to the snapshot thread, and their results to the event loop. */
record BackupFiles(SnapshotThread thread, Executor loop) implements Backups.Files {
    @Override
    public void hold(long slot, LongConsumer then) {
        thread.hold(slot, length -> loop.execute(() -> then.accept(length)));
    }

    @Override
    public void read(long slot, long offset, int max, Consumer<SnapshotTransfers.Chunk> then) {
        thread.readChunk("a backup", slot, offset, max, chunk -> loop.execute(() -> then.accept(chunk)));
    }

    @Override
    public void release(long slot) {
        thread.release(slot);
    }
}
