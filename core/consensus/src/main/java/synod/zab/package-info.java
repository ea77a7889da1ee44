/**
 * ZAB, the protocol of Apache ZooKeeper: a replicated history of transactions, which one leader orders.
 *
 * <p><b>Sources.</b> Junqueira, Reed, Serafini, <i>Zab: High-performance broadcast for primary-backup systems</i> (DSN
 * 2011); Hunt et al., <i>ZooKeeper: Wait-free coordination for Internet-scale systems</i> (2010); the behaviour of
 * Apache ZooKeeper 3.9.
 *
 * <p><b>Classes.</b> {@link synod.zab.Zab} receives the events and forwards them to the role of the server:
 *
 * <ul>
 *   <li>{@code LeaderElection} finds the server with the newest history.
 *   <li>{@code Leader} finds a new epoch, gives its history to a quorum, and then proposes and commits transactions.
 *       {@code SyncPlan} decides which part of the history a learner needs.
 *   <li>{@code Learner} follows a leader, with or without a vote.
 *   <li>{@code ZabHistory} and {@code Epochs} are the durable state.
 * </ul>
 *
 * <p><b>Phases.</b> After the election, the learners connect to the leader and promise its new epoch (discovery). Each
 * learner then takes over the history of the leader (synchronization). When a quorum has stored it, the leader is
 * established. It proposes each transaction to all followers, and commits it when a quorum has stored it (broadcast). If
 * a server loses its leader, or a leader its quorum, it starts a new election.
 *
 * <p><b>Durable state.</b> The accepted epoch, the current epoch, and the history. A promise or an acknowledgement waits
 * for the disk.
 *
 * <p><b>Connections.</b> The messages between a learner and its leader need a connection that keeps their order, such as
 * TCP. The learner gives each connection a new number. The host closes a connection after it has sent {@link
 * synod.zab.Message.Closed}, and delivers this message when a connection breaks.
 *
 * <p><b>Rules.</b> {@link synod.zab.ZabRule} lists the rules I1 to I20.
 *
 * <p><b>Not included.</b> Synchronization from log files on disk; recovery of a voter that has
 * lost its disk, which Apache ZooKeeper does not have either.
 */
@NullMarked
package synod.zab;

import org.jspecify.annotations.NullMarked;
