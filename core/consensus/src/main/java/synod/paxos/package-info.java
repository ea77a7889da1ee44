/**
 * Single-decree Paxos: several processes agree on one value, once. It follows L. Lamport, <i>Paxos Made Simple</i> (2001),
 * section 2. The package {@code synod.multipaxos} repeats the same algorithm for every slot of a log. Read this package
 * first. The simulator checks it exhaustively.
 *
 * <p>Reading order: {@code Acceptor} with {@code AcceptorAllCasesTest}, {@code Proposer}, {@code Learner}. {@link
 * synod.paxos.PaxosProcess} combines the three roles, and {@link synod.paxos.Message} lists their messages:
 *
 * <pre>
 *  proposer            acceptors               learners
 *     | Prepare(b)         |                       |
 *     |-------------------&gt;| promised := b         |     1a
 *     |   Promise(b, a?)   |                       |
 *     |&lt;-------------------|                       |     1b
 *     | Accept(b, v)       |                       |
 *     |-------------------&gt;| accepted := (b, v)    |     2a
 *     |                    | Accepted(b, v)        |
 *     |                    |----------------------&gt;| 2b
 *     |                    |             Chosen(v) |-&gt; the other learners
 * </pre>
 *
 * <p><b>Fault model.</b> The network may lose, repeat, delay and reorder messages, but does not change them. A process may
 * crash between any two effects. It restarts with its durable state.
 *
 * <p><b>Durable state</b> ({@link synod.paxos.Durable}). An acceptor stores its promise and its accepted proposal before
 * it answers (DURABLE). A proposer stores its round before it uses the round (BALLOT). A learner stores nothing.
 *
 * <p><b>Rules</b> ({@link synod.paxos.PaxosRule}). S1, S2 and S3 are the safety requirements. P1, P1a, P2, P2a, P2b and P2c
 * are the steps by which Lamport derives the algorithm from them.
 *
 * <p><b>Liveness.</b> Two proposers can preempt each other forever. This never violates safety, so the processes do not
 * need to agree on one distinguished proposer. A timeout and a random pause make it unlikely that the duel continues.
 *
 * <p><b>Not included:</b> several decrees, membership changes, leases, clocks and random sources.
 */
@NullMarked
package synod.paxos;

import org.jspecify.annotations.NullMarked;
