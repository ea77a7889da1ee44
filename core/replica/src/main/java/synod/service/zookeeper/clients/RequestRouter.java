package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.replica.log.ReadBarrier;
import synod.replica.log.Withdrawal;
import synod.service.mirror.state.MirrorState;
import synod.service.work.WorkMeter;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.SourceSyncs;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.RequestWriter;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestHeader;

/**
 * Sends each request of an open connection on its way. Writes go into the log. Reads are answered from the state of this
 * server, after the earlier writes of the same connection and, if needed, after a read barrier.
 */
final class RequestRouter {
    /** Receives requests to change the members. */
    interface ReconfigReceiver {
        void accept(ClientState connection, int xid, ClientRequest.Reconfig request);
    }

    /** The zxid in an answer for which no state was read. */
    private static final long NO_ZXID = -1;

    private final ServerContext server;
    private final ZooKeeperState state;
    private final ClientTable clients;
    private final Replies replies;
    private final Backpressure backpressure;
    private final Authentication authentication;
    private final Logins logins;
    private final Reads reads;
    private final SessionTouches touches;

    /** Null if the leader resolves a change of the members like any other write. */
    private @Nullable ReconfigReceiver reconfigure;

    private final ReplyBudget budget;
    private final DataLimit dataLimit;
    private final ServiceCalls calls;
    private final RequestReader reader;
    private final BiConsumer<ClientState, Bytes> upgrade;
    private final SessionHandshake.PausedFrames pausedFrames;
    private SourceSyncs sources = (mirror, then) -> then.accept(false);

    private WriteLimit limit = WriteLimit.NONE;
    private WriteLimit growth = WriteLimit.NONE;

    /**
     * @param upgrade makes the local session of a connection one of the ensemble, and takes the frame again afterwards
     * @param pausedFrames takes the frames that have arrived during a wait for the source of a mirror
     */
    RequestRouter(
            ServerContext server,
            Connections connections,
            Logins logins,
            Reads reads,
            ReplyBudget budget,
            BiConsumer<ClientState, Bytes> upgrade,
            SessionHandshake.PausedFrames pausedFrames) {
        this.server = server;
        this.state = server.state;
        this.clients = connections.clients();
        this.replies = connections.replies();
        this.backpressure = connections.backpressure();
        this.authentication = connections.authentication();
        this.logins = logins;
        this.reads = reads;
        this.touches = connections.touches();
        this.reader = new RequestReader(server);
        this.budget = budget;
        this.dataLimit = new DataLimit(server);
        this.upgrade = upgrade;
        this.pausedFrames = pausedFrames;
        this.calls = new ServiceCalls(state, clients, replies, this);
    }

    DataLimit dataLimit() {
        return dataLimit;
    }

    ServiceCalls calls() {
        return calls;
    }

    /** Refuses writes that can make the data grow from now on, or none. */
    void refuseGrowth(boolean isRefused) {
        growth = isRefused ? WriteLimit.GROWTH : WriteLimit.NONE;
    }

    /** Refuses some writes from now on, or none. */
    void limitWrites(WriteLimit newLimit) {
        limit = newLimit;
    }

    WriteLimit writeLimit() {
        return limit == WriteLimit.NONE ? growth : limit;
    }

    /** Sets the receiver of requests to change the members. */
    void onReconfig(ReconfigReceiver receiver) {
        reconfigure = receiver;
    }

    /**
     * Takes a request of an open connection.
     *
     * @param isLate true if the request has waited longer than requests may
     */
    void take(ClientState connection, Bytes frame, boolean isLate) throws MalformedBytesException {
        RequestHeader header = RequestHeader.decode(frame);
        if (header.type() != OpCode.AUTH && header.type() != OpCode.SASL) {
            // A client that only repeats its credentials does not keep its session.
            touches.onHeard(connection);
        }
        if (header.type() == OpCode.PING) {
            connection.pings.onPing(server.now);
        } else {
            connection.pings.onRequest(server.now);
        }
        if (backpressure.follows(connection, frame, isLate)) {
            return;
        }
        ClientRequest request = reader.read(connection, header, frame, isLate);
        if (mayPassReads(request) && backpressure.blocks(connection, frame, isLate)) {
            return;
        }
        if (!(request instanceof ClientRequest.Auth || request instanceof ClientRequest.Sasl)
                && !authentication.isProvedEnough(connection)) {
            closeWithoutLogin(connection, header.xid());
            return;
        }
        switch (request) {
            case ClientRequest.Write write -> {
                if (!write(connection, frame, header, RequestHeader.body(frame), write)) {
                    return;
                }
            }
            case ClientRequest.Read _,
                    ClientRequest.Ping _,
                    ClientRequest.Refused _,
                    ClientRequest.GetAcl _,
                    ClientRequest.GetAllChildrenNumber _,
                    ClientRequest.GetEphemerals _,
                    ClientRequest.MultiRead _,
                    ClientRequest.SetWatches _,
                    ClientRequest.AddWatch _,
                    ClientRequest.CheckWatches _,
                    ClientRequest.RemoveWatches _,
                    ClientRequest.ListPage _,
                    ClientRequest.Check _,
                    ClientRequest.WhoAmI _ -> defer(connection, header.xid(), request);
            case ClientRequest.CloseSession _ -> closeSession(connection, header.xid(), request);
            case ClientRequest.Auth auth -> prove(connection, header.xid(), auth);
            case ClientRequest.Sasl sasl -> logins.step(connection, header.xid(), sasl.token());
            case ClientRequest.Unknown _ -> {
                connection.state = ClientState.State.CLOSING;
                defer(connection, header.xid(), request);
            }
            case ClientRequest.Sync sync -> sync(connection, header.xid(), sync);
            case ClientRequest.ServiceCall serviceCall -> call(connection, header.xid(), serviceCall);
            case ClientRequest.Reconfig reconfig ->
                reconfigure(connection, header, RequestHeader.body(frame), reconfig);
        }
        backpressure.limit(connection);
    }

