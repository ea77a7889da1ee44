package synod.service.mirror.state;

import org.jspecify.annotations.Nullable;

/** Receives the results of the state machine on one server. The methods must not submit commands. */
public interface ShippingObserver {
    /** The change log has a further entry. Its bytes are valid during the call only. */
    default void onEntry(ChangeEntry entry) {}

    /** The change log begins again at the present position, or it ends. */
    default void onLogRestarted() {}

    /** A snapshot begins. After it, the journal cannot create the earlier entries again. */
    default void onSnapshot() {}

    /** The memory of this server differs from a chunk. Other servers may have the right znodes. */
    default void onDifference(MirrorState mirror, TreeChunk chunk) {}

    /**
     * A command was applied.
     *
     * @param refusal the reason why it had no effect, or null
     */
    default void onResult(@Nullable String refusal) {}

    /** The next entry belongs to a transaction with several entries. Their rows have this length so far, its own included. */
    default void onLongTransaction(long bytes) {}
}
