package synod.kernel;

/**
 * The place and time of the command that a state machine applies. All values are part of the log, so they are equal on all
 * servers. The object is reused: it is valid during the call only.
 */
public interface Turn {
    /** Returns the slot of the log that holds the command. */
    long slot();

    /**
     * Returns the time at which the leader proposed the command, in milliseconds since 1970. It may go back when another
     * server leads.
     */
    long timeMillis();

    /** Returns the number of leaderships that have begun in the log. */
    long leadership();

    /**
     * Returns the {@link FeatureLevel} in force. A state machine that behaves differently since a release asks for it, and
     * never for the release that it runs in.
     */
    int featureLevel();

    /** Returns true if a recovery may have passed over a chosen value that no disk has. A leadership or a feature level may have begun there. */
    default boolean followsLostSlot() {
        return false;
    }
}
