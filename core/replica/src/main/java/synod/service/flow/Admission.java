package synod.service.flow;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.replica.log.CallLimits;
import synod.replica.log.ClientSide;
import synod.replica.log.OrderedLog;
import synod.replica.log.ServingMode;
import synod.replica.wire.peer.PeerMessage;
import synod.service.flow.load.EventPace;
import synod.service.flow.load.FlowSettings;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;
import synod.service.flow.load.RequestCost;
import synod.service.flow.load.ServerLoad;
import synod.service.flow.load.TurnWork;
import synod.service.flow.load.WritePace;
import synod.service.flow.load.WriteWindow;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.clients.ClientControl;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.tree.Identity;

/**
 * Decides when the requests of ZooKeeper's clients run. It passes a request on at once unless the present turn of the event loop
 * has enough work, the log has enough writes, a limit is reached, or the server is overloaded.
 */
public final class Admission implements ClientSide {
    private final FlowSettings settings;
    private final ZooKeeperClients clients;
    private final ClientControl control;
    private final OrderedLog log;
    private final OperatorLimits limits;
    private final TurnWork work;
    private final EventPace events;
    private final WritePace pace;
    private final WriteWindow writes;
    private final OverloadControl overload;
    private final ConnectQueue connects;
    private final WaitingRequests waiting;

    /** Connections that have not sent their first frame yet. */
    private final LongMap<Boolean> greeting = new LongMap<>();

    private long now;
    private boolean isTurnOpen;
    private boolean isServing;

    /** True if requests need not be examined, because none waits and there are no limits. */
    private boolean isDirect = true;

    private long scannedNanos;

    /** Creates an admission without waiting requests. */
    public Admission(FlowSettings settings, ZooKeeperClients clients, FlowHost host, long now) {
        this.settings = settings;
        this.clients = clients;
        this.control = clients.control();
        this.log = host.log();
        this.now = now;
        this.scannedNanos = now;
        this.limits = new OperatorLimits(control, host, now);
        this.work = new TurnWork(settings);
        this.events = new EventPace(settings, work);
        this.pace = new WritePace(log.snapshotRoomBytes());
        this.writes = new WriteWindow(settings, host.outgoing(), pace, now);
        ServerLoad load = new ServerLoad(log, host.applier(), work, writes, now);
        this.overload = new OverloadControl(log, host.port(), load, now);
        this.connects =
                new ConnectQueue(settings, control, limits, overload, (id, frame) -> sort(id, frame, false), now);
        this.waiting = new WaitingRequests(settings, control, limits, work, writes, overload, host.port(), now);
        control.limitEvents(events.take(now));
        onLimitsChanged();
    }

    @Override
    public void onApplied(long waiter) {
        if (control.takeLimitsChanged()) {
            onLimitsChanged();
        }
    }

    private void onLimitsChanged() {
        if (settings.isOn()) {
            limits.load();
            waiting.onLimitsChanged();
            isDirect &= limits.isEmpty();
        }
    }

    /** Applies the limits for single clients to the clients of another service. */
    public void cover(CallLimits.Limited service) {
        limits.cover(service);
    }

    @Override
    public void advance(long newNow, long wallMillis) {
        now = newNow;
        limits.advance(newNow);
        waiting.advance(newNow);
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
        waiting.onGone(connection);
        limits.onGone(connection);
        clients.onGone(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        if (isDirect && work.hasRoom() && writes.hasRoom() && !control.hasUnattached()) {
            work.add(RequestCost.of(request));
            clients.onRequest(connection, request);
            work.addReplies(control.takeLongReplyBytes());
        } else {
            sort(connection, request, false);
        }
    }

    /** A client has sent a request that waited too long before it came here: an operation is refused in order. */
    public void onLateRequest(long connection, Bytes request) {
        sort(connection, request, true);
    }

    /** Decides if a request runs now, or where it waits. */
    private void sort(long id, Bytes frame, boolean isLate) {
        HeldClient client = waiting.find(id);
        if (client == null) {
            ClientView view = connects.keep(id, frame) ? null : control.client(id);
            if (view == null) {
                return;
            }
            if (greeting.remove(id) != null) {
                connects.take(view, frame, now);
                return;
            }
            boolean isUnanswered = view.timeoutMillis() == 0;
            boolean isUnlimited = isUnanswered || RequestPaths.isVital(RequestCost.type(frame));
            if (!settings.isOn() || (isUnlimited && limits.isEmpty())) {
                waiting.pass(view, frame, isLate);
                return;
            }
            client = waiting.add(view);
        }
        if (waiting.take(client, frame, isLate)) {
            isDirect = false;
        }
    }

    /** Passes on waiting requests while the turn has room. Called once in each turn, before writes go to the log. */
    public void release() {
        pace.follow(now, log.leader());
        if (isDirect) {
            waiting.skipTurn();
            return;
        }
        waiting.releaseLimited();
        connects.release(now);
        waiting.run();
        isDirect = waiting.connections() == 0 && connects.isEmpty() && greeting.isEmpty() && !waiting.isWatchful();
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
    public void onTick(boolean isFollowed) {
        clients.onTick(isFollowed);
        if (settings.isOn() && now - scannedNanos >= settings.scanNanos()) {
            boolean isChanged = overload.measure(now, isServing);
            if (overload.step() != OverloadStep.NORMAL) {
                waiting.markHeavy(now - scannedNanos);
            }
            if (isChanged) {
                onStepChanged();
            }
            scannedNanos = now;
            waiting.review();
            limits.onTick();
            connects.onTick(now);
            waiting.onScan();
        }
    }

    private void onStepChanged() {
        control.stretchSessions(overload.includes(OverloadStep.STRETCH));
        isDirect &= !waiting.isWatchful();
        if (overload.step() == OverloadStep.STRETCH) {
            // This step delays no request, so there is time to measure anew.
            waiting.forgetWork();
        }
    }

    @Override
    public void endOfBatch() {
        isTurnOpen = false;
        writes.onTurn(now);
        control.limitEvents(events.take(now));
        clients.endOfBatch();
        events.onTurn(now, waiting.wasBusy(), control.hasEvents());
    }

    /** All answers of the last batch are written to the sockets. */
    public void endOfTurn(long newNow) {
        work.end(newNow);
    }

    @Override
    public long deadline() {
        long due = waiting.wasBusy() ? now : clients.deadline();
        due = control.hasEvents() ? Math.min(due, events.deadline(now)) : due;
        due = Math.min(due, waiting.deadline());
        due = waiting.connections() > 0 ? Math.min(due, pace.deadline()) : due;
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
        waiting.review();
    }

    /** A snapshot has taken this time, from its start until it was on disk. */
    public void onSnapshotSaved(long nanos) {
        pace.onSnapshotSaved(nanos);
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
        limits.onMessage(from, message);
    }

    /** Returns the present figures. */
    public AdmissionStats stats() {
        return new AdmissionStats(
                settings.isOn(),
                overload.step(),
                overload.signals(),
                waiting.requests(),
                waiting.connections(),
                connects.size(),
                waiting.delayed(),
                waiting.refused(),
                waiting.closed() + connects.closed(),
                writes.limit(),
                limits.usage());
    }
}
