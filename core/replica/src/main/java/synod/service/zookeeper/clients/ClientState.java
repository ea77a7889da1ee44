package synod.service.zookeeper.clients;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.ConnectionIdentities;
import synod.service.zookeeper.access.Schemes;
import synod.tree.Identity;

/** The state of one client's connection: its session, its identities, and its flow of bytes. */
final class ClientState extends PendingRequests implements ClientView {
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

    /** The time after which a client may repeat a refused request, and the overload step of the server. */
    record Retry(int afterMillis, int overloadStep) {
        static final Retry WITHOUT_ESTIMATE = new Retry(100, 0);
    }

    final long id;
    State state = State.GREETING;
    long session;
    long attachment;

    /** True if the client was heard since the last report to the leader. */
    boolean touched;

    /** True if a report with this session waits for its confirmation. */
    boolean isReported;

    /** True if the session has connected to another server since. Only frames of the client renew it here. */
    boolean hasMoved;

    /** The time of the last frame, or of the last progress of a client that has a backlog or is not read. */
    long heardAt;

    /** No leader decides to end the session before this time. */
    long leasedUntil;

    /** Bytes may leave until this time of the {@link SuspendAwareClock}. */
    long sendsUntil;

    /** Replaced when the connection gets its session. */
    PingPattern pings = new PingPattern(0, 0, 0);

    /** True if the output has more than watch events. */
    boolean hasUnsentReply;

    /** Set while the log attaches a session that may get an answer before that. */
    EarlyAnswers.@Nullable Reconnect reconnect;

    /** True if the client has its answer, but the log has not attached its session yet. */
    boolean isUnattached;

    /** Null unless the session is local. */
    @Nullable
    LocalWrites localWrites;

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

    /** True if the client has asked for the features of ClickHouse Keeper. Its requests then have Keeper's meaning. */
    boolean isKeeperClient;

    /** False if the client may be an old ClickHouse: its connect request has the form of that, and has brought no session. */
    boolean mayResume;

    KnownCodes codes = KnownCodes.UNCERTAIN;

    /** The estimates of flow control for its last refusal; null if it has refused nothing. */
    @Nullable
    Retry retry;

    /** True if requests of this connection wait for their admission. */
    boolean isHeld;

    /** True if the gateway was asked to stop reading. */
    boolean readingStopped;

    /** True if the connection is closed. Nothing is sent to it any more. */
    boolean gone;

    /** True if the port has closed the connection because it does not read. It is forgotten at the end of the batch. */
    boolean isDropped;

    /** True if all frames in {@link #out} are watch events. */
    boolean hasOnlyEvents;

    /** The frames that are written at the end of the batch; null if there are none. */
    @Nullable
    ByteWriter out;

    private ConnectionIdentities claims;

    ClientState(long id, ConnectionIdentities claims) {
        this.id = id;
        this.claims = claims;
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public List<Identity> identities() {
        return claims.identities();
    }

    /** Returns true until a connection that {@link #isUnattached} has a request, which its later pings must not overtake. */
    boolean takesEarlyPings() {
        return isUnattached && paused != null && paused.early().isEmpty();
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
        return isUnattached ? 0 : session;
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
}
