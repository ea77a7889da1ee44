package synod.multipaxos;

/** The action of a leader that is asked for another membership. */
public enum ChangeMode {
    /** Proposes nothing, and only reports whether {@link #PROPOSE} is possible now. */
    CHECK,
    /** Proposes the membership if every new voter is an observer that has caught up. */
    PROPOSE,
    /**
     * Proposes the membership if a quorum of its voters is connected and has caught up. A new voter whose disk the leader does
     * not know recovers before it votes. Needs feature level 2.
     */
    PROPOSE_WITH_QUORUM
}
