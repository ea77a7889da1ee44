package synod.replica.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.NodeId;

/**
 * This server's stream of request batches: the open one, and the sealed ones that are not applied yet, in order. A
 * sealed batch stays here until this server has applied it, and can be sent any number of times.
 *
 * <p>The size is limited, because the server stops reading clients that have too many unanswered requests.
 */
public final class OutgoingBatches {
    /** A buffer that a large request has grown beyond this length is not kept. */
    private static final int KEPT_BYTES = 4 << 20;

    /** The range of a batch's requests that a withdrawal replaces. */
    private record Replaceable(Withdrawal withdrawal, int from, int to) {}

    private static final class Sealed {
        RequestBatch requestBatch;
        final long[] waiters;
        List<Replaceable> replaceable;

        Sealed(RequestBatch requestBatch, long[] waiters, List<Replaceable> replaceable) {
            this.replaceable = replaceable;
            this.requestBatch = requestBatch;
            this.waiters = waiters;
        }
    }

    private final NodeId self;
    private final long coin;
    private final int requestBatchBytes;
    private final ArrayDeque<Sealed> sealed = new ArrayDeque<>();
    private ByteWriter open;
    private long[] openWaiters = new long[16];
    private int openCount;

    /** One replacement in a batch is enough for each withdrawal. */
    private final Map<Withdrawal, Replaceable> openReplaceable = new LinkedHashMap<>();

    private Incarnation incarnation = Incarnation.NONE;
    private long nextSequence = 1;
    private int pendingRequests;
    private long appliedRequests;
    private long sealedBytes;
    private long appliedBytes;

    /** @param coin 64 random bits that distinguish this incarnation of the server from others */
    public OutgoingBatches(NodeId self, long coin, int requestBatchBytes) {
        this.self = self;
        this.coin = coin;
        this.requestBatchBytes = requestBatchBytes;
        this.open = new ByteWriter(Math.min(requestBatchBytes, 4096));
    }

    /** Returns the buffer for the next request of the open batch. {@link #added} must follow. */
    public ByteWriter open() {
        return open;
    }

    /**
     * Adds the request that was written to {@link #open()}.
     *
     * @param waiter waits for the result; 0 if there is none
     */
    public void added(long waiter, AppliedBatches appliedBatches, Consumer<RequestBatch> onSealed) {
        if (openCount == openWaiters.length) {
            openWaiters = Arrays.copyOf(openWaiters, 2 * openCount);
        }
        openWaiters[openCount++] = waiter;
        pendingRequests++;
        if (open.length() >= requestBatchBytes) {
            seal(appliedBatches, onSealed);
        }
    }

    /** Closes the open request batch, if it is not empty, and passes it on. */
    public void seal(AppliedBatches appliedBatches, Consumer<RequestBatch> onSealed) {
        if (openCount == 0) {
            return;
        }
        if (incarnation.equals(Incarnation.NONE)) {
            beginIncarnation(appliedBatches);
        }
        Bytes requests = open.toBytes();
        RequestBatch requestBatch = new RequestBatch(self, incarnation, nextSequence++, openCount, requests);
        sealed.addLast(
                new Sealed(requestBatch, Arrays.copyOf(openWaiters, openCount), List.copyOf(openReplaceable.values())));
        openReplaceable.clear();
        sealedBytes += requests.length();
        if (open.array().length > KEPT_BYTES) {
            open = new ByteWriter(requestBatchBytes);
        }
        open.reset();
        openCount = 0;
        onSealed.accept(requestBatch);
    }

    /** Allows the withdrawal of the request that was written to {@link #open()} from this offset on. */
    public void allow(Withdrawal withdrawal, int from) {
        openReplaceable.putIfAbsent(withdrawal, new Replaceable(withdrawal, from, open.length()));
    }

