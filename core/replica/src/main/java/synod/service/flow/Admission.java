package synod.service.flow;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.replica.log.CallLimits;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PeerPort;
import synod.replica.log.ServingMode;
import synod.replica.wire.peer.PeerMessage;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.ZooKeeperClients;
import synod.service.zookeeper.tree.RateLimit;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/**
 * Decides when the requests of ZooKeeper's clients run. It passes a request on at once unless the present turn of the event loop
 * has enough work, the log has enough writes, a limit is reached, or the server is overloaded.
 */
public final class Admission implements ClientSide, RequestGate {
    /** The release of a lock takes at most this many earlier requests of its connection with it. */
    private static final int MAX_BEFORE_RELEASE = 16;

    private final FlowSettings settings;
    private final ZooKeeperClients clients;
    private final ClientPort port;
    private final RequestPaths paths;
    private final OperatorLimits limits;
    private final LaneQueues queues = new LaneQueues();
    private final StepQueues steps;
    private final ConnectQueue connects;
    private final TurnWork work;
    private final EventPace events;
    private final OrderedLog log;
    private final WritePace pace;
    private final WriteWindow writes;
    private final OverloadControl overload;
    private final Throttling refusals;
    private final SignsOfLife signs;

    /** Connections that have not sent their first frame yet. */
    private final LongMap<Boolean> greeting = new LongMap<>();

    /** Connections with waiting requests, and all that were heard while there are limits or an overload step. */
    private final LongMap<HeldClient> held = new LongMap<>();

    private final FlowTable flows;
    private final LimitQueues limited = new LimitQueues(this::prepare);

    private long now;
    private boolean isTurnOpen;
    private boolean isServing;
    private boolean wasBusy;

    /** True if requests need not be examined, because none waits and there are no limits. */
    private boolean isDirect = true;

    private long scannedNanos;
    private int waitingClients;
    private int waitingRequests;
    private long delayed;
    private long closed;

    /**
     * Creates an admission without waiting requests.
     *
     * @param isEverybodySuper true if the server gives all rights to everybody, so that they are no reason for a preference
     */
    public Admission(
            NodeId self,
            FlowSettings settings,
            ZooKeeperClients clients,
            Tree tree,
            OutgoingBatches outgoing,
            OrderedLog log,
            LogApplier applier,
            ClientPort port,
            PeerPort peers,
            boolean isEverybodySuper,
            long now) {
        this.settings = settings;
        this.clients = clients;
        this.port = port;
        this.now = now;
        this.scannedNanos = now;
        this.paths = new RequestPaths(tree, clients.watches());
        this.limits = new OperatorLimits(self, clients, tree, log, port, peers, isEverybodySuper, now);
        this.flows = new FlowTable(limits::weight);
        this.work = new TurnWork(settings);
        this.events = new EventPace(settings, work);
        this.log = log;
        this.pace = new WritePace(log.snapshotRoomBytes());
        this.writes = new WriteWindow(settings, outgoing, pace, now);
        this.overload = new OverloadControl(log, port, new ServerLoad(log, applier, work, writes, now), now);
        this.steps = new StepQueues(settings, overload, work, queues, now);
        this.connects =
                new ConnectQueue(settings, clients, limits, overload, (id, frame) -> sort(id, frame, false), now);
        this.refusals = new Throttling(clients, work, overload);
        this.signs = new SignsOfLife(settings, clients, new QueueActions(), now);
        clients.limitEvents(events.take(now));
        clients.onLimitsChanged(this::onLimitsChanged);
        onLimitsChanged();
    }

    private void onLimitsChanged() {
        if (settings.isOn()) {
            limits.load();
            flows.onLimitsChanged();
            limited.onLimitsChanged();
            isDirect &= limits.isEmpty();
        }
    }

    @Override
    public ClientSide front() {
        return this;
    }

    @Override
    public void cover(CallLimits.Limited service) {
        limits.cover(service);
    }

