package synod.service.zookeeper.commands;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.IdentityList;
import synod.service.zookeeper.history.HistoryRecorder;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.LimitPaths;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeGrowth;
import synod.tree.ErrorCode;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;
import synod.wire.zookeeper.RequestDecoder;

/** A write of a client. It takes a zxid also if it fails. */
final class ClientOperation extends TreeTransaction {
    private final Tree tree;
    private final Sessions sessions;
    private final TreeGrowth growth;
    private final IdentityList identities = new IdentityList();
    private int xid;
    private int type;
    private long attachment;
    private boolean isBounded;
    private int featureLevel;
    private boolean hasChangedLimits;
    private @Nullable Bytes encodedIdentities;
    private @Nullable Bytes body;
    private @Nullable Reply reply;

    ClientOperation(ZooKeeperState state) {
        super(state, Cause.WRITE);
        this.tree = state.tree();
        this.sessions = state.sessions();
        this.growth = new TreeGrowth(tree);
    }

    /**
     * @param enforcesQuotas the setting of the server that has received the request
     * @param isLate true if the client may have gone on without this write
     */
    void apply(Turn turn, ByteReader in, boolean enforcesQuotas, boolean isLate) throws MalformedBytesException {
        xid = in.readInt();
        type = in.readInt();
        session = in.readLong();
        attachment = in.readLong();
        encodedIdentities = in.readSized();
        body = in.readSized();
        isBounded = enforcesQuotas;
        featureLevel = turn.featureLevel();
        if (isLate) {
            state.results().onSessionMoved();
        } else {
            state.transaction(this, turn.timeMillis());
        }
        if (hasChangedLimits) {
            hasChangedLimits = false;
            LimitClosing.afterWrite(state, session, turn.timeMillis());
        }
        // These would keep a whole entry of the log in memory.
        encodedIdentities = null;
        body = null;
        reply = null;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        WriteResults results = state.results();
        boolean isShared = session != Caller.NO_SESSION;
        if (isShared && !sessions.contains(session)) {
            results.onSessionUnknown(xid, type);
            return false;
        }
        if (isShared && sessions.attachment(session) != attachment) {
            results.onSessionMoved();
            return false;
        }
        try {
            Request request = RequestDecoder.write(type, Objects.requireNonNull(body));
            Caller caller = new Caller(
                    session, identities.decode(Objects.requireNonNull(encodedIdentities)), isBounded, featureLevel);
            results.onRequest(session, caller.identities(), type, body);
            HistoryRecorder recorder = state.recorder();
            if (recorder != null) {
                recorder.onRequest(request, caller.identities());
            }
            Txn refusal = refusal(request, caller, zxid, timeMillis);
            reply = refusal != null
                    ? tree.apply(refusal, changes)
                    : tree.execute(request, caller, zxid, timeMillis, changes);
            // The changes do not list ACLs.
            hasChangedLimits = featureLevel >= FeatureLevel.SEVENTH
                    && (LimitPaths.areIn(changes)
                            || (request instanceof Request.SetAcl set && LimitPaths.contains(set.path())));
        } catch (MalformedBytesException e) {
            // The client's own server has decoded these bytes before. If one did not, all servers refuse them alike.
            reply = tree.apply(new Txn.Failed(zxid, timeMillis, ErrorCode.MARSHALLING_ERROR), changes);
        }
        return true;
    }

    /** Returns the transaction for a write that the ensemble cannot take now, or null. */
    private @Nullable Txn refusal(Request request, Caller caller, long zxid, long timeMillis) {
        if (state.shipping().refuses(request)) {
            return Txn.refused(request, ErrorCode.NO_AUTH, zxid, timeMillis);
        }
        StateMemory memory = state.memory();
        if (memory.admitsData()
                || !growth.adds(request)
                || usesReserve(caller)
                || memory.admitsLock(memory.limitBytes(), growth.lockUse(request, caller.identities()), session)) {
            return null;
        }
        Txn failure = growth.failure(request, caller, zxid, timeMillis);
        if (failure != null) {
            return failure;
        }
        state.results().onDataFull();
        return growth.refusal(request, zxid, timeMillis);
    }

    /** The last write before the limit can exceed it. So a restore needs the reserve to bring back the state of a full server. */
    private boolean usesReserve(Caller caller) {
        return featureLevel >= FeatureLevel.THIRD
                && state.memory().hasReserve()
                && ZnodeChange.Author.isRestore(caller.identities());
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onOperation(xid, type, zxid, Objects.requireNonNull(reply), changes);
    }
}
