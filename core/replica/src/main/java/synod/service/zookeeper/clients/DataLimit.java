package synod.service.zookeeper.clients;

import java.util.List;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.StateLimit;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.StateMemory;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.tree.TreeGrowth;
import synod.service.zookeeper.watch.Watches;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Request;
import synod.tree.Txn;

/**
 * The limit of the replicated state, as one server sees it. It warns the operator. While the log has no limit, it also refuses the
 * writes and sessions of this server's clients by this server's own memory.
 */
final class DataLimit {
    private static final int WARNING_PERCENT = 80;

    /** A report is taken back only below this part of its threshold, so that data at a threshold does not fill the log. */
    private static final int RECOVERY_PERCENT = 95;

    private final ClientLimits limits;
    private final PoolLoans loans;
    private final StateMemory memory;
    private final LocalSessions locals;
    private final TreeGrowth growth;
    private final ClientPort port;
    private ClientNote.DataLevel.Level reported = ClientNote.DataLevel.Level.NORMAL;

    DataLimit(ServerContext server) {
        this.limits = server.settings.limits();
        this.loans = server.loans;
        this.memory = server.state.memory();
        this.locals = server.locals;
        this.growth = new TreeGrowth(server.state.tree());
        this.port = server.held;
    }

    private boolean isDecidedHere() {
        return memory.limitBytes() == ClientLimits.UNLIMITED;
    }

    /** Returns the limit for the whole state. An observer can have less memory than the voters. */
    private long limitBytes() {
        return Math.min(memory.limitFor(loans.capacity()), memory.limitBytes());
    }

    ClientMemory.Use data() {
        return new ClientMemory.Use(memory.dataBytes(), memory.forData(limitBytes()));
    }

    ClientMemory.Use sessions() {
        return new ClientMemory.Use(memory.sessionBytes(), memory.forSessions(limitBytes()));
    }

    /** Returns the error for a write that must not enter the log, or OK. */
    ErrorCode refusal(ClientState connection, Request request) {
        List<Identity> identities = connection.identities();
        if (TreeGrowth.longestAcl(request, identities.size()) > ClientLimits.ACL_ENTRIES) {
            port.note(new ClientNote.LimitReached(
                    ClientLimit.ACL_ENTRIES, connection.address(), ClientLimits.ACL_ENTRIES));
            return ErrorCode.INVALID_ACL;
        }
        if (TreeGrowth.ofAuthEntries(request, identities) > limits.longestReplyBytes()) {
            port.note(new ClientNote.LimitReached(
                    ClientLimit.ACL_LENGTH, connection.address(), limits.longestReplyBytes()));
            return ErrorCode.INVALID_ACL;
        }
        if (request instanceof Request.Multi multi
                && !ClientLimits.admitsParts(multi.parts().size(), identities.size())) {
            port.note(new ClientNote.LimitReached(ClientLimit.PARTS, connection.address(), ClientLimits.ACL_CHECKS));
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (isDecidedHere()
                && memory.dataBytes() >= memory.forData(limitBytes())
                && growth.adds(request)
                && !memory.admitsLock(limitBytes(), growth.lockUse(request, identities), connection.session)) {
            if (createsExisting(connection, request)) {
                return ErrorCode.NODE_EXISTS;
            }
            onWriteRefused(connection);
            return ErrorCode.QUOTA_EXCEEDED;
        }
        return ErrorCode.OK;
    }

    /** Clients create the znodes that they need when they start, and rely on this error. An unanswered write could change it. */
    private boolean createsExisting(ClientState connection, Request request) {
        Caller caller = new Caller(connection.session, connection.identities(), false);
        return connection.submitted == connection.answered
                && growth.failure(request, caller, Long.MAX_VALUE, 0) instanceof Txn.Failed failed
                && failed.code() == ErrorCode.NODE_EXISTS;
    }

    void onWriteRefused(ClientState connection) {
        port.note(new ClientNote.LimitReached(ClientLimit.DATA, connection.address(), memory.forData(limitBytes())));
    }

    /** Returns true if this server may create a local session, or ask the log for another one. */
    boolean admitsSession(boolean isLocal) {
        long bytes = memory.sessionBytes() + (long) StateLimit.SESSION_BYTES * locals.size();
        return (!isLocal && !isDecidedHere()) || bytes < memory.forSessions(limitBytes());
    }

    void onSessionRefused(ClientState connection) {
        port.note(new ClientNote.LimitReached(
                ClientLimit.SESSIONS, connection.address(), memory.forSessions(limitBytes())));
    }

    /**
     * Adjusts the loans of this server, and reports if the data has crossed a threshold.
     *
     * @param isCurrent false while this server replays its journal or catches up
     */
    void check(ClientTable clients, boolean isCurrent) {
        Watches watches = clients.watches();
        memory.reportTo(loans);
        loans.adjust(memory.dataBytes() + memory.sessionBytes(), memory.agreedCapacity(), watches.memoryBytes());
        // The log cannot wait for room, and a client can move to another server.
        // The watches of a connection that is closed already may free enough.
        ClientState largest =
                loans.isOverdrawn() && !watches.hasLeftovers() ? clients.find(watches.largestConnection()) : null;
        if (largest != null) {
            port.note(new ClientNote.LimitReached(ClientLimit.WATCHES, largest.address(), loans.watchRoom()));
            clients.close(largest, CloseReason.TOO_MANY_WATCHES);
        }
        if (!isCurrent) {
            // An old snapshot has the data and the limit of its time.
            return;
        }
        long used = memory.dataBytes();
        long limit = memory.forData(limitBytes());
        ClientNote.DataLevel.Level level = level(used, limit);
        if (level.compareTo(reported) < 0) {
            level = level(used, limit * RECOVERY_PERCENT / 100);
            level = level.compareTo(reported) < 0 ? level : reported;
        }
        if (level != reported) {
            reported = level;
            port.note(new ClientNote.DataLevel(level, used, limit));
        }
    }

    private static ClientNote.DataLevel.Level level(long used, long limit) {
        if (used >= limit) {
            return ClientNote.DataLevel.Level.FULL;
        }
        return used >= limit * WARNING_PERCENT / 100
                ? ClientNote.DataLevel.Level.HIGH
                : ClientNote.DataLevel.Level.NORMAL;
    }
}
