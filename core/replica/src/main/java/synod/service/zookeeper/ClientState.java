package synod.service.zookeeper;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.replica.log.ReadBarrier;
import synod.service.zookeeper.tree.AccessControl;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;

/**
 * The state of one client's connection. Requests are answered in the order of their arrival. A write goes into the log
 * at once; later requests wait until it is answered.
 */
final class ClientState implements ClientView {
    /** The state of the connection. */
    enum State {
        /** Nothing was received yet. */
        GREETING,
        /** The log is creating its session, or attaching one to it. */
        JOINING,
        /** It serves its session. */
        OPEN,
        /** A login token of its client is being checked. */
        LOGGING_IN,
        /** The members of the ensemble are changing at its request. */
        CHANGING_MEMBERS,
        /** Its {@code sync} waits for the source of a mirror. */
        SYNCING,
        /** It will be closed. Further requests are ignored. */
        CLOSING
    }

    /**
     * A request that this server answers when its turn has come.
     *
     * @param writesBefore the number of writes of this connection that must be answered first
     * @param barrier must be passed first, too; null if the request needs none
     * @param replyBytes the expected length of the reply
     */
    record Deferred(
            long writesBefore,
            int xid,
            ClientRequest request,
            @Nullable ReadBarrier barrier,
            long replyBytes) {}

    /**
     * A connection that waits for the log, for the check of a login token, or for a change of the members.
     *
     * @param request the request for a session that waits; null if something else does
     * @param xid of the waiting request, if it is not for a session
     * @param early frames that arrived meanwhile; limited because the gateway was told to stop reading
     */
    record Paused(@Nullable ConnectRequest request, int xid, ArrayDeque<Bytes> early) {}

    final long id;
    State state = State.GREETING;
    long session;
    long attachment;

    /** The numbers of submitted and answered writes. */
    long submitted;

    long answered;

    /** True if the client was heard since the last report to the leader. */
    boolean touched;

    /** True if only this server knows the session. */
    boolean isLocal;

    /** True if the client was told that this server can only read. */
    boolean isReadOnly;

    /** True if the client has said that it accepts a read-only server. */
    boolean acceptsReadOnly;

    /** The timeout of the session; 0 if there is none yet. */
    int timeoutMillis;

    /** True if the client repeats requests that the server refuses. */
    boolean acceptsRefusals;

    /** The contents of the next refusal. Flow control replaces them with its estimates. */
    int retryAfterMillis = 100;

    int overloadStep;

    /** True if requests of this connection wait for their admission. */
    boolean isHeld;

    /** True if the gateway was asked to stop reading. */
    boolean readingStopped;

    /** True if the connection is closed. Nothing is sent to it any more. */
    boolean gone;

    /** True if the port has closed the connection because it does not read. It is forgotten at the end of the batch. */
    boolean isDropped;

    /** True if the first deferred request waits only for room for its reply. */
    boolean awaitsRoom;

    /** True if the connection is in the queue of {@link ReplyBudget}. */
    boolean awaitsTurn;

    /** True if the blocked requests wait for the deferred ones. */
    boolean awaitsReads;

    /** The length of the last reply that was too long to be gathered with others. */
    int largeReplyBytes;

    /** The length of the longest unanswered write. A later read may return that much. */
    int longestWriteBytes;

    /** The expected length of the replies to all deferred requests. */
    long deferredReplyBytes;

    /** The requests that {@link BlockedRequests} keeps; null if there are none. */
    @Nullable
    ArrayDeque<BlockedRequests.Frame> blocked;

    /** Set in the states in which the connection waits. */
    @Nullable
    Paused paused;

    /** True if all frames in {@link #out} are watch events. */
    boolean hasOnlyEvents;

    /** The frames that are written at the end of the batch; null if there are none. */
    @Nullable
    ByteWriter out;

    /** The requests whose turn has not come. Created with the first one, because most clients never have any. */
    private @Nullable ArrayDeque<Deferred> deferred;

    private ConnectionIdentities claims;

    ClientState(long id, ConnectionIdentities claims) {
        this.id = id;
        this.claims = claims;
    }

    /** Keeps a frame until the connection does not wait any more. */
    void keep(Bytes frame) {
        if (paused != null) {
            paused.early().addLast(frame);
        }
    }

    boolean hasDeferred() {
        return deferred != null && !deferred.isEmpty();
    }

    /** Returns the next request whose turn comes, or null. */
    @Nullable
    Deferred firstDeferred() {
        return deferred == null ? null : deferred.peekFirst();
    }

    void removeFirstDeferred() {
        if (deferred != null) {
            deferredReplyBytes -= deferred.removeFirst().replyBytes;
        }
    }

    void defer(Deferred request) {
        if (deferred == null) {
            deferred = new ArrayDeque<>();
        }
        deferred.addLast(request);
        deferredReplyBytes += request.replyBytes;
    }

    void forgetDeferred() {
        deferred = null;
        blocked = null;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public List<Identity> identities() {
        return claims.identities();
    }

    /** Returns the address of the client, which is its first identity. */
    Bytes address() {
        return identities().get(0).id();
    }

    Bytes encodedIdentities() {
        return claims.encoded();
    }

    /** Adds an identity, unless the client has it already. Returns false if there are too many. */
    boolean addIdentity(Identity identity) {
        ConnectionIdentities more = claims.with(identity);
        if (more == null) {
            return false;
        }
        claims = more;
        return true;
    }

    /** Returns true if the client has an identity of this scheme. */
    boolean hasIdentityOf(Bytes scheme) {
        for (Identity identity : claims.identities()) {
            if (identity.scheme().equals(scheme)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Identity principal() {
        List<Identity> all = claims.identities();
        for (int i = all.size() - 1; i > 0; i--) {
            if (all.get(i).scheme().equals(Schemes.DIGEST)
                    || all.get(i).scheme().equals(Schemes.X509)
                    || all.get(i).scheme().equals(Schemes.SASL)) {
                return all.get(i);
            }
        }
        return all.get(0);
    }

    @Override
    public boolean isSuper() {
        return AccessControl.isSuper(claims.identities());
    }

    @Override
    public long session() {
        return session;
    }

    @Override
    public int timeoutMillis() {
        return timeoutMillis;
    }

    @Override
    public boolean acceptsRefusals() {
        return acceptsRefusals;
    }

    @Override
    public boolean isRead() {
        return !readingStopped;
    }

    @Override
    public boolean isGone() {
        return gone;
    }

    /** Returns the number of requests that were received and not answered. */
    long outstanding() {
        return submitted - answered + (deferred == null ? 0 : deferred.size()) + (blocked == null ? 0 : blocked.size());
    }
}
