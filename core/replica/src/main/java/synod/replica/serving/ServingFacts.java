package synod.replica.serving;

/**
 * Everything that {@link ServingRules} may know at one moment.
 *
 * @param isHeld true while the identity of this server admits no clients, because another ensemble may have the same servers
 * @param isRemoved true if the members lack this server
 * @param isReadOnlyDue true if the operator allows read-only mode, and the leader has been missing for long enough
 * @param isTooOld true if the state is too stale for any client
 * @param hasSessions false if no connection with a session is left
 */
public record ServingFacts(
        boolean isHeld,
        Trust trust,
        History history,
        boolean isRemoved,
        Data data,
        Progress progress,
        Contact contact,
        boolean isReadOnlyDue,
        Disk disk,
        boolean isTooOld,
        boolean hasSessions) {

    /** The result of comparing the state with those of the other servers. */
    public enum Trust {
        TRUSTED,
        /** An earlier node of this disk had a wrong state, and the others have not confirmed the new one yet. */
        REPAIRING,
        /** The node ends, and its successor repairs the state. */
        WRONG
    }

    /** The result of comparing the log with those of the other servers. */
    public enum History {
        MATCHED,
        /** A member has a conflicting history. Only a quorum can vouch for this one. */
        DISPUTED,
        /** The others have left this history, or may have. Even a quorum proves nothing. */
        OVERTAKEN
    }

    /** The part of its own data that the server has applied. */
    public enum Data {
        LOADED,
        /** The state is older than the one that this server has shown before its start. */
        REPLAYING,
        /** The server is new or was wiped, and knows that its ensemble exists. */
        MISSING
    }

    /** The position of the state, compared with the leader's log. */
    public enum Progress {
        UNCONFIRMED,
        /** The peers have forgotten the slots that this server needs. Loading their snapshot closes all connections. */
        NEEDS_SNAPSHOT,
        /** The state has just reached the slot that the leader has named. This is true for one moment only. */
        CAUGHT_UP
    }

    /** The contact with the leader. */
    public enum Contact {
        /** There is contact, or it has been lost only for a short time. */
        RECENT,
        /** The heartbeats show that the leader learns neither of requests nor of living sessions. */
        ONE_WAY,
        LOST
    }

    /** The effect of the disk on following the log. */
    public enum Disk {
        KEEPS_UP,
        /** It has long kept this server from taking the next slot, but may answer at any moment. */
        STALLED,
        /** It has done so for lack of space, so it waits for an operator. */
        FULL
    }
}
