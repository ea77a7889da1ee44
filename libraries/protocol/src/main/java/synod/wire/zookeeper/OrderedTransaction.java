package synod.wire.zookeeper;

import org.jspecify.annotations.Nullable;
import synod.tree.Txn;

/**
 * Transaction as ZooKeeper's servers order it, with the request that caused it.
 *
 * @param session session of the client; 0 if a server removed a container or a znode with a time to live
 * @param cxid number that the client gave to the request; 0 for the start of a session and for an expired session
 * @param zxid position in the order
 * @param timeMillis time of the leader's clock, in milliseconds since 1970
 * @param type operation in {@link OpCode}, or {@link TransactionCodec#CREATE_SESSION}
 * @param timeoutMillis timeout of a new session; 0 for all other operations
 * @param change change of the znodes; null for a new session
 */
public record OrderedTransaction(
        long session,
        int cxid,
        long zxid,
        long timeMillis,
        int type,
        int timeoutMillis,
        @Nullable Txn change) {}
