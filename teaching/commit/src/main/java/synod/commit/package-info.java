/**
 * Atomic commitment: all participants of a transaction commit it, or all abort it.
 *
 * <p>This package contains the types that all protocols share. {@code twophase} is J. Gray's protocol (<i>Notes on Data Base
 * Operating Systems</i>, 1978) with the presumptions of <i>R*</i> (Mohan, Lindsay, Obermarck, 1986). {@code threephase} is
 * Skeen's protocol with its successors. {@code paxos} is Paxos Commit by Gray and Lamport. {@code pruning} makes the processes
 * of any protocol forget transactions that have ended everywhere.
 *
 * <pre>
 *  resource        participant                coordinator         application
 *     |   Joined       |                          |     Begin         |
 *     |---------------&gt;| working                  |&lt;------------------|
 *     |                |        Prepare           | preparing
 *     | PrepareResource|&lt;-------------------------|
 *     |&lt;---------------|                          |
 *     |  Voted(YES)    |      Voted(YES)          |
 *     |---------------&gt;| prepared ---------------&gt;|
 *     |                |        Decided           | committed         |
 *     |    Conclude    |&lt;-------------------------|      Report       |
 *     |&lt;---------------| committed                |------------------&gt;|
 *     |                |      Acknowledged        |                   |
 *     |                |-------------------------&gt;| forgotten
 * </pre>
 *
 * <p><b>Fault model.</b> Messages can be lost, repeated, delayed and reordered, but not changed. A process can crash between
 * any two effects, and restarts with its durable records. Clocks determine when a process asks again or gives up, but never
 * the outcome.
 *
 * <p><b>Drivers.</b> The processes {@link synod.kernel.Effects#deliver deliver} {@link synod.commit.CommitAction actions},
 * counted from 1 in each incarnation. Like a message, an action must wait until all earlier records are durable: a released
 * lock or an answer to an application cannot be taken back. A record without a later message or action needs no fsync.
 *
 * <p><b>Rules</b> ({@link synod.commit.CommitRule}): AC1 to AC5 define the problem, F1 is about forgetting, and the others
 * belong to the protocols.
 *
 * <p><b>Not included:</b> the work of a transaction, its locks, and its undo and redo data. They belong to the resource, which
 * answers {@code Voted(YES)} when this data is in the journal.
 */
@NullMarked
package synod.commit;

import org.jspecify.annotations.NullMarked;
