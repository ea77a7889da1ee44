package synod.service.flow;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.log.CallLimits;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.OrderedLog;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.RequestCost;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.access.RateLimit;
import synod.service.zookeeper.clients.ClientControl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/** Checks sessions and requests against the limits below {@code /synod/limits}. The caller delays or refuses them. */
final class OperatorLimits implements CallLimits {
    private static final long NOTE_INTERVAL_NANOS = 10_000_000_000L;

    private final ClientControl clients;
    private final ClientPort port;
    private final OrderedLog log;
    private final RequestPaths paths;
    private final LimitTable table;
    private final LimitedSessions sessions;
    private final LimitExchange exchange;
    private final boolean isEverybodySuper;
    private long now;
    private long notedNanos;

    OperatorLimits(ClientControl clients, FlowHost host, long now) {
        this.clients = clients;
        this.port = host.port();
        this.log = host.log();
        this.isEverybodySuper = clients.isEverybodySuper();
        this.now = now;
        this.notedNanos = now - NOTE_INTERVAL_NANOS;
        this.paths = new RequestPaths(clients.tree(), clients.watches());
        this.table = new LimitTable(clients.tree());
        this.sessions = new LimitedSessions(table, clients, now);
        this.exchange = new LimitExchange(host.self(), log, host.peers(), table::rates, now);
    }

    void advance(long newNow) {
        now = newNow;
    }

    @Override
    public boolean isEmpty() {
        return table.isEmpty();
    }

    int weight(Identity principal) {
        return table.weight(principal);
    }

    /** Returns true for the super user, who has no limits. */
    boolean isPrivileged(ClientView client) {
        return client.isSuper() && !isEverybodySuper;
    }

    /** Returns the number of servers among which the rates are divided. */
    int servers() {
        return log.membership().voters().size() + log.membership().observers().size();
    }

    void cover(Limited service) {
        sessions.include(service);
        service.limitWith(this);
    }

    /** Reads the limits again. Sessions that exist already stay, also if there are too many now. */
    void load() {
        table.share(1.0 / servers());
        table.load(now);
        if (!table.isEmpty()) {
            clients.forEachClient(view -> {
                if (view.session() != 0) {
                    entry(view);
                }
            });
        }
        sessions.onLimitsChanged(now);
        table.removeIdle(true, now);
    }

    private LimitedSessions.Entry entry(ClientView view) {
        LimitedSessions.Entry entry = sessions.find(view.id());
        if (entry == null) {
            entry = new LimitedSessions.Entry(view, budgets(view));
            sessions.add(entry);
        }
        return entry;
    }

    private LimitedClient budgets(ClientView view) {
        List<String> names = new ArrayList<>(2);
        if (!isPrivileged(view)) {
            view.identities().forEach(identity -> names.add(LimitTable.name(identity)));
        }
        LimitedClient limited = new LimitedClient(names);
        table.assign(limited, now);
        return limited;
    }

    /**
     * Counts the session of a new connection. Returns false if its client has too many.
     *
     * @param isNew false if the client continues a session, which its address always may
     */
    boolean admitsSession(ClientView view, boolean isNew) {
        if (table.isEmpty()) {
            return true;
        }
        LimitedClient limited = budgets(view);
        if (!isNew) {
            limited.count(0);
        } else if (take(limited.sessions, 1) != null) {
            limited.release();
            return false;
        }
        sessions.add(new LimitedSessions.Entry(view, limited));
        return true;
    }

    /** Moves a client that has logged in to its new budgets. Returns false if its user has too many sessions. */
    boolean followLogin(ClientView view) {
        if (table.isEmpty()) {
            return true;
        }
        LimitedSessions.Entry entry = entry(view);
        if (entry.identities.equals(view.identities())) {
            return true;
        }
        LimitedClient after = budgets(view);
        List<CountBudget> added = new ArrayList<>(after.sessions);
        added.removeAll(entry.limited.sessions);
        // This applies to continued sessions too, because a refused client comes back with its session.
        if (take(added, 1) != null) {
            after.release();
            return false;
        }
        entry.limited.release();
        entry.limited = after;
        entry.identities = view.identities();
        return true;
    }

    void onGone(long connection) {
        sessions.onGone(connection, now);
    }

    /** Counts the first request of a connection against its rates, unless one is reached. Returns that budget, or null. */
    @Nullable
    RateBudget count(HeldClient client, Bytes frame) {
        return count(client, frame, 0);
    }

    /** Counts the first request of a waiting connection if its rates would allow it within this time. Later requests repay that. */
    boolean borrow(HeldClient client, Bytes frame, long maxDebtNanos) {
        return count(client, frame, maxDebtNanos) == null;
    }

