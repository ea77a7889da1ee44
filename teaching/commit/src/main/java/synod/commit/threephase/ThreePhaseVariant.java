package synod.commit.threephase;

/** Reaction of a participant that voted yes and receives no more messages. */
public enum ThreePhaseVariant {
    /**
     * It commits if it is pre-committed, and otherwise aborts. <b>For study only</b>: one lost message can lead to two
     * outcomes.
     */
    TEXTBOOK,
    /**
     * The first running participant derives the outcome from the phases of all running ones (Skeen 1981). This is correct
     * only if the failure detector makes no mistakes. A partition or a slow process can lead to two outcomes.
     */
    SKEEN,
    /**
     * A participant with a quorum leads an attempt to commit or to abort. Each participant joins attempts of one direction
     * only (Skeen 1982). There is one outcome, but after a second failure even a connected quorum may have to wait.
     */
    QUORUM,
    /**
     * Like {@link #QUORUM}, with two counters that order the attempts (Keidar, Dolev 1998). There is one outcome, and a
     * connected quorum never waits. The protocol is equivalent to single-decree Paxos: {@code lastElected} is the promised
     * ballot, {@code lastAttempt} is the accepted ballot, and pre-committed and pre-aborted are the values.
     */
    E3PC;

    /** Returns true if an attempt needs a quorum of the participants. */
    boolean needsQuorum() {
        return this == QUORUM || this == E3PC;
    }
}
