/**
 * Outcome pruning: processes of any commit protocol forget transactions that have ended everywhere.
 *
 * <p>A process remembers an ended transaction only for others, which may be in doubt or repeat a message. Two-phase commit
 * defines when a coordinator may forget, and Paxos Commit when an acceptor may. No protocol defines when a participant may.
 * So the origin of transactions regularly asks how far all processes have ended them:
 *
 * <pre>
 *     origin                              each other process
 *       |   PruneRequest(below 4.1#900)      |
 *       |-----------------------------------&gt;| all transactions of origin 4 below 4.1#870 have ended here,
 *       |   PrunePromise(below 4.1#870)      | and none of them will begin here any more (Promised)
 *       |&lt;-----------------------------------|
 *       | all processes have promised:       |
 *       | writes Pruned                      |
 *       |       Prune(below 4.1#870)         |
 *       |-----------------------------------&gt;| forgets
 * </pre>
 *
 * <p><b>Safety.</b> After all promises, no process is in doubt about a transaction below the mark, and none can be later: a
 * yes vote needs an open part, and no part can begin. So no process needs an answer about such a transaction. A message
 * about one is an old copy, or its sender does not know the mark yet. The receiver answers with the mark. A process that
 * waits for acknowledgements, or leads for a failed leader, stops when it receives the mark. A transaction id contains the
 * incarnation of its origin, so marks of later incarnations are higher.
 *
 * <p><b>Limits.</b> A process remembers about {@code lag + 2 * every} transactions of each origin
 * ({@link synod.commit.pruning.PruningSettings}). It remembers more only while a process is down or in doubt. A round needs
 * three messages for each other process, and two fsyncs.
 *
 * <p><b>Durable data.</b> The promise, before it is sent; the mark at the origin, before it is sent.
 *
 * <p><b>Rules</b> ({@link synod.commit.CommitRule}): F1.
 *
 * <p><b>Not included:</b> timers. New transactions start the rounds, so the last transactions are remembered until there are
 * more.
 */
@NullMarked
package synod.commit.pruning;

import org.jspecify.annotations.NullMarked;
