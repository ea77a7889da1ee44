/**
 * Two-phase commit with its presumptions (J. Gray, <i>Notes on Data Base Operating Systems</i>, 1978, 5.8.3.3; Mohan,
 * Lindsay, Obermarck, <i>Transaction Management in R*</i>, 1986).
 *
 * <p>Start with {@code Participant}, then read {@code Coordinator}. {@link synod.commit.twophase.TwoPhase} combines both roles.
 *
 * <p><b>Durable data</b> ({@link synod.commit.twophase.Record}). A participant writes that it is prepared before its yes
 * vote, and the outcome before its acknowledgement. The coordinator writes a commit, with its receivers, before the first
 * commit message. A transaction without a record has the presumed outcome: aborted, or committed with presumed commit, where
 * the coordinator first writes the members.
 *
 * <p><b>Blocking.</b> A participant that voted yes waits while its coordinator is unreachable, and no reachable participant
 * knows the outcome or can still abort. It keeps its locks and reports this
 * ({@link synod.commit.CommitNote.InDoubt}), but never guesses. A participant without data about the transaction cannot help:
 * it may have voted {@code READ_ONLY}, which leaves no record.
 */
@NullMarked
package synod.commit.twophase;

import org.jspecify.annotations.NullMarked;
