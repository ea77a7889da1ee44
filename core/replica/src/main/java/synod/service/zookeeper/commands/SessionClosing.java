package synod.service.zookeeper.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.service.mirror.state.ChangeEntry;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;

/**
 * Ends a session, and deletes its ephemeral znodes. An entry of the change log has a maximum length, and a session can have any number
 * of ephemerals. So a source deletes very many of them in parts, with one zxid each. Its own clients still see one step.
 */
final class SessionClosing extends TreeTransaction {
    private static final int PART_BYTES = ChangeEntry.MAX_ROW_BYTES / 4;

    /** The ephemerals that are deleted before the last zxid. */
    private List<List<Bytes>> earlyParts = List.of();

    private int xid;
    private long attachment;
    private boolean isExpired;

    SessionClosing(ZooKeeperState state) {
        super(state, Cause.SESSION);
    }

    /** Ends a session at the request of its client. */
    void close(Turn turn, ByteReader in) throws MalformedBytesException {
        xid = in.readInt();
        isExpired = false;
        apply(turn, in);
    }

    /**
     * Returns the number that an expiry must name. It changes with the leader, because only the present one has counted the time. It also
     * changes with feature level 7, below which a server ends its own session without marking it first.
     */
    static long termOf(Turn turn) {
        return turn.featureLevel() >= FeatureLevel.SEVENTH ? ~turn.leadership() : turn.leadership();
    }

    /** Ends a silent session, unless that was decided in another term. */
    void expire(Turn turn, ByteReader in) throws MalformedBytesException {
        if (in.readLong() == termOf(turn)) {
            xid = 0;
            isExpired = true;
            apply(turn, in);
        } else {
            in.skip(2 * Long.BYTES);
        }
    }

    private void apply(Turn turn, ByteReader in) throws MalformedBytesException {
        session = in.readLong();
        attachment = in.readLong();
        if (turn.featureLevel() >= FeatureLevel.SECOND && state.shipping().logGeneration() != 0) {
            earlyParts = fullParts();
        }
        state.transaction(this, turn.timeMillis());
        earlyParts = List.of();
    }

    private List<List<Bytes>> fullParts() {
        List<List<Bytes>> parts = new ArrayList<>();
        List<Bytes> paths = state.tree().ephemerals(session, Bytes.EMPTY);
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < paths.size(); i++) {
            if (bytes >= PART_BYTES) {
                parts.add(paths.subList(first, i));
                first = i;
                bytes = 0;
            }
            bytes += rowBytes(paths.get(i)) + rowBytes(Paths.parent(paths.get(i)));
        }
        return parts;
    }

    /** A deletion has rows without data for the znode and for its parent. */
    private int rowBytes(Bytes path) {
        return Objects.requireNonNull(state.tree().rows().find(path))
                .with(ZnodeRow.Kind.DELETE, path, null)
                .bytes();
    }

    @Override
    long zxidAfter(long last) {
        return last + earlyParts.size() + 1;
    }

    @Override
    ZnodeChange.Cause reason() {
        return isExpired ? ZnodeChange.Cause.SESSION_EXPIRED : ZnodeChange.Cause.SESSION_CLOSED;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        Sessions sessions = state.sessions();
        if (!sessions.contains(session)) {
            state.results().onSessionUnknown(xid, OpCode.CLOSE_SESSION);
            return false;
        }
        // An expiry that was decided before the client came back over another connection is void.
        if (sessions.attachment(session) != attachment) {
            state.results().onSessionMoved();
            return false;
        }
        for (int i = 0; i < earlyParts.size(); i++) {
            long partZxid = zxid - earlyParts.size() + i;
            state.tree().apply(new Txn.CloseSession(partZxid, timeMillis, session, earlyParts.get(i)), changes);
            state.endPart(partZxid, timeMillis, session);
        }
        state.tree().closeSession(session, zxid, timeMillis, changes);
        sessions.close(session, zxid);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onSessionClosed(xid, session, isExpired, zxid, changes);
    }
}
