package synod.service.mirror.tasks;

import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.Subscriber;

/** The entries that this server has applied. It collects them into batches; MySQL calls it the binary log. */
final class ChangeLog {
    final BatchLog batches;

    private final TaskContext context;
    private ByteWriter open = new ByteWriter(256);
    private long sealedAt;

    // The position of the last entry. A reference to it would cost a memory barrier of the garbage collector for each
    // write.
    private int lastFormation;
    private long lastZxid;
    private long lastNumber;

    ChangeLog(TaskContext context) {
        this.context = context;
        this.batches = new BatchLog(context, MirrorPort.Folder.CHANGES, context.state.logGeneration());
        this.sealedAt = context.now;
        batches.continueAt(context.position());
    }

    /** Adds an entry, and asks for a step when batches of this distance are due. A mirror that waits has a short distance. */
    void add(ChangeEntry entry, long distanceNanos) {
        if (open.length() == 0) {
            context.wake(nanosToSeal(distanceNanos));
        }
        entry.write(open);
        lastFormation = entry.position().formation();
        lastZxid = entry.position().zxid();
        lastNumber = entry.position().number();
        int batchBytes = context.settings.batchBytes();
        if (open.length() >= batchBytes) {
            // The entry that fills a batch usually fits into this room, and the batch then takes the array without a
            // copy.
            int room = batchBytes + batchBytes / 32;
            append(open.array().length <= room ? Bytes.wrap(open.array(), 0, open.length()) : open.toBytes());
            open = new ByteWriter(room);
            if (batches.hasFullWrite()) {
                context.wake(0);
            }
        }
    }

    /** Ends the open batch, so that readers see its entries. */
    void seal() {
        if (open.length() > 0) {
            append(open.toBytes());
            open.reset();
        }
    }

    private void append(Bytes entries) {
        batches.append(new ChangeBatch(batches.last(), new Position(lastFormation, lastZxid, lastNumber), entries));
        sealedAt = context.now;
    }

    /** Returns the time until the next batch is due, if batches have this distance. */
    private long nanosToSeal(long distanceNanos) {
        return Math.max(0, sealedAt + distanceNanos - context.now);
    }

    void step(long distanceNanos) {
        batches.setKeepsWritten(distanceNanos < TaskContext.SECOND);
        if (nanosToSeal(distanceNanos) == 0) {
            seal();
        } else if (open.length() > 0) {
            context.wake(nanosToSeal(distanceNanos));
        }
        batches.step(neededZxid());
    }

    /** Makes all entries durable, without waiting for it. */
    void fsync() {
        seal();
        batches.write(neededZxid(), true);
    }

    private long neededZxid() {
        long needed = Long.MAX_VALUE;
        for (Subscriber subscriber : context.state.subscribers().values()) {
            needed = Math.min(needed, subscriber.neededZxid());
        }
        return needed;
    }
}
