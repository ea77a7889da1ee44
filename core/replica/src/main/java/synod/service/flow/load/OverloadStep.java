package synod.service.flow.load;

/**
 * Steps that a server takes one after the other while its load grows. Each includes the earlier ones, so their order matters.
 * Requests wait only if their client is above its fair share, or if an operator has asked for the step.
 */
public enum OverloadStep {
    /** Every request is served. */
    NORMAL(0, 0, 0, 0),
    /** The leader's session timers run at half speed, and snapshots wait for up to five minutes. */
    STRETCH(0.70, 2, 0.50, 10),
    /** Bulk reads get their share only, also if no other request waits. */
    THRIFT(0.80, 2, 0.60, 10),
    /** Bulk reads wait. */
    NO_BULK(0.90, 2, 0.70, 10),
    /** New sessions wait. Clients that reconnect are served. */
    NO_NEW_SESSIONS(0.95, 3, 0.75, 15),
    /** Writes wait, except for the end of sessions, the release of locks, and requests of the super user. */
    RELEASE_ONLY(1.00, 5, 0.80, 15);

    private static final long SECOND = 1_000_000_000L;

    /** The server takes this step after the load was at least this high for {@link #upNanos}. */
    final double up;

    final long upNanos;

    /** The server leaves this step after the load was below this for {@link #downNanos}. */
    final double down;

    final long downNanos;

    OverloadStep(double up, int upSeconds, double down, int downSeconds) {
        this.up = up;
        this.upNanos = upSeconds * SECOND;
        this.down = down;
        this.downNanos = downSeconds * SECOND;
    }

    /** Returns the number of this step: 0 for the first one. */
    @SuppressWarnings("EnumOrdinal") // The Javadoc of the enum says that the steps are in order.
    public int number() {
        return ordinal();
    }

    /** Returns the step with this number. */
    public static OverloadStep of(int number) {
        return values()[number];
    }

    /** Returns true if this step includes the other one. */
    public boolean includes(OverloadStep other) {
        return compareTo(other) >= 0;
    }
}
