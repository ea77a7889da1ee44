package synod.commit.threephase;

/**
 * Settings of three-phase commit. All processes of one transaction must use the same variant.
 *
 * @param variant the reaction to a process that does not answer
 * @param phaseTimeoutNanos time to wait for the next phase, above 0; with <i>quorum</i> and <i>e3pc</i> a random time of up to
 *     the same length is added
 */
public record ThreePhaseSettings(ThreePhaseVariant variant, long phaseTimeoutNanos) {
    /** @throws IllegalArgumentException if the time is not above 0 */
    public ThreePhaseSettings {
        if (phaseTimeoutNanos <= 0) {
            throw new IllegalArgumentException("the time must be above 0: " + phaseTimeoutNanos);
        }
    }

    /** Returns the size of a majority. Any two majorities have a member in common. */
    static int quorum(int members) {
        return members / 2 + 1;
    }
}