    /** Returns true if all requests must be examined, also while none waits. */
    private boolean isWatchful() {
        return !limits.isEmpty() || overload.step() != OverloadStep.NORMAL;
    }

    @Override
    public void advance(long newNow, long wallMillis) {
        now = newNow;
        limits.advance(newNow);
        clients.advance(newNow, wallMillis);
        if (!isTurnOpen) {
            isTurnOpen = true;
            work.begin(newNow);
            pace.update(newNow, log.deliveredBytes(), settings.isOn() && log.needsSnapshot());
        }
    }

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        clients.onConnected(connection, address, proved);
        if (settings.isOn()) {
            greeting.put(connection, Boolean.TRUE);
            isDirect = false;
        }
    }

    @Override
    public void onGone(long connection) {
        greeting.remove(connection);
        connects.onGone(connection);
        HeldClient client = held.find(connection);
        if (client != null) {
            forget(client);
        }
        limits.onGone(connection);
        clients.onGone(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        if (isDirect && work.hasRoom() && writes.hasRoom()) {
            work.add(RequestCost.of(request));
            clients.onRequest(connection, request);
            work.addReplies(clients.takeLongReplyBytes());
        } else {
            sort(connection, request, false);
        }
    }

    @Override
    public void onLateRequest(long connection, Bytes request) {
        sort(connection, request, true);
    }

    private void pass(ClientView view, Bytes frame, boolean isLate) {
        if (isLate) {
            clients.onLateRequest(view.id(), frame);
        } else {
            limits.pass(view, frame);
        }
    }

    /** Decides if a request runs now, or where it waits. */
    private void sort(long id, Bytes frame, boolean isLate) {
        HeldClient client = held.find(id);
        if (client == null) {
            ClientView view = connects.keep(id, frame) ? null : clients.client(id);
            if (view == null) {
                return;
            }
            if (greeting.remove(id) != null) {
                connects.take(view, frame, now);
                return;
            }
            boolean isUnlimited = view.session() == 0 || RequestPaths.isVital(RequestCost.type(frame));
            if (!settings.isOn() || (isUnlimited && limits.isEmpty())) {
                pass(view, frame, isLate);
                return;
            }
            client = new HeldClient(id, view, flows.join(view.principal()));
            held.put(id, client);
        }
        client.heardNanos = now;
        boolean hasSession = client.view.session() != 0;
        if (hasSession && !client.isEmpty() && RequestCost.type(frame) == OpCode.PING) {
            client.pings++;
            clients.answerPing(id);
        } else if (client.isEmpty() && !followsLogin(client)) {
            return;
        } else if (hasSession && client.isEmpty() && !isLate && passesAtOnce(client, frame)) {
            work.add(RequestCost.of(frame));
            pass(client.view, frame, false);
            work.addReplies(clients.takeLongReplyBytes());
        } else {
            keep(client, frame, isLate);
        }
        resume(client);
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
        isDirect = false;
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
                while (!client.isEmpty()) {
                    waitingRequests--;
                    refusals.refuse(client, client.remove(), full.readyNanos() - now);
                }
                settle(client);
            }
            case CLOSE -> {
                closed++;
                close(client);
            }
        }
    }

    @Override
    public void release() {
        pace.follow(now, log.leader());
        if (isDirect) {
            wasBusy = false;
            return;
        }
        limited.release(now);
        connects.release(now);
        steps.release(now);
        while (work.hasRoom()) {
            HeldClient next = queues.poll(writes.openLanes());
            if (next == null) {
                break;
            }
            serve(next);
        }
        wasBusy = queues.hasAny(writes.openLanes());
        isDirect = waitingClients == 0 && connects.isEmpty() && greeting.isEmpty() && !isWatchful();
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
        HeldRequest request = client.remove();
        waitingRequests--;
        if (client.view.isGone()) {
            forget(client);
            return false;
        }
        if (Throttling.isStale(client, request, queues.of(client.lane), now)) {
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

    @Override
    public void onReadable(long waiter) {
        clients.onReadable(waiter);
    }

    @Override
    public void onServing(ServingMode mode) {
        isServing = mode == ServingMode.ALL;
        clients.onServing(mode);
    }

    @Override
    public void onLeading(boolean isLeading) {
        clients.onLeading(isLeading);
    }

    @Override
    public void onTick(boolean isLeaseValid) {
        clients.onTick(isLeaseValid);
        if (settings.isOn() && now - scannedNanos >= settings.scanNanos()) {
            boolean isChanged = overload.measure(now, isServing);
            if (overload.step() != OverloadStep.NORMAL) {
                flows.markHeavy(held, now - scannedNanos, work.limit());
            }
            if (isChanged) {
                onStepChanged();
            }
            scannedNanos = now;
            steps.review(now);
            limits.onTick();
            connects.onTick(now);
            if (waitingClients > 0) {
                signs.scan(held, now);
            }
            signs.onPendingWrites(writes.pendingNanos(now), now);
            flows.removeIdle();
        }
    }

    private void onStepChanged() {
        clients.stretchSessions(overload.includes(OverloadStep.STRETCH));
        isDirect &= !isWatchful();
        if (overload.step() == OverloadStep.STRETCH) {
            // This step delays no request, so there is time to measure anew.
            held.forEach(client -> client.recentUnits = 0);
        }
    }

    @Override
    public void endOfBatch() {
        isTurnOpen = false;
        writes.onTurn(now);
        clients.limitEvents(events.take(now));
        clients.endOfBatch();
        events.onTurn(now, wasBusy, clients.hasEvents());
    }

    @Override
    public void endOfTurn(long newNow) {
        work.end(newNow);
    }

    @Override
    public long deadline() {
        long due = wasBusy ? now : clients.deadline();
        due = clients.hasEvents() ? Math.min(due, events.deadline(now)) : due;
        due = Math.min(due, Math.min(limited.deadline(now), steps.deadline()));
        due = waitingClients > 0 ? Math.min(due, pace.deadline()) : due;
        boolean isQuiet = isDirect && overload.step() == OverloadStep.NORMAL;
        return isQuiet ? due : Math.min(due, scannedNanos + settings.scanNanos());
    }

    /** Sets a part of the load that only the host of the replica can measure; 1 is the limit, and NaN is unknown. */
    public void onHostLoad(LoadSignal signal, double value) {
        overload.onHost(signal, value);
    }

    /**
     * Keeps the overload step within a range, for an operator.
     *
     * @param nanos the time after which the load alone decides again
     */
    public void forceSteps(OverloadStep lowest, OverloadStep highest, long nanos) {
        overload.force(lowest, highest, now + nanos);
        onStepChanged();
        steps.review(now);
    }

    @Override
    public boolean delaysSnapshots() {
        return overload.delaysSnapshots(now);
    }

    /** Returns the overload step. */
    public OverloadStep step() {
        return overload.step();
    }

    @Override
    public void onLimits(NodeId from, PeerMessage.Limits message) {
        limits.onMessage(from, message);
    }

    /** Returns the present figures. */
    public AdmissionStats stats() {
        return new AdmissionStats(
                settings.isOn(),
                overload.step(),
                overload.signals(),
                waitingRequests,
                waitingClients,
                connects.size(),
                delayed,
                refusals.count(),
                closed + connects.closed(),
                writes.limit(),
                limits.usage());
    }

    private final class QueueActions implements SignsOfLife.Actions {
        @Override
        public void pause(HeldClient client) {
            steps.remove(client);
            limited.remove(client);
            client.isPaused = true;
        }

        @Override
        public void resume(HeldClient client) {
            Admission.this.resume(client);
        }

        @Override
        public void giveUp(HeldClient client) {
            closed++;
            port.note(new AdmissionNote.ClientClosed(
                    client.view.session(), LimitTable.name(client.flow.principal), client.size()));
            close(client);
        }
    }
}
