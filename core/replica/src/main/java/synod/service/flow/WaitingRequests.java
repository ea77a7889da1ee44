package synod.service.flow;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.service.flow.load.FlowSettings;
import synod.service.flow.load.Lane;
import synod.service.flow.load.OverloadStep;
import synod.service.flow.load.RequestCost;
import synod.service.flow.load.TurnWork;
import synod.service.flow.load.WriteWindow;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.access.RateLimit;
import synod.service.zookeeper.clients.ClientControl;
import synod.wire.zookeeper.OpCode;

/**
 * The requests that cannot run at once. Those of one connection keep their order, and the connection waits in one queue for its first
 * request: that of a limit, of an overload step, or of a lane.
 */
final class WaitingRequests {
    /** The release of a lock takes at most this many earlier requests of its connection with it. */
    private static final int MAX_BEFORE_RELEASE = 16;

    /** Overdue connections may run ahead of a rate limit by the time of this many scans. */
    private static final int DEBT_SCANS = 20;

    /** A shorter wait explains no slow request, and a busy server has very many of them. */
    private static final long NOTABLE_WAIT_NANOS = 20_000_000L;

    private final FlowSettings settings;
    private final ClientControl clients;
    private final RequestPaths paths;
    private final OperatorLimits limits;
    private final TurnWork work;
    private final WriteWindow writes;
    private final OverloadControl overload;
    private final Throttling refusals;
    private final WaitingSessions sessions;
    private final LaneQueues queues = new LaneQueues();
    private final StepQueues steps;
    private final LimitQueues limited = new LimitQueues(this::prepare);

    /** Connections with waiting requests, and all that were heard while there are limits or an overload step. */
    private final LongMap<HeldClient> held = new LongMap<>();

    private final FlowTable flows;
    private long now;
    private boolean wasBusy;
    private int waitingClients;
    private int waitingRequests;
    private long delayed;
    private long closed;

    WaitingRequests(
            FlowSettings settings,
            ClientControl clients,
            OperatorLimits limits,
            TurnWork work,
            WriteWindow writes,
            OverloadControl overload,
            ClientPort port,
            long now) {
        this.settings = settings;
        this.clients = clients;
        this.paths = new RequestPaths(clients.tree(), clients.watches());
        this.limits = limits;
        this.work = work;
        this.writes = writes;
        this.overload = overload;
        this.refusals = new Throttling(clients, work, overload);
        this.sessions = new WaitingSessions(settings, clients, port, new QueueActions(), now);
        this.steps = new StepQueues(settings, overload, work, queues, now);
        this.flows = new FlowTable(limits::weight);
        this.now = now;
    }

    void advance(long newNow) {
        now = newNow;
    }

    void onLimitsChanged() {
        flows.onLimitsChanged();
        limited.onLimitsChanged();
    }

    /** Returns true if all requests must be examined, also while none waits. */
    boolean isWatchful() {
        return !limits.isEmpty() || overload.step() != OverloadStep.NORMAL;
    }

    /** Returns the entry of a connection, or null. */
    @Nullable
    HeldClient find(long id) {
        return held.find(id);
    }

    /** Creates the entry of a connection. */
    HeldClient add(ClientView view) {
        HeldClient client = new HeldClient(view.id(), view, flows.join(view.principal()));
        held.put(client.id, client);
        return client;
    }

    void onGone(long id) {
        HeldClient client = held.find(id);
        if (client != null) {
            forget(client);
        }
    }

    /** Runs a request. */
    void pass(ClientView view, Bytes frame, boolean isLate) {
        if (isLate) {
            clients.onLateRequest(view.id(), frame);
        } else {
            limits.pass(view, frame);
        }
    }

    /** Takes a request. Returns true if it had to enter a queue. */
    boolean take(HeldClient client, Bytes frame, boolean isLate) {
        client.heardNanos = now;
        boolean hasSession = client.view.session() != 0;
        boolean isPing = RequestCost.type(frame) == OpCode.PING;
        boolean isKept = false;
        if (hasSession && !client.isEmpty() && isPing) {
            client.pings++;
            clients.onWaitingPing(client.id);
        }
        if (client.isEmpty() && !followsLogin(client)) {
            return false;
        } else if ((hasSession || isPing) && client.isEmpty() && !isLate && passesAtOnce(client, frame)) {
            work.add(RequestCost.of(frame));
            pass(client.view, frame, false);
            work.addReplies(clients.takeLongReplyBytes());
        } else {
            keep(client, frame, isLate);
            isKept = true;
        }
        resume(client);
        return isKept;
    }

    /** Applies the flow and the limits of a new login. Returns false if it has closed the connection. */
    private boolean followsLogin(HeldClient client) {
        flows.update(client);
        boolean isAllowed = !client.view.isGone() && limits.followLogin(client.view);
        if (!isAllowed) {
            close(client);
        }
        return isAllowed;
    }

    private void close(HeldClient client) {
        forget(client);
        clients.close(client.id, CloseReason.OVERLOADED);
    }

