package synod.sim.world.locks;

import static synod.sim.world.locks.LockProcess.MILLISECOND;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.locking.CallPort;
import synod.locking.LockHandle;
import synod.locking.LockServer;
import synod.locking.MasterSearch;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.Refusal;
import synod.locking.SessionId;
import synod.locking.SessionPort;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockNode;
import synod.service.zookeeper.tree.FencePaths;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.tree.Paths;

/** Translates the calls of one client to requests of the lock service, in place of DNS, gRPC and the gateway. It decides nothing. */
final class SimLockPorts implements MasterSearch.Directory, SessionPort, CallPort<LockNode> {
    private static final long OPEN_NANOS = 2_000 * MILLISECOND;

    /** The client gives a KeepAlive up earlier. */
    private static final long KEEP_ALIVE_NANOS = 60_000 * MILLISECOND;

    private interface Translation<T> {
        T of(LockReply reply) throws MalformedBytesException;
    }

    private final LockProcess process;
    private final long key;

    /** True if each lookup returns only one server, so that the client depends on the masters that servers name. */
    private final boolean listsOne;

    private @Nullable LockLink keepAlives;
    private @Nullable LockLink calls;
    private @Nullable SentKeepAlive lastKeepAlive;
    private int lockedAnswers;

    SimLockPorts(LockProcess process) {
        this.process = process;
        this.key = process.random.nextLong();
        this.listsOne = process.isUnlucky(4);
    }

    private static <T> Pending<T> translate(Pending<LockReply> result, Translation<T> translation) {
        return result.map(reply -> {
            try {
                return translation.of(reply);
            } catch (MalformedBytesException e) {
                throw LockLink.unreadable(e);
            }
        });
    }

    private static LockServer address(SimServer server) {
        return new LockServer(server.id.toString(), server.id.toString(), 0);
    }

    @Override
    public List<LockServer> listed() {
        List<LockServer> servers = new ArrayList<>();
        process.world.nodes().forEach(server -> servers.add(address(server)));
        Collections.rotate(servers, process.random.nextInt(servers.size()));
        return listsOne ? servers.subList(0, 1) : servers;
    }

    @Override
    public List<LockServer> resolve(String name) {
        process.world.count("unlisted master followed");
        return process.world.nodes().stream()
                .map(SimLockPorts::address)
                .filter(server -> server.name().equals(name))
                .toList();
    }

    private SimServer server(LockServer address) {
        return process.world.nodes().stream()
                .filter(server -> address(server).equals(address))
                .findFirst()
                .orElseThrow();
    }

    private LockLink replace(@Nullable LockLink former, LockServer address) {
        if (former != null) {
            former.close();
        }
        return new LockLink(process, server(address));
    }

    @Override
    public void connect(LockServer server) {
        keepAlives = replace(keepAlives, server);
    }

    @Override
    public void useForCalls(LockServer master) {
        if (calls == null || calls.server != server(master)) {
            calls = replace(calls, master);
        }
    }

    @Override
    public Pending<Opened> open(int leaseMillis) {
        return Objects.requireNonNull(keepAlives)
                .send(
                        LockOperation.OPEN_SESSION,
                        new SessionId(0, key, 0),
                        LockRequest.openSession(leaseMillis, Bytes.EMPTY),
                        OPEN_NANOS)
                .map(reply -> new Opened(new SessionId(reply.value(), key, reply.epoch()), leaseMillis, ""));
    }

    @Override
    public Exchange keepAlive(KeepAlive request) {
        List<LockRequest.Handle> handles = request.handles().stream()
                .map(handle -> new LockRequest.Handle(handle.node(), handle.number()))
                .toList();
        Bytes fields = LockRequest.keepAlive(request.lastEvent(), request.usedNodes(), handles, request.isUrgent());
        Pending<LockReply> reply = Objects.requireNonNull(keepAlives)
                .send(LockOperation.KEEP_ALIVE, request.session(), fields, KEEP_ALIVE_NANOS);
        lastKeepAlive = new SentKeepAlive(translate(reply, SimLockPorts::renewal));
        return lastKeepAlive;
    }

    private static Renewal renewal(LockReply reply) throws MalformedBytesException {
        List<Event> events = new ArrayList<>();
        for (LockReply.Event event : reply.readEvents()) {
            events.add(new Event(event.number(), EventKind.valueOf(event.kind().name()), Paths.text(event.path())));
        }
        return new Renewal(reply.value() / MILLISECOND, events);
    }

    /** The client waits again at once after its time is over, or never. So no answer arrives between two waits. */
    private final class SentKeepAlive implements Exchange {
        private @Nullable Pending<Optional<Renewal>> waiting;

        SentKeepAlive(Pending<Renewal> answer) {
            answer.handle(renewal -> wake(Optional.of(renewal)), this::refuse);
        }

        private Pending<Done> wake(Optional<Renewal> answer) {
            Pending<Optional<Renewal>> result = waiting;
            waiting = null;
            if (result != null) {
                result.complete(answer);
            }
            return Pending.done();
        }

