package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Note;
import synod.replica.zab.ZabReplicaNote;
import synod.sim.host.SimServer;
import synod.sim.world.DiskCondition;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;

/** With ZAB, one disk that takes nothing must not stop the servers whose disks work. */
@Tag("full")
final class ZabStalledDiskTest implements Workload {
    private static final long SECOND = 1_000_000_000L;

    /** Longer than {@link AcknowledgedWrites#serveSoon} waits. */
    private static final long STALL_NANOS = 30 * SECOND;

    private final AcknowledgedWrites writes = new AcknowledgedWrites();
    private final List<SimServer> withdrawn = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test begins with play.
    private World world;

    private Runnable scenario = () -> {};

    @Override
    public void onNote(SimServer node, Note note) {
        if (note instanceof ZabReplicaNote.Withdrawn) {
            withdrawn.add(node);
        }
    }

    @Override
    public void onFormed(World formed) {
        run(SECOND);
        scenario.run();
        world.nodes().forEach(server -> world.setDisk(server, DiskCondition.IDEAL));
        run(STALL_NANOS);
    }

    /** After the scenario, the world checks that all servers return with each acknowledged write. */
    private void play(long seed, int clients, Runnable steps) {
        WorldSettings settings = new WorldSettings(3, clients, SECOND, 60 * SECOND, 120, false, true);
        scenario = steps;
        world = new World(settings, seed, null, List.of(new ZabEnsemble(seed), writes, this));
        assertThat(world.run().failure()).isNull();
    }

    private void run(long nanos) {
        world.runUntil(world.now() + nanos);
    }

    private SimServer leader() {
        return world.nodes().stream().filter(SimServer::isLeading).findFirst().orElseThrow();
    }

    private void stall(SimServer server, long nanos) {
        world.setDisk(server, new DiskCondition(nanos, nanos, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void theOthersReplaceSuchALeader(long seed) {
        play(seed, 3, () -> {
            SimServer leader = leader();

            stall(leader, STALL_NANOS);
            run(2 * SECOND);

            assertThat(writes.serveSoon(world, leader)).isTrue();
            assertThat(leader.isServing()).isFalse();
            assertThat(withdrawn).containsExactly(leader);
        });
    }

    /** With equal histories, the server with the highest number wins each election. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void suchAServerDoesNotWinEachElection(long seed) {
        play(seed, 0, () -> {
            List<SimServer> voters = world.nodes().subList(0, 3);
            SimServer highest = voters.stream()
                    .max(Comparator.comparing(server -> server.id))
                    .orElseThrow();

            stall(highest, STALL_NANOS);
            for (SimServer server : voters) {
                if (server != highest) {
                    server.crashHere();
                }
            }
            run(SECOND);
            voters.forEach(SimServer::start);
            run(5 * SECOND);

            assertThat(withdrawn).containsExactly(highest);
            assertThat(voters).allMatch(server -> server.isServing() == (server != highest));
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void noServerLeavesIfAllDisksStall(long seed) {
        play(seed, 3, () -> {
            SimServer leader = leader();

            world.nodes().forEach(server -> stall(server, SECOND / 4));
            run(3 * SECOND);

            assertThat(withdrawn).isEmpty();
            assertThat(leader.isLeading()).isTrue();
        });
    }
}
