/**
 * A transaction manager for Jakarta Transactions whose decisions are in a Synod ensemble. It needs no disk and no stable name,
 * and any manager of a realm recovers the transactions of any other.
 *
 * <p>Start with {@link synod.jta.SynodTransactions}; {@code docs/develop/transactions.md} is the guide. This package has the API, the
 * threads and the connections. The decisions are in {@code synod.transactions.xa}.
 */
@NullMarked
package synod.jta;

import org.jspecify.annotations.NullMarked;
