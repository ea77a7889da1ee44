package synod.commit.twophase;

/**
 * Settings of two-phase commit. All processes of one transaction must use the same presumption.
 *
 * @param presumption the outcome that needs no record
 * @param phaseTimeoutNanos time after which a working participant without a request to vote aborts, and a coordinator
 *     without all votes; above 0
 * @param resendNanos time before a message without an answer is sent again, above 0; it doubles with each time, up to eight
 *     times this value
 */
public record TwoPhaseSettings(Presumption presumption, long phaseTimeoutNanos, long resendNanos) {
    private static final int MAX_DOUBLINGS = 3;

    /** @throws IllegalArgumentException if a time is not above 0 */
    public TwoPhaseSettings {
        if (phaseTimeoutNanos <= 0 || resendNanos <= 0) {
            throw new IllegalArgumentException("times must be above 0: " + phaseTimeoutNanos + ", " + resendNanos);
        }
    }

    /** Returns the time to wait after {@code tries} repetitions. */
    long pauseNanos(int tries) {
        return resendNanos << Math.min(tries, MAX_DOUBLINGS);
    }
}
