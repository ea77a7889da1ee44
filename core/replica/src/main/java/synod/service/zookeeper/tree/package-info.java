/**
 * ZooKeeper's data as a deterministic state machine: the tree of znodes with their access lists.
 *
 * <p>A write has three steps. {@link synod.service.zookeeper.tree.Tree#prepare} checks a {@link synod.tree.Request} and creates a {@link
 * synod.tree.Txn}, which contains every value that could differ on another server. {@link synod.service.zookeeper.tree.Tree#apply}
 * changes the tree and cannot fail. {@link synod.service.zookeeper.watch.Watches#trigger} sends events to the clients of this server. With
 * Multi-Paxos the log contains requests, and every server does the first two steps together, in {@link
 * synod.service.zookeeper.tree.Tree#execute}. With ZAB the log contains transactions, and the leader prepares them against {@link
 * synod.service.zookeeper.tree.OutstandingChanges}.
 *
 * <p>Rules:
 *
 * <ul>
 *   <li>The same transactions in the same order give the same tree, replies and digest on every server.
 *   <li>Every transaction, including refused ones, has a higher zxid than the one before.
 *   <li>A multi is applied completely or not at all, at one zxid. The same is true for the end of a session.
 *   <li>A snapshot contains the state at exactly one zxid, even if the tree changes while it is written.
 * </ul>
 *
 * <p>A snapshot contains the znodes, their access lists, the last zxid and the running digest. The index of ephemerals
 * is derived from the znodes.
 *
 * <p>Not in this package: consensus, sessions ({@code synod.service.zookeeper.session}), proofs of identity, and connections.
 */
@NullMarked
package synod.service.zookeeper.tree;

import org.jspecify.annotations.NullMarked;
