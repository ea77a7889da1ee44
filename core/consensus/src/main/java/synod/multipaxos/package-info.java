/**
 * Multi-Paxos: a replicated log. Each slot of the log is one instance of Paxos, and one ballot covers all slots from
 * some slot on. Read {@code synod.paxos} first.
 *
 * <p><b>Sources.</b> Lamport, <i>Paxos Made Simple</i> (2001), section 3; Chandra, Griesemer, Redstone, <i>Paxos Made
 * Live</i> (2007); Burrows, <i>The Chubby lock service</i> (2006); Howard, Malkhi, Spiegelman, <i>Flexible Paxos</i>
 * (2016); Alagappan et al., <i>Protocol-Aware Recovery for Consensus-Based Storage</i> (2018); Michael et al.,
 * <i>Recovering Shared Objects Without Stable Storage</i> (2017).
 *
 * <p><b>Classes.</b> {@link synod.multipaxos.MultiPaxos} is the interface for the host: events go in, effects come out, and {@link
 * synod.multipaxos.LogStatus} answers questions. {@code Roles} makes the replica a follower, a candidate or the leader. The other parts are:
 *
 * <ul>
 *   <li>{@code Acceptor} has the promise and the accepted values. {@code PrepareHandler} answers candidates, and {@code
 *       Follower} answers the leader.
 *   <li>{@code Learner} delivers chosen values in order, and requests missing ones. {@code ChosenPages} answers such requests.
 *   <li>{@code Progress} has all that this replica knows of one peer, and {@code Peers} has these records. {@code OwnDisk} has what the
 *       host reports about the disks. Together they decide about every send, and give the {@link synod.kernel.Health}.
 *   <li>{@code FailureDetector} detects the loss of the leader. {@code PreVoteRound} asks whether the others miss the
 *       leader too. {@code Candidate} collects promises, and {@code ValueSelection} selects the values to propose
 *       again.
 *   <li>{@code Leader} proposes values and counts votes. {@code ProposalWindow} has its open slots, and {@code
 *       Heartbeats} provides its lease and confirms the {@code LeaderReads}.
 *   <li>{@code VotingStatus} knows whether this replica may vote. {@code Bootstrap} forms a new ensemble, {@code
 *       Recovery} restores lost promises, and {@code VoteFilter} ignores votes from before a loss.
 * </ul>
 *
 * <p><b>Election.</b> A follower starts a pre-vote if it hears no leader for one to two election timeouts, or if the
 * connection to the leader breaks. If a prepare quorum misses the leader too, the follower waits until their leases
 * have ended. Then it promises a new ballot to itself and asks the others for their promises. It learns the chosen
 * values that they report, proposes the other reported values again, and fills gaps with no-ops. Finally it proposes
 * its own first value. When this value is chosen, the leader is established and takes commands.
 *
 * <p><b>Durable state.</b> The promise, the last accepted ballot and value of each slot above the snapshot, and the
 * identity of the replica. A replica writes a promise or an accepted value before it answers: {@code send} waits for
 * the disk. It also writes the watermark from time to time, but no message waits for that. Everything else is in memory
 * only. A lease is in memory too, so a restarted replica promises nothing for the duration of a lease.
 *
 * <p><b>One round trip.</b> If the host allows it, a follower that is a quorum with the leader counts their two votes itself ({@code
 * LeaderVotes}, {@code FollowerVotes}), and its question for a read confirms the leader ({@link synod.multipaxos.AskerVote}).
 *
 * <p><b>Early votes.</b> If the host allows it, a command is also chosen when the kernels of all voters have it. {@code EarlyVotes} has the
 * rules of a voter, and {@code Candidate} those of the next election.
 *
 * <p><b>Log matching.</b> If the host allows it, {@link synod.multipaxos.LogMatching} passes a message to the roles only if its sender
 * has the same {@link synod.multipaxos.Lineage}. So a disk that was restored from a snapshot cannot fork the log.
 *
 * <p><b>Rules.</b> {@link synod.multipaxos.LogRule} lists the rules ML1 to ML24. The rules of {@link
 * synod.paxos.PaxosRule} also apply to every slot.
 *
 * <p><b>Limits.</b> The proposals of a leader are limited in number and size. The values that it inherits are not part
 * of this limit. Messages are limited in size, but a single value always fits. The log keeps a short tail of the
 * chosen slots in memory. The host supplies older ones, from a snapshot or after a {@link synod.multipaxos.JournalNote}.
 *
 * <p><b>Not included.</b> Byzantine faults. Repetition of commands after a change of the leader, which is the task of the proposing
 * client. Batches: a value is opaque and may contain many requests.
 *
 * <p><b>Lease.</b> A broken connection does not prove that the leader has stopped answering reads, so an election waits for the
 * lease. It is therefore short, by default at most two thirds of an election timeout, and a leader asks for it only while reads use it. A
 * leader without a lease loses only its fast reads.
 */
@NullMarked
package synod.multipaxos;

import org.jspecify.annotations.NullMarked;
