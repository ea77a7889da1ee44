package synod.sim.world.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.DiskCondition;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.tree.CreateMode;
import synod.wire.zookeeper.ClientRequest;

/** A client that sends one write at a time waits for one fsync, and for no part of a second one. */
@Tag("full")
final class OneFsyncTest implements ClientConnection.User {
    private static final long SECOND = 1_000_000_000L;
    private static final long FSYNC_NANOS = SECOND / 50;
    private static final int WRITES = 100;

    /** The most that the links and the usual disk of this world add. */
    private static final long OTHER_NANOS = SECOND / 200;

    private final List<Long> waits = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlowFsyncDelaysEachWriteOnce(boolean isAtLeader) {
        Workload writer = new Workload() {
            @Override
            public void onFormed(World world) {
                world.runUntil(world.now() + 3 * SECOND);
                write(world, isAtLeader);
            }
        };
        WorldSettings settings = new WorldSettings(3, 0, SECOND, 60 * SECOND, 1, false, false);

        assertThat(new World(settings, 1, null, List.of(writer)).run().failure())
                .isNull();
        assertThat(waits)
                .hasSize(WRITES)
                .allSatisfy(nanos -> assertThat(nanos).isBetween(FSYNC_NANOS, FSYNC_NANOS + OTHER_NANOS));
    }

    private void write(World world, boolean isAtLeader) {
        world.nodes().forEach(server -> world.setDisk(server, new DiskCondition(FSYNC_NANOS, FSYNC_NANOS, 0, 0)));
        List<SimServer> servers = world.nodes().stream()
                .filter(server -> server.isLeading() == isAtLeader)
                .toList();
        ClientConnection connection = new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> 0));
        SplittableRandom random = new SplittableRandom(1);
        world.await("a session", 5 * SECOND, () -> connection.keepAlive(servers, random));
        writeNext(world, connection);
        world.await("all writes", 10 * SECOND, () -> waits.size() == WRITES);
        connection.disconnect("the client is done");
    }

    private void writeNext(World world, ClientConnection connection) {
        long began = world.now();
        connection.send(
                new ClientRequest.Write(SimRequests.create("/at" + began, "", CreateMode.PERSISTENT)), reply -> {
                    waits.add(world.now() - began);
                    if (waits.size() < WRITES) {
                        writeNext(world, connection);
                    }
                });
    }

    @Override
    public int sessionMillis() {
        return 10_000;
    }

    @Override
    public void onSessionEnded(long session) {}
}
