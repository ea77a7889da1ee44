package synod.service.zookeeper.clients;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.AuditedCall.Result;
import synod.service.zookeeper.commands.WriteResults;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionExpiry;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.LimitPaths;
import synod.service.zookeeper.tree.Znode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestDecoder;

/** Answers the clients of this server whose requests the log has applied, and triggers watches. */
final class WriteReplies implements WriteResults {
    private final ZooKeeperState state;
    private final ServerContext server;
    private final ClientTable clients;
    private final Replies replies;
    private final ClientWatches watches;
    private final RequestRouter router;
    private final SessionHandshake handshake;
    private final SessionLifetimes lifetimes;
    private final SessionExpiry expiry;
    private final CommandLog log;
    private final ClientPort port;
    private final boolean isAudited;

    private record Audit(long session, List<Identity> identities, int type, Bytes body) {}

    /** The request of the next result, if writes are audited and this server has submitted it. */
    private @Nullable Audit pendingAudit;

    /** True if the next result is a refusal because the data is full, and not because of a quota. */
    private boolean isDataFull;

    private boolean areLimitsChanged;

    WriteReplies(
            ServerContext server,
            Connections connections,
            ClientWatches watches,
            RequestRouter router,
            SessionHandshake handshake,
            SessionLifetimes lifetimes) {
        this.state = server.state;
        this.server = server;
        this.clients = connections.clients();
        this.replies = connections.replies();
        this.watches = watches;
        this.router = router;
        this.handshake = handshake;
        this.lifetimes = lifetimes;
        this.expiry = lifetimes.expiry();
        this.log = server.log;
        this.port = server.held;
        this.isAudited = server.settings.rules().isAudited();
    }

    /** See {@link ClientControl#takeLimitsChanged}. */
    boolean takeLimitsChanged() {
        boolean wereChanged = areLimitsChanged;
        areLimitsChanged = false;
        return wereChanged;
    }

    /** Returns the connection that waits for the current result, or null. */
    private @Nullable ClientState waiter() {
        long id = log.waiter();
        return id == 0 ? null : clients.find(id);
    }

    /** Answers the reads that the client has sent before this write from the state before the write. */
    @Override
    public void beforeRequest() {
        ClientState connection = waiter();
        if (connection != null && connection.hasDeferred()) {
            router.proceed(connection, true);
        }
    }

    @Override
    public void onRequest(long session, List<Identity> identities, int type, Bytes body) {
        if (isAudited && log.waiter() != 0) {
            pendingAudit = new Audit(session, identities, type, body);
        }
    }

    @Override
    public void onOperation(int xid, int type, long zxid, Reply reply, Changes changes) {
        server.countTransaction();
        watches.onChanges(changes);
        ClientState connection = waiter();
        if (connection != null) {
            server.held.onWrite(connection.id, zxid);
            if (reply instanceof Reply.Configured) {
                answerWithMembers(connection, xid, zxid);
            } else {
                Reply shown = isDataFull ? connection.codes.atOwnLimit(reply) : connection.codes.shown(reply);
                ReplyEncoder.written(replies.forWrite(connection), xid, zxid, shown);
            }
            router.onAnswered(connection);
        }
        if (isAudited && log.waiter() != 0) {
            audit(connection, reply);
        }
        isDataFull = false;
        areLimitsChanged |= LimitPaths.areIn(changes);
        state.tree().takePassedLimits(limit -> port.note(new ClientNote.SoftLimitPassed(limit)));
    }

    private void answerWithMembers(ClientState connection, int xid, long zxid) {
        Znode members = new Znode();
        state.tree().find(Paths.CONFIG, members);
        ReplyEncoder.data(replies.to(connection), xid, zxid, members);
    }

    /** @param connection null if the client has not waited for the result */
    private void audit(@Nullable ClientState connection, Reply reply) {
        Audit audit = pendingAudit;
        pendingAudit = null;
        if (audit == null) {
            return;
        }
        // The log does not have the id of a local session.
        long session = connection == null ? audit.session : connection.session;
        try {
            if (audit.type == OpCode.RECONFIG) {
                var request = (ClientRequest.Reconfig) new RequestDecoder(false).decode(audit.type, audit.body);
                Result result = Result.of(reply instanceof Reply.Configured);
                port.note(ClientNote.AuditedCall.of(session, audit.identities, request, result));
            } else {
                Request request = RequestDecoder.write(audit.type, audit.body);
                port.note(new ClientNote.Audited(session, audit.identities, request, reply));
            }
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("this server has submitted a malformed write: " + e.getMessage());
        }
    }

    @Override
    public void onMembership(long zxid, Changes changes) {
        watches.onChanges(changes);
    }

