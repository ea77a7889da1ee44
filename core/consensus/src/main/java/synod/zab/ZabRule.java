package synod.zab;

import synod.kernel.Rule;

/**
 * Rules of ZAB. A core asserts each rule that one server can check alone. The checker of the simulation checks all rules
 * that concern several servers. The numbers are those of {@code testing/integration/conformance/zookeeper-quorum.md}.
 */
public enum ZabRule implements Rule {
    /** Two servers could otherwise use the same zxids. */
    ONE_LEADER_PER_EPOCH("I1", "At most one leader is established in an epoch.", "Zab (DSN 2011), section IV, phase 1"),
    /** A promise would otherwise be worth nothing after a restart. */
    EPOCHS_GROW(
            "I2",
            "The accepted epoch and the current epoch of a server never decrease, and the current epoch is never higher.",
            "Junqueira, Reed, Serafini, Zab (DSN 2011), section V; ZOOKEEPER-335"),
    /** All servers have the same state at the same position. */
    PREFIX_CONSISTENCY(
            "I3",
            "Of any two servers, one has delivered a prefix of the transactions of the other.",
            "Zab (DSN 2011), section III"),
    /** No transaction is invented. */
    INTEGRITY("I4", "Every delivered transaction was proposed by a leader.", "Zab (DSN 2011), section III"),
    /** Two histories never continue side by side. */
    AGREEMENT(
            "I5",
            "Of two delivered transactions, at least one server that delivered the one also delivers the other.",
            "Zab (DSN 2011), section III"),
    /** Follows from {@link #PREFIX_CONSISTENCY}. */
    TOTAL_ORDER("I6", "All servers deliver transactions in the same order.", "Zab (DSN 2011), section III"),
    /** A transaction may depend on earlier ones of the same leader. */
    LOCAL_PRIMARY_ORDER(
            "I7",
            "All servers deliver the transactions of a leader in the order in which it proposed them.",
            "Zab (DSN 2011), section III"),
    /** A transaction may depend on those of earlier leaders. */
    GLOBAL_PRIMARY_ORDER(
            "I8",
            "All servers deliver transactions of a lower epoch before those of a higher epoch.",
            "Zab (DSN 2011), section III"),
    /** A leader computes its transactions from its own state. */
    PRIMARY_INTEGRITY(
            "I9",
            "Before a leader proposes a transaction, it has delivered all transactions of earlier epochs that any server delivers.",
            "Zab (DSN 2011), section III"),
    /** A crash does not revoke an answer. */
    ACK_DURABLE(
            "I10",
            "A server acknowledges a transaction after it and all earlier ones of the epoch are durable.",
            "Zab (DSN 2011), section IV, phase 3"),
    /** Violated by ZOOKEEPER-4643 and ZOOKEEPER-4646. */
    NEW_LEADER_DURABLE(
            "I11",
            "A server acknowledges a new leader after first the initial history and then the current epoch are durable.",
            "Zab (DSN 2011), section IV, phase 2; ZOOKEEPER-4643"),
    /** No acknowledged write is lost. */
    COMMITTED_SURVIVES(
            "I12",
            "Every leader that is established later has all committed transactions in its history.",
            "Zab (DSN 2011), section IV"),
    /** Servers compare histories by zxids only. */
    ZXID_UNIQUE("I13", "No two different transactions have the same zxid.", "Zab (DSN 2011), section III"),
    /** Violated by ZOOKEEPER-2846 and ZOOKEEPER-4925. */
    CONTIGUOUS("I14", "In every history, the counters of an epoch start at 1 and have no gaps.", "ZOOKEEPER-4925"),
    /** A follower that returns to its leader logs open proposals again, and some may be committed meanwhile. */
    COMMITTED_NOT_TRUNCATED(
            "I15",
            "When a server removes a delivered transaction from its history, a quorum of the others has it.",
            "ZOOKEEPER-1549"),
    /** A restart must not change the state. */
    RECOVERY_EQUIVALENT(
            "I16",
            "A snapshot and the transactions after it restore the state that all transactions give.",
            "ZOOKEEPER-2846"),
    /** Elections would otherwise not end. */
    VOTES_IMPROVE("I17", "Within a round of an election, the vote of a server never gets worse.", "ZOOKEEPER-1419"),
    /** The next leader must find the transaction. */
    COMMIT_NEEDS_QUORUM(
            "I18",
            "A leader commits a transaction after a quorum has acknowledged it.",
            "Zab (DSN 2011), section IV, phase 3"),
    /** The host of the core keeps this rule. */
    ONE_EXPIRY_AUTHORITY(
            "I19",
            "Only the leader ends a session that its client has not closed.",
            "ZooKeeper: Wait-free coordination (2010), section 4"),
    /** A gap in a connection is an error, never skipped. */
    IN_SEQUENCE(
            "I20", "A learner receives the messages of a connection in the order of the protocol.", "ZOOKEEPER-4685");

    private final String id;
    private final String sentence;
    private final String source;

    ZabRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
    }

    /** Returns the short name that checkers and the documentation use. */
    @Override
    public String id() {
        return id;
    }

    /** Returns the rule as one sentence. */
    @Override
    public String sentence() {
        return sentence;
    }

    /** Returns the paper or the known defect of Apache ZooKeeper. */
    public String source() {
        return source;
    }
}
