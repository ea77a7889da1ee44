package synod.sim.world.locks;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.ProcessPort;
import synod.locking.SessionSettings;
import synod.sim.host.ViolationException;
import synod.sim.world.World;
import synod.tree.Identity;

/** The process of an application that uses the client of the lock service. Its clock drifts, and it can be stopped for some time. */
public final class LockProcess implements ProcessPort {
    public static final int LEASE_MILLIS = 3_000;

    static final long MILLISECOND = 1_000_000L;
    static final long SHORT_DELAY_NANOS = 5 * MILLISECOND;

    private static final long GRACE_NANOS = 45_000 * MILLISECOND;
    private static final long CONNECT_NANOS = 15_000 * MILLISECOND;
    private static final long REOPEN_NANOS = 50 * MILLISECOND;

    final World world;
    final SplittableRandom random;

    /** The identities that each connection has proved. */
    List<Identity> identities = List.of();

    private final boolean hasFaults;
    private final double speed;
    private final SessionSettings settings;
    private @Nullable SimLockClient client;

    /** The process does nothing until this time of the world. */
    private long stoppedUntil;

    private int backgroundProcedures;
    boolean isMute;

    /** @param hasFaults false for fast and reliable connections, so that the client keeps its session while there is a master */
    public LockProcess(World world, SplittableRandom random, boolean hasFaults) {
        this.world = world;
        this.random = random;
        this.hasFaults = hasFaults;
        this.speed = 1 + (random.nextInt(11) - 5) / 1_000.0;
        this.settings = new SessionSettings(LEASE_MILLIS, GRACE_NANOS, CONNECT_NANOS, isUnlucky(4));
    }

    /** Lets all connections from now on log in as the super user. */
    public void becomeSuperUser() {
        identities = List.of(Identity.of("super", ""));
    }

    /** Opens one session after the other, and starts the application with each. */
    public void run(Consumer<SimLockClient> application) {
        Pending.repeat(() -> SimLockClient.open(this, settings)
                .handle(
                        opened -> {
                            client = opened;
                            Pending<Done> end = opened.keep();
                            application.accept(opened);
                            return end;
                        },
                        refusal -> Pending.done())
                .then(done -> pause(REOPEN_NANOS))
                .then(done -> Pending.again()));
    }

    /** Returns true if the application can rely on its present session. */
    public boolean isSafe() {
        return client != null && client.session().isSafe();
    }

    /** Lets no further request of the process arrive. It still gets replies. */
    public void mute() {
        isMute = true;
    }

    /** Stops the process for some time. */
    public void stop(long nanos) {
        world.count("lock client paused");
        stoppedUntil = world.now() + nanos;
    }

    /** Returns true once in this many calls, if the process has faults. */
    boolean isUnlucky(int calls) {
        return hasFaults && random.nextInt(calls) == 0;
    }

    /** Returns the time that a message needs. */
    long delay() {
        return random.nextLong(isUnlucky(50) ? 4_000 * MILLISECOND : SHORT_DELAY_NANOS);
    }

    /** Runs an action after some time of this process's clock, or after the end of a stop. */
    void later(long nanos, Runnable action) {
        // Rounding must not let a timer end early.
        world.timeline().after((long) (nanos / speed) + 2, () -> {
            if (world.now() < stoppedUntil) {
                later(stoppedUntil - world.now(), action);
            } else {
                action.run();
            }
        });
    }

    /** Waits for a random time, at most this many milliseconds. */
    Pending<Done> pauseUpTo(long millis) {
        return pause(random.nextLong(millis * MILLISECOND));
    }

    /** Returns true if the client still releases a lock for which no caller waits. */
    boolean hasBackgroundWork() {
        return backgroundProcedures > 0;
    }

    @Override
    public long now() {
        return (long) (world.now() * speed);
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public Pending<Done> pause(long nanos) {
        Pending<Done> end = new Pending<>();
        later(nanos, () -> end.complete(Done.DONE));
        return end;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void inBackground(Supplier<Pending<Done>> procedure) {
        backgroundProcedures++;
        pause(delay())
                .then(done -> procedure.get())
                .handle(
                        done -> {
                            backgroundProcedures--;
                            return Pending.done();
                        },
                        refusal -> {
                            throw new ViolationException("a client cannot release a lock: " + refusal.status());
                        });
    }

    /** The budget is a matter of chance here, so calls need no count. */
    @Override
    public void earnRetry() {}

    @Override
    public boolean takeRetry() {
        return !isUnlucky(4);
    }
}
