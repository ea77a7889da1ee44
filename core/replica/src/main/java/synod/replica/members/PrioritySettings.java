package synod.replica.members;

/**
 * The leader priority of one server.
 *
 * @param steadyNanos a voter must be in sync for this time before it gets the leadership; 0 if the priorities of the first members
 *     stay as they are
 */
public record PrioritySettings(int priority, long steadyNanos) {
    /** The settings of a server without other configuration. */
    public static final PrioritySettings DEFAULTS = new PrioritySettings(0, 30_000_000_000L);

    /** The settings of a replica whose host gives the priorities to the first members, as the lab does. */
    public static final PrioritySettings FIXED = new PrioritySettings(0, 0);
}
