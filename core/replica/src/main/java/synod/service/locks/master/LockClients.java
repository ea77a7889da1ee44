package synod.service.locks.master;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LongMap;
import synod.kernel.MalformedBytesException;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.replica.log.ServingMode;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockObserver;
import synod.service.locks.state.LockRights;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.service.locks.state.SigningKey;
import synod.tree.Identity;

/**
 * The clients of the lock service on one server. Only the master serves them. {@link LockRequest} and {@link LockReply} have the
 * layout of the messages.
 *
 * <p>The service costs nothing while it has no sessions: the leader then becomes the master with the first request.
 */
final class LockClients implements ClientSide, LockObserver {
    private static final int MAX_EARLY = 10_000;

    /** A request that has arrived while this server becomes the master. */
    private record EarlyRequest(ProvedIdentities client, long connection, long call, Bytes bytes) {}

    private record Client(long connection, ProvedIdentities proved) {}

    private final LockTable table;
    private final CommandLog log;
    private final ClientPort port;
    private final long maxBytes;
    private final List<Bytes> requiredSchemes;
    private final boolean isAudited;
    private final LockAnswers answers;
    private final LockReads reads;
    final LimitedCalls limited;
    private final LongMap<Client> clients = new LongMap<>();
    private final Succession succession;
    private final CellClock clock = new CellClock();
    private final Duties duties = new Duties();
    private final LongMap<LockCall> calls = new LongMap<>();
    private final List<EarlyRequest> early = new ArrayList<>();
    private @Nullable LockMaster master;
    private long now;
    private long lastCall;
    private long expiredSessions;
    private boolean isLeading;
    private boolean isHeld;

    /** Waits for the state that contains everything up to this server's leadership; 0 if nothing waits. */
    private long takeover;

    LockClients(
            LockTable table,
            CommandLog log,
            ClientPort port,
            long maxBytes,
            List<Bytes> requiredSchemes,
            boolean isAudited,
            LongSupplier ensemble) {
        this.isAudited = isAudited;
        this.requiredSchemes = requiredSchemes;
        this.maxBytes = maxBytes;
        this.table = table;
        this.log = log;
        this.port = port;
        this.answers = new LockAnswers(port);
        this.reads = new LockReads(table, answers);
        this.limited = new LimitedCalls(table, answers, () -> master);
        this.succession = new Succession(table.handover(), ensemble);
        table.observe(this);
    }

    LockTable table() {
        return table;
    }

    MasterFigures figures() {
        LockMaster current = master;
        int waitingChanges = current == null
                ? 0
                : (int) current.held().stream()
                        .filter(call -> !call.isSubmitted)
                        .count();
        return new MasterFigures(
                current == null ? 0 : current.failOver.silentSessions(),
                waitingChanges,
                answers.grants(),
                expiredSessions,
                answers.replies());
    }

