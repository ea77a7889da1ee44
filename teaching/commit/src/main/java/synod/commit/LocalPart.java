package synod.commit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/** The part of one transaction at a participant. Each protocol adds its own states. */
public abstract class LocalPart {
    public final TransactionId id;

    /** All participants. The list is empty until the request to vote arrives. */
    public List<NodeId> members = List.of();

    /** The time since which the part is in doubt. */
    public long since;

    /** The time of the next timeout. */
    public long deadline;

    /** The number of timeouts in doubt. */
    public int tries;

    protected LocalPart(TransactionId id, long since, long deadline) {
        this.id = id;
        this.since = since;
        this.deadline = deadline;
    }

    /** Returns true if the resource may still do work for the transaction. */
    public abstract boolean isWorking();

    /** Returns true until the participant votes or aborts. So long it may abort alone. */
    public abstract boolean isBeforeVote();

    /** Returns true between a yes vote and the outcome. */
    public abstract boolean isInDoubt();

    /** Returns the outcome, or null if this participant does not know it. */
    public abstract @Nullable Outcome outcome();
}
