package synod.replica.admission;

import java.util.EnumSet;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PeerPort;
import synod.replica.log.ServingMode;
import synod.replica.zookeeper.ClientView;
import synod.replica.zookeeper.ZooKeeperClients;
import synod.tree.Identity;
import synod.tree.RateLimit;
import synod.tree.Tree;
import synod.wire.peer.PeerMessage;
import synod.wire.zookeeper.OpCode;

/**
 * Decides when the requests of ZooKeeper's clients run. It passes a request on at once unless the present turn of the event loop
 * has enough work, the log has enough writes, a limit is reached, or the server is overloaded.
 */
public final class Admission implements ClientSide {
    private static final long NOTE_INTERVAL_NANOS = 10_000_000_000L;
    private static final int BULK_PARTS = 7;

    /** The release of a lock takes at most this many earlier requests of its connection with it. */
    private static final int MAX_BEFORE_RELEASE = 16;

    private final FlowSettings settings;
    private final ZooKeeperClients clients;
    private final ClientPort port;
    private final OrderedLog log;
    private final RequestPaths paths;
    private final LimitTable limits;
    private final LimitExchange exchange;
    private final LaneQueues queues = new LaneQueues();
    private final ConnectQueue connects;
    private final TurnWork work;
    private final EventPace events;
    private final WriteWindow writes;
    private final OverloadControl overload;
    private final Throttling refusals;
    private final SignsOfLife signs;
    private final boolean isEverybodySuper;
    /** Connections that have not sent their first frame yet. */
    private final LongMap<Boolean> greeting = new LongMap<>();

