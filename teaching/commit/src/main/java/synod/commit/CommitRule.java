package synod.commit;

import synod.kernel.InvariantViolationException;

/**
 * Rules of atomic commitment. AC rules define the problem, T rules belong to two-phase commit, H rules to three-phase commit,
 * and P rules to Paxos Commit; F1 is about forgetting. A process asserts the part of a rule that it can see. The simulator
 * checks the complete rules, and each rule has unit tests whose names start with its id.
 */
public enum CommitRule {
    /** One outcome for all participants. */
    AC1("AC1", "No two participants reach different outcomes.", "Bernstein, Hadzilacos, Goodman, 7.2"),
    /** Final outcomes. */
    AC2("AC2", "An outcome does not change.", "Bernstein, Hadzilacos, Goodman, 7.2"),
    /** Veto of each participant. */
    AC3("AC3", "A transaction commits only if all participants voted yes.", "Bernstein, Hadzilacos, Goodman, 7.2"),
    /** Commit without failures. */
    AC4(
            "AC4",
            "If all participants vote yes and nothing fails, the transaction commits.",
            "Bernstein, Hadzilacos, Goodman, 7.2"),
    /** Progress after failures. */
    AC5(
            "AC5",
            "After all failures are repaired, every participant reaches an outcome.",
            "Bernstein, Hadzilacos, Goodman, 7.2"),
    /** Durable yes votes. */
    T1(
            "T1",
            "Undo data, redo data and the prepared record are durable before a yes vote is sent.",
            "Gray 1978, 5.8.3.3"),
    /** No decision alone after a yes vote. */
    T2("T2", "A participant may abort alone before its yes vote, but never after it.", "Gray 1978, 5.8.3.3"),
    /** Complete votes. */
    T3("T3", "A commit needs the votes of all participants for this transaction id.", "Gray 1978, 5.8.3.3"),
    /** Durable decision. */
    T4("T4", "The decision to commit is durable before the first commit message is sent.", "Gray 1978, 5.8.3.3"),
    /** Remembered commits. */
    T5(
            "T5",
            "A coordinator forgets a commit after all participants have durably acknowledged it.",
            "Mohan, Lindsay, Obermarck, 3"),
    /** Presumed outcome. */
    T6(
            "T6",
            "A transaction that its coordinator does not know has the presumed outcome.",
            "Mohan, Lindsay, Obermarck, 3"),
    /** Repeated and late messages. */
    T7("T7", "A repeated message has the same answer, and a late vote has no effect.", "Gray 1978, 5.8.3.3"),
    /** Detected contradictions. */
    T8("T8", "A process that sees two outcomes of one transaction stops.", "Gray, Reuter, 10.5"),
    /** Separation of the outcomes. */
    H0(
            "H0",
            "No state can exist together with both outcomes, and no participant can abort alone if another has committed.",
            "Skeen 1981, 5"),
    /** Quorums instead of a failure detector. */
    H4("H4", "Attempts to commit and to abort cannot both have a quorum.", "Skeen 1982; Keidar, Dolev, 4"),
    /** Direct proposal of the participant. */
    P1("P1", "A yes vote is the proposal of ballot 0 in the participant's own instance.", "Gray, Lamport, 4.1"),
    /** No vote without consensus. */
    P2("P2", "A participant that does not vote yes proposes nothing.", "Gray, Lamport, 4.1"),
    /** Proposals of a leader. */
    P3(
            "P3",
            "A leader proposes the value of the highest ballot that a quorum reports, or aborted if there is none.",
            "Gray, Lamport, 4.1"),
    /** One fsync for each acceptor. */
    P4("P4", "An acceptor writes all instances of a transaction in one record.", "Gray, Lamport, 4.2"),
    /** Outcome of all instances together. */
    P5(
            "P5",
            "A transaction is committed if all instances chose prepared, and aborted if one chose aborted.",
            "Gray, Lamport, 4.1"),
    /** No single point of failure. */
    P6("P6", "A process can find the outcome if it reaches F + 1 acceptors.", "Gray, Lamport, 4.3"),
    /** Remembered instances. */
    P7("P7", "Acceptors forget a transaction after all participants have acknowledged it.", "Gray, Lamport, 4.2"),
    /** Safe forgetting. */
    F1(
            "F1",
            "A process forgets a transaction after all processes have durably ended it and cannot begin it again.",
            "T5 and P7, for all roles of all protocols");

    private final String id;
    private final String sentence;
    private final String source;

    CommitRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
    }

    /** Returns the id, which checkers and reports use. */
    public String id() {
        return id;
    }

    /** Returns the rule as a sentence. */
    public String sentence() {
        return sentence;
    }

    /** Returns the paper or book, and the section. */
    public String source() {
        return source;
    }

    /** Returns the exception for a violation of this rule. */
    public InvariantViolationException broken(String how) {
        return new InvariantViolationException(id + " is violated (" + sentence + ") " + how);
    }
}
