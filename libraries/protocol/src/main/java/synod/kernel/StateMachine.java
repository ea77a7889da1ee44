package synod.kernel;

/**
 * A replicated state machine. Its state is a function of the log alone: it is equal on all servers that have applied the
 * same slots. An implementation has no clock, no random source and no settings that may differ between servers.
 */
public interface StateMachine {
    /**
     * Reads one command and changes the state.
     *
     * @param command stands at the first byte of the command; the bytes after the command belong to others
     * @throws MalformedBytesException if the bytes are not a command, which stops the server
     */
    void apply(Turn turn, ByteReader command) throws MalformedBytesException;

    /** A new leadership begins at this slot. */
    default void onLeadership(Turn turn) {}

    /** Answered commands before this slot may have been lost, because all voters have lost their power. */
    default void onPossibleLoss(Turn turn) {}

    /** Passes the feature level to a loaded state, and each new level from its slot on. The digest does not change. */
    default void onFeatureLevel(int level) {}

    /** This slot has raised the feature level, so the state may change to meet its rules. The slot has no time. */
    default void onUpgrade(Turn turn) {}

    /** The members are these from this slot on. */
    default void onMembership(Turn turn, Membership membership) {}

    /**
     * Passes the present members after a start. The digest does not change.
     *
     * @param isFirst true if the log has never changed their list. Other members in the state then come from a backup
     */
    default void restoreMembership(Membership membership, boolean isFirst) {}

    /**
     * The ensemble has another write mode from this command on. Unless it is {@link WriteMode#WRITABLE}, a service must refuse the
     * writes of its clients. With {@link WriteMode#FROZEN} it must also take back the rights that it has granted, because another
     * ensemble grants them now.
     */
    void onWriteMode(Turn turn, WriteMode mode);

    /** Passes the present write mode to a loaded state, before its first command. The digest does not change. */
    void restoreWriteMode(WriteMode mode);

    /** Returns 64 bits that depend on everything applied so far. */
    long digest();

    /** Returns true if no client has used the service yet. It then adds nothing to digests and snapshots. */
    default boolean isUnused() {
        return false;
    }

    /** Freezes the present state for a snapshot. Commands may follow while the snapshot is written. */
    SnapshotSection snapshot();
}
