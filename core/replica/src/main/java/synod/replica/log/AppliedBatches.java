package synod.replica.log;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Lets each request batch through once and in order. For each server it stores the incarnation whose batches are
 * accepted, and the number of the next one. It is part of the replicated state.
 */
public final class AppliedBatches {
    /** The result for a request batch that arrives in the log. */
    public enum Verdict {
        /** The next batch of its stream: its requests are applied. */
        NEXT,
        /** The batch was applied before. */
        REPEATED,
        /** An earlier batch of the stream is missing. The server sends the batches again, in order. */
        EARLY,
        /** The batch comes from an earlier incarnation of its server. */
        PAST_LIFE
    }

    /** Indexed by server number, like {@link #next}. Both grow to the highest number seen. */
    private @Nullable Incarnation[] incarnations = new @Nullable Incarnation[16];

    private long[] next = new long[incarnations.length];

    /** Returns the incarnation of a server whose request batches are accepted. */
    public Incarnation incarnation(NodeId origin) {
        Incarnation known = origin.value() < incarnations.length ? incarnations[origin.value()] : null;
        return known == null ? Incarnation.NONE : known;
    }

    /** Returns the number of the next request batch of a server; 0 if none was accepted yet. */
    public long next(NodeId origin) {
        return origin.value() < next.length ? next[origin.value()] : 0;
    }

    /** Judges a request batch. If it is the next one, the following number is expected from now on. */
    Verdict offer(NodeId origin, Incarnation incarnation, long sequence) {
        Incarnation known = incarnation(origin);
        if (!incarnation.equals(known)) {
            if (!incarnation.succeeds(known)) {
                return Verdict.PAST_LIFE;
            }
            if (sequence != 1) {
                return Verdict.EARLY;
            }
            set(origin, incarnation, 2);
            return Verdict.NEXT;
        }
        long expected = next[origin.value()];
        if (sequence < expected) {
            return Verdict.REPEATED;
        }
        if (sequence > expected) {
            return Verdict.EARLY;
        }
        next[origin.value()] = expected + 1;
        return Verdict.NEXT;
    }

    /** Returns the servers of which a request batch was accepted, in the order of their numbers. */
    public List<NodeId> known() {
        List<NodeId> known = new ArrayList<>();
        for (int value = 0; value < incarnations.length; value++) {
            if (incarnations[value] != null) {
                known.add(NodeId.of(value));
            }
        }
        return known;
    }

    /** Restores the stream of one server from a snapshot. */
    public void set(NodeId origin, Incarnation incarnation, long nextSequence) {
        if (origin.value() >= next.length) {
            int length = Math.max(2 * next.length, origin.value() + 1);
            incarnations = Arrays.copyOf(incarnations, length);
            next = Arrays.copyOf(next, length);
        }
        incarnations[origin.value()] = incarnation;
        next[origin.value()] = nextSequence;
    }
}