    /** Returns true if only the limits had to be checked, and they allow a request. It then needs no queue. */
    private boolean passesAtOnce(HeldClient client, Bytes frame) {
        if (RequestPaths.isVital(RequestCost.type(frame))) {
            return true;
        }
        boolean isBlocked = !writes.hasRoom() && OpCode.isWrite(RequestCost.type(frame));
        if (limits.isEmpty()
                || isBlocked
                || !queues.isEmpty()
                || !work.hasRoom()
                || overload.step() != OverloadStep.NORMAL) {
            return false;
        }
        boolean passes = limits.isPrivileged(client.view)
                || paths.isVital(client.view, frame)
                || limits.count(client, frame) == null;
        client.isCounted &= !passes;
        return passes;
    }

    /** Adds a request to those that wait. */
    private void keep(HeldClient client, Bytes frame, boolean isLate) {
        boolean isNext = client.isEmpty();
        client.add(new HeldRequest(frame, now, isLate));
        waitingRequests++;
        client.isBurst |= wasBusy && work.isBurst(client.size());
        if (isNext) {
            waitingClients += client.isWaiting ? 0 : 1;
            client.isWaiting = true;
            client.servedNanos = now;
            if (client.view.session() == 0) {
                limited.awaitSession(client);
            } else {
                prepare(client);
            }
        } else if (client.size() <= MAX_BEFORE_RELEASE + 1 && paths.isRelease(client.view, frame)) {
            // The release must not overtake the earlier requests, so they inherit its priority.
            client.urgent = client.size();
            if (client.lane != Lane.VITAL && steps.remove(client)) {
                client.lane = Lane.VITAL;
                queues.add(client, now);
            }
        }
        if (client.isWaiting && !client.isStopped && client.bytes() >= settings.heldBytes()) {
            client.isStopped = true;
            clients.hold(client.id, true);
        }
    }

    private void resume(HeldClient client) {
        if (client.isPaused) {
            client.isPaused = false;
            prepare(client);
        }
    }

    /** Puts a connection into the queue for its first request: that of a lane, or that of a limit. */
    private void prepare(HeldClient client) {
        if (passesLimits(client)) {
            steps.add(client, now);
        }
    }

    /** Finds the lane of the first request. Returns false if there is no request, or if a limit delays or refuses it. */
    private boolean passesLimits(HeldClient client) {
        HeldRequest first = client.first();
        if (first == null || !followsLogin(client)) {
            return false;
        }
        paths.classify(client, first.frame(), limits.isPrivileged(client.view));
        if (client.lane != Lane.VITAL && !first.isLate() && !limits.isEmpty()) {
            RateBudget full = limits.count(client, first.frame());
            if (full != null) {
                exceed(client, full);
                return false;
            }
        }
        client.lane = client.urgent > 0 ? Lane.VITAL : client.lane;
        return true;
    }

    private void exceed(HeldClient client, RateBudget full) {
        limits.onExceeded(full);
        RateLimit.Refusal refusal = full.limit.refusal();
        switch (refusal) {
            case WAIT -> limited.add(client, full);
            case CODE -> {
                // The client has sent the later requests because it expected that this one succeeds.
                while (!client.isEmpty() && !restoresWatches(client.first())) {
                    waitingRequests--;
                    refusals.refuse(client, client.remove(), full.readyNanos() - now);
                }
                if (client.isEmpty()) {
                    settle(client);
                } else {
                    limited.add(client, full);
                }
            }
            case CLOSE -> {
                closed++;
                close(client);
            }
        }
    }

    private static boolean restoresWatches(@Nullable HeldRequest request) {
        return request != null && OpCode.restoresWatches(RequestCost.type(request.frame()));
    }

    /** Checks the connections again whose limit allows a request now. */
    void releaseLimited() {
        limited.release(now);
    }

    /** Runs requests while the turn has room. */
    void run() {
        steps.release(now);
        serveOverdue();
        while (work.hasRoom()) {
            HeldClient next = queues.poll(writes.openLanes());
            if (next == null) {
                break;
            }
            serve(next);
        }
        wasBusy = queues.hasAny(writes.openLanes()) || sessions.hasOverdue();
    }

    /** Overdue connections get half of a turn at most, so that very many of them cannot starve the others. */
    private void serveOverdue() {
        int units = 0;
        while (2L * units < work.limit()) {
            HeldClient client = sessions.pollOverdue(now);
            if (client == null) {
                return;
            }
            if (!steps.isForcedToWait(client)
                    && writes.hasMemoryFor(client.lane)
                    && (steps.remove(client) || borrows(client))) {
                units += client.units;
                if (client.lane != Lane.VITAL) {
                    queues.charge(client.lane, client.flow, client.units);
                }
                if (serveFirst(client)) {
                    steps.add(client, now);
                }
            }
        }
    }

    /** Takes a connection out of the queue of a rate limit, unless one of its limits has too much debt. */
    private boolean borrows(HeldClient client) {
        HeldRequest first = client.first();
        if (first == null
                || !client.hasWaited
                || !limits.borrow(client, first.frame(), DEBT_SCANS * settings.scanNanos())) {
            return false;
        }
        limited.remove(client);
        return true;
    }

