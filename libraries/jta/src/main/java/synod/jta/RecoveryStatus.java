package synod.jta;

/**
 * Tells whether recovery can list the prepared branches of a resource. If it cannot, a crash leaves them prepared, with their locks.
 *
 * @param detail the reason, and the fix if one is known. It has no text of the driver, which could contain credentials
 */
public record RecoveryStatus(State state, String detail) {
    /** The result of the last scan, from best to worst. */
    public enum State {
        /** The scan has succeeded. */
        UP,
        /** There is no recent scan: the first has not ended, the ensemble is unreachable, or a resource does not answer. */
        UNKNOWN,
        /** The scan has failed. */
        DOWN
    }
}