        Pending<Done> refuse(Refusal refusal) {
            if (refusal.is(Refusal.Kind.OTHER)) {
                throw new ViolationException("a KeepAlive has the result " + refusal.status());
            }
            Pending<Optional<Renewal>> result = waiting;
            waiting = null;
            if (result != null) {
                result.refuse(refusal);
            }
            return Pending.done();
        }

        @Override
        public Pending<Optional<Renewal>> await(long nanos) {
            Pending<Optional<Renewal>> result = new Pending<>();
            waiting = result;
            process.later(nanos, () -> {
                if (!result.isFinished()) {
                    wake(Optional.empty());
                }
            });
            return result;
        }

        @Override
        public void cancel() {
            waiting = null;
        }
    }

    /** Interrupts the procedure that waits for the answer to a KeepAlive. */
    void interruptKeepAlive() {
        if (lastKeepAlive != null) {
            lastKeepAlive.refuse(Refusal.of(Refusal.Kind.INTERRUPTED));
        }
    }

    @Override
    public Pending<Done> close(SessionId session, long limitNanos) {
        Bytes fields = LockRequest.command(new LockCommand.EndSession(session.id(), false));
        return Objects.requireNonNull(keepAlives)
                .send(LockOperation.COMMAND, session, fields, limitNanos)
                .map(reply -> Done.DONE);
    }

    /** Ends the connection for calls, after the end of the session. */
    void disconnect() {
        Objects.requireNonNull(calls).close();
    }

    Pending<LockReply> send(Attempt attempt, LockOperation operation, Bytes fields) {
        return Objects.requireNonNull(calls).send(operation, attempt.session(), fields, attempt.limitNanos());
    }

    Pending<LockReply> submit(Attempt attempt, LockCommand command) {
        return send(attempt, LockOperation.COMMAND, LockRequest.command(command));
    }

    @Override
    public long instance(LockNode node) {
        return node.instance();
    }

    @Override
    public Pending<Read<LockNode>> read(Attempt attempt, String path, Wish wish) {
        int wishes = switch (wish) {
            case NOTHING -> 0;
            case CACHE -> LockRequest.CACHE;
            case CACHE_AND_OBSERVE -> LockRequest.CACHE + LockRequest.OBSERVE;
            case CACHE_AND_USE -> LockRequest.CACHE + LockRequest.USE;
        };
        return translate(send(attempt, LockOperation.READ, LockRequest.read(Paths.of(path), wishes)), reply -> {
            LockReply.NodeState state = reply.readNode();
            return new Read<>(Optional.ofNullable(state.node()), state.mayCache());
        });
    }

    @Override
    public Pending<Long> create(Attempt attempt, String path, NodeKind kind) {
        Lifetime kept = kind.isForLock() ? Lifetime.FOR_LOCK : Lifetime.PERMANENT;
        LockCommand create = new LockCommand.Create(
                attempt.session().id(),
                Paths.of(path),
                kind.isDirectory(),
                kind.isEphemeral() ? Lifetime.EPHEMERAL : kept,
                Bytes.EMPTY,
                null);
        return submit(attempt, create).map(reply -> reply.value());
    }

    @Override
    public Pending<Done> closeNode(Attempt attempt, long instance) {
        return send(attempt, LockOperation.CLOSE_NODE, LockRequest.number(instance))
                .map(reply -> Done.DONE);
    }

    @Override
    public Pending<Grant> acquire(Attempt attempt, LockHandle handle, LockKind kind, @Nullable Long waitMillis) {
        long limit = waitMillis == null ? LockRequest.NO_LIMIT : waitMillis;
        LockCommand.Acquire command = new LockCommand.Acquire(
                attempt.session().id(),
                handle.number(),
                handle.node(),
                kind.isShared() ? Mode.SHARED : Mode.EXCLUSIVE,
                limit != 0,
                kind.delayMillis(),
                kind.hasFence());
        LockLink link = Objects.requireNonNull(calls);
        Pending<LockReply> result = link.send(
                LockOperation.ACQUIRE,
                attempt.session(),
                handle.number(),
                LockRequest.acquire(command, limit),
                attempt.limitNanos());
        if (process.isUnlucky(20)) {
            link.interruptLast(process.delay());
        }
        return translate(result, reply -> {
                    Bytes path = reply.readPath();
                    int fence = reply.readFence();
                    return new Grant(
                            handle, reply.value(), fence == -1 ? null : Paths.text(FencePaths.of(path)), fence);
                })
                .recover(refusal -> {
                    lockedAnswers += refusal.is(Refusal.Kind.LOCKED) ? 1 : 0;
                    return Pending.refused(refusal);
                });
    }

    /** Returns how often a master has answered that a lock is not free. */
    int lockedAnswers() {
        return lockedAnswers;
    }

    @Override
    public Pending<Done> release(Attempt attempt, LockHandle handle) {
        return submit(attempt, new LockCommand.Release(attempt.session().id(), handle.number(), handle.node()))
                .map(reply -> Done.DONE);
    }
}