    @Override
    public void advance(long newNow, long wallMillis) {
        now = newNow;
    }

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        clients.put(connection, new Client(connection, ProvedIdentities.of(proved)));
    }

    @Override
    public void onGone(long connection) {
        clients.remove(connection);
    }

    @Override
    public void onRequest(long connection, Bytes request) {
        Client client = clients.find(connection);
        if (client != null && isHeld) {
            close(connection, CloseReason.NOT_SERVING);
        } else if (client != null) {
            onRequest(client.proved(), connection, request);
        }
    }

    private void onRequest(ProvedIdentities client, long connection, Bytes request) {
        try {
            ByteReader in = new ByteReader(request);
            LockOperation operation = LockOperation.of(in.readByte());
            long call = in.readLong();
            if (operation == null) {
                close(connection, CloseReason.UNKNOWN_OPERATION);
                return;
            }
            if (master == null) {
                onRequestWithoutMaster(new EarlyRequest(client, connection, call, request));
            } else {
                serve(operation, master, client, connection, call, in);
            }
        } catch (MalformedBytesException e) {
            close(connection, CloseReason.MALFORMED);
        }
    }

    private void close(long connection, CloseReason reason) {
        clients.remove(connection);
        port.close(connection, reason);
    }

    private void onRequestWithoutMaster(EarlyRequest request) {
        if (!isLeading) {
            answers.send(request.connection(), request.call(), LockStatus.NOT_MASTER, 0);
        } else if (early.size() >= MAX_EARLY) {
            answers.send(request.connection(), request.call(), LockStatus.TAKING_OVER, 0);
        } else {
            early.add(request);
            if (takeover == 0) {
                takeOver();
            }
        }
    }

    private void serve(
            LockOperation operation,
            LockMaster current,
            ProvedIdentities client,
            long connection,
            long call,
            ByteReader in)
            throws MalformedBytesException {
        long id = in.readLong();
        long key = in.readLong();
        long epoch = in.readLong();
        if (succession.isForeign()) {
            answers.send(connection, call, LockStatus.TAKING_OVER, 0);
            return;
        }
        if (operation == LockOperation.OPEN_SESSION) {
            if (!client.isSuper() && !limited.admitsSession(client.principals(), in.remaining(), connection, call)) {
                return;
            }
            int lease = in.readInt();
            Bytes label = in.readSized().compact();
            if (in.remaining() > 0 && table.cell().keys().isEmpty()) {
                submit(new LockCall(0, 0, null), new LockCommand.AddKey(0, SigningKey.read(in)));
            }
            submit(
                    new LockCall(connection, call, null),
                    new LockCommand.OpenSession(key, client.isSuper(), client.principals(), label, lease));
            return;
        }
        LockSession session = table.session(id);
        SessionLease lease = current.lease(id);
        if (epoch > current.epoch()) {
            // The client knows a successor, which may have sessions that this server does not know.
            answers.send(connection, call, LockStatus.NOT_MASTER, 0);
        } else if (session == null || session.key() != key || lease == null) {
            answers.send(connection, call, LockStatus.NO_SESSION, 0);
        } else if (!LockRights.hasLogin(session, requiredSchemes)) {
            // The session began before the servers required a login. It ends with its lease.
            answers.send(connection, call, LockStatus.NO_SESSION, 0);
        } else if (session.isRevoked()) {
            // The client can stop now. Its locks stay until the end of its lease, because this answer can be lost.
            answers.send(connection, call, LockStatus.NO_SESSION, 0);
        } else if (epoch != current.epoch()) {
            answers.send(connection, call, LockStatus.OTHER_LEADERSHIP, 0);
        } else if (operation != LockOperation.KEEP_ALIVE
                && operation != LockOperation.COMMAND
                && !current.failOver.isSettled(id)) {
            answers.send(connection, call, LockStatus.TAKING_OVER, 0);
        } else if ((operation == LockOperation.READ || operation == LockOperation.LIST)
                && table.handover().isReplaced()) {
            answers.send(connection, call, LockStatus.READ_ONLY, 0);
        } else if (limited.admits(operation, session, lease, in, connection, call)) {
            serve(operation, new LockCaller(current, lease, connection, call, now), in);
        }
    }

    private void serve(LockOperation operation, LockCaller caller, ByteReader in) throws MalformedBytesException {
        SessionLease lease = caller.lease();
        switch (operation) {
            case OPEN_SESSION -> throw new IllegalStateException("handled by the caller");
            case KEEP_ALIVE -> {
                if (lease.keepAlive.connection != 0) {
                    answers.send(lease.keepAlive.connection, lease.keepAlive.call, LockStatus.WAITING, 0);
                }
                keepAlive(caller, in);
            }
            case COMMAND -> command(caller, LockCommandCodec.read(in));
            case ACQUIRE -> {
                long limitMillis = in.readLong();
                if (!(LockCommandCodec.read(in) instanceof LockCommand.Acquire acquire)
                        || acquire.session() != lease.session) {
                    answers.send(caller, LockStatus.BAD_ARGUMENT, 0);
                } else if (lease.isClosed(acquire.handle())) {
                    answers.send(caller, LockStatus.NOT_HELD, 0);
                } else if (limitMillis >= 0 && caller.master().failOver.isInDoubt(acquire.instance())) {
                    answers.send(caller, LockStatus.TAKING_OVER, 0);
                } else {
                    submit(LockCall.of(caller).waiting(limitMillis, now), acquire.withWaiting(limitMillis != 0));
                }
            }
            case READ, LIST, KEYS, CHECK, LOCKS, SEQUENCER, USAGE -> read(caller, reads.answer(operation, in));
            case CLOSE_NODE -> {
                lease.endUse(in.readLong());
                caller.master().unused.onUnused();
                answers.send(caller, LockStatus.OK, 0);
            }
        }
    }

    private void command(LockCaller caller, LockCommand command) {
        SessionLease lease = caller.lease();
        FailOver failOver = caller.master().failOver;
        // A client that closes its session sends no further KeepAlive, and so never acknowledges this master.
        boolean isEarly = !failOver.isSettled(lease.session) && !(command instanceof LockCommand.EndSession);
        LockCall call = LockCall.of(caller);
        // A deleted node has no path when the result arrives.
        call.audit = isAudited ? LockAudit.of(table, lease.session, command) : null;
        if (!CommandProperties.isAllowed(command, lease.session)) {
            answers.send(caller, LockStatus.BAD_ARGUMENT, 0);
        } else if (isEarly || failOver.isInDoubt(CommandProperties.decidingLock(command))) {
            answers.send(caller, LockStatus.TAKING_OVER, 0);
        } else if (!LockRights.maySubmit(table, command)) {
            audit(call, LockStatus.NO_PERMISSION);
            answers.send(caller, LockStatus.NO_PERMISSION, 0);
        } else {
            if (command instanceof LockCommand.Release release) {
                lease.closeHandle(release.handle());
            }
            change(caller.master(), call, command);
        }
    }

    private void audit(LockCall call, LockStatus status) {
        if (call.audit != null) {
            port.note(call.audit.ended(status == LockStatus.OK));
        }
    }

    private void keepAlive(LockCaller caller, ByteReader in) throws MalformedBytesException {
        SessionLease lease = caller.lease();
        long acknowledged = in.readLong();
        int nodes = in.readCount(Long.BYTES);
        for (int i = 0; i < nodes; i++) {
            long instance = in.readLong();
            // Later KeepAlives do not count: one that was sent before the client closed a node would open it again.
            if (!lease.knowsMaster && table.node(instance) != null) {
                lease.use(instance, table);
            }
        }
        boolean hasHandles = in.readBoolean();
        int count = in.readCount(2 * Long.BYTES);
        Set<LockRequest.Handle> handles = new LinkedHashSet<>();
        for (int i = 0; i < count; i++) {
            handles.add(new LockRequest.Handle(in.readLong(), in.readLong()));
        }
        boolean knewMaster = lease.knowsMaster;
        lease.keepAlive.isUrgent = in.readBoolean();
        caller.master().onKeepAlive(lease, caller.connection(), caller.call(), acknowledged, now);
        if (hasHandles && lease.knowsMaster && !knewMaster) {
            releaseOthers(caller.master(), lease.session, handles);
        }
    }

    /**
     * Releases the locks that a client does not know of. The previous master may have lost the release after a late request.
     * During an upgrade, it may even have confirmed a release that the log lacks. So the session is served only after these releases.
     */
    private void releaseOthers(LockMaster current, long session, Set<LockRequest.Handle> known) {
        for (LockNode node : table.locked(session)) {
            for (LockHold hold : node.lock().of(session)) {
                if (!known.contains(new LockRequest.Handle(node.instance(), hold.handle()))) {
                    LockCall call = new LockCall(0, 0, null);
                    call.awaitedBy = current.failOver;
                    current.failOver.countRelease(session, 1);
                    submit(call, new LockCommand.Release(session, hold.handle(), node.instance()));
                }
            }
        }
    }

    private void read(LockCaller caller, LockReads.Answer answer) {
        LockCall call = LockCall.of(caller).reading(() -> answerRead(caller, answer));
        LockSession session = table.session(caller.lease().session);
        if (session != null
                && answer instanceof LockReads.CachedAnswer cached
                && !session.mayHaveCached(cached.path(), table.node(cached.path()))) {
            // After this command, the state is as new as after a barrier.
            submit(call, new LockCommand.MarkCached(session.id(), cached.path()));
        } else {
            log.awaitLeasedRead(remember(call));
        }
    }

    /** Submits a command as soon as no cache contains the state that it changes. */
    private void change(LockMaster current, LockCall call, LockCommand command) {
        Bytes path = CommandProperties.changedPath(table, command);
        if (path == null) {
            submit(call, command);
        } else if (!LockTable.isName(path)) {
            // The node might exist when the log reaches the command, and no cache would have been invalidated.
            answers.send(
                    call.connection,
                    call.number,
                    command instanceof LockCommand.Create ? LockStatus.BAD_NAME : LockStatus.NO_NODE,
                    0);
        } else {
            current.failOver.afterCaches(
                    path, () -> call.change = current.caches().begin(path, () -> submit(call, command)));
            if (!call.isSubmitted) {
                current.held().add(call);
            }
        }
    }

    private long remember(LockCall call) {
        calls.put(++lastCall, call);
        return lastCall;
    }

    private void submit(LockCall call, LockCommand command) {
        if (master != null) {
            call.isSubmitted = true;
            LockCommandCodec.write(log.begin(), master.epoch(), command);
            log.submit(remember(call));
        }
    }

    /** See {@link LockService#revoke}. */
    void revoke(long session) {
        LockCommandCodec.write(log.begin(), log.turn().leadership(), new LockCommand.Revoke(session));
        log.submit(0);
    }

    /** See {@link LockService#expire}. */
    void expire(long session) {
        duties.submit(new LockCommand.EndSession(session, true));
    }

    @Override
    public void onLeading(boolean isNowLeading) {
        isLeading = isNowLeading;
        resign();
    }

    /** The leadership may be that of another server. Then the log does not answer, and this server is not the master. */
    @Override
    public void onLeadership() {
        clock.onLeadership(log.turn().featureLevel() >= FeatureLevel.THIRD);
        resign();
    }

    /** Ends the duties of a master, and becomes the master again if this server leads. */
    private void resign() {
        LockMaster former = master;
        master = null;
        takeover = 0;
        answers.setEpoch(0);
        if (former != null) {
            former.resign(answers);
        }
        if (isLeading && !(table.sessions().isEmpty() && early.isEmpty())) {
            takeOver();
        } else if (!isLeading) {
            early.forEach(request -> answers.send(request.connection(), request.call(), LockStatus.NOT_MASTER, 0));
            early.clear();
        }
    }

    private void takeOver() {
        takeover = ++lastCall;
        log.awaitRead(takeover);
    }

    @Override
    public void onReadable(long waiter) {
        if (waiter == takeover) {
            takeover = 0;
            long epoch = log.turn().leadership();
            master = new LockMaster(table, clock, epoch, now, maxBytes, duties);
            succession.onMaster();
            answers.setEpoch(epoch);
            List<EarlyRequest> waiting = List.copyOf(early);
            early.clear();
            waiting.forEach(request -> onRequest(request.client(), request.connection(), request.bytes()));
            return;
        }
        LockCall call = calls.remove(waiter);
        if (call != null && call.read != null) {
            call.read.run();
        }
    }

    private void answerRead(LockCaller caller, LockReads.Answer answer) {
        LockSession session = table.session(caller.lease().session);
        if (master != caller.master()) {
            answers.send(caller, master == null ? LockStatus.NOT_MASTER : LockStatus.OTHER_LEADERSHIP, 0);
        } else if (session == null || caller.master().lease(session.id()) != caller.lease()) {
            answers.send(caller, LockStatus.NO_SESSION, 0);
        } else {
            answer.write(session, caller);
        }
    }

    @Override
    public void onResult(LockCommand command, LockStatus status, long value) {
        if (status == LockStatus.OK) {
            measure(command, value);
        }
        LockMaster current = master;
        if (current != null && status == LockStatus.OK) {
            onDone(current, command, value);
            if (command instanceof LockCommand.EndSession end && end.hasExpired()) {
                expiredSessions++;
            }
        }
        if (current != null
                && status != LockStatus.OTHER_LEADERSHIP
                && command instanceof LockCommand.DeleteUnused delete) {
            current.unused.deleting.remove(delete.instance());
        }
        LockCall call = log.waiter() == 0 ? null : calls.remove(log.waiter());
        if (call == null) {
            return;
        }
        audit(call, status);
        if (call.change != null) {
            call.change.end();
        }
        if (call.awaitedBy != null && command instanceof LockCommand.Release release) {
            call.awaitedBy.countRelease(release.session(), -1);
        }
        if (call.read != null) {
            call.read.run();
        } else if (call.isGivingUp) {
            boolean hasGivenUp = status != LockStatus.OTHER_LEADERSHIP;
            answers.send(call.connection, call.number, hasGivenUp ? LockStatus.LOCKED : status, 0);
        } else if (command instanceof LockCommand.Acquire acquire) {
            onAcquired(current, call, acquire, status, value);
        } else {
            answers.send(call.connection, call.number, status, value);
        }
    }

    /** Updates the measurements that every server makes. */
    private void measure(LockCommand command, long value) {
        if (command instanceof LockCommand.OpenSession) {
            clock.onRenewed(value);
        } else if (command instanceof LockCommand.Renew renew) {
            clock.onRenewed(renew.session());
        } else if (command instanceof LockCommand.EndDelay end) {
            clock.onDelayEnded(end);
        }
    }

    /** Updates the state of the master after a command. */
    private void onDone(LockMaster current, LockCommand command, long value) {
        switch (command) {
            case LockCommand.OpenSession _ -> {
                LockSession session = table.session(value);
                if (session != null) {
                    current.onOpened(session, now);
                }
            }
            case LockCommand.Create create -> {
                SessionLease lease = current.lease(create.session());
                if (lease != null && create.isEphemeral()) {
                    lease.use(value, table);
                }
            }
            case LockCommand.Release release -> {
                SessionLease lease = current.lease(release.session());
                SessionLease.WaitingRequest waiting =
                        lease == null ? null : lease.takeWaiting(release.handle(), release.instance());
                if (waiting != null) {
                    answers.send(waiting.connection(), waiting.call(), LockStatus.NOT_HELD, 0);
                }
                LockNode node = table.node(release.instance());
                if (node != null && node.isEphemeral()) {
                    current.unused.onUnused();
                } else if (node != null) {
                    current.unused.onUsed(node, now);
                }
            }
            case LockCommand.Acquire acquire -> {
                LockNode node = table.node(acquire.instance());
                if (node != null) {
                    current.unused.onUsed(node, now);
                }
            }
            case LockCommand.Revoke revoke -> current.onRevoked(revoke.session(), answers);
            case LockCommand.EndDelay _, LockCommand.Adopt _ -> current.unused.onUnused();
            case LockCommand.EndSession _,
                    LockCommand.Delete _,
                    LockCommand.DeleteUnused _,
                    LockCommand.SetContent _,
                    LockCommand.SetAcl _,
                    LockCommand.MarkCached _,
                    LockCommand.AddKey _,
                    LockCommand.SetStretch _,
                    LockCommand.Fenced _,
                    LockCommand.Renew _,
                    LockCommand.EndCellDelay _ -> {}
        }
    }

    private void onAcquired(
            @Nullable LockMaster current, LockCall call, LockCommand.Acquire acquire, LockStatus status, long value) {
        LockNode node = table.node(acquire.instance());
        SessionLease lease = current == null ? null : current.lease(acquire.session());
        boolean isActive = status == LockStatus.OK || status == LockStatus.WAITING;
        if (isActive && lease != null && lease.isClosed(acquire.handle())) {
            // This is a late copy of a request. The client does not know that it holds the lock or waits for it.
            call.isGivingUp = true;
            submit(call, new LockCommand.Release(lease.session, acquire.handle(), acquire.instance()));
        } else if (status == LockStatus.OK && node != null && lease != null) {
            answers.sendAcquired(call.connection, call.number, value, node, table.fenceVersion(node));
        } else if (!isActive) {
            if (lease != null && status == LockStatus.LOCKED) {
                lease.closeHandle(acquire.handle());
            }
            answers.send(call.connection, call.number, status, value);
        } else if (current == null || lease == null) {
            // Without the lease, a late copy cannot be told from a request. The next master confirms the lock, or
            // releases it.
            answers.send(call.connection, call.number, LockStatus.NOT_MASTER, 0);
        } else {
            SessionLease.WaitingRequest earlier = lease.takeWaiting(acquire.handle(), acquire.instance());
            if (earlier != null) {
                answers.send(earlier.connection(), earlier.call(), LockStatus.WAITING, 0);
            }
            lease.waiting.add(new SessionLease.WaitingRequest(acquire, call.connection, call.number, call.untilNanos));
            current.schedule(lease, now);
        }
    }

    @Override
    public void onGranted(LockNode node, LockHold hold) {
        SessionLease lease = master == null ? null : master.lease(hold.session());
        SessionLease.WaitingRequest request = lease == null ? null : lease.takeWaiting(hold.handle(), node.instance());
        if (request != null) {
            answers.sendAcquired(
                    request.connection(), request.call(), node.lock().generation(), node, table.fenceVersion(node));
        }
    }

    @Override
    public void onDelay(LockNode node, LockHold hold) {
        clock.onDelay(LockMaster.endOfDelay(node, hold));
        if (master != null) {
            master.onDelay(node, hold, now);
        }
    }

    @Override
    public void onChange(LockNode node, Change change) {
        LockMaster current = master;
        if (current == null) {
            return;
        }
        current.caches().onChanged(node.path());
        if (change == Change.DELETED) {
            current.unused.onDeleted(node);
        } else if (change == Change.CREATED) {
            current.unused.onUsed(node, now);
        }
    }

    @Override
    public void onSessionEnded(LockSession session, End cause) {
        port.note(new SessionEndNote(session.id(), log.turn().timeMillis(), cause, session.address(), session.label()));
        clock.onSessionEnded(session.id());
        LockMaster current = master;
        SessionLease lease = current == null ? null : current.lease(session.id());
        if (current != null && lease != null) {
            current.onEnded(lease);
            lease.refuseWaiting(answers, LockStatus.NO_SESSION);
        }
    }

    @Override
    public void onServing(ServingMode mode) {}

    /** The master stays, because a leadership has only one. Its open answers find no connection, so the sessions end with their leases. */
    @Override
    public void onHeld(boolean isNowHeld) {
        isHeld = isNowHeld;
        if (isHeld) {
            List<Client> connected = new ArrayList<>();
            clients.forEach(connected::add);
            connected.forEach(client -> close(client.connection(), CloseReason.NOT_SERVING));
        }
    }

    @Override
    public void measureLeader(boolean isWorking) {
        clock.onTick(now, isWorking, table.handover().delay());
    }

    @Override
    public void onTick(boolean isFollowed) {
        if (master != null) {
            succession.onTick(now, clock, duties);
            master.onTick(now, isFollowed);
        } else if (lacksMaster()) {
            takeOver();
        }
    }

    private boolean lacksMaster() {
        return isLeading && takeover == 0 && succession.hasDuties();
    }

    @Override
    public void endOfBatch() {}

    @Override
    public long deadline() {
        return master != null ? master.deadline() : lacksMaster() ? 0 : Long.MAX_VALUE;
    }

    /** Carries out the decisions of the present master. */
    private final class Duties implements LockMaster.Actions {
        @Override
        public void submit(LockCommand command) {
            LockMaster current = master;
            if (current != null) {
                change(current, new LockCall(0, 0, null), command);
            }
        }

        @Override
        public void confirm(SessionLease lease) {
            LockMaster current = master;
            long connection = lease.keepAlive.connection;
            long call = lease.keepAlive.call;
            long asked = now;
            LockCall answer = new LockCall(connection, call, () -> {
                if (current != null
                        && current == master
                        && lease.keepAlive.call == call
                        && lease.keepAlive.connection == connection) {
                    answers.sendLease(lease, current.grant(lease, asked));
                    lease.onAnswered();
                }
            });
            if (clock.needsRenewal(lease.session)) {
                // The command confirms the leadership too: a later one ends this master before the result arrives.
                LockClients.this.submit(answer, new LockCommand.Renew(lease.session));
            } else {
                log.awaitRead(remember(answer));
            }
        }

        @Override
        public void note(Note note) {
            port.note(note);
        }

        @Override
        public void giveUp(SessionLease lease, SessionLease.WaitingRequest request) {
            LockCall call = new LockCall(request.connection(), request.call(), null);
            call.isGivingUp = true;
            lease.closeHandle(request.acquire().handle());
            LockCommand.Acquire acquire = request.acquire();
            LockClients.this.submit(call, new LockCommand.Release(lease.session, acquire.handle(), acquire.instance()));
        }
    }
}
