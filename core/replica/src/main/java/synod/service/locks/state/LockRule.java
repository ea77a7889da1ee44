package synod.service.locks.state;

import synod.kernel.Rule;

/** Rules of the lock service. Production code asserts each of them. {@code LockRulesTest} has tests for LK1 to LK7,
 * which concern the state, and {@code LockMasterTest} for LK8. */
public enum LockRule implements Rule {
    /** Mutual exclusion. */
    ONE_WRITER(
            "LK1",
            "While a lock is held in exclusive mode, it has one holder.",
            "Burrows, The Chubby lock service 2.4"),
    /** A recipient of sequencers can then refuse a former holder. */
    GENERATION_GROWS(
            "LK2",
            "The generation of a lock grows each time the lock changes from free to held.",
            "Burrows, The Chubby lock service 2.2"),
    /** A handle or a sequencer of a deleted node must not fit its successor. */
    INSTANCE_GROWS(
            "LK3",
            "A new node has a higher instance number than all earlier nodes.",
            "Burrows, The Chubby lock service 2.2"),
    /** A lock would otherwise stay held forever. */
    HOLDER_HAS_SESSION(
            "LK4",
            "Each holder and each waiting request belongs to an open session.",
            "Burrows, The Chubby lock service 2.8"),
    /** Protects resources that do not check sequencers. */
    DELAY_KEPT(
            "LK5",
            "After a holder fails, its lock refuses conflicting requests until the master ends the lock delay.",
            "Burrows, The Chubby lock service 2.4"),
    /** The master may have lost its leadership and won it again since it admitted the command. */
    SAME_LEADERSHIP(
            "LK6",
            "A command has an effect only in the leadership in which the master admitted it.",
            "Paxos Made Live 5.2"),
    /** Detects damaged memory. */
    CONTENT_INTACT("LK7", "The content of a file matches its checksum.", "Paxos Made Live 5.1"),
    /** The client relies on its session until then. */
    LEASE_KEPT(
            "LK8",
            "A master ends a silent session only after all leases that any master has granted to it.",
            "Burrows, The Chubby lock service 2.8, 2.9");

    private final String id;
    private final String sentence;
    private final String source;

    LockRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
    }

    /** Returns the short name that the documentation uses. */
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
