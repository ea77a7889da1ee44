package synod.replica.zab;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ForwardedRequest;
import synod.replica.wire.quorum.MembersText;
import synod.service.zookeeper.ReconfigRules;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.OutstandingChanges;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Zab;
import synod.zab.ZabMembers;

/**
 * Turns requests into transactions, on the leader. It checks each request against the state after all transactions that are
 * proposed and not applied yet. A refused request becomes a transaction, too.
 */
final class RequestResolver {
    /** The connection of requests from this server's own clients. */
    static final long SELF = 0;

    private static final List<Identity> SUPER = List.of(Identity.of("super", ""));

    /** A request of an ended session can only be on its way, so the leader need not remember the session for long. */
    private static final int MAX_ENDED = 10_000;

    private final Zab core;
    private final ReconfigRules reconfig;
    private final Tree tree;
    private final Sessions sessions;
    private final OutstandingChanges outstanding;
    private final RequestDecoder decoder;
    private final boolean isBounded;
    private final boolean skipsAcl;
    private final boolean hasLocalSessions;
    private final Znode node = new Znode();

    /** Sessions that begin, or that end, with a transaction that is not applied yet. */
    private final LongMap<Boolean> beginning = new LongMap<>();

    private final LongMap<Boolean> ending = new LongMap<>();

    /** The last sessions that have ended, the oldest first. Their late writes must not pass as those of local sessions. */
    private final Set<Long> ended = new LinkedHashSet<>();

    /** The connection over which the requests of a session must come. */
    private final LongMap<Long> owners = new LongMap<>();

    RequestResolver(ZooKeeperState state, ZooKeeperSettings settings, Zab core) {
        this.core = core;
        this.skipsAcl = settings.rules().skipAcl();
        this.hasLocalSessions = settings.sessions().local();
        this.reconfig = settings.reconfig();
        this.tree = state.tree();
        this.sessions = state.sessions();
        this.outstanding = new OutstandingChanges(tree);
        this.decoder = new RequestDecoder(settings.rules().extendedTypes());
        this.isBounded = settings.rules().enforceQuota();
    }

    /** Returns true if a session exists and does not end. It belongs to this connection from now on. */
    boolean attach(long session, long connection) {
        boolean isOpen = isOpen(session);
        if (isOpen) {
            owners.put(session, connection);
        } else if (isLocal(session)) {
            // Its client learns that it has expired, while its server may still have writes of it.
            onEnded(session);
        }
        return isOpen;
    }

    private boolean isOpen(long session) {
        return (sessions.contains(session) || beginning.find(session) != null) && ending.find(session) == null;
    }

    /**
     * Returns the transaction for a request.
     *
     * @param connection the connection of the learner, or {@link #SELF}
     */
    OrderedTransaction resolve(long connection, ForwardedRequest request, long zxid, long timeMillis) {
        long session = request.session();
        int type = request.type();
        if (type == TransactionCodec.CREATE_SESSION && request.body().length() >= Integer.BYTES && session != 0) {
            int timeoutMillis = timeout(request.body());
            owners.put(session, connection);
            beginning.put(session, true);
            return new OrderedTransaction(session, request.cxid(), zxid, timeMillis, type, timeoutMillis, null);
        }
        Txn change = change(connection, request, zxid, timeMillis);
        outstanding.push(change);
        return new OrderedTransaction(session, request.cxid(), zxid, timeMillis, type, 0, change);
    }

    /** Returns the transaction for a request that the leader had no memory for. Old clients and followers do not know ThrottledOp. */
    OrderedTransaction throttle(ForwardedRequest request, long zxid, long timeMillis) {
        Txn failed = new Txn.Failed(zxid, timeMillis, ErrorCode.SYSTEM_ERROR);
        outstanding.push(failed);
        return new OrderedTransaction(request.session(), request.cxid(), zxid, timeMillis, request.type(), 0, failed);
    }

    /** Returns a transaction that sets a znode to its present data and version. Its session and cxid match no request. */
    OrderedTransaction rewrite(ZnodeRow row, long zxid, long timeMillis) {
        Txn set = new Txn.SetData(zxid, timeMillis, row.path(), row.data(), row.version());
        outstanding.push(set);
        return new OrderedTransaction(0, -1, zxid, timeMillis, OpCode.SET_DATA, 0, set);
    }

    private static int timeout(Bytes body) {
        try {
            return new ByteReader(body).readInt();
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("the length was checked", e);
        }
    }

    private Txn change(long connection, ForwardedRequest request, long zxid, long time) {
        long session = request.session();
        switch (request.type()) {
            case OpCode.CLOSE_SESSION -> {
                ending.put(session, true);
                return tree.prepareCloseSession(outstanding, session, zxid, time);
            }
            case OpCode.DELETE_CONTAINER -> {
                boolean isExpired = connection == SELF
                        && tree.find(request.body(), node)
                        && node.isLapsing()
                        && node.numChildren() == 0;
                Request delete = new Request.Delete(request.body(), -1);
                return isExpired
                        ? tree.prepare(outstanding, delete, new Caller(Caller.NO_SESSION, SUPER), zxid, time)
                        : new Txn.Failed(zxid, time, ErrorCode.UNIMPLEMENTED);
            }
            default -> {
                if (isLocal(session)) {
                    return operation(request, Caller.NO_SESSION, zxid, time);
                }
                ErrorCode refusal = refusal(connection, session);
                return refusal != ErrorCode.OK
                        ? new Txn.Failed(zxid, time, refusal)
                        : operation(request, session, zxid, time);
            }
        }
    }

