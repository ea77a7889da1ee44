package synod.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitNote.StateChanged;
import synod.kernel.NodeId;

/**
 * The half of a participant that is the same in all protocols: its parts, their timeouts, and the rules until the vote.
 *
 * @param <P> the protocol's parts
 */
public final class LocalParts<P extends LocalPart> {
    private final NodeId self;
    private final TreeMap<TransactionId, P> parts = new TreeMap<>();

    /** Creates a participant without parts. */
    public LocalParts(NodeId self) {
        this.self = self;
    }

    /** Returns the part of a transaction, or null. */
    public @Nullable P get(TransactionId id) {
        return parts.get(id);
    }

    /** Adds a part, or replaces that of the same transaction. */
    public void put(P part) {
        parts.put(part.id, part);
    }

    /** Returns a copy of the list of parts, in the order of their ids. */
    public List<P> all() {
        return new ArrayList<>(parts.values());
    }

    /** The resource has begun work. The new part counts only if its transaction is unknown here. */
    public void onJoined(P fresh, CountedEffects<?, ?> out) {
        P known = parts.get(fresh.id);
        if (known == null) {
            put(fresh);
            out.note(new StateChanged(fresh.id, "working"));
        } else if (!known.isWorking()) {
            out.note(new Ignored(fresh.id, "work", Reason.TOO_LATE));
            if (known.outcome() == Outcome.ABORTED) {
                out.deliver(new Conclude(fresh.id, Outcome.ABORTED));
            }
        }
    }

    /** The resource gives up. After the vote that is too late. */
    public void onAbandon(TransactionId id, CountedEffects<?, ?> out, Consumer<P> abort) {
        P part = parts.get(id);
        if (part == null || !part.isBeforeVote()) {
            out.note(new Ignored(id, "abandon", Reason.TOO_LATE));
        } else {
            abort.accept(part);
        }
    }

    /** Handles the timeouts. A part may abort before its vote. In doubt it must not, and has to find out the outcome. */
    public void onTick(long now, Consumer<P> abort, Consumer<P> inquire) {
        for (P part : all()) {
            if (now < part.deadline) {
                continue;
            }
            if (part.isBeforeVote()) {
                abort.accept(part);
            } else if (part.isInDoubt()) {
                inquire.accept(part);
            }
        }
    }

    /** Checks the outcome that another process reports: a commit needs the vote of this part (AC3), and no outcome changes (T8). */
    public void requirePossible(P part, Outcome outcome, NodeId from) {
        Outcome known = part.outcome();
        if (part.isBeforeVote() && outcome == Outcome.COMMITTED) {
            throw CommitRule.AC3.broken(part.id + " is committed without the vote of " + self);
        }
        if (known != null && known != outcome) {
            throw CommitRule.T8.broken(part.id + " is " + known + " here, but " + outcome + " at " + from);
        }
    }

    /** Returns the time of the next timeout. */
    public long deadline() {
        long earliest = Long.MAX_VALUE;
        for (P part : parts.values()) {
            earliest = Math.min(earliest, part.deadline);
        }
        return earliest;
    }

    /** Returns true if this participant has data about {@code id}. */
    public boolean knows(TransactionId id) {
        return parts.containsKey(id);
    }

    /** Returns the oldest transaction of {@code origin} that has not ended here, or null. */
    public @Nullable TransactionId oldestOpen(NodeId origin) {
        for (P part : parts.tailMap(TransactionId.first(origin)).values()) {
            if (!part.id.origin().equals(origin)) {
                return null;
            }
            if (part.isBeforeVote() || part.isInDoubt()) {
                return part.id;
            }
        }
        return null;
    }

    /** Forgets transactions that have ended everywhere. */
    public void forgetBelow(TransactionId mark) {
        TransactionId oldest = oldestOpen(mark.origin());
        if (oldest != null && oldest.compareTo(mark) < 0) {
            throw CommitRule.F1.broken(oldest + " has not ended here, but must be forgotten with all below " + mark);
        }
        parts.subMap(TransactionId.first(mark.origin()), mark).clear();
    }

    /** Returns the transactions with a yes vote and without a known outcome. */
    public List<TransactionId> inDoubt() {
        List<TransactionId> ids = new ArrayList<>();
        for (P part : parts.values()) {
            if (part.isInDoubt()) {
                ids.add(part.id);
            }
        }
        return ids;
    }

    /** Returns the outcomes of the parts that have ended here. */
    public Map<TransactionId, Outcome> concluded() {
        TreeMap<TransactionId, Outcome> concluded = new TreeMap<>();
        for (P part : parts.values()) {
            Outcome outcome = part.outcome();
            if (outcome != null) {
                concluded.put(part.id, outcome);
            }
        }
        return concluded;
    }
}
