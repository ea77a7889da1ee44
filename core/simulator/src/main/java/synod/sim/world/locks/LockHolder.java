package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.sim.world.World;
import synod.tree.Paths;

/** A client that acquires one lock again and again, and writes to a {@link FencedResource} while it holds the lock. */
final class LockHolder implements LockConnection.Owner {
    static final Bytes LOCK = Paths.of("/lock");

    private static final long MILLISECOND = 1_000_000L;
    private static final int DELAY_MILLIS = 500;
    private static final int MAX_WAIT_MILLIS = 5_000;
    private static final int SHORT_WRITES = 4;
    private static final int LONG_WRITES = 40;

    private final LockLedger locks;
    private final World world;
    private final SplittableRandom random;
    private final LockConnection connection;
    private long instance;
    private long handle = 1;

    /** The handle whose lock must be released; 0 if there is none. */
    private long released;

    /** The number of this acquisition; 0 if the client does not hold the lock. */
    private long acquisition;

    private @Nullable Sequencer sequencer;
    private int acquired;
    private int fence;
    private boolean deletes;

    /** The number of the last acquisition, also after its end. */
    private long lastAcquisition;

    LockHolder(LockLedger locks, World world, SplittableRandom random) {
        this.locks = locks;
        this.world = world;
        this.random = random;
        this.connection = new LockConnection(world, random, this);
    }

    void connect() {
        connection.connect();
    }

    /** Returns true if the client believes that it holds the lock, or that its lock delay is not over. */
    boolean believesToHold() {
        return acquisition != 0 && connection.wasSafeWithin(DELAY_MILLIS * MILLISECOND);
    }

    /** Returns how often the client has acquired the lock. */
    int acquired() {
        return acquired;
    }

    @Override
    public void proceed() {
        long session = connection.session();
        if (deletes && released == 0) {
            // The next node has a new instance, and its generations begin again.
            deletes = false;
            submit(new LockCommand.Delete(session, instance), reply -> {
                world.count(reply.status() == LockStatus.OK ? "lock deleted" : "lock not deleted");
                connection.proceed();
            });
        } else if (released != 0) {
            submit(new LockCommand.Release(session, released, instance), this::onReleased);
        } else if (instance == 0) {
            submit(new LockCommand.Create(session, LOCK, false, false, Bytes.EMPTY, null), this::onCreated);
        } else if (acquisition == 0 && connection.isSafe()) {
            acquire(session);
        }
    }

    private void submit(LockCommand command, Consumer<LockReply> onReply) {
        connection.request(LockOperation.COMMAND, LockRequest.command(command), 0, onReply);
    }

    private void onReleased(LockReply reply) {
        released = 0;
        locks.onReleased(lastAcquisition);
        connection.later(random.nextLong(200 * MILLISECOND), connection::proceed);
    }

    private void onCreated(LockReply reply) {
        if (reply.status() == LockStatus.OK) {
            instance = reply.value();
            connection.proceed();
        } else if (reply.status() == LockStatus.READ_ONLY) {
            connection.later(random.nextLong(600 * MILLISECOND), connection::proceed);
        } else {
            connection.request(LockOperation.READ, LockRequest.read(LOCK, 0), 0, found -> {
                instance = found.value();
                connection.proceed();
            });
        }
    }

    private void acquire(long session) {
        // Some clients try once, and some wait.
        int limit = random.nextInt(3) == 0 ? 0 : random.nextInt(MAX_WAIT_MILLIS);
        long asked = handle;
        LockCommand.Acquire command = new LockCommand.Acquire(
                session, handle, instance, Mode.EXCLUSIVE, true, DELAY_MILLIS, random.nextBoolean());
        connection.request(LockOperation.ACQUIRE, LockRequest.acquire(command, limit), limit, reply -> {
            if (reply.status() == LockStatus.OK && asked == handle) {
                hold(reply);
            } else if (reply.status() == LockStatus.WAITING) {
                // A late copy of an earlier request waits now, so this client must ask again.
                connection.proceed();
            } else {
                // Another attempt needs another handle.
                handle++;
                instance = reply.status() == LockStatus.NO_NODE ? 0 : instance;
                world.count("lock not acquired");
                connection.later(random.nextLong(300 * MILLISECOND), connection::proceed);
            }
        });
    }

    /** The present handle may wait for the lock or hold it. */
    @Override
    public List<LockRequest.Handle> handles() {
        return List.of(new LockRequest.Handle(instance, handle));
    }

    @Override
    public void onEvent(LockReply.Event event) {}

    @Override
    public void onSessionLost() {
        released = 0;
        acquisition = 0;
    }

    private void hold(LockReply reply) {
        if (!connection.isSafe()) {
            release();
            return;
        }
        acquired++;
        sequencer = new Sequencer(LOCK, instance, reply.value(), Mode.EXCLUSIVE);

        try {
            reply.readPath();
            fence = reply.readFence();
        } catch (MalformedBytesException e) {
            throw LockConnection.unreadable(e);
        }
        world.count("lock acquired");
        acquisition = locks.onHeld(this, sequencer, fence);
        lastAcquisition = acquisition;
        if (random.nextInt(12) == 0) {
            connection.pause(random.nextLong(8_000 * MILLISECOND));
        }
        // Half of the holders may keep the lock for longer than a lease, so that the master must extend it.
        write(1 + random.nextInt(random.nextInt(2) == 0 ? LONG_WRITES : SHORT_WRITES));
    }

    /** Writes a few times and releases the lock. A pause can come between the check of the lease and the write. */
    private void write(int left) {
        long holder = acquisition;
        Sequencer proof = sequencer;
        int version = fence;
        if (holder == 0 || proof == null) {
            return;
        }
        if (connection.isSafe()) {
            long pause = random.nextInt(5) == 0 ? random.nextLong(15_000 * MILLISECOND) : connection.delay();
            world.timeline()
                    .after(
                            pause,
                            () -> world.count(
                                    locks.write(holder, proof, version)
                                            ? "fenced write accepted"
                                            : "fenced write refused"));
        }
        world.timeline().after(random.nextLong(300 * MILLISECOND), () -> {
            if (acquisition == holder && (left > 0 || connection.isPaused())) {
                write(left - 1);
            } else if (acquisition == holder) {
                release();
            }
        });
    }

    private void release() {
        acquisition = 0;
        released = handle;
        deletes = random.nextBoolean();
        // A late answer to an earlier request must not look like one for the next acquisition.
        handle++;
        connection.proceed();
    }
}