    /** Only its own server knows a local session. So the leader takes each unknown session for one, as in ZooKeeper. */
    private boolean isLocal(long session) {
        return hasLocalSessions
                && session != 0
                && !sessions.contains(session)
                && beginning.find(session) == null
                && !ended.contains(session);
    }

    /** Returns the reason why a session must not write over this connection, or OK. */
    private ErrorCode refusal(long connection, long session) {
        if (!isOpen(session) || ended.contains(session)) {
            return ErrorCode.SESSION_EXPIRED;
        }
        Long owner = owners.find(session);
        if (owner == null) {
            owners.put(session, connection);
        }
        return owner == null || owner == connection ? ErrorCode.OK : ErrorCode.SESSION_MOVED;
    }

    private Txn operation(ForwardedRequest request, long session, long zxid, long time) {
        ClientRequest decoded;
        try {
            decoded = decoder.decode(request.type(), request.body());
        } catch (MalformedBytesException e) {
            return new Txn.Failed(zxid, time, ErrorCode.MARSHALLING_ERROR);
        }
        List<Identity> identities = request.identities();
        if (skipsAcl) {
            // A learner of Apache ZooKeeper does not add this identity.
            identities = new ArrayList<>(identities);
            identities.addAll(SUPER);
        }
        if (decoded instanceof ClientRequest.Write write) {
            Caller caller = new Caller(session, identities, isBounded);
            return tree.prepare(outstanding, write.request(), caller, zxid, time);
        }
        if (decoded instanceof ClientRequest.Refused refused) {
            return refused(refused.reply(), zxid, time);
        }
        return decoded instanceof ClientRequest.Reconfig change
                ? reconfigure(change, identities, zxid, time)
                : new Txn.Failed(zxid, time, ErrorCode.UNIMPLEMENTED);
    }

    /** Checks a change of the members in ZooKeeper's order. It has waited for the end of an earlier change. */
    private Txn reconfigure(ClientRequest.Reconfig request, List<Identity> identities, long zxid, long time) {
        ZabMembers current = core.members();
        if (!reconfig.isEnabled()) {
            return new Txn.Failed(zxid, time, ErrorCode.RECONFIG_DISABLED);
        }
        if (request.currentConfiguration() != -1 && request.currentConfiguration() != current.version()) {
            return new Txn.Failed(zxid, time, ErrorCode.BAD_VERSION);
        }
        Membership wanted;
        try {
            wanted = reconfig.wanted(ServerList.of(current.membership()), request)
                    .membership();
        } catch (InvalidServersException e) {
            return new Txn.Failed(zxid, time, e.code());
        }
        ServerList before = ServerList.of(current.membership());
        ServerList after = ServerList.of(wanted);
        // Only a secure address among the present members shows that no server is too old to read one.
        if (movesAMember(before, after) || (after.hasSecureAddresses() && !before.hasSecureAddresses())) {
            return new Txn.Failed(zxid, time, ErrorCode.BAD_ARGUMENTS);
        }
        if (!core.canChangeTo(wanted)) {
            return new Txn.Failed(zxid, time, ErrorCode.NEW_CONFIG_NO_QUORUM);
        }
        if (!tree.find(Paths.CONFIG, node) || !AccessControl.allows(node.acl(), Acl.WRITE, identities)) {
            return new Txn.Failed(zxid, time, ErrorCode.NO_AUTH);
        }
        return new Txn.Configure(zxid, time, MembersText.encode(new ZabMembers(zxid, wanted)));
    }

    /** A running Synod server keeps its ports, so the others would not reach it at new ones. */
    private static boolean movesAMember(ServerList current, ServerList wanted) {
        return wanted.servers().stream().anyMatch(line -> line.hasOtherPortsIn(current));
    }

    private static Txn refused(Reply reply, long zxid, long time) {
        if (reply instanceof Reply.Multi multi) {
            for (int i = 0; i < multi.results().size(); i++) {
                if (multi.results().get(i) instanceof Reply.Failed failed && failed.code() != ErrorCode.OK) {
                    return new Txn.MultiFailed(zxid, time, i, multi.results().size(), failed.code());
                }
            }
        }
        return new Txn.Failed(
                zxid, time, reply instanceof Reply.Failed failed ? failed.code() : ErrorCode.BAD_ARGUMENTS);
    }

    /** A transaction was applied. */
    void onApplied(OrderedTransaction transaction) {
        outstanding.confirm(transaction.zxid());
        @Nullable Txn change = transaction.change();
        if (change == null) {
            beginning.remove(transaction.session());
        } else if (change instanceof Txn.CloseSession) {
            ending.remove(transaction.session());
            owners.remove(transaction.session());
            onEnded(transaction.session());
        }
    }

    private void onEnded(long session) {
        if (hasLocalSessions && ended.add(session) && ended.size() > MAX_ENDED) {
            ended.remove(ended.iterator().next());
        }
    }
}
