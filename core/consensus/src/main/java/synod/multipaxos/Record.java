package synod.multipaxos;

import java.util.List;
import synod.paxos.Ballot;

/**
 * Durable record of a replica. A replica restores its state from its snapshot and the records after it, in the order in
 * which they were written.
 */
@SuppressWarnings("JavaLangClash") // Nothing here needs java.lang.Record.
public sealed interface Record {
    /** The acceptor accepts nothing below this ballot. The record is durable before the promise is sent. */
    record Promised(Ballot ballot) implements Record {}

    /**
     * A value was accepted, which also promises the ballot; or it was learnt as chosen. The record is durable before
     * the acceptance is sent.
     *
     * @param ballot the value was proposed under this ballot
     * @param slot from 1
     * @param value is {@link Value.Damaged} only if the disk has lost the value
     */
    record Accepted(Ballot ballot, long slot, Value value) implements Record {}

    /**
     * Every slot up to this one is chosen. No message waits for this record, because a replica can learn the same from
     * its peers.
     *
     * @param above the slot of the snapshot that the writer started from. If a peer sent that snapshot, the journal may have
     *     values up to this slot that were not chosen
     */
    record ChosenUpTo(long slot, long above) implements Record {
        /** Creates the record of a replica that started without a snapshot. */
        public ChosenUpTo(long slot) {
            this(slot, 0);
        }

        /** Returns the slot up to which the chosen values are on the disk, if that was {@code certain} before this record. */
        public long extend(long certain) {
            return above <= certain ? Math.max(certain, slot) : certain;
        }
    }

    /**
     * The replica may vote in the slots up to this one before its disk has the values. It replaces earlier records of its kind.
     *
     * @param upTo 0 if it gives no more such votes
     * @param boot the boot of the machine whose kernel gets the values
     */
    record EarlyVotes(long upTo, long boot) implements Record {
        static final EarlyVotes NONE = new EarlyVotes(0, 0);
    }

    /** The identity of the replica. It replaces the identity of earlier records. */
    record Identified(ReplicaIdentity identity) implements Record {}

    /**
     * The lineage of the replica. It replaces the lineage of earlier records.
     *
     * @param superseded the values that earlier records have in these slots do not belong to the lineage
     */
    record Adopted(Lineage lineage, List<SlotRange> superseded) implements Record {
        /** Copies the list. */
        public Adopted {
            superseded = List.copyOf(superseded);
        }
    }
}
