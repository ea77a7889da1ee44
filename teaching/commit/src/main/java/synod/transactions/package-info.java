/**
 * Participant of atomic commitment with a store: a protocol of {@code synod.commit} and a transactional key-value store share
 * one journal.
 *
 * <pre>
 *  application         participant                         other processes
 *      |  begin, read, write  |                                   |
 *      |---------------------&gt;| locks, updates in the journal      |
 *      |                      |             Prepare               |
 *      |                      |&lt;----------------------------------|
 *      |                      | store: prepared, with its locks    |
 *      |                      | protocol: prepared, with members   |
 *      |                      | ---- one fsync for both ----       |
 *      |                      |              Voted                |
 *      |                      |----------------------------------&gt;|
 *      |                      |             Decided               |
 *      |                      |&lt;----------------------------------|
 *      |                      | protocol: concluded                |
 *      |                      | store: committed                   |
 *      |                      | ---- one fsync for both ----       |
 *      |                      | locks are released                 |
 *      |                      |           Acknowledged            |
 *      |                      |----------------------------------&gt;|
 * </pre>
 *
 * <p><b>Durable data.</b> The journal and the pages of the store. A crash can separate two records that share an fsync, so
 * their order matters. The store's prepared record comes before the protocol's: without the second one no yes vote was sent,
 * and the transaction may be undone. The protocol's conclusion comes before the store's, which a restart can add.
 *
 * <p><b>Size of a checkpoint.</b> With {@link synod.transactions.protocol.PruningProtocol} a checkpoint contains only recent
 * transactions of the protocol. Without it, a checkpoint contains all transactions.
 *
 * <p><b>Rules.</b> W1 to W9 of {@link synod.transactions.record.StoreRule}. W6: after a failed fsync the process answers
 * nothing any more. W9: a participant that has lost its journal reports this, and takes part in nothing until it is
 * readmitted.
 *
 * <p><b>Not included:</b> threads, sockets and clocks. Time, disk and network are inputs.
 *
 * <p><b>Presumed commit</b> saves the acknowledgements here, but no fsync: the store must not release its locks before the committed
 * values are durable.
 */
@NullMarked
package synod.transactions;

import org.jspecify.annotations.NullMarked;
