package synod.service.mirror.tasks;

import java.util.List;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.TreeChunk;

/**
 * Submits the relay log and the chunks to the mirror's own log, in the order of their positions. MySQL calls it the SQL thread. It
 * runs at the leader, and at all servers while the mirror drains.
 */
final class ApplyTask {
    /** The commands in the log may have the length of this many full batches. */
    private static final int MAX_PENDING_BATCHES = 4;

    private final TaskContext context;
    private final MirrorState mirror;
    private final IoTask io;
    private final ChunkQueue chunks;
    private BatchReader reader;
    private Position submitted = Position.NONE;
    private long pendingBytes;
    private int pendingChunks;

    /** True after a refusal, until all later commands have been refused too. */
    private boolean isRefused;

    private boolean wasFull;
    private boolean isDelayed;

    /** The source's time of the entry that waits for its delay. */
    private long delayedMillis;

    ApplyTask(TaskContext context, MirrorState mirror, IoTask io) {
        this.context = context;
        this.mirror = mirror;
        this.io = io;
        this.chunks = new ChunkQueue(context, mirror, io);
        this.reader = new BatchReader(io.relay);
    }

    /** Returns true if this server has no entry that the mirror lacks. */
    boolean isDrained() {
        return io.relay.isOpen() && !mirror.position().isBefore(io.relay.last());
    }

    void step() {
        if (pendingBytes == 0) {
            isDelayed &= submitted.equals(mirror.position());
            submitted = mirror.position();
            isRefused = false;
        }
        boolean hasZxids = mirror.config().filter().isWhole() || !context.state.isFrozen();
        if (!context.isServing
                || !mirror.isApplying()
                || !hasZxids
                || isRefused
                || isFull()
                || !(context.isLeading || mirror.phase() == MirrorPhase.DRAINING)) {
            chunks.reset();
            return;
        }
        if (reader.isLost(submitted) && pendingBytes == 0) {
            context.warn("the relay log of mirror " + mirror.config().name() + " is damaged after " + submitted
                    + ": fetching these entries again");
            io.disconnect();
            io.relay.restart(submitted);
            reader = new BatchReader(io.relay);
        }
        if (pendingBytes == 0
                && isDrained()
                && submitted.isBefore(io.copyAt())
                && !io.waitsForOperator()
                && !mirror.control().hasLimit()
                && io.isWanted()) {
            submit(new ShippingCommand.Jump(mirror.generation(), io.copyAt()), 1);
        }
        chunks.step(pendingChunks == 0);
        boolean hasMore = true;
        while (hasMore && pendingBytes < (long) MAX_PENDING_BATCHES * context.settings.batchBytes()) {
            hasMore = submitNext();
        }
    }

    /** An entry cannot be refused, so the mirror falls behind until its voters have more memory. */
    private boolean isFull() {
        boolean isFull = !context.zookeeper.memory().hasReserve();
        if (isFull && !wasFull) {
            context.warn(
                    "mirror " + mirror.config().name() + " applies no more entries, because its data fills the memory."
                            + " Raise -Xmx on all voters, and synod.memory.dataMiB too if it is set");
        }
        wasFull = isFull;
        return isFull;
    }

    private boolean submitNext() {
        TreeChunk chunk = chunks.peek();
        if (chunk != null && !submitted.isBefore(chunk.position())) {
            pendingChunks++;
            submit(new ShippingCommand.Chunk(mirror.generation(), chunks.take()), context.settings.batchBytes());
            return true;
        }
        ChangeBatch batch = isDelayed && !isDue(delayedMillis) ? null : reader.after(submitted);
        if (batch == null) {
            return false;
        }
        Position end = lastDue(batch);
        end = chunk != null && chunk.position().isBefore(end) ? chunk.position() : end;
        if (!submitted.isBefore(end)) {
            return false;
        }
        ChangeBatch due = batch.between(submitted, end);
        isDelayed = false;
        submitted = end;
        submit(new ShippingCommand.Mirrored(mirror.generation(), due), due.bytes());
        return true;
    }

    /**
     * Only the clock of the source counts. A restarted server with a full relay log opens no link, so it gets no heartbeat. It
     * then waits for the whole delay once more.
     */
    private boolean isDue(long entryMillis) {
        long age = io.source.last() == null ? io.millisSinceLastBatch() : io.source.nowMillis() - entryMillis;
        return mirror.delayMillis() == 0 || age >= mirror.delayMillis();
    }

    private Position lastDue(ChangeBatch batch) {
        Position last = batch.from();
        for (ChangeEntry entry : mirror.delayMillis() == 0 ? List.<ChangeEntry>of() : batch.entries()) {
            if (!isDue(entry.timeMillis())) {
                isDelayed = true;
                delayedMillis = entry.timeMillis();
                return last;
            }
            last = entry.position();
        }
        return batch.to();
    }

    private void submit(ShippingCommand command, int bytes) {
        boolean isChunk = command instanceof ShippingCommand.Chunk;
        pendingBytes += bytes;
        context.submit(command, refusal -> {
            pendingBytes -= bytes;
            pendingChunks -= isChunk ? 1 : 0;
            if (refusal != null) {
                isRefused = true;
                chunks.reset();
            }
        });
    }
}