    /** Connections with waiting requests, and all that were heard while there are limits. */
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
    private long notedNanos;
    private int waitingClients;
    private int waitingRequests;
    private int bulkUnits;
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
        this.log = log;
        this.isEverybodySuper = isEverybodySuper;
        this.now = now;
        this.scannedNanos = now;
        this.notedNanos = now - NOTE_INTERVAL_NANOS;
        this.paths = new RequestPaths(tree, clients.watches());
        this.limits = new LimitTable(tree);
        this.flows = new FlowTable(limits);
        this.exchange = new LimitExchange(self, log, peers, flows::budgets, now);
        this.connects = new ConnectQueue(settings, clients);
        this.work = new TurnWork(settings);
        this.events = new EventPace(settings, work);
        this.writes = new WriteWindow(settings, outgoing, now);
        this.overload = new OverloadControl(log, port, new ServerLoad(log, applier, work, writes, now), now);
        this.refusals = new Throttling(clients, work, overload);
        this.signs = new SignsOfLife(settings, clients, new QueueActions(), now);
        clients.limitEvents(events.take(now));
        clients.onLimitsChanged(this::onLimitsChanged);
        onLimitsChanged();
    }

    private void onLimitsChanged() {
        flows.loadLimits(servers());
        limited.onLimitsChanged();
        isDirect &= limits.isEmpty() || !settings.isOn();
    }

    @Override
    public void advance(long newNow, long wallMillis) {
        now = newNow;
        clients.advance(newNow, wallMillis);
        if (!isTurnOpen) {
            isTurnOpen = true;
            bulkUnits = 0;
            work.begin(newNow);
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
        clients.onGone(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        if (isDirect && work.hasRoom() && writes.hasRoom()) {
            work.add(RequestCost.of(request));
            clients.onRequest(connection, request);
        } else {
            sort(connection, request, false);
        }
    }

    /** A client has sent a request that waited too long before it came here: an operation is refused in its turn. */
    public void onLateRequest(long connection, Bytes request) {
        sort(connection, request, true);
    }

    private void pass(long connection, Bytes frame, boolean isLate) {
        if (isLate) {
            clients.onLateRequest(connection, frame);
        } else {
            clients.onRequest(connection, frame);
        }
    }

    /** Decides if a request runs now, or where it waits. */
    private void sort(long id, Bytes frame, boolean isLate) {
        HeldClient client = held.find(id);
        if (client == null) {
            if (greeting.remove(id) != null) {
                connects.take(id, frame, now, servers(), takesNewSessions());
                return;
            }
            ClientView view = connects.keep(id, frame) ? null : clients.client(id);
            if (view == null) {
                return;
            }
            boolean isUnlimited = !settings.isOn() || view.session() == 0;
            if (isUnlimited || RequestPaths.isVital(RequestCost.type(frame))) {
                pass(id, frame, isLate);
                return;
            }
            client = new HeldClient(id, view, flows.join(view.principal(), servers()));
            held.put(id, client);
        }
        client.heardNanos = now;
        if (!client.isEmpty() && RequestCost.type(frame) == OpCode.PING) {
            client.pings++;
            clients.answerPing(id);
        } else if (client.isEmpty() && !isLate && passesAtOnce(client, frame)) {
            work.add(RequestCost.of(frame));
            clients.onRequest(id, frame);
        } else {
            keep(client, frame, isLate);
        }
        resume(client);
    }

    /** Returns true if only the limits had to be checked, and they allow a request. It then needs no queue. */
    private boolean passesAtOnce(HeldClient client, Bytes frame) {
        boolean hasRoom = queues.isEmpty() && work.hasRoom() && writes.hasRoom();
        if (limits.isEmpty() || !hasRoom || overload.includes(OverloadStep.THRIFT)) {
            return false;
        }
        flows.update(client, servers());
        boolean passes =
                isPrivileged(client) || paths.isVital(client.view, frame) || limits.count(client, frame, now) == null;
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
            prepare(client);
            return;
        }
        if (client.size() <= MAX_BEFORE_RELEASE + 1 && paths.isRelease(client.view, frame)) {
            // The release must not overtake the earlier requests, so they inherit its priority.
            client.urgent = client.size();
            if (client.lane != Lane.VITAL && queues.remove(client)) {
                client.lane = Lane.VITAL;
                queues.add(client, now);
            }
        }
        if (!client.isStopped && client.bytes() >= settings.heldBytes()) {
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

    private boolean isPrivileged(HeldClient client) {
        return client.view.isSuper() && !isEverybodySuper;
    }

    private int servers() {
        return log.membership().voters().size() + log.membership().observers().size();
    }

    private boolean takesNewSessions() {
        return !overload.includes(OverloadStep.NO_NEW_SESSIONS);
    }

    /** Puts a connection into the queue for its first request: that of a lane, or that of a limit. */
    private void prepare(HeldClient client) {
        if (passesLimits(client)) {
            queues.add(client, now);
        }
    }

    /** Finds the lane of the first request. Returns false if there is no request, or if a limit delays or refuses it. */
    private boolean passesLimits(HeldClient client) {
        HeldRequest first = client.first();
        if (first == null) {
            return false;
        }
        flows.update(client, servers());
        paths.classify(client, first.frame(), isPrivileged(client));
        if (client.lane != Lane.VITAL && !first.isLate() && !limits.isEmpty()) {
            RateBudget full = limits.count(client, first.frame(), now);
            if (full != null) {
                exceed(client, full);
                return false;
            }
        }
        client.lane = client.urgent > 0 ? Lane.VITAL : client.lane;
        return true;
    }

    private void exceed(HeldClient client, RateBudget full) {
        full.exceeded++;
        if (now - notedNanos >= NOTE_INTERVAL_NANOS) {
            notedNanos = now;
            port.note(new AdmissionNote.LimitReached(full.name, full.limit().rate()));
        }
        RateLimit.Refusal refusal = full.limit().refusal();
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
                forget(client);
                clients.close(client.id, CloseReason.OVERLOADED);
            }
        }
    }

    /** Passes on waiting requests while the turn has room. Called once in each turn, before writes go to the log. */
    public void release() {
        if (isDirect) {
            wasBusy = false;
            return;
        }
        limited.release(now);
        connects.release(now, takesNewSessions());
        EnumSet<Lane> open = openLanes();
        while (work.hasRoom()) {
            HeldClient next = queues.poll(open);
            if (next == null) {
                break;
            }
            serve(next);
            if (!writes.hasRoom() || next.lane == Lane.BULK) {
                open = openLanes();
            }
        }
        wasBusy = queues.hasAny(open);
        isDirect = waitingClients == 0
                && connects.isEmpty()
                && greeting.isEmpty()
                && limits.isEmpty()
                && !overload.includes(OverloadStep.THRIFT);
    }

    /** Returns the lanes whose requests may run now. */
    private EnumSet<Lane> openLanes() {
        EnumSet<Lane> open = EnumSet.of(Lane.VITAL, Lane.READ);
        OverloadStep step = overload.step();
        if (writes.hasRoom() && !step.includes(OverloadStep.RELEASE_ONLY)) {
            open.add(Lane.WRITE);
        }
        boolean hasShare = !step.includes(OverloadStep.THRIFT) || bulkUnits < work.limit() / BULK_PARTS;
        if (hasShare && !step.includes(OverloadStep.NO_BULK)) {
            open.add(Lane.BULK);
        }
        return open;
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
            queues.add(client, now);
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
            bulkUnits += client.lane == Lane.BULK ? client.units : 0;
            pass(client.id, request.frame(), request.isLate());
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
        if (limits.isEmpty() || client.view.isGone()) {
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
            queues.remove(client);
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
            scannedNanos = now;
            if (overload.measure(now, isServing)) {
                onStepChanged();
            }
            exchange.onTick(now);
            if (waitingClients > 0) {
                signs.scan(held, now);
            }
            signs.onPendingWrites(writes.pendingNanos(now), now);
            flows.removeIdle(now);
        }
    }

    private void onStepChanged() {
        clients.stretchSessions(overload.includes(OverloadStep.STRETCH));
        isDirect &= !overload.includes(OverloadStep.THRIFT);
    }

    @Override
    public void endOfBatch() {
        isTurnOpen = false;
        writes.onTurn(now);
        clients.limitEvents(events.take(now));
        clients.endOfBatch();
        events.onTurn(now, wasBusy, clients.hasEvents());
    }

    /** All answers of the last batch are written to the sockets. */
    public void endOfTurn(long newNow) {
        work.end(newNow);
    }

    @Override
    public long deadline() {
        long due = wasBusy ? now : clients.deadline();
        due = clients.hasEvents() ? Math.min(due, events.deadline(now)) : due;
        due = Math.min(due, limited.deadline());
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
    }

    /** Returns true if snapshots should wait, because the server is overloaded. */
    public boolean delaysSnapshots() {
        return overload.delaysSnapshots(now);
    }

    /** Returns the overload step. */
    public OverloadStep step() {
        return overload.step();
    }

    /** A server has sent its requests for limits, or the leader has divided the rates. */
    public void onLimits(NodeId from, PeerMessage.Limits message) {
        exchange.onMessage(from, message, now);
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
                flows.usage());
    }

    private final class QueueActions implements SignsOfLife.Actions {
        @Override
        public void pause(HeldClient client) {
            queues.remove(client);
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
            forget(client);
            clients.close(client.id, CloseReason.OVERLOADED);
        }
    }
}
