package synod.service.locks.state;

import java.util.List;
import java.util.function.Consumer;
import synod.kernel.FeatureLevel;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.service.leaps.Leaps;

/**
 * Passes the right to grant locks from one ensemble to another (decision 0053). The two share no log, so the predecessor ends its
 * sessions, and the successor waits for their leases. Changes need feature level 2, and belong to the command that is being applied.
 */
public final class LockHandover {
    /** Stands for the ensemble of a backup whose seed has leapt. */
    private static final long SEEDED = Long.MIN_VALUE;

    private final LockState state;
    private final LockFences fences;
    private final Consumer<LockSession> ended;
    private final LockFileCopies files;
    private WriteMode mode = WriteMode.WRITABLE;

    LockHandover(LockState state, LockFences fences, Consumer<LockSession> ended) {
        this.state = state;
        this.fences = fences;
        this.ended = ended;
        this.files = new LockFileCopies(state);
    }

    /** Returns the part that moves files and access lists. */
    public LockFileCopies files() {
        return files;
    }

    void onWriteMode(Turn turn, WriteMode next) {
        mode = next;
        if (next == WriteMode.FROZEN && turn.featureLevel() >= FeatureLevel.SECOND) {
            stop();
        }
    }

    void restoreWriteMode(WriteMode present) {
        mode = present;
    }

    /** Returns true if clients must neither take locks nor change nodes. */
    public boolean isReadOnly() {
        return mode != WriteMode.WRITABLE;
    }

    /** Ends all sessions with their locks and waiting requests. The delay of the cell then covers a client that misses this. */
    void stop() {
        delay(endSessions());
    }

    /** Returns the time for which their clients may still rely on the sessions. */
    private int endSessions() {
        int leaseMillis = 0;
        int delayMillis = 0;
        for (LockNode node : List.copyOf(state.nodes())) {
            if (!node.lock().isIdle()) {
                for (LockHold hold : node.lock().holds()) {
                    delayMillis = Math.max(delayMillis, hold.delayMillis());
                }
                state.put(node.withLock(new NodeLock(node.lock().generation(), List.of(), List.of())));
            }
        }
        for (LockSession session : List.copyOf(state.sessions())) {
            leaseMillis =
                    Math.max(leaseMillis, session.leaseMillis() * state.cell().stretch());
            state.remove(session);
            state.takeLocked(session.id());
            ended.accept(session);
        }
        return Math.min(leaseMillis, LockSession.MAX_LEASE_MILLIS) + delayMillis;
    }

    /**
     * Takes the place of a predecessor. All nodes get new instances, so that later tokens are above those of the predecessor.
     *
     * @param zxid the zxid of this ensemble, after its leap
     * @param delayMillis the time for which clients of the predecessor may still rely on it
     */
    public void start(long zxid, long timeMillis, int delayMillis) {
        int ownMillis = endSessions();
        long floor = Leaps.firstInstance(zxid, timeMillis);
        for (LockNode node : List.copyOf(state.nodes())) {
            state.remove(node);
            state.put(node.withInstance(state.nextInstance(floor)));
        }
        // Sessions that began after a stop have neither locks nor caches.
        delay(hasHappened() ? delayMillis : Math.max(ownMillis, delayMillis));
    }

    /** Does the same in a cell that has granted locks itself, and waits for those holders too. */
    public void restart(long zxid, long timeMillis, int delayMillis) {
        start(zxid, timeMillis, Math.max(endSessions(), delayMillis));
    }

    /** Restored data lack the later sessions and grants of their origin, so the delay is the longest one. */
    LockStatus adopt(long ensemble, long timeMillis, int featureLevel) {
        if (state.ensemble != 0 && state.ensemble != ensemble) {
            // A second leap would reach the zxids of a promoted mirror, which must then end its lock sessions and leap
            // again.
            boolean hasLeapt = state.ensemble == SEEDED && featureLevel >= FeatureLevel.SEVENTH;
            start(fences.leap(timeMillis, !hasLeapt), timeMillis, CellDelay.MAX_MILLIS);
            files.disown();
        }
        state.ensemble = ensemble;
        return LockStatus.OK;
    }

    /** Marks a stopped state as that of an ensemble which may have granted locks that the state lacks. */
    public void onReplaced(long ensemble) {
        state.ensemble = ensemble;
    }

    /** Does the same for a state whose zxid has taken the leap of a restore. */
    public void onSeeded() {
        onReplaced(SEEDED);
    }

    /** Returns the ensemble of the last {@link LockCommand.Adopt}; 0 if there was none. */
    public long ensemble() {
        return state.ensemble;
    }

    /** Returns true if this ensemble is read-only for longer than the pause of a switch. Its nodes are then outdated. */
    public boolean isReplaced() {
        return mode == WriteMode.FROZEN;
    }

    /** Begins a delay of the cell. It is not shorter than the running one. */
    public void delay(int millis) {
        CellDelay before = state.delay;
        state.delay = new CellDelay(before.number() + 1, Math.max(before.millis(), millis));
    }

    /** Returns the present delay of the cell. After {@link #stop}, no former client relies on the cell for longer. */
    public CellDelay delay() {
        return state.delay;
    }

    /** Returns true if the cell was ever stopped or started. Otherwise it may have clients that its delay does not cover. */
    public boolean hasHappened() {
        return state.delay.number() > 0;
    }

    /** Returns an even version that no fence of a predecessor has reached, also none that this ensemble has never seen; else 0. */
    public int firstFenceVersion() {
        LockNode oldest = state.nodes().iterator().next();
        return Leaps.firstFenceVersion(oldest.instance());
    }
}
