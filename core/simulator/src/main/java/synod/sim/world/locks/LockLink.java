package synod.sim.world.locks;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.locking.Pending;
import synod.locking.Refusal;
import synod.locking.SessionId;
import synod.replica.Status;
import synod.replica.log.CloseReason;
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
 * The channel from a client to the lock port of one server. It connects again after a failure. Its messages are delayed, some of
 * them for long. The connection can break meanwhile, so a request can arrive after its repetition.
 */
final class LockLink implements SimConnection {
    private static final Refusal NO_REPLY = Refusal.of(Refusal.Kind.UNKNOWN_OUTCOME);
    private static final long MAX_BREAK_NANOS = 1_000 * LockProcess.MILLISECOND;

    final SimServer server;

    private final LockProcess process;
    private final World world;

    /** The calls that the server has not answered, by their numbers. */
    private final TreeMap<Long, Call> unanswered = new TreeMap<>();

    /** The calls for which the client waits, by their numbers. */
    private final TreeMap<Long, Pending<LockReply>> awaited = new TreeMap<>();

    /** 0 while there is no connection. */
    private long connection;

    private long lastCall;

    /** The handles that the server has refused because the lock was not free, with the epoch of the refusal. */
    private final Map<Long, Long> refusedHandles = new TreeMap<>();

    /** Delivers a request of a broken connection; null if none is held back. */
    private @Nullable Runnable heldBack;

    /**
     * A call, with the highest epoch that any server had begun when it was sent.
     *
     * @param handle the handle of a request for a lock; 0 for other calls
     */
    private record Call(LockOperation operation, SessionId session, long handle, long newestEpoch) {}

    LockLink(LockProcess process, SimServer server) {
        this.process = process;
        this.world = process.world;
        this.server = server;
    }

    static ViolationException unreadable(MalformedBytesException cause) {
        return new ViolationException("a reply of the lock service cannot be read: " + cause.getMessage());
    }

    /** Sends a request. Each status except OK is a refusal. */
    Pending<LockReply> send(LockOperation operation, SessionId session, Bytes fields, long limitNanos) {
        return send(operation, session, 0, fields, limitNanos);
    }

    /** Sends a request for a lock with its handle, or another request with 0. */
    Pending<LockReply> send(LockOperation operation, SessionId session, long handle, Bytes fields, long limitNanos) {
        long number = ++lastCall;
        Pending<LockReply> result = new Pending<>();
        awaited.put(number, result);
        if (!isConnected()) {
            refuseLater(number, process.delay(), NO_REPLY);
            return result;
        }
        if (operation != LockOperation.KEEP_ALIVE && process.isUnlucky(100)) {
            world.count("lock call refused as busy");
            refuseLater(number, process.delay(), Refusal.of(Refusal.Kind.BUSY));
        } else {
            long newest =
                    world.nodes().stream().mapToLong(LockLink::epochOf).max().orElse(0);
            unanswered.put(number, new Call(operation, session, handle, newest));
            transmit(
                    new LockRequest(operation, session.id(), session.key(), session.epoch(), fields).encode(number),
                    handle != 0);
        }
        refuseLater(number, limitNanos, NO_REPLY);
        return result;
    }

    /** The caller of the last request is interrupted after some time, unless it has a result by then. */
    void interruptLast(long nanos) {
        refuseLater(lastCall, nanos, Refusal.of(Refusal.Kind.INTERRUPTED));
    }

    private boolean isConnected() {
        if (connection == 0) {
            connection = world.nextConnection();
            // A server with ZAB has no lock service.
            if (server.replica() == null || !server.attach(this)) {
                connection = 0;
            }
        }
        return connection != 0;
    }

    /** Some requests for locks arrive directly after their repetition, so that both are in the log at the same time. */
    private void transmit(Bytes request, boolean isForLock) {
        long from = connection;
        Runnable arrival = () -> server.input(replica -> {
            // Like the gateway, because the master keeps nothing for a connection.
            var side = replica.clientSide(LockService.ID);
            side.onConnected(from, SimServer.CLIENT_ADDRESS, process.identities);
            side.onRequest(from, request);
            side.onGone(from);
        });
        if (process.isMute) {
            return;
        }
        Runnable overtaken = heldBack;
        heldBack = null;
        if (overtaken != null) {
            world.timeline().after(delay(), () -> {
                arrival.run();
                overtaken.run();
            });
        } else if (isForLock && process.isUnlucky(10)) {
            heldBack = arrival;
            breakWithin(MAX_BREAK_NANOS);
        } else {
            world.timeline().after(delay(), arrival);
        }
    }

    /** Returns the delay of a message. Half of the long ones outlast their connection. */
    private long delay() {
        long delay = process.delay();
        if (delay > LockProcess.SHORT_DELAY_NANOS && process.random.nextBoolean()) {
            breakWithin(Math.min(delay, MAX_BREAK_NANOS));
        }
        return delay;
    }

    private void breakWithin(long nanos) {
        world.count("lock connection broken");
        long broken = connection;
        process.later(process.random.nextLong(nanos), () -> {
            if (connection == broken) {
                close();
            }
        });
    }

    private void refuseLater(long number, long nanos, Refusal refusal) {
        process.later(nanos, () -> {
            Pending<LockReply> result = awaited.remove(number);
            if (result != null) {
                result.refuse(refusal);
            }
        });
    }

    /** Ends the connection. The waiting calls fail, but their requests can still arrive. */
    void close() {
        connection = 0;
        awaited.keySet().forEach(number -> refuseLater(number, 0, NO_REPLY));
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void receive(Bytes frames, long from) {
        LockReply reply;
        try {
            reply = LockReply.decode(frames);
        } catch (MalformedBytesException e) {
            throw unreadable(e);
        }
        check(reply);
        if (from != connection) {
            return;
        }
        if (reply.status() != LockStatus.OK) {
            refuseLater(reply.call(), delay(), Refusal.of(reply.status().name(), reply.epoch(), master(reply), null));
            return;
        }
        process.later(delay(), () -> {
            Pending<LockReply> result = awaited.remove(reply.call());
            if (result != null) {
                result.complete(reply);
            }
        });
    }

    private @Nullable String master(LockReply reply) {
        Status status = reply.status() == LockStatus.NOT_MASTER ? server.status() : null;
        return status == null || status.leader() == null
                ? null
                : status.leader().toString();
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
        Call call = unanswered.remove(reply.call());
        world.mix(reply.status().code(), reply.value());
        if (call == null) {
            return;
        }
        world.trace(
                server.id,
                "answers " + call.operation() + " of lock " + call.session() + ": " + reply.status() + " "
                        + reply.value());
        if (call.handle() != 0 && reply.status() == LockStatus.LOCKED) {
            refusedHandles.put(call.handle(), call.session().epoch());
        }
        if (reply.status() != LockStatus.OK || call.operation() == LockOperation.OPEN_SESSION) {
            return;
        }
        long epoch = call.session().epoch();
        if (epoch < Math.max(call.newestEpoch(), epochOf(server))) {
            throw new ViolationException(
                    server + " serves " + call.operation() + " of epoch " + epoch + " after a later one began");
        }
        if (refusedHandles.getOrDefault(call.handle(), -1L) == epoch) {
            throw new ViolationException(server + " grants a lock to a request that it has refused");
        }
    }

    @Override
    public void closedByServer(long from, CloseReason reason) {
        if (from == connection) {
            throw new ViolationException("the lock service closes a connection: " + reason.text());
        }
    }

    @Override
    public void onClosed(String why) {
        close();
    }
}