    @Override
    public void onFence(Changes changes) {
        watches.onChanges(changes);
    }

    @Override
    public void onSessionUnknown(int xid, int type) {
        ClientState connection = waiter();
        if (connection != null) {
            ReplyEncoder.failed(replies.to(connection), xid, state.zxid(), ErrorCode.SESSION_EXPIRED);
            router.onAnswered(connection);
            server.locals.close(connection.session);
            clients.close(connection, CloseReason.SESSION_EXPIRED);
        }
    }

    @Override
    public void onSessionMoved() {
        ClientState connection = waiter();
        if (connection != null) {
            clients.close(connection, CloseReason.SESSION_MOVED);
        }
    }

    @Override
    public void onAttachmentOvertaken() {
        ClientState connection = waiter();
        if (connection != null) {
            handshake.onOvertaken(connection);
        }
    }

    @Override
    public void onLocalSessionRefused(long session, long tag) {
        ClientState connection = clients.ofSession(session);
        if (connection != null && connection.localWrites != null && connection.localWrites.tag() == tag) {
            clients.close(connection, CloseReason.SESSION_MOVED);
        }
    }

    @Override
    public void onSessionCreated(long session, int timeoutMillis, long attachment) {
        server.countTransaction();
        expiry.onActive(session, timeoutMillis, server.now);
        if (server.locals.isLeaving(session)) {
            // ZAB has one transaction for both.
            handshake.onUpgraded(waiter(), session, timeoutMillis, attachment);
        } else {
            handshake.onJoined(waiter(), session, timeoutMillis, attachment);
        }
    }

    @Override
    public void onSessionAttached(long session, int timeoutMillis, long attachment) {
        server.meter.onSessionContinued(waiter() != null, server.isLeading);
        clients.closeOlder(session);
        expiry.onActive(session, timeoutMillis, server.now);
        handshake.onJoined(waiter(), session, timeoutMillis, attachment);
    }

    @Override
    public void onDataFull() {
        isDataFull = true;
        ClientState connection = waiter();
        if (connection != null) {
            router.dataLimit().onWriteRefused(connection);
        }
    }

    @Override
    public void onSessionsFull() {
        ClientState connection = waiter();
        if (connection != null) {
            handshake.refuseForMemory(connection);
        }
    }

    @Override
    public void onSessionRefused() {
        handshake.onRefused(waiter());
    }

    @Override
    public void onSessionRevoked(long session) {
        ClientState connection = clients.ofSession(session);
        if (connection != null) {
            clients.close(connection, CloseReason.SESSION_REVOKED);
        }
        ClientState latecomer = waiter();
        if (latecomer != null) {
            clients.close(latecomer, CloseReason.SESSION_REVOKED);
        }
    }

    @Override
    public void onSessionMarked(long session) {
        expiry.abandoned().onMarked(session, server.now);
    }

    @Override
    public void onSessionUpgraded(long session, int timeoutMillis, long attachment) {
        server.countTransaction();
        expiry.onActive(session, timeoutMillis, server.now);
        handshake.onUpgraded(waiter(), session, timeoutMillis, attachment);
    }

    @Override
    public void onUpgradeRefused(long session) {
        handshake.onUpgradeRefused(waiter(), session);
    }

    @Override
    public void onSessionClosed(int xid, long session, boolean expired, long zxid, Changes changes) {
        server.countTransaction();
        watches.onChanges(changes);
        expiry.onEnded(session);
        long atMillis = log.turn().timeMillis();
        port.note(
                expired
                        ? new ClientNote.SessionExpired(session, atMillis)
                        : new ClientNote.SessionClosed(session, atMillis));
        if (isAudited && changes.size() > 0) {
            port.note(new ClientNote.EphemeralsEnded(session, atMillis, changes.paths()));
        }
        ClientState connection = clients.ofSession(session);
        ClientState asker = waiter();
        if (asker != null && !expired) {
            ReplyEncoder.done(replies.to(asker), xid, zxid);
            router.onAnswered(asker);
        }
        if (connection != null) {
            clients.close(connection, expired ? CloseReason.SESSION_EXPIRED : CloseReason.SESSION_CLOSED);
        }
    }

    @Override
    public void onAccessChanged() {
        lifetimes.onAccessChanged();
    }

    @Override
    public void onMirrored(Changes changes, boolean isJump) {
        server.countTransaction();
        watches.onChanges(changes);
        if (isJump) {
            watches.forgetChanges(state.zxid());
        }
        areLimitsChanged |= LimitPaths.areIn(changes);
    }

    @Override
    public void onMirroredSessionEnded(long session) {
        ClientState connection = clients.ofSession(session);
        if (connection != null) {
            clients.close(connection, CloseReason.SESSION_EXPIRED);
        }
    }
}
