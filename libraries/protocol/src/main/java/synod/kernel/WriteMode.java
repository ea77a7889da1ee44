package synod.kernel;

/** The writes that an ensemble takes. The mode is part of the replicated state: mirrors and their fences change it by commands. */
public enum WriteMode {
    /** The ensemble takes the writes of its clients. */
    WRITABLE,
    /** The ensemble takes no writes of clients, because a mirror may take its place. The switch can still be cancelled. */
    PAUSED,
    /** Another ensemble takes the writes: this one is a whole mirror, or a fenced source. Its own grants are void. */
    FROZEN
}
