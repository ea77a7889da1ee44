package synod.zab;

import java.util.List;

/** Durable record of a server. A server restores its state from its snapshot and its records, in their order. */
@SuppressWarnings("JavaLangClash") // Nothing here needs java.lang.Record.
public sealed interface Record {
    /** The server follows no leader of a lower epoch. The record is durable before the promise is sent. */
    record AcceptedEpoch(long epoch) implements Record {}

    /** The server has stored the whole initial history of the leader of this epoch. */
    record CurrentEpoch(long epoch) implements Record {}

    /** The history has one more transaction. */
    record Appended(Transaction transaction) implements Record {}

    /** The history ends with this transaction. Later ones were never committed. */
    record Truncated(long zxid) implements Record {}

    /**
     * A snapshot from the leader and these transactions replace the history. The host makes all of it durable in one
     * step. With a part of it, the server could lose transactions that it has acknowledged.
     *
     * @param snapshotZxid last transaction in the snapshot, which came with {@link Message.Snap}
     * @param transactions the transactions after the snapshot
     */
    record Replaced(long snapshotZxid, List<Transaction> transactions) implements Record {
        /** Copies the list. */
        public Replaced {
            transactions = List.copyOf(transactions);
        }
    }

    /**
     * The members have changed. The last record of this kind counts.
     *
     * @param announced the newest members of the last leader; without meaning unless they are newer than the active ones
     */
    record Configured(ZabMembers active, ZabMembers announced) implements Record {}
}
