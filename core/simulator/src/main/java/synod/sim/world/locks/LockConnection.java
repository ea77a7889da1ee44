package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.Status;
import synod.replica.log.CloseReason;
import synod.service.locks.master.LockEventKind;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockStatus;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.World;

/**
 * The session of a simulated client of the lock service. It finds the master and extends its lease. Its clock drifts. Its
 * messages are delayed, some of them for long: they can arrive after later messages on a newer connection.
 */
public final class LockConnection implements SimConnection {
    public static final int LEASE_MILLIS = 3_000;

    private static final long MILLISECOND = 1_000_000L;
    private static final long LEASE_NANOS = LEASE_MILLIS * MILLISECOND;
    private static final long GRACE_NANOS = 45_000 * MILLISECOND;
    private static final long RETRY_NANOS = 50 * MILLISECOND;

    /** A client trusts its lease for 98 percent of the time. */
    private static final double TRUST = 0.98;

    /** The client that uses the session. */
    public interface Owner {
        /** Sends the next request, if there is anything to do. No request is in progress. */
        void proceed();

        /** Returns the handles that hold locks or wait for them. */
        List<LockRequest.Handle> handles();

        void onEvent(LockReply.Event event);

        void onSessionLost();
    }

    private final World world;
    private final SplittableRandom random;
    private final Owner owner;
    private final double speed;
    private @Nullable SimServer node;
    private long connection;
    private long session;
    private long key;
    private long epoch;
    private long acknowledged;

    /** The end of the lease on this client's clock. */
    private long leaseEnd;

    /** The call and the start of the present KeepAlive, and the call of the present other request. */
    private long keepAlive;

    private long keepAliveSent;
    private long request;
    private Consumer<LockReply> onReply = reply -> {};
    private long lastCall;
    private boolean hasLongDelays = true;

    /** The process of the client does nothing until this time. */
    private long pausedUntil;

    /** The calls of the present connection, by their numbers. */
    private final TreeMap<Long, Sent> sentCalls = new TreeMap<>();

    /** A call, with the highest epoch that any server had begun when it was sent. */
    private record Sent(LockOperation operation, long epoch, long newestEpoch) {}

    public LockConnection(World world, SplittableRandom random, Owner owner) {
        this.world = world;
        this.random = random;
        this.owner = owner;
        this.speed = 1 + (random.nextInt(11) - 5) / 1_000.0;
    }

    private long clock() {
        return (long) (world.now() * speed);
    }

    /** Returns true if the client can rely on its session. */
    public boolean isSafe() {
        return session != 0 && clock() < leaseEnd;
    }

    /** Returns true if the lease has not ended, or less than this time ago. */
    boolean wasSafeWithin(long nanos) {
        return session != 0 && clock() < leaseEnd + (long) (nanos * TRUST);
    }

    /** Stops the process of the client for some time. */
    public void pause(long nanos) {
        world.count("lock client paused");
        pausedUntil = world.now() + nanos;
    }

    boolean isPaused() {
        return world.now() < pausedUntil;
    }

    public long session() {
        return session;
    }

    /** Connects to any node. */
    public void connect() {
        if (session != 0 && !wasSafeWithin(GRACE_NANOS)) {
            world.count("grace period over");
            forget();
        }
        sentCalls.clear();
        connection = world.nextConnection();
        keepAlive = 0;
        request = 0;
        SimServer next = world.nodes().get(random.nextInt(world.nodes().size()));
        node = next;
        long current = connection;
        if (!next.attach(this)) {
            later(RETRY_NANOS, this::connect);
            return;
        }
        next.input(replica ->
                replica.clientSide(LockService.ID).onConnected(current, SimServer.CLIENT_ADDRESS, List.of()));
        proceed();
    }

    /** Runs an action unless the connection has changed by then. */
    void later(long nanos, Runnable action) {
        long current = connection;
        world.timeline().after(nanos, () -> {
            if (connection == current && isPaused()) {
                later(pausedUntil - world.now(), action);
            } else if (connection == current) {
                action.run();
            }
        });
    }

    /** Sends what is due. */
    public void proceed() {
        if (session == 0) {
            if (request == 0) {
                openSession();
            }
            return;
        }
        if (keepAlive == 0) {
            sendKeepAlive();
        }
        if (request == 0) {
            owner.proceed();
        }
    }

    private void openSession() {
        key = random.nextLong();
        long sent = clock();
        request(LockOperation.OPEN_SESSION, LockRequest.openSession(LEASE_MILLIS, Bytes.EMPTY), 0, reply -> {
            if (reply.status() == LockStatus.TOO_MANY) {
                later(RETRY_NANOS, this::proceed);
                return;
            }
            session = reply.value();
            epoch = reply.epoch();
            // An earlier attempt may have met a change of the master, but the events of this session begin with 1.
            acknowledged = 0;
            leaseEnd = sent + (long) (LEASE_NANOS * TRUST);
            proceed();
        });
    }

    private void sendKeepAlive() {
        keepAlive = ++lastCall;
        keepAliveSent = clock();
        send(
                LockOperation.KEEP_ALIVE,
                keepAlive,
                LockRequest.keepAlive(acknowledged, List.of(), owner.handles(), random.nextInt(8) == 0));
        long sent = keepAlive;
        later(LEASE_NANOS, () -> {
            if (keepAlive == sent) {
                connect();
            }
        });
    }

