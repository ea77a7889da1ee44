package synod.replica.zab;

import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.ZabTransactions;
import synod.tree.Txn;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Message;
import synod.zab.Transaction;

/**
 * Transactions that are not delivered yet. They are decoded when they arrive, because the connection with a malformed one
 * must end.
 */
final class DecodedTransactions {
    private final LongMap<OrderedTransaction> byZxid = new LongMap<>();

    void clear() {
        byZxid.clear();
    }

    /** Adds a transaction of this server. */
    void put(OrderedTransaction transaction) {
        byZxid.put(transaction.zxid(), transaction);
    }

    /**
     * Decodes the transaction in a message from the leader, if there is one.
     *
     * @throws MalformedBytesException if it cannot be decoded
     */
    void onMessage(Message message) throws MalformedBytesException {
        Transaction transaction = switch (message) {
            case Message.Proposal proposal -> proposal.transaction();
            case Message.Inform inform -> inform.transaction();
            case Message.FromLeader _,
                    Message.Ping _,
                    Message.Ack _,
                    Message.Notification _,
                    Message.LearnerInfo _,
                    Message.EpochAck _,
                    Message.Closed _ -> null;
        };
        if (transaction != null && ZabTransactions.switchIn(transaction) == null) {
            OrderedTransaction content = TransactionCodec.decode(transaction.data());
            if (content.zxid() != transaction.zxid()) {
                throw new MalformedBytesException("a transaction has another zxid than its packet");
            }
            put(content);
        }
    }

    /** Returns the timestamp of a transaction; 0 if it has none here. */
    long timeMillis(long zxid) {
        OrderedTransaction known = byZxid.find(zxid);
        return known == null ? 0 : known.timeMillis();
    }

    /** Returns the change of a transaction; null if it has none here. */
    @Nullable
    Txn change(long zxid) {
        OrderedTransaction known = byZxid.find(zxid);
        return known == null ? null : known.change();
    }

    /** Returns a transaction that is being delivered, and forgets it. One from the journal is decoded now. */
    OrderedTransaction take(Transaction transaction) {
        OrderedTransaction known = byZxid.remove(transaction.zxid());
        if (known != null) {
            return known;
        }
        try {
            return TransactionCodec.decode(transaction.data());
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("transaction " + transaction + " cannot be read: " + e.getMessage());
        }
    }
}