    private @Nullable RateBudget count(HeldClient client, Bytes frame, long maxDebtNanos) {
        List<RateBudget> own = entry(client.view).limited.rates;
        List<RateBudget> budgets = own;
        if (table.hasSubtrees()) {
            List<RateBudget> all = new ArrayList<>(own);
            // A budget appears once for each part of a multi in its subtree.
            RequestPaths.forEach(frame, (path, partType) -> table.addSubtrees(path, all));
            budgets = all;
        }
        int type = RequestCost.type(frame);
        boolean isMeasured = !own.isEmpty() && (type == OpCode.MULTI || type == OpCode.MULTI_READ);
        for (int i = 0; i < budgets.size(); i++) {
            isMeasured |= budgets.get(i).measure == LimitMeasure.BYTES;
        }
        int parts = 1;
        long bytes = frame.length();
        if (isMeasured) {
            paths.measure(client.view, frame);
            parts = paths.parts();
            bytes += paths.answerBytes();
        }
        RateBudget full = null;
        for (int i = 0; i < budgets.size(); i++) {
            RateBudget budget = budgets.get(i);
            if (!client.isCounted) {
                budget.ask(i < own.size() ? parts : 1, i < own.size() ? bytes : bytes / parts);
            }
            long dueAt = budget.limit.refusal() == RateLimit.Refusal.WAIT ? now + maxDebtNanos : now;
            // A new request must not take the turn of a connection that waits.
            if (full == null && (!budget.allows(dueAt) || (!client.hasWaited && !budget.waiting.isEmpty()))) {
                full = budget;
            }
        }
        client.isCounted = true;
        for (int i = 0; full == null && i < budgets.size(); i++) {
            budgets.get(i).take(i < own.size() ? parts : 1, i < own.size() ? bytes : bytes / parts, now);
        }
        return full;
    }

    /** Passes a request on to the service, unless it would add too many watches. */
    void pass(ClientView view, Bytes frame) {
        List<CountBudget> budgets = table.isEmpty() ? List.of() : entry(view).limited.watches;
        int more = budgets.isEmpty() ? 0 : paths.newWatches(view.id(), frame);
        boolean isRestore = OpCode.restoresWatches(RequestCost.type(frame));
        CountBudget full = null;
        if (more > 0) {
            full = isRestore ? restore(budgets, clients.watches().countOf(view.id()), more) : take(budgets, more);
        }
        if (full == null) {
            clients.onRequest(view.id(), frame);
            return;
        }
        if (isRestore
                || full.limit.refusal() == RateLimit.Refusal.CLOSE
                || !clients.fail(view.id(), RequestCost.xid(frame), ErrorCode.QUOTA_EXCEEDED)) {
            clients.close(view.id(), CloseReason.OVERLOADED);
        }
    }

    /** Like {@link #take}, but a connection that has kept its limit may move its watches here, whatever the others have. */
    private @Nullable CountBudget restore(List<CountBudget> budgets, int own, int more) {
        for (CountBudget budget : budgets) {
            if (own + more > budget.maximum() && !budget.limit.isDryRun()) {
                onExceeded(budget);
                return budget;
            }
        }
        budgets.forEach(budget -> budget.used += more);
        return null;
    }

    /** Adds to all budgets, unless one has no room. Returns that budget, or null. */
    private @Nullable CountBudget take(List<CountBudget> budgets, int more) {
        for (CountBudget budget : budgets) {
            budget.asked++;
            if (!budget.hasRoom(more)) {
                sessions.countIfRested(now);
            }
            if (!budget.hasRoom(more)) {
                onExceeded(budget);
                if (!budget.limit.isDryRun()) {
                    return budget;
                }
            }
        }
        budgets.forEach(budget -> budget.used += more);
        return null;
    }

    /** Counts a request above a limit, and reports it from time to time. */
    void onExceeded(LimitBudget budget) {
        budget.exceeded++;
        if (now - notedNanos >= NOTE_INTERVAL_NANOS) {
            notedNanos = now;
            port.note(new AdmissionNote.LimitReached(budget.name, budget.measure, budget.maximum()));
        }
    }

    @Override
    public Verdict onCall(long session, List<Bytes> principals, int bytes, boolean addsWatch) {
        if (table.isEmpty()) {
            return Verdict.ALLOWED;
        }
        if (session != 0) {
            LimitedClient limited = sessions.ofService(session, principals, now);
            return judge(limited, bytes, addsWatch ? limited.watches : List.of());
        }
        LimitedClient limited = sessions.create(principals, now);
        Verdict verdict = judge(limited, bytes, limited.sessions);
        limited.release();
        return verdict;
    }

    private Verdict judge(LimitedClient client, int bytes, List<CountBudget> counts) {
        client.rates.forEach(budget -> budget.ask(1, bytes));
        for (RateBudget budget : client.rates) {
            if (!budget.allows(now)) {
                onExceeded(budget);
                return Verdict.TOO_FAST;
            }
        }
        client.rates.forEach(budget -> budget.take(1, bytes, now));
        return take(counts, 1) == null ? Verdict.ALLOWED : Verdict.TOO_MANY;
    }

    void onTick() {
        if (!table.isEmpty()) {
            table.share(1.0 / servers());
            sessions.onTick(now);
            table.removeIdle(false, now);
        }
        exchange.onTick(now);
    }

    void onMessage(NodeId from, PeerMessage.Limits message) {
        exchange.onMessage(from, message, now);
    }

    List<AdmissionStats.Usage> usage() {
        return table.usage();
    }
}
