package synod.server.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Note;
import synod.replica.snapshot.SnapshotNote;
import synod.server.loop.notes.LongReplies;
import synod.server.loop.notes.NodeStats;
import synod.server.loop.notes.OperatorLog;
import synod.server.loop.notes.SessionHistory;
import synod.server.process.StallHistory;
import synod.service.zookeeper.ClientNote;

/**
 * Receiver of a replica's notes. It passes them to the operator's log, to the counters and to the session history. For
 * the event loop only, except {@link #isServing}.
 */
final class NodeEvents {
    /** Older events come from the journal, which a starting server applies again. */
    private static final long RECENT_MILLIS = 10_000;

    /** The owner of the node. It gets each event before the operator's log does. */
    interface Listener {
        void onNote(Note note);

        /** See {@link NodeEvents#onGivenUp}. */
        void onGivenUp();
    }

    private final Listener listener;
    private final OperatorLog operator;
    private final SessionHistory sessions;
    private final LongReplies longReplies = new LongReplies();
    private final NodeStats stats;
    private final List<ChangeWatch> watches = new ArrayList<>();
    private volatile boolean isServing;
    private Runnable onServingChanged = () -> {};
    private @Nullable AuditSink audit;
    private long snapshotZxid;
    private SavedSnapshot saved = SavedSnapshot.NONE;

    NodeEvents(OperatorLog operator, StallHistory stalls, NodeStats stats, Listener listener) {
        this.operator = operator;
        this.stats = stats;
        this.listener = listener;
        this.sessions = new SessionHistory(stalls);
    }

    /**
     * Processes one note.
     *
     * @param now monotonic nanoseconds
     * @param wallMillis milliseconds since 1970
     * @param runningFsyncNanos the time since the start of the current fsync; 0 if none is running
     */
    void onNote(Note note, long now, long wallMillis, long runningFsyncNanos) {
        if (note instanceof SnapshotNote.SnapshotBegun begun) {
            snapshotZxid = begun.zxid();
        } else if (note instanceof SnapshotNote.SnapshotSaved savedNote) {
            saved = new SavedSnapshot(savedNote.slot(), snapshotZxid, wallMillis);
        }
        listener.onNote(note);
        AuditSink auditLog = audit;
        if (auditLog != null && note instanceof ClientNote client) {
            auditLog.onNote(client, wallMillis, RECENT_MILLIS);
        }

        operator.onNote(note, now);
        stats.onNote(note, now);
        if (note instanceof ClientNote.SessionClosed closed && wallMillis - closed.atMillis() < RECENT_MILLIS) {
            stats.onSessionClosed();
        }
        sessions.onNote(note, now, wallMillis, runningFsyncNanos);
        longReplies.onNote(note, now);
    }

    /** Records that the event loop has dropped its replica, which sends no note about it. */
    void onGivenUp() {
        onServing(false);
        listener.onGivenUp();
    }

    /** Takes the answer of the node after each turn. */
    void onServing(boolean isServingNow) {
        if (isServing != isServingNow) {
            isServing = isServingNow;
            onServingChanged.run();
        }
    }

    /** Sets the action after each change of {@link #isServing}. It must not call the node. */
    void onServingChanged(Runnable action) {
        onServingChanged = action;
    }

    void add(ChangeWatch watch) {
        watches.add(watch);
    }

    /** Looks for changes, which only a turn can make to the node. */
    void onTurnEnded() {
        for (int i = 0; i < watches.size(); i++) {
            watches.get(i).check();
        }
    }

    /** Sets the receiver of audited writes. */
    void auditTo(AuditSink receiver) {
        audit = receiver;
    }

    /** Returns true if this server serves clients. Any thread may call it. */
    boolean isServing() {
        return isServing;
    }

    /** Returns the counters since the start. */
    NodeStats stats() {
        return stats;
    }

    /** Returns the last snapshot that was saved. */
    SavedSnapshot saved() {
        return saved;
    }

    /** Returns the known events of sessions. */
    SessionHistory sessionHistory() {
        return sessions;
    }

    LongReplies longReplies() {
        return longReplies;
    }

    void explainFullData(Supplier<String> cause) {
        operator.explainFullData(cause);
    }
}
