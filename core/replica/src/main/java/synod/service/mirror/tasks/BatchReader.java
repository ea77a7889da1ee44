package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;

/** Reads a {@link BatchLog} at a position that moves forward. */
final class BatchReader {
    private final BatchLog log;
    private final ArrayDeque<ChangeBatch> loaded = new ArrayDeque<>();
    private boolean isReading;
    private long lostAfter = Long.MIN_VALUE;

    BatchReader(BatchLog log) {
        this.log = log;
    }

    /** Returns the next entries after a position. Returns null at the end of the log, and until the disk has answered. */
    @Nullable
    ChangeBatch after(Position position) {
        if (!position.isBefore(log.last())) {
            loaded.clear();
            return null;
        }
        ChangeBatch batch = log.recent(position.zxid());
        while (!loaded.isEmpty() && !position.isBefore(loaded.getFirst().to())) {
            loaded.removeFirst();
        }
        if (batch == null
                && !loaded.isEmpty()
                && !position.isBefore(loaded.getFirst().from())) {
            batch = loaded.getFirst();
        }
        if (batch != null) {
            return batch.between(position, log.last().isBefore(batch.to()) ? log.last() : batch.to());
        }
        if (!isReading && !isLost(position)) {
            isReading = true;
            log.read(position.zxid(), batches -> {
                isReading = false;
                loaded.clear();
                loaded.addAll(batches);
                lostAfter = batches.isEmpty() ? position.zxid() : Long.MIN_VALUE;
            });
        }
        return null;
    }

    /** Returns true if batches from the disk wait here. */
    boolean hasLoaded() {
        return !loaded.isEmpty();
    }

    /** Returns the length of the batches from the disk, with {@code readBytes} for a read that is running. */
    long heldBytes(long readBytes) {
        long bytes = isReading ? readBytes : 0;
        for (ChangeBatch batch : loaded) {
            bytes += batch.bytes();
        }
        return bytes;
    }

    /** Returns true if the log has lost the entry after a position. */
    boolean isLost(Position position) {
        return lostAfter == position.zxid();
    }
}
