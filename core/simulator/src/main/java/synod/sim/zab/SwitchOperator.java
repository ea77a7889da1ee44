package synod.sim.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.migration.Switcher;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.zab.ZabReplica;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.SimDisk;

/**
 * Switches the protocol of a {@link ZabWorld} whenever its leader allows it, and replaces servers. Most faults hit the few
 * milliseconds of a switch. It also checks that all servers take the same switches with the same state.
 */
final class SwitchOperator {
    private static final long MILLISECOND = 1_000_000L;

    private final ZabWorld world;
    private final List<ZabServer> servers;
    private final SplittableRandom random;

    /** The server that may lose its disk, or null. */
    private final @Nullable ZabServer unlucky;

    private final TreeMap<Long, ProtocolSwitch> switches = new TreeMap<>();
    private final Map<Long, Long> digests = new TreeMap<>();

    /** A lost disk, which returns after two more switches. */
    private @Nullable SimDisk lost;

    private int switchesAtLoss;

    /** No switch begins before this time, because a disk is about to change. */
    private long busyUntil;

    SwitchOperator(ZabWorld world, List<ZabServer> servers, SplittableRandom random) {
        this.world = world;
        this.servers = servers;
        this.random = random;
        this.unlucky = random.nextBoolean() ? anyServer() : null;
    }

    private ZabServer anyServer() {
        return servers.get(random.nextInt(servers.size()));
    }

    /** Returns a server that the others must be able to work without. */
    ZabServer dispensable() {
        return unlucky == null ? anyServer() : unlucky;
    }

    /** Takes the next steps. To be called every 100 ms. */
    void act() {
        if (world.queue().now() < busyUntil) {
            return;
        }
        if (areInSyncWithZab() && random.nextInt(12) == 0) {
            ZabServer replaced = anyServer();
            changeLastCopy(replaced, () -> {
                // The new folder does not know the last switch, so it cannot refuse an older one.
                lost = null;
                replaced.replace();
            });
            return;
        }
        if (unlucky != null && servers.stream().allMatch(ZabServer::isServing) && random.nextInt(12) == 0) {
            changeLastCopy(unlucky, this::loseDisk);
            return;
        }
        for (ZabServer server : servers) {
            if (server.replica() == null && random.nextInt(3) == 0) {
                server.start();

            } else if (random.nextInt(3) == 0) {
                server.input(node -> begin(node.switcher()));
            }
        }
    }

    private boolean areInSyncWithZab() {
        return servers.stream().allMatch(server -> server.replica() instanceof ZabReplica)
                && servers.stream()
                        .map(ZabServer::replica)
                        .anyMatch(node -> node != null && node.switcher().obstacle(Set.of()) == null);
    }

    /** Lets one server miss some writes, and cuts off a second one. A third one must not forget these writes in a change. */
    private void changeLastCopy(ZabServer witness, Runnable change) {
        List<ZabServer> others = new ArrayList<>(servers);
        others.remove(witness);
        long delay = 100 * MILLISECOND;
        busyUntil = world.queue().now() + 2 * delay;
        world.isolate(others.remove(random.nextInt(others.size())), delay);
        world.queue().at(world.queue().now() + delay, () -> {
            if (!world.isHealthy()) {
                change.run();
                witness.start();
                world.isolate(others.get(0), 15 * delay);
            }
        });
    }

    private void begin(Switcher switcher) {
        // Ask in spite of an obstacle too: the leader has to refuse.
        switcher.begin(Set.of());
        if (switcher.obstacle(Set.of()) == null) {
            world.count("switch begun");
            for (int faults = random.nextInt(4); faults > 0; faults--) {
                long delay = random.nextLong(MILLISECOND << random.nextInt(10));
                world.queue().at(world.queue().now() + delay, this::addFault);
            }
        }
    }

    private void addFault() {
        if (world.isHealthy()) {
            return;
        }
        switch (random.nextInt(5)) {
            case 0 -> anyServer().crash();
            case 1 -> anyServer().pause(random.nextLong(1_000 * MILLISECOND));
            case 2 -> loseDisk();
            default -> world.isolate(anyServer(), random.nextLong(2_500 * MILLISECOND));
        }
    }

    private void loseDisk() {
        if (unlucky == null) {
            return;
        }
        unlucky.crash();
        SimDisk old = switches.size() >= switchesAtLoss + 2 ? lost : null;
        world.count(old == null ? "wipe" : "old folder");
        world.trace(unlucky.id, old == null ? "gets an empty disk" : "gets an old disk");
        lost = unlucky.exchange(old == null ? unlucky.newDisk() : old);
        unlucky.hasOldFolder = old != null;
        switchesAtLoss = switches.size();
    }

    /** A server leaves its protocol. */
    void onLeft(ZabServer server, ProtocolEnd end) {
        ProtocolSwitch change = end.change();
        if (!change.equals(switches.get(change.zxid()))) {
            Map.Entry<Long, ProtocolSwitch> last = switches.lastEntry();
            if (last != null
                    && (last.getKey() >= change.zxid() || last.getValue().to() == change.to())) {
                throw SwitchRule.ONLY_COMMITTED.broken(change + " after " + last.getValue());
            }
            switches.put(change.zxid(), change);
            world.count("switch to " + change.to());
        }
        ZooKeeperState state = end.state();
        if (state == null) {
            world.count("late server");
        } else {
            ZooKeeperState first = state.copyForSwitch(change.zxid());
            long digest = first.tree().digest() ^ first.sessions().digest();
            if (digests.computeIfAbsent(change.zxid(), zxid -> digest) != digest) {
                throw SwitchRule.SWITCH_IS_LAST.broken(server.id + " leaves with another state");
            }
        }
        if (!world.isHealthy() && random.nextInt(5) == 0) {
            server.crashSoon();
        }
    }
}
