package synod.service.mirror.state;

import java.util.List;
import java.util.function.Consumer;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Turn;
import synod.service.leaps.Leaps;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** Turns the transactions of this ensemble into entries, and keeps its position and lineage. */
final class ChangeRecorder implements TransactionListener {
    private static final long SKIPPED_SESSIONS = 1L << 28;
    private static final int KEPT_BUFFER_BYTES = 1 << 20;

    private final ShippingState state;
    private final ShippingHost host;
    private final Changes changes = new Changes();
    private ByteWriter rows = new ByteWriter(256);

    /** The length of the earlier parts of the present transaction. */
    private long partBytes;

    ShippingObserver observer = new ShippingObserver() {};

    ChangeRecorder(ShippingState state, ShippingHost host) {
        this.state = state;
        this.host = host;
    }

    @Override
    public void begin() {
        if (rows.array().length > KEPT_BUFFER_BYTES) {
            rows = new ByteWriter(256);
            // The tree keeps its last buffer, also after the log has ended.
            host.tree().rows().recordTo(rows);
        }
        rows.reset();
        host.tree().rows().recordTo(state.logGeneration == 0 ? null : rows);
    }

    @Override
    public void endPart(long timeMillis, long session) {
        long bytes = partBytes + rows.length();
        observer.onLongTransaction(bytes);
        end(timeMillis, session, false);
        partBytes = bytes;
        begin();
    }

    @Override
    public void end(long timeMillis, long session, boolean changesSession) {
        if (state.logGeneration == 0) {
            return;
        }
        host.tree().rows().recordTo(null);
        if (rows.length() > ChangeEntry.MAX_ROW_BYTES) {
            listOnly(List.of(Paths.ROOT));
        }
        if (partBytes > 0) {
            observer.onLongTransaction(partBytes + rows.length());
            partBytes = 0;
        }
        state.number++;
        state.entryMillis = timeMillis == 0 ? state.entryMillis : timeMillis;
        observer.onEntry(new ChangeEntry(
                state.position(host.zxid()),
                state.entryMillis,
                session,
                changesSession ? host.sessions().rows(session) : SessionRows.NONE,
                Bytes.wrap(rows.array(), 0, rows.length())));
    }

    /** Lets the entry of the present transaction say only that these subtrees have changed. */
    void listOnly(List<Bytes> subtrees) {
        host.tree().rows().recordTo(null);
        rows.reset();
        subtrees.forEach(path -> ZnodeRow.of(ZnodeRow.Kind.RESET, path).write(rows));
    }

    /** Runs a transaction of this ensemble that writes rows. */
    void write(long zxid, long timeMillis, long session, Consumer<Changes> work) {
        begin();
        change(zxid, false, work);
        end(timeMillis, session, false);
    }

    /** Applies an entry to a whole mirror, and passes it on unchanged. */
    void repeat(ChangeEntry entry, int featureLevel, Consumer<Changes> work) {
        Position next = entry.position();
        if (next.formation() != state.formation) {
            state.earlier = state.earlier.with(state.position(host.zxid()));
        }
        adopt(next, storable(entry.sessions(), featureLevel), false, work);
        state.entryMillis = entry.timeMillis();
        if (state.logGeneration != 0) {
            observer.onEntry(entry);
        }
    }

    /** Moves a whole mirror to the position of the last chunk of a copy. */
    void jump(TreeChunk last, long coin, int featureLevel, Consumer<Changes> work) {
        state.earlier = last.earlier();
        boolean goesBack = last.position().zxid() < host.zxid();
        adopt(last.position(), storable(last.sessions(), featureLevel), true, work);
        if (goesBack) {
            // A copy cannot delete reserved znodes, so they stay if the source does not send them.
            host.tree().rows().lowerNewerZxids();
        }
        if (state.logGeneration != 0) {
            restartLog(coin);
        }
    }

    /** The source can have a higher feature level than this ensemble. */
    private static SessionRows storable(SessionRows sessions, int featureLevel) {
        return featureLevel < FeatureLevel.SECOND ? sessions.withoutHashes() : sessions;
    }

    private void adopt(Position position, SessionRows sessions, boolean isJump, Consumer<Changes> work) {
        host.tree().rows().recordTo(null);
        state.formation = position.formation();
        state.number = position.number();
        change(position.zxid(), isJump, work);
        host.sessions().copy(sessions, host::onSessionEnded);
    }

    private void change(long zxid, boolean isJump, Consumer<Changes> work) {
        host.moveTo(zxid);
        host.tree().rows().moveTo(zxid);
        work.accept(changes);
        host.onChanges(changes, isJump);
        changes.clear();
    }

    /** Begins the change log at the present position, unless there is one. */
    void startLog(long coin, long timeMillis) {
        if (state.logGeneration == 0) {
            state.formation = state.formation == 0 ? formationOf(coin) : state.formation;
            state.entryMillis = timeMillis;
            restartLog(coin);
        }
    }

    /** Begins the change log again; the generation 0 ends it. */
    void restartLog(long generation) {
        state.logGeneration = generation;
        observer.onLogRestarted();
    }

    static int formationOf(long coin) {
        return (int) (coin >>> 32) | 1;
    }

    /** Returns a zxid above all that this ensemble or a lost source can have used. */
    long leap(long sourceZxid) {
        state.leapZxid = Leaps.afterPromotion(Math.max(host.zxid(), sourceZxid));
        return state.leapZxid;
    }

    /** Raises the fences of restored data, and possibly its zxid. */
    void leapAfterRestore(long timeMillis, boolean withZxid) {
        leapTo(withZxid ? Leaps.afterRestore(host.zxid()) : host.zxid() + 1, timeMillis);
    }

    /** Raises the zxid and the fences above those of a source. */
    void leapAbove(long sourceZxid, long timeMillis) {
        leapTo(leap(sourceZxid), timeMillis);
    }

    private void leapTo(long zxid, long timeMillis) {
        write(zxid, timeMillis, 0, events -> FencePaths.leap(host.tree(), Leaps.FENCE_VERSIONS, events));
    }

    /** Begins a new formation, in which this ensemble takes writes again. */
    void takeOver(long coin, Turn turn) {
        long timeMillis = turn.timeMillis();
        state.earlier = state.earlier.with(state.position(host.zxid()));
        state.formation = formationOf(coin);
        host.sessions().skipIds(SKIPPED_SESSIONS);
        leapAbove(0, timeMillis);
        if (turn.featureLevel() >= FeatureLevel.SIXTH) {
            // As if the recoveries had followed this promotion. So they do not count for its rank, which is leapZxid.
            for (long owed = state.takeOwedLeaps(); owed > 0; owed--) {
                leapTo(Leaps.afterOwedLeap(host.zxid()), timeMillis);
            }
        }
        for (long owner : host.tree().ephemeralOwners()) {
            if (!host.sessions().contains(owner)
                    && !host.tree().ephemerals(owner, Bytes.EMPTY).isEmpty()) {
                begin();
                host.moveTo(host.zxid() + 1);
                host.tree().closeSession(owner, host.zxid(), timeMillis, changes);
                host.onChanges(changes, false);
                changes.clear();
                end(timeMillis, owner, false);
            }
        }
    }
}