    /** The reply to credentials does not renew the session either. */
    private void prove(ClientState connection, int xid, ClientRequest.Auth credentials) {
        boolean hadUnsentReply = connection.hasUnsentReply;
        logins.prove(connection, xid, credentials);
        connection.hasUnsentReply = hadUnsentReply;
    }

    private void closeWithoutLogin(ClientState connection, int xid) {
        ErrorCode code = connection.codes.shown(ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH);
        ReplyEncoder.failed(replies.to(connection), xid, 0, code);
        clients.close(connection, CloseReason.AUTHENTICATION_REQUIRED);
    }

    private void reconfigure(ClientState connection, RequestHeader header, Bytes body, ClientRequest.Reconfig request) {
        if (reconfigure == null) {
            submitOperation(connection, header, body);
        } else {
            reconfigure.accept(connection, header.xid(), request);
        }
    }

    /** Returns true for the requests that take effect without waiting for the deferred ones. */
    private static boolean mayPassReads(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Write _,
                    ClientRequest.CloseSession _,
                    ClientRequest.ServiceCall _,
                    ClientRequest.Reconfig _,
                    ClientRequest.Auth _,
                    ClientRequest.Sasl _ -> true;
            case ClientRequest.Read _,
                    ClientRequest.Ping _,
                    ClientRequest.Unknown _,
                    ClientRequest.Refused _,
                    ClientRequest.GetAcl _,
                    ClientRequest.GetAllChildrenNumber _,
                    ClientRequest.GetEphemerals _,
                    ClientRequest.MultiRead _,
                    ClientRequest.SetWatches _,
                    ClientRequest.AddWatch _,
                    ClientRequest.CheckWatches _,
                    ClientRequest.RemoveWatches _,
                    ClientRequest.ListPage _,
                    ClientRequest.Check _,
                    ClientRequest.WhoAmI _,
                    ClientRequest.Sync _ -> false;
        };
    }

    /** Sets the way to the sources of mirrors. Without one, no source is reachable. */
    void syncWith(SourceSyncs syncs) {
        sources = syncs;
    }

    private void sync(ClientState connection, int xid, ClientRequest.Sync request) {
        Bytes path = Objects.requireNonNullElse(request.path(), Paths.ROOT);
        List<MirrorState> mirrors = state.shipping().mirrorsOf(root -> Paths.contains(root, path));
        if (mirrors.isEmpty() && state.shipping().isFrozen()) {
            // The successor of a fenced source has newer data.
            defer(connection, xid, new ClientRequest.Refused(Reply.Failed.of(ErrorCode.NOT_READ_ONLY)));
        } else if (mirrors.isEmpty()) {
            defer(connection, xid, request);
        } else {
            ArrayDeque<Bytes> early = new ArrayDeque<>(0);
            connection.state = ClientState.State.SYNCING;
            connection.paused = new PendingRequests.Paused(null, xid, early);
            backpressure.stop(connection);
            sources.await(mirrors.get(0), isFresh -> {
                if (!isFresh || connection.gone) {
                    clients.close(connection, CloseReason.SOURCE_UNREACHABLE);
                    return;
                }
                connection.paused = null;
                connection.state = ClientState.State.OPEN;
                defer(connection, xid, request);
                pausedFrames.take(connection, early);
            });
        }
    }

    private void call(ClientState connection, int xid, ClientRequest.ServiceCall call) {
        ErrorCode refusal = limit == WriteLimit.ALL ? ErrorCode.SYSTEM_ERROR : calls.submit(connection, xid, call);
        if (refusal == ErrorCode.OK) {
            connection.submitted++;
            backpressure.add(1);
        } else {
            defer(connection, xid, new ClientRequest.Refused(Reply.Failed.of(refusal)));
        }
    }

    private void closeSession(ClientState connection, int xid, ClientRequest request) {
        connection.state = ClientState.State.CLOSING;
        if (connection.isLocal) {
            // A local session ends here and now. The answer waits for earlier requests.
            server.locals.close(connection.session);
            defer(connection, xid, request);
        } else {
            RequestWriter.closeSession(server.log.begin(), xid, connection.session, connection.attachment);
            submit(connection);
        }
    }

    /** Submits a write; returns false if it was refused, or waits for an upgrade of its session. */
    private boolean write(
            ClientState connection, Bytes frame, RequestHeader header, Bytes body, ClientRequest.Write write) {
        if (connection.isLocal
                && server.settings.sessions().upgradesLocal()
                && RequestReader.makesEphemeral(write)
                && !state.shipping().refuses(write.request())) {
            upgrade.accept(connection, frame);
            return false;
        }
        ErrorCode code = refusal(connection, write);
        if (code != ErrorCode.OK) {
            audit(connection, write.request(), Reply.Failed.of(code));
            ErrorCode shown = code == ErrorCode.QUOTA_EXCEEDED ? connection.codes.atOwnLimit(code) : code;
            defer(connection, header.xid(), new ClientRequest.Refused(Reply.Failed.of(shown)));
            return true;
        }
        // Check early only if the connection has no pending request: a pending request could change the caller's
        // rights.
        ErrorCode refusal = server.settings.rules().eagerAcl() && connection.outstanding() == 0
                ? reads.refusal(connection, write.request())
                : ErrorCode.OK;
        if (refusal != ErrorCode.OK) {
            audit(connection, write.request(), Reply.Failed.of(refusal));
            ReplyEncoder.failed(replies.to(connection), header.xid(), 0, refusal);
            return false;
        }
        submitOperation(connection, header, body);
        return true;
    }

    /** Returns the first reason for which this server keeps a write out of the log, or OK. */
    private ErrorCode refusal(ClientState connection, ClientRequest.Write write) {
        if (state.shipping().refuses(write.request())) {
            return connection.acceptsReadOnly ? ErrorCode.NOT_READ_ONLY : ErrorCode.NO_AUTH;
        }
        if (connection.isLocal && hasZab() && RequestReader.makesEphemeral(write)) {
            // A leader of Apache ZooKeeper would answer that the session has expired.
            return ErrorCode.EPHEMERAL_ON_LOCAL_SESSION;
        }
        if (limit.refuses(write.request()) || growth.refuses(write.request())) {
            return ErrorCode.SYSTEM_ERROR;
        }
        return dataLimit.refusal(connection, write.request());
    }

    private void submitOperation(ClientState connection, RequestHeader header, Bytes body) {
        connection.longestWriteBytes = Math.max(connection.longestWriteBytes, body.length());
        RequestWriter.operation(
                beginCommand(connection),
                server.settings.rules().enforceQuota(),
                header.xid(),
                header.type(),
                connection.isLocal && !hasZab() ? Caller.NO_SESSION : connection.session,
                connection.attachment,
                connection.encodedIdentities(),
                body);
        submit(connection, localWrites(connection));
    }

    /** Begins a write or an upgrade. A local session has no attachment that would make a late command void, so it names itself. */
    ByteWriter beginCommand(ClientState connection) {
        ByteWriter out = server.log.begin();
        LocalWrites local = localWrites(connection);
        if (local != null) {
            RequestWriter.ofLocalSession(
                    out, local.tag(), state.refusedSessions().count());
        }
        return out;
    }

    private @Nullable LocalWrites localWrites(ClientState connection) {
        return hasZab() ? null : connection.localWrites;
    }

    /** With ZAB, a server recognizes the result of a write by its session, also by a local one. */
    private boolean hasZab() {
        return state.sessions().isZooKeeper();
    }

    private void audit(ClientState connection, Request request, Reply reply) {
        if (server.settings.rules().isAudited()) {
            server.held.note(new ClientNote.Audited(connection.session, connection.identities(), request, reply));
        }
    }

    /** Submits the command that was written to the log; the connection waits for its result. */
    void submit(ClientState connection) {
        submit(connection, null);
    }

    private void submit(ClientState connection, @Nullable Withdrawal withdrawal) {
        connection.submitted++;
        backpressure.add(1);
        if (withdrawal == null) {
            server.log.submit(connection.id);
        } else {
            server.log.submit(connection.id, withdrawal);
        }
    }

    /** Answers a request now, or after the requests before it. */
    void answerInOrder(ClientState connection, int xid, ClientRequest request) {
        defer(connection, xid, request);
    }

    /** Answers a request now, or after the writes before it and after a read barrier. */
    private void defer(ClientState connection, int xid, ClientRequest request) {
        boolean needsBarrier = !connection.isReadOnly && reads.needsBarrier(request);
        boolean isNext = !needsBarrier && !connection.hasDeferred() && connection.answered == connection.submitted;
        if (isNext && hasRoom(connection, request, 0)) {
            answer(connection, xid, request);
            return;
        }
        ReadBarrier barrier = needsBarrier ? barrierFor(connection, request) : null;
        // Later writes wait anyway if the replies are long, so these need not be measured. They also wait for large
        // reads, which then
        // never have to pass the budget of a turn.
        long replyBytes = backpressure.awaitsReads(connection) || reads.sizes().isLarge(connection, request)
                ? backpressure.uncheckedBytes() + 1
                : Math.max(connection.longestWriteBytes, reads.sizes().of(connection, request));
        connection.defer(new PendingRequests.Deferred(connection.submitted, xid, request, barrier, replyBytes));
        backpressure.add(1);
    }

    private ReadBarrier barrierFor(ClientState connection, ClientRequest request) {
        boolean isLeaseEnough = server.settings.reads() == ReadMode.LEASE && !(request instanceof ClientRequest.Sync);
        return isLeaseEnough ? server.log.awaitLeasedRead(connection.id) : server.log.awaitRead(connection.id);
    }

    /** Returns true if there is a lease and room for the reply to the next request.  */
    private boolean hasRoom(ClientState connection, ClientRequest request, int before) {
        connection.awaitsRoom = !server.leased.admitsReply(connection) || !budget.admits(connection, request, before);
        if (connection.awaitsRoom) {
            backpressure.stopUnlessDraining(connection);
        }
        return !connection.awaitsRoom;
    }

    /** There may be room for the replies of a connection now. Its pings may not be read, so its progress counts as a sign of life. */
    void onRoom(ClientState connection) {
        if (connection.awaitsRoom && !connection.gone && touches.renewAsHeard(connection)) {
            proceed(connection, false);
        }
    }

    /** The result of a write was added to the answers of its connection. */
    void onAnswered(ClientState connection) {
        connection.answered++;
        if (connection.answered == connection.submitted) {
            connection.longestWriteBytes = 0;
        }
        backpressure.add(-1);
        proceed(connection, false);
    }

    /**
     * Answers the deferred requests that are due.
     *
     * @param isNextWriteDue true if the next write of this connection is about to be applied. Its position in the log is
     *     after everything that was chosen before the earlier reads arrived, so their barriers are passed. They cannot
     *     wait for room either, because they must not see that write.
     */
    void proceed(ClientState connection, boolean isNextWriteDue) {
        int answered = 0;
        for (PendingRequests.Deferred next = connection.firstDeferred();
                next != null;
                next = connection.firstDeferred()) {
            boolean isPassed =
                    isNextWriteDue || next.barrier() == null || next.barrier().isPassed();
            if (next.writesBefore() > connection.answered || !isPassed) {
                return;
            }
            if (!isNextWriteDue && !hasRoom(connection, next.request(), answered++)) {
                return;
            }
            connection.awaitsRoom = false;
            connection.removeFirstDeferred();
            backpressure.add(-1);
            answer(connection, next.xid(), next.request());
        }
        backpressure.onReadsAnswered(connection);
    }

    private void answer(ClientState connection, int xid, ClientRequest request) {
        if (connection.isDropped) {
            return;
        }
        ByteWriter out = replies.to(connection);
        if (request instanceof ClientRequest.Unknown) {
            ReplyEncoder.failed(out, xid, NO_ZXID, ErrorCode.UNIMPLEMENTED);
            clients.close(connection, CloseReason.UNKNOWN_OPERATION);
        } else if (request instanceof ClientRequest.CloseSession) {
            ReplyEncoder.done(out, xid, state.zxid());
            clients.close(connection, CloseReason.SESSION_CLOSED);
        } else if (!reads.admits(connection, request)) {
            clients.close(connection, CloseReason.TOO_MANY_WATCHES);
        } else {
            int before = out.length();
            if (!reads.answer(connection, out, xid, state.zxid(), request)) {
                clients.close(connection, CloseReason.REPLY_TOO_LONG);
                return;
            }
            state.tree().work().add(WorkMeter.LOOKUP, Math.max(0, out.length() - before));
            reads.onAnswered(connection, request, out.length() - before);
            replies.onAnswered(connection);
        }
    }
}
