package synod.check;

/** The promises of {@code docs/begin/guarantees.md} that {@link GuaranteeChecker} judges. */
public enum Guarantee {
    CONNECTED_HOLDER(1, "no session ends while its client believes that it is connected"),
    ONE_HOLDER(1, "two connected clients never hold one lock"),
    EARLY_NOTICE(2, "a live client is sent away in time"),
    DEAD_SESSION_ENDS(2, "the session of a dead client ends in time"),
    HEALTHY_CONNECTION(2, "the fault of another server closes no connection"),
    NO_LATE_WRITE(3, "a client sees each of its writes, or the write never happens"),
    FRESH_SYNC(4, "a read after a sync has all earlier writes"),
    BOUNDED_AGE(5, "a plain read is not older than the bound");

    private final int number;
    private final String rule;

    Guarantee(int number, String rule) {
        this.number = number;
        this.rule = rule;
    }

    /** Returns the number of the page, and the rule as a sentence. */
    public String text() {
        return "guarantee " + number + ": " + rule;
    }
}
