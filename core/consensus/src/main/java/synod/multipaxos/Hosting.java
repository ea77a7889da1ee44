package synod.multipaxos;

import org.jspecify.annotations.Nullable;

/**
 * The facts and services that the host gives a replica at its start, besides the {@link Restored} state.
 *
 * @param readsJournal true if chosen values may leave the memory before a snapshot has them. The host must then carry out each {@link
 *     JournalNote}
 * @param leftOutUpTo the chosen values up to this slot are in the journal, and not in {@link Restored}; 0 if all are there
 * @param boot changes whenever the kernel may have lost writes; 0 if that cannot be told. Then each crash counts as a power loss
 * @param afterLoss follows the remaining values if all voters may have lost early votes
 * @param snapshotLineage the lineage in the loaded snapshot, or null
 */
public record Hosting(
        Founding founding,
        boolean readsJournal,
        long leftOutUpTo,
        long boot,
        Value afterLoss,
        @Nullable Lineage snapshotLineage) {
    /** A host that only stores records and carries messages. */
    public static final Hosting BARE = new Hosting(Founding.BY_ALL, false, 0, 0, Value.NO_OP, null);

    /** The voters that a new ensemble needs. */
    public enum Founding {
        /** All voters must take part. */
        BY_ALL,
        /** A quorum is enough if the other voters are out of reach. */
        BY_QUORUM,
        /** This replica takes part in no founding, because the host knows that the ensemble exists. */
        FORBIDDEN
    }
}
