package synod.sim.world.locks;

import static synod.sim.world.locks.LockProcess.MILLISECOND;

import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.CallPort.NodeKind;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.TimeLimit;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.Sequencer;
import synod.sim.world.Check;
import synod.sim.world.World;
import synod.tree.Paths;

/** An application that acquires one lock again and again, and writes to a {@link FencedResource} while it holds the lock. */
final class LockHolder {
    static final String PATH = "/lock";
    static final Bytes LOCK = Paths.of(PATH);

    private static final int DELAY_MILLIS = 500;
    private static final int SHORT_WAIT_MILLIS = 1_000;
    private static final int LONG_WAIT_MILLIS = 5_000;
    private static final int SHORT_WRITES = 4;
    private static final int LONG_WRITES = 40;

    private final LockLedger locks;
    private final World world;
    private final SplittableRandom random;
    private final LockProcess process;

    /** The client with which the application holds the lock; null if it does not. */
    private @Nullable SimLockClient holding;

    private int acquired;

    LockHolder(LockLedger locks, World world, SplittableRandom random) {
        this.locks = locks;
        this.world = world;
        this.random = random;
        this.process = new LockProcess(world, random, true);
    }

    void start() {
        process.run(client -> client.repeat(
                250,
                () -> acquire(client).then(grant -> {
                    if (grant.isEmpty()) {
                        world.count("lock not acquired");
                        return Pending.done();
                    }
                    return client.session().isSafe()
                            ? hold(client, grant.get())
                            : client.locks().release(grant.get().handle());
                })));
    }

    /** Returns true if the application believes that it holds the lock, or that its lock delay is not over. */
    boolean believesToHold() {
        return holding != null && holding.wasSafeWithin(DELAY_MILLIS * MILLISECOND);
    }

    /** Returns how often the application has acquired the lock. */
    int acquired() {
        return acquired;
    }

    /** Tries once or waits. Most requests name the lock, and the others open its node first. */
    private Pending<Optional<Grant>> acquire(SimLockClient client) {
        if (random.nextInt(16) == 0) {
            // The session may end while its request waits.
            world.timeline()
                    .after(
                            random.nextLong(100 * MILLISECOND),
                            () -> process.stop(random.nextLong(8_000 * MILLISECOND)));
        }
        LockKind kind = new LockKind(false, DELAY_MILLIS, random.nextBoolean());
        long maxMillis = random.nextBoolean() ? SHORT_WAIT_MILLIS : LONG_WAIT_MILLIS;
        TimeLimit limit =
                new TimeLimit(process.now(), random.nextInt(4) == 0 ? 0 : random.nextLong(maxMillis * MILLISECOND));
        return random.nextInt(8) > 0
                ? client.locks().acquire(PATH, kind, limit)
                : client.nodes()
                        .resolve(PATH, new NodeKind(false, false, false))
                        .then(node -> client.locks().acquire(node.instance(), kind, limit));
    }

    private Pending<Done> hold(SimLockClient client, Grant grant) {
        acquired++;
        world.count("lock acquired");
        Sequencer sequencer = SimLockClient.sequencer(PATH, grant);
        long acquisition = locks.onHeld(this, sequencer, grant.fenceVersion());
        world.judge(Check.ONE_HOLDER);
        holding = client;
        if (random.nextInt(6) == 0) {
            process.stop(random.nextLong(8_000 * MILLISECOND));
        }
        // Half of the holders may keep the lock for longer than a lease, so that the master must extend it.
        int writes = 2 + random.nextInt(random.nextBoolean() ? LONG_WRITES : SHORT_WRITES);
        return write(
                        client,
                        writes,
                        () -> world.count(
                                locks.write(acquisition, sequencer, grant.fenceVersion())
                                        ? "fenced write accepted"
                                        : "fenced write refused"))
                .then(done -> release(client, grant, acquisition));
    }

    /** Writes a few times. A pause can come between the check of the lease and the write. */
    private Pending<Done> write(SimLockClient client, int left, Runnable arrival) {
        if (left == 0 || !client.isOpen()) {
            return Pending.done();
        }
        if (client.session().isSafe()) {
            world.timeline()
                    .after(random.nextInt(5) == 0 ? random.nextLong(15_000 * MILLISECOND) : process.delay(), arrival);
        }
        return process.pauseUpTo(300).then(done -> write(client, left - 1, arrival));
    }

    private Pending<Done> release(SimLockClient client, Grant grant, long acquisition) {
        holding = holding == client ? null : holding;
        if (random.nextInt(16) == 0) {
            client.close();
            return Pending.done();
        }
        boolean waits = client.session().isSafe();
        return client.locks().release(grant.handle()).then(done -> {
            if (waits && client.isOpen()) {
                locks.onReleased(acquisition);
            }
            return random.nextBoolean() ? delete(client, grant.handle().node()) : Pending.done();
        });
    }

    /** The next node has a new instance, and its generations begin again. */
    private Pending<Done> delete(SimLockClient client, long instance) {
        return client.change(new LockCommand.Delete(client.session().id().id(), instance))
                .then(reply -> {
                    world.count("lock deleted");
                    return Pending.done();
                });
    }
}
