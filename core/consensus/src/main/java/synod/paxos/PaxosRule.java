package synod.paxos;

import synod.kernel.Rule;

/**
 * Rules of single-decree Paxos, with the names of <i>Paxos Made Simple</i>. The code of this package asserts each rule as
 * far as one process can check it. The simulator checks all rules with a view of all processes.
 */
public enum PaxosRule implements Rule {
    /** Safety: no value appears from nowhere. */
    S1("S1", "Only a value that was proposed may be chosen.", "Paxos Made Simple, 2.1"),
    /** Safety: the processes agree. The rules P1 to P2c exist to guarantee this one. */
    S2("S2", "Only a single value is chosen.", "Paxos Made Simple, 2.1"),
    /** Safety: learners report only chosen values. */
    S3("S3", "A process never learns that a value is chosen unless it is.", "Paxos Made Simple, 2.1"),
    /** With this rule, a single proposal is enough to choose a value if nothing fails. */
    P1("P1", "An acceptor accepts the first proposal that it receives.", "Paxos Made Simple, 2.2"),
    /** The acceptor's part of the algorithm. It implies P1. */
    P1A(
            "P1a",
            "An acceptor accepts a proposal n if and only if it has not answered a prepare request above n.",
            "Paxos Made Simple, 2.2"),
    /** Implies S2. */
    P2("P2", "If value v is chosen, every higher proposal that is chosen has value v.", "Paxos Made Simple, 2.2"),
    /** Implies P2, because a proposal must be accepted to be chosen. */
    P2A("P2a", "If value v is chosen, every higher proposal that is accepted has value v.", "Paxos Made Simple, 2.2"),
    /** Implies P2a, because a proposal must be issued to be accepted. */
    P2B("P2b", "If value v is chosen, every higher proposal that is issued has value v.", "Paxos Made Simple, 2.2"),
    /** Implies P2b, and a proposer can check it. */
    P2C(
            "P2c",
            "A proposal n has value v only if a majority accepted nothing below n, or v is the highest value accepted there.",
            "Paxos Made Simple, 2.2"),
    /** Each ballot has one value. */
    BALLOT(
            "BALLOT",
            "Two proposals never have the same ballot, not even after a restart.",
            "Paxos Made Simple, 2.2 and 2.5"),
    /** A crash does not revoke an answer. */
    DURABLE(
            "DURABLE",
            "An acceptor records its answer in stable storage before it sends the answer.",
            "Paxos Made Simple, 2.5");

    private final String id;
    private final String sentence;
    private final String source;

    PaxosRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
    }

    /** Returns the short name that the paper, the checkers and the documentation use. */
    @Override
    public String id() {
        return id;
    }

    /** Returns the rule as one sentence. */
    @Override
    public String sentence() {
        return sentence;
    }

    /** Returns the paper and the section. */
    public String source() {
        return source;
    }
}