    /** Ends a turn in which no request has entered a queue. */
    void skipTurn() {
        wasBusy = false;
    }

    /** Returns true if the last turn had no room for all requests that could run. */
    boolean wasBusy() {
        return wasBusy;
    }

    /** Gives a connection its turn. Several reads of a burst run together, so that one write to the socket has all their answers. */
    private void serve(HeldClient client) {
        boolean isRun = client.isBurst && client.lane == Lane.READ;
        boolean hasNext = serveFirst(client);
        int units = 0;
        while (isRun && hasNext && client.lane == Lane.READ && work.hasRoom()) {
            units += client.units;
            hasNext = serveFirst(client);
        }
        if (units > 0) {
            queues.charge(Lane.READ, client.flow, units);
        }
        if (hasNext) {
            steps.add(client, now);
        }
    }

    /** Runs or refuses the first request. Returns true if the connection has a further request that its limits allow. */
    private boolean serveFirst(HeldClient client) {
        // A request also waits for a limit if one before it does.
        client.limitedRequests = client.hasWaited ? client.size() : client.limitedRequests;
        boolean isRateLimited = client.limitedRequests > 0;
        HeldRequest request = client.remove();
        waitingRequests--;
        if (now - request.arrivedNanos() >= NOTABLE_WAIT_NANOS) {
            clients.onLateStart(client.id, request.frame(), isRateLimited);
        }
        if (client.view.isGone()) {
            forget(client);
            return false;
        }
        if (Throttling.isStale(client, request, queues.of(client.lane), now) && !restoresWatches(request)) {
            // The requests that wait now need about as long as this one has waited.
            refusals.refuse(client, request, now - request.arrivedNanos());
        } else {
            delayed += work.isEarlier(request.arrivedNanos()) ? 1 : 0;
            work.add(client.units);
            if (client.isBurst && client.lane == Lane.READ) {
                work.onBurst(client.units);
            }
            client.recentUnits += client.units;
            pass(client.view, request.frame(), request.isLate());
        }
        client.servedNanos = now;
        if (client.isStopped && client.bytes() * 2 <= settings.heldBytes()) {
            client.isStopped = false;
            clients.hold(client.id, false);
        }
        if (client.isEmpty()) {
            settle(client);
        }
        return passesLimits(client);
    }

    private void stopWaiting(HeldClient client) {
        waitingClients -= client.isWaiting ? 1 : 0;
        client.isWaiting = false;
        client.isBurst = false;
        client.isPaused = false;
    }

    /** All requests of a connection have run. */
    private void settle(HeldClient client) {
        stopWaiting(client);
        if (client.isStopped) {
            client.isStopped = false;
            clients.hold(client.id, false);
        }
        if (!isWatchful() || client.view.isGone()) {
            drop(client);
        }
    }

    private void drop(HeldClient client) {
        held.remove(client.id);
        flows.leave(client.flow, waitingClients > 0);
    }

    /** Drops the waiting requests of a connection that is closed. */
    private void forget(HeldClient client) {
        if (held.find(client.id) != client) {
            return;
        }
        if (client.isWaiting) {
            steps.remove(client);
            limited.remove(client);
        }
        waitingRequests -= client.size();
        stopWaiting(client);
        drop(client);
    }

    /** Finds the connections that cause the load. */
    void markHeavy(long passedNanos) {
        flows.markHeavy(held, passedNanos, work.limit());
    }

    /** Forgets the recent work of all connections. */
    void forgetWork() {
        held.forEach(client -> client.recentUnits = 0);
    }

    /** Checks all delayed connections again, because the step or the heavy connections have changed. */
    void review() {
        steps.review(now);
    }

    /** Keeps the sessions of the clients that wait. */
    void onScan() {
        if (waitingClients > 0) {
            sessions.scan(held, now);
        }
        sessions.onPendingWrites(writes.pendingNanos(now), now);
        flows.removeIdle();
    }

    /** Returns the earliest time at which a limit or the overload step allows a waiting request. */
    long deadline() {
        return Math.min(limited.deadline(now), steps.deadline());
    }

    /** Returns the number of connections with waiting requests. */
    int connections() {
        return waitingClients;
    }

    int requests() {
        return waitingRequests;
    }

    /** Returns the number of requests that ran in a later turn than that of their arrival. */
    long delayed() {
        return delayed;
    }

    long refused() {
        return refusals.count();
    }

    long closed() {
        return closed;
    }

    private final class QueueActions implements WaitingSessions.Actions {
        @Override
        public void pause(HeldClient client) {
            steps.remove(client);
            limited.remove(client);
            client.isPaused = true;
        }

        @Override
        public void resume(HeldClient client) {
            WaitingRequests.this.resume(client);
        }

        @Override
        public void giveUp(HeldClient client) {
            closed++;
            close(client);
        }
    }
}
