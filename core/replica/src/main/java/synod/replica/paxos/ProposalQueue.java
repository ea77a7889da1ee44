package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.log.AppliedBatches;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.ProposalSizes;
import synod.replica.log.RequestBatch;
import synod.replica.wire.peer.ValueCodec;

/**
 * The request batches that a leader is about to put into the log. They are in the order of arrival, and those of one
 * server in the order of its stream. Most batches that are in the log already are skipped. This only saves room: the
 * applier lets each batch through once in any case.
 */
public final class ProposalQueue {
    private final NodeId self;
    private final int batchBytes;
    private final int waitingBytes;
    private final ArrayDeque<RequestBatch> waiting = new ArrayDeque<>();

    /** Indexed by server number, like {@link #next}. Both grow to the highest number seen. */
    private @Nullable Incarnation[] incarnations = new @Nullable Incarnation[16];

    private long[] next = new long[incarnations.length];
    /** The length of the waiting batches of other servers. Large writes at the leader must not keep these out. */
    private int bytes;

    private final ProposalSizes sizes = new ProposalSizes();

    ProposalQueue(NodeId self, int batchBytes, int waitingBytes) {
        this.self = self;
        this.batchBytes = batchBytes;
        this.waitingBytes = waitingBytes;
    }

    /** Forgets everything. To be called when this server begins or stops to lead, and when proposals were dropped. */
    void reset() {
        waiting.clear();
        bytes = 0;
        Arrays.fill(incarnations, null);
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /**
     * Takes a request batch if it is the next one of its stream. A batch of this server is never dropped for lack of room:
     * {@link synod.replica.log.OutgoingBatches} limits them.
     *
     * @return {@code NEXT} if the batch was taken; {@code EARLY} if an earlier batch is missing or there is no room, so
     *     that the server must send again
     */
    AppliedBatches.Verdict offer(RequestBatch requestBatch, AppliedBatches appliedBatches) {
        int origin = requestBatch.origin().value();
        if (origin >= next.length) {
            int length = Math.max(2 * next.length, origin + 1);
            incarnations = Arrays.copyOf(incarnations, length);
            next = Arrays.copyOf(next, length);
        }
        if (!requestBatch.incarnation().equals(incarnations[origin]) && !follow(requestBatch, appliedBatches)) {
            return AppliedBatches.Verdict.PAST_LIFE;
        }
        if (requestBatch.incarnation().equals(appliedBatches.incarnation(requestBatch.origin()))) {
            // Batches that were proposed before a reset are applied later, and their server does not send them again.
            next[origin] = Math.max(next[origin], appliedBatches.next(requestBatch.origin()));
        }
        if (requestBatch.sequence() < next[origin]) {
            return AppliedBatches.Verdict.REPEATED;
        }
        if (requestBatch.sequence() > next[origin] || (!isOwn(requestBatch) && bytes > waitingBytes)) {
            return AppliedBatches.Verdict.EARLY;
        }
        next[origin]++;
        waiting.addLast(requestBatch);
        bytes += isOwn(requestBatch) ? 0 : requestBatch.encodedLength();
        return AppliedBatches.Verdict.NEXT;
    }

    private boolean isOwn(RequestBatch requestBatch) {
        return requestBatch.origin().equals(self);
    }

    /** Returns true if there is room for many request batches, so that it is worth asking other servers for them. */
    boolean hasRoom() {
        return bytes <= waitingBytes / 2;
    }

    /** Begins to follow the stream of the batch's incarnation, at the position of the applied state. */
    private boolean follow(RequestBatch requestBatch, AppliedBatches appliedBatches) {
        int origin = requestBatch.origin().value();
        Incarnation known = appliedBatches.incarnation(requestBatch.origin());
        // An incarnation without a first batch never reaches the log. Its successor cannot know it, and may have the
        // same counter.
        Incarnation followed = next[origin] > 1 ? incarnations[origin] : null;
        if (requestBatch.incarnation().equals(known)) {
            next[origin] = appliedBatches.next(requestBatch.origin());
        } else if (requestBatch.incarnation().succeeds(followed == null ? known : followed)) {
            next[origin] = 1;
        } else {
            return false;
        }
        incarnations[origin] = requestBatch.incarnation();
        return true;
    }

    /** Returns the next command, with as many request batches as fit, and shows each of them to a visitor. */
    public Bytes nextCommand(long wallMillis, Consumer<RequestBatch> visitor) {
        int size = 1 + Long.BYTES;
        int count = 0;
        for (RequestBatch requestBatch : waiting) {
            if (count > 0 && size + requestBatch.encodedLength() > batchBytes) {
                break;
            }
            size += requestBatch.encodedLength();
            count++;
        }
        ByteWriter out = new ByteWriter(ValueCodec.COMMAND_HEADER_BYTES + size);
        ValueCodec.beginCommand(out);
        LogApplier.beginBatches(out, wallMillis);
        for (int i = 0; i < count; i++) {
            RequestBatch requestBatch = waiting.removeFirst();
            bytes -= isOwn(requestBatch) ? 0 : requestBatch.encodedLength();
            visitor.accept(requestBatch);
            requestBatch.encode(out);
        }
        Bytes command = ValueCodec.endCommand(out);
        sizes.add(command.length());
        return command;
    }

    /** Returns the lengths of the commands. */
    public ProposalSizes sizes() {
        return sizes;
    }
}
