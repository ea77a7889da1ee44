/**
 * Server that uses ZAB, the protocol of Apache ZooKeeper, so that both can be in one ensemble. {@link
 * synod.replica.zab.ZabReplica} connects the core {@code synod.zab} to the same client side, znodes and sessions that a
 * server with Multi-Paxos has.
 *
 * <p>The leader resolves requests to transactions. A learner forwards the requests of its clients and finds their results in
 * the transactions: {@code ForwardedWrites}. {@code LeaderStream} reads the connection to the leader.
 *
 * <p><b>Durable data:</b> the accepted and the current epoch, the history, and snapshots: {@code ZabStorage}.
 */
@NullMarked
package synod.replica.zab;

import org.jspecify.annotations.NullMarked;
