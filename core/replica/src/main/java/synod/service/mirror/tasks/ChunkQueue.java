package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.MirroredTree;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.PendingCopy;
import synod.service.mirror.state.TreeChunk;
import synod.tree.Paths;

/**
 * The chunks that the leader of a mirror has fetched and not submitted. It asks for rows while the mirror copies. Otherwise it asks
 * for hashes from time to time, to compare the mirror with its source.
 */
final class ChunkQueue {
    private static final int MAX_WITH_ROWS = 4;

    /** A delayed mirror keeps the hashes until it reaches their positions. */
    private static final int MAX_HASHES = 20_000;

    /** The pause between two chunks of a routine comparison. A chunk takes the source about a millisecond. */
    private static final long PACE_NANOS = 100 * TaskContext.MILLISECOND;

    private final TaskContext context;
    private final MirrorState mirror;
    private final IoTask io;
    private final ArrayDeque<TreeChunk> chunks = new ArrayDeque<>();
    private @Nullable PendingCopy copy;
    private long attempt;

    /** The range of the next question; null between two rounds. */
    private @Nullable PathRange next;

    private long askAt;
    private int resets;
    private boolean isAsking;

    ChunkQueue(TaskContext context, MirrorState mirror, IoTask io) {
        this.context = context;
        this.mirror = mirror;
        this.io = io;
        this.askAt = context.now;
    }

    @Nullable
    TreeChunk peek() {
        return chunks.peekFirst();
    }

    /** Takes the first chunk, or a part of it, so that one command adds little to the memory of the copy. */
    TreeChunk take() {
        TreeChunk chunk = chunks.removeFirst();
        if (!chunk.hasRows()) {
            return chunk;
        }
        // Twice the size of a chunk leaves those whole whose range has changed little.
        TreeChunk part = new MirroredTree(context.zookeeper.tree(), mirror.config())
                .firstPart(chunk, 2 * context.settings.chunkZnodes());
        if (!part.range().equals(chunk.range())) {
            chunks.addFirst(chunk.after(part.range().through()));
        }
        return part;
    }

    /** Drops all chunks. The next question begins at the replicated state. */
    void reset() {
        chunks.clear();
        next = null;
        resets++;
        askAt = context.now;
    }

    /** @param isSettled true if all submitted chunks are applied */
    void step(boolean isSettled) {
        if (copy != mirror.copy() || attempt != mirror.attempt()) {
            copy = mirror.copy();
            attempt = mirror.attempt();
            reset();
        }
        if (isAsking
                || !io.isStreaming()
                || context.now < askAt
                || chunks.size() >= (copy == null ? MAX_HASHES : MAX_WITH_ROWS)) {
            return;
        }
        if (next == null && chunks.isEmpty() && isSettled) {
            next = copy == null ? PathRange.of(Paths.ROOT) : copy.missing();
        }
        if (next != null) {
            int resetsBefore = resets;
            isAsking = true;
            io.ask(next, copy != null, chunk -> {
                isAsking = false;
                if (chunk != null && resets == resetsBefore) {
                    add(chunk);
                }
            });
        }
    }

    private void add(TreeChunk chunk) {
        chunks.addLast(chunk);
        next = chunk.range().isLast() ? null : chunk.range().rest();
        if (copy == null && next == null) {
            askAt = context.now + context.settings.compareNanos();
        } else if (copy == null && mirror.phase() == MirrorPhase.FOLLOWING) {
            askAt = context.now + PACE_NANOS;
        }
    }
}
