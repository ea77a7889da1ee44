package synod.transactions.record;

import synod.kernel.InvariantViolationException;

/** Rules of a participant's journal and locks. A process asserts the part of a rule that it can see. */
public enum StoreRule {
    /** Write-ahead logging. */
    W1("W1", "A change is durable in the journal before it is written to a page file.", "ARIES, 1.1"),
    /** Durable votes and acknowledgements. */
    W2(
            "W2",
            "A prepared record is durable before the yes vote is sent, and a commit before its acknowledgement is sent or a "
                    + "lock is released.",
            "Gray 1978, 5.8.3.3"),
    /** Restart. */
    W3("W3", "A restart repeats each change once, and undoes each change without an outcome once.", "ARIES, 1.2 and 6"),
    /** Locks of transactions in doubt. */
    W4("W4", "Prepared transactions have their locks again before the store serves requests.", "ARIES, 6.4"),
    /** Damaged data. */
    W5("W5", "The start removes a torn tail, and fails on any other damage.", "Gray, Reuter, 9.3"),
    /** Failed disks. */
    W6("W6", "After a failed fsync the process sends nothing any more.", "Rebello et al. 2020"),
    /** Serializable transactions without deadlocks. */
    W7(
            "W7",
            "Locks are held until the end. An older transaction aborts a younger one that holds its lock, unless the younger "
                    + "one is prepared.",
            "Rosenkrantz, Stearns, Lewis 1978"),
    /** Checkpoints. */
    W8("W8", "The journal keeps all records since the start of the oldest open transaction.", "ARIES, 5.4"),
    /** Lost journals. */
    W9("W9", "A participant that has lost its journal answers nothing.", "Gray, Reuter, 10.5");

    private final String id;
    private final String sentence;
    private final String source;

    StoreRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
    }

    /** Returns the id, which reports use. */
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
