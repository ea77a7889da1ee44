package synod.sim.world.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.kernel.NodeId;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending;
import synod.locking.TimeLimit;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.sim.world.zookeeper.WorldRun;

/** Planned faults of three simulated servers, while one client holds a lock and another waits for it. */
@Tag("full")
final class LockScenariosTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;
    private static final int DELAY_MILLIS = 10_000;

    /** The instance of the root, whose lock the clients use. */
    private static final long NODE = 1;

    private static LockProcess process(World world) {
        return new LockProcess(world, new SplittableRandom(world.nextConnection()), false);
    }

    /** Waits for the lock, and then asks the master again and again for the generation of its handle. */
    private static final class Contender {
        final LockProcess process;
        final List<SimLockClient> sessions = new ArrayList<>();
        long generation;
        int answers;

        Contender(World world) {
            process = process(world);
            process.run(client -> {
                sessions.add(client);
                client.locks()
                        .acquire(NODE, new LockKind(false, DELAY_MILLIS, false), TimeLimit.NONE)
                        .map(grant -> {
                            client.repeat(200, () -> askAgain(client, grant.orElseThrow()));
                            return grant;
                        });
            });
        }

        private Pending<Integer> askAgain(SimLockClient client, Grant grant) {
            LockCommand.Acquire acquire = new LockCommand.Acquire(
                    client.session().id().id(),
                    grant.handle().number(),
                    NODE,
                    Mode.EXCLUSIVE,
                    true,
                    DELAY_MILLIS,
                    false);
            return client.ask(LockOperation.ACQUIRE, LockRequest.acquire(acquire, LockRequest.NO_LIMIT))
                    .map(reply -> {
                        generation = reply.value();
                        return ++answers;
                    });
        }

        long lostSessions() {
            return sessions.stream().filter(client -> !client.isOpen()).count();
        }
    }

    private record Cell(World world, Contender holder, Contender waiter) {
        void pass(long seconds) {
            world.runUntil(world.now() + seconds * SECOND);
        }

        SimServer master() {
            await(world, () -> world.nodes().stream().anyMatch(SimServer::isLeading));
            return world.nodes().stream()
                    .filter(SimServer::isLeading)
                    .findFirst()
                    .orElseThrow();
        }

        SimServer follower() {
            return world.nodes().get(master().id.value() % 3);
        }

        void assertUnchanged() {
            int before = holder.answers;
            await(world, () -> holder.answers > before + 1);
            assertThat(holder.generation).isEqualTo(1);
            assertThat(waiter.generation).isZero();
            assertThat(holder.lostSessions() + waiter.lostSessions()).isZero();
        }
    }

    private static void await(World world, BooleanSupplier condition) {
        long end = world.now() + 60 * SECOND;
        while (!condition.getAsBoolean()) {
            assertThat(world.timeline().step(end))
                    .as("the condition is met within a minute")
                    .isTrue();
        }
    }

    private static void play(Consumer<Cell> scenario) {
        Workload variant = new Workload() {
            @Override
            public void onFormed(World world) {
                Contender holder = new Contender(world);
                await(world, () -> holder.generation == 1);
                Cell cell = new Cell(world, holder, new Contender(world));
                cell.pass(1);
                scenario.accept(cell);
            }
        };
        WorldSettings settings = new WorldSettings(3, 0, 0, 60 * SECOND, 1, false, true);
        assertThat(WorldRun.run(settings, 1, null, variant).failure()).isNull();
    }

    /** Acceptance test 5. */
    @Test
    void sessionsAndLocksSurviveFortySecondsWithoutMaster() {
        play(cell -> {
            cell.world.nodes().forEach(node -> cell.world.network().isolate(node.id));
            cell.pass(40);
            assertThat(cell.holder.process.isSafe()).isFalse();
            cell.world.network().heal();
            cell.assertUnchanged();
        });
    }

    @Test
    void afterSixtySecondsSessionsExpireAndLockIsFreeAfterItsDelay() {
        play(cell -> {
            cell.world.nodes().forEach(node -> cell.world.network().isolate(node.id));
            cell.pass(60);
            assertThat(List.of(cell.holder, cell.waiter)).allMatch(client -> client.lostSessions() == 1);
            cell.holder.generation = 0;
            cell.world.network().heal();
            long healed = cell.world.now();
            await(cell.world, () -> cell.holder.generation + cell.waiter.generation > 0);
            assertThat(cell.holder.generation + cell.waiter.generation).isEqualTo(2);
            assertThat(cell.world.now() - healed)
                    .isGreaterThan((LockProcess.LEASE_MILLIS + DELAY_MILLIS) * MILLISECOND);
        });
    }

    @Test
    void freeLockDoesNotWaitForDeadClientsAfterFailOver() {
        play(cell -> {
            cell.holder.process.stop(100 * SECOND);
            cell.waiter.process.stop(100 * SECOND);
            cell.master().crashHere();
            cell.master();
            long elected = cell.world.now();
            AtomicBoolean holds = new AtomicBoolean();
            process(cell.world)
                    .run(newcomer -> newcomer.locks()
                            .acquire("/free", new LockKind(false, 0, true), new TimeLimit(0, 0))
                            .map(grant -> holds.getAndSet(grant.isPresent())));
            await(cell.world, holds::get);
            assertThat(cell.world.now() - elected).as("simulated time").isLessThan(SECOND);
        });
    }

    /** Acceptance test 8. The new master crashes at its first effect, then at its second one, and so on until it serves before. */
    @Test
    void newMasterCrashesAtEveryStepOfFailOver() {
        AtomicBoolean hasServed = new AtomicBoolean();
        AtomicInteger effects = new AtomicInteger();
        while (!hasServed.get()) {
            play(cell -> {
                cell.master().crashHere();
                SimServer next = cell.master();
                int before = cell.holder.answers;
                next.crashAfter(effects.incrementAndGet());
                await(cell.world, () -> !next.isUp());
                hasServed.set(cell.holder.answers > before + 1);
                cell.assertUnchanged();
            });
        }
        assertThat(effects).hasValueGreaterThan(20);
    }

    enum Damage {
        FLIPPED,
        TRUNCATED,
        DELETED,
        ROLLED_BACK
    }

    /** Acceptance test 10. The damaged server and the master are the only ones that know a new session. */
    @ParameterizedTest
    @EnumSource
    void damageToAnyFileOfOneServerLosesNothing(Damage damage) {
        AtomicInteger files = new AtomicInteger(1);
        for (int i = 0; i < files.get(); i++) {
            int file = i;
            play(cell -> {
                cell.pass(10);
                SimServer master = cell.master();
                SimServer victim = cell.follower();
                SimDisk old = victim.disk().copy(Chance.of(new SplittableRandom(file)));
                cell.world.network().isolate(NodeId.of(6 - master.id.value() - victim.id.value()));
                Contender late = new Contender(cell.world);
                await(cell.world, () -> late.process.isSafe());
                cell.pass(1);
                victim.crashHere();
                master.crashHere();
                files.set(victim.disk().list().size());
                damage(damage, victim.disk(), victim.disk().list().get(file), old);
                victim.start();
                cell.world.network().heal();
                cell.pass(10);
                cell.assertUnchanged();
                assertThat(late.lostSessions()).isZero();
            });
        }
        assertThat(files).hasValueGreaterThan(2);
    }

    private static void damage(Damage damage, SimDisk disk, String name, SimDisk old) {
        byte[] bytes = disk.contents(name);
        switch (damage) {
            case FLIPPED -> disk.flipBit(name, 2L * bytes.length);
            case TRUNCATED -> disk.put(name, Arrays.copyOf(bytes, bytes.length / 4));
            case DELETED -> disk.remove(name);
            case ROLLED_BACK -> disk.put(name, old.exists(name) ? old.contents(name) : new byte[0]);
        }
    }
}