    /**
     * Replaces the requests whose withdrawal is wanted, and returns true if there were any. Each batch keeps its number and its count of
     * requests, so the log applies exactly one of its versions.
     */
    public boolean withdraw() {
        boolean hasChanged = false;
        for (Sealed batch : sealed) {
            if (batch.replaceable.stream().anyMatch(request -> request.withdrawal.isWanted())) {
                withdrawFrom(batch);
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    private void withdrawFrom(Sealed batch) {
        RequestBatch old = batch.requestBatch;
        ByteWriter out = new ByteWriter(old.requests().length());
        List<Replaceable> kept = new ArrayList<>();
        int copied = 0;
        for (Replaceable request : batch.replaceable) {
            if (request.withdrawal.isWanted()) {
                out.write(old.requests().slice(copied, request.from - copied));
                request.withdrawal.writeReplacement(out);
                copied = request.to;
            } else {
                int shift = out.length() - copied;
                kept.add(new Replaceable(request.withdrawal, request.from + shift, request.to + shift));
            }
        }
        out.write(old.requests().slice(copied, old.requests().length() - copied));
        sealedBytes += out.length() - old.requests().length();
        batch.replaceable = kept;
        batch.requestBatch = new RequestBatch(self, old.incarnation(), old.sequence(), old.count(), out.toBytes());
    }

    public boolean hasPending() {
        return !sealed.isEmpty();
    }

    /** Returns the number of this server's requests that are not applied yet. */
    public int pendingRequests() {
        return pendingRequests;
    }

    /** Returns the number of requests of this incarnation that were applied. */
    public long appliedRequests() {
        return appliedRequests;
    }

    /** Returns the length of this server's requests that are not applied yet. */
    public long pendingBytes() {
        return sealedBytes - appliedBytes + open.length();
    }

    /** Returns the length of the requests of this incarnation that were applied. */
    public long appliedBytes() {
        return appliedBytes;
    }

    /** Visits every sealed request batch that is not applied yet, in order. */
    public void forEachPending(Consumer<RequestBatch> visitor) {
        for (Sealed next : sealed) {
            visitor.accept(next.requestBatch);
        }
    }

    /** Returns the number of the oldest sealed request batch that is not applied yet; 0 if there is none. */
    public long firstPending() {
        return sealed.isEmpty() ? 0 : sealed.getFirst().requestBatch.sequence();
    }

    /**
     * The log has reached a request batch that is applied.
     *
     * @return the waiter of each request; null if the batch is not one of this incarnation
     */
    long @Nullable [] applied(RequestBatch requestBatch) {
        if (!requestBatch.origin().equals(self) || !requestBatch.incarnation().equals(incarnation)) {
            return null;
        }
        if (sealed.isEmpty()) {
            throw new synod.kernel.InvariantViolationException(
                    "request batch " + requestBatch.sequence() + " is carried out while none is open");
        }
        Sealed first = sealed.getFirst();
        if (first.requestBatch.sequence() != requestBatch.sequence()) {
            throw new synod.kernel.InvariantViolationException(
                    "request batch " + requestBatch.sequence() + " is carried out while request batch "
                            + first.requestBatch.sequence() + " is the first that is not");
        }
        sealed.removeFirst();
        pendingRequests -= first.waiters.length;
        appliedRequests += first.waiters.length;
        appliedBytes += first.requestBatch.requests().length();
        return first.waiters;
    }

    /**
     * Gives the pending request batches new numbers if batches of another incarnation of this server were accepted.
     * Without this, the pending ones could not take effect any more.
     *
     * @return the number of batches that were renumbered; -1 if this incarnation is still accepted
     */
    public int reviewIncarnation(AppliedBatches appliedBatches) {
        Incarnation known = appliedBatches.incarnation(self);
        if (incarnation.equals(Incarnation.NONE) || incarnation.equals(known) || incarnation.succeeds(known)) {
            return -1;
        }
        beginIncarnation(appliedBatches);
        for (Sealed next : sealed) {
            next.requestBatch = next.requestBatch.renumbered(incarnation, nextSequence++);
        }
        return sealed.size();
    }

    public int counter() {
        return incarnation.counter();
    }

    private void beginIncarnation(AppliedBatches appliedBatches) {
        incarnation = new Incarnation(appliedBatches.incarnation(self).counter() + 1, coin);
        nextSequence = 1;
    }
}
