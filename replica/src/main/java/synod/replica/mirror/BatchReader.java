package synod.replica.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.changes.ChangeBatch;
import synod.changes.Position;

/** Reads a {@link BatchLog} at a position that moves forward. */
final class BatchReader {
    private final BatchLog log;
    private List<ChangeBatch> loaded = List.of();
    private boolean isReading;
    private long lostAfter = Long.MIN_VALUE;

    BatchReader(BatchLog log) {
        this.log = log;
    }

    /** Returns the next entries after a position. Returns null at the end of the log, and until the disk has answered. */
    @Nullable
    ChangeBatch after(Position position) {
        if (!position.isBefore(log.last())) {
            return null;
        }
        ChangeBatch batch = log.recent(position.zxid());
        while (!loaded.isEmpty() && !position.isBefore(loaded.get(0).to())) {
            loaded = loaded.subList(1, loaded.size());
        }
        if (batch == null
                && !loaded.isEmpty()
                && !position.isBefore(loaded.get(0).from())) {
            batch = loaded.get(0);
        }
        if (batch != null) {
            return batch.between(position, log.last().isBefore(batch.to()) ? log.last() : batch.to());
        }
        if (!isReading && !isLost(position)) {
            isReading = true;
            log.read(position.zxid(), batches -> {
                isReading = false;
                loaded = List.copyOf(batches);
                lostAfter = batches.isEmpty() ? position.zxid() : Long.MIN_VALUE;
            });
        }
        return null;
    }

    /** Returns true if the log has lost the entry after a position. */
    boolean isLost(Position position) {
        return lostAfter == position.zxid();
    }
}
