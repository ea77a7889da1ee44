/**
 * The history of znodes: an undo log with the earlier state of each changed znode (decision 0069). Each server has its own.
 *
 * <p>The {@link synod.service.zookeeper.history.HistoryRecorder} fills blocks on the event loop. Another thread appends them to the
 * {@link synod.service.zookeeper.history.HistoryLog}. A {@link synod.service.zookeeper.history.HistoryView} reads them, newest first.
 * The changes lead back from the present tree, so the history always ends at a gap. It is no part of the replicated state.
 */
@NullMarked
package synod.service.zookeeper.history;

import org.jspecify.annotations.NullMarked;