    /**
     * Sends a request. If there is no reply, the client connects again, and the owner decides what to do next.
     *
     * @param waitMillis the time that the master may wait before it answers
     * @param consumer gets the reply of the master, unless the session or the master has changed
     */
    public void request(LockOperation operation, Bytes fields, long waitMillis, Consumer<LockReply> consumer) {
        request = ++lastCall;
        onReply = consumer;
        send(operation, request, fields);
        long sent = request;
        later((1_500 + waitMillis) * MILLISECOND, () -> {
            if (request == sent) {
                connect();
            }
        });
    }

    private void send(LockOperation operation, long call, Bytes fields) {
        Bytes bytes = new LockRequest(operation, session, key, epoch, fields).encode(call);
        sentCalls.put(
                call,
                new Sent(
                        operation,
                        epoch,
                        world.nodes().stream()
                                .mapToLong(LockConnection::epochOf)
                                .max()
                                .orElse(0)));
        SimServer to = node;
        long from = connection;
        if (to != null) {
            // The request can arrive although the client has a newer connection by then.
            world.timeline()
                    .after(
                            delay(),
                            () -> to.input(replica ->
                                    replica.clientSide(LockService.ID).onRequest(from, bytes)));
        }
    }

    /** Makes all messages fast, so that the client keeps its session while there is a master. */
    public void avoidLongDelays() {
        hasLongDelays = false;
    }

    long delay() {
        return random.nextLong(random.nextInt(50) == 0 && hasLongDelays ? 4_000 * MILLISECOND : 5 * MILLISECOND);
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void receive(Bytes frames, long from) {
        if (from == connection) {
            try {
                LockReply reply = LockReply.decode(frames);
                check(reply);
                later(delay(), () -> take(reply));
            } catch (MalformedBytesException e) {
                throw unreadable(e);
            }
        }
    }

    public static ViolationException unreadable(MalformedBytesException cause) {
        return new ViolationException("a reply of the lock service cannot be read: " + cause.getMessage());
    }

    private void take(LockReply reply) {
        try {
            onReply(reply);
        } catch (MalformedBytesException e) {
            throw unreadable(e);
        }
    }

    /** Returns the number of leaderships that a node has applied, from its zxid. That is independent of the lock service. */
    private static long epochOf(SimServer server) {
        Status status = server.status();
        long epoch = status == null ? 0 : status.zxid() >>> Integer.SIZE;
        // The zxid of a mirror does not tell this number, also after its promotion. Nor does one that ZAB has begun.
        return !server.hasMirrorPort() && !server.usesZab() && server.lastSwitch() == 0 ? epoch : 0;
    }

    /** Checks a reply at the moment at which the server sends it. */
    private void check(LockReply reply) {
        Sent sent = sentCalls.remove(reply.call());
        world.mix(reply.status().code(), reply.value());
        if (sent == null || node == null) {
            return;
        }
        world.trace(
                node.id,
                "answers " + sent.operation() + " of lock session " + session + ": " + reply.status() + " "
                        + reply.value());
        if (reply.status() != LockStatus.OK || sent.operation() == LockOperation.OPEN_SESSION) {
            return;
        }
        if (sent.epoch() < Math.max(sent.newestEpoch(), epochOf(node))) {
            throw new ViolationException(
                    node + " serves " + sent.operation() + " of epoch " + sent.epoch() + " after a later one began");
        }
    }

    private void onReply(LockReply reply) throws MalformedBytesException {
        boolean isKeepAlive = reply.call() == keepAlive;
        if (!isKeepAlive && reply.call() != request) {
            return;
        }
        if (isKeepAlive) {
            keepAlive = 0;
        } else {
            request = 0;
        }
        switch (reply.status()) {
            case NOT_MASTER -> later(RETRY_NANOS, this::connect);
            case TAKING_OVER -> later(RETRY_NANOS, this::proceed);
            case NO_SESSION -> {
                world.count("lock session lost");
                forget();
                later(RETRY_NANOS, this::proceed);
            }
            case OTHER_LEADERSHIP -> {
                if (reply.epoch() > epoch) {
                    epoch = reply.epoch();
                    // The new master numbers its events from 1. Some clients handle the first one without waiting for
                    // it.
                    acknowledged = random.nextInt(2);
                    if (acknowledged == 1) {
                        owner.onEvent(new LockReply.Event(1, LockEventKind.FAILED_OVER, Bytes.EMPTY));
                    }
                }
                later(RETRY_NANOS, this::proceed);
            }
            default -> {
                if (isKeepAlive) {
                    onLease(reply);
                } else {
                    onReply.accept(reply);
                }
            }
        }
    }

    private void onLease(LockReply reply) throws MalformedBytesException {
        if (reply.status() == LockStatus.OK && reply.epoch() < epoch) {
            // The answer to another request has named a newer master, whose events have the same numbers.
            proceed();
            return;
        }
        if (reply.status() == LockStatus.WAITING) {
            // An older KeepAlive has arrived later than this one.
            proceed();
            return;
        }
        if (reply.status() != LockStatus.OK) {
            throw new ViolationException("a KeepAlive has the result " + reply.status());
        }
        for (LockReply.Event event : reply.readEvents()) {
            if (event.number() > acknowledged) {
                acknowledged = event.number();
                owner.onEvent(event);
            }
        }
        leaseEnd = Math.max(leaseEnd, keepAliveSent + (long) (reply.value() * TRUST));
        proceed();
    }

    private void forget() {
        session = 0;
        leaseEnd = 0;
        acknowledged = 0;
        request = 0;
        keepAlive = 0;
        owner.onSessionLost();
    }

    @Override
    public void closedByServer(long from, CloseReason reason) {
        if (from == connection) {
            throw new ViolationException("the lock service closes a connection: " + reason.text());
        }
    }

    @Override
    public void onClosed(String why) {
        later(RETRY_NANOS, this::connect);
    }
}
