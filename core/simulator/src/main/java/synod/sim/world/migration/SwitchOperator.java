package synod.sim.world.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.journal.Journal;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.migration.Switcher;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.zab.ZabData;
import synod.replica.zab.ZabReplica;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;
import synod.sim.host.RunLog;
import synod.sim.host.SimNetwork;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.sim.host.ViolationException;
import synod.sim.world.World;

/**
 * Switches the protocol of an ensemble whenever its leader allows it, and replaces servers. Most of its faults hit the few
 * milliseconds of a switch. It also checks that all servers take the same switches with the same state.
 */
final class SwitchOperator {
    private static final long MILLISECOND = 1_000_000L;

    private final World world;
    private final Timeline timeline;
    private final SimNetwork network;
    private final RunLog log;
    private final List<SimServer> servers;
    private final Function<SimServer, ZabReplicaSettings> settings;
    private final SplittableRandom random;

    /** The server whose disk this operator may exchange, or null. */
    private final @Nullable SimServer unlucky;

    private final TreeMap<Long, ProtocolSwitch> switches = new TreeMap<>();
    private final Map<Long, Long> digests = new TreeMap<>();

    /** For each server that has stored the end of a log, the zxid of the switch that began this log. */
    private final Map<NodeId, Long> endedLogs = new TreeMap<>();

    /** A lost disk, which returns after two more switches. */
    private @Nullable SimDisk lost;

    private int switchesAtLoss;

    /** True from the return of the lost disk until its server serves again. */
    private boolean hasOldFolder;

    /** The servers whose data has passed through Apache ZooKeeper since the last switch. */
    private final Set<NodeId> imported = new TreeSet<>();

    /** No switch begins before this time, because a disk is about to change. */
    private long busyUntil;

    private boolean hasFaults = true;

    /** Creates an operator for all servers of a world. */
    SwitchOperator(World world, Function<SimServer, ZabReplicaSettings> settings, SplittableRandom random) {
        this.world = world;
        this.timeline = world.timeline();
        this.network = world.network();
        this.log = world.log();
        this.servers = world.nodes();
        this.settings = settings;
        this.random = random;
        this.unlucky =
                servers.stream().filter(SimServer::mayLoseDisk).findFirst().orElse(null);
    }

    private SimServer anyServer() {
        return servers.get(random.nextInt(servers.size()));
    }

    /** Returns a server that the others must be able to work without. */
    SimServer dispensable() {
        return unlucky == null ? anyServer() : unlucky;
    }

    /** Returns true if a server may refuse its data: a server that has missed the last switch knows a newer folder of it. */
    boolean hasOldFolder(SimServer server) {
        return server == unlucky && hasOldFolder;
    }

    /** Returns the members that a switch has named. */
    Membership membersAt(long zxid) {
        return Objects.requireNonNull(switches.get(zxid)).members().membership();
    }

    /** Causes no more faults. */
    void endFaults() {
        hasFaults = false;
    }

    /** Takes the next steps. To be called every 100 ms or less often. */
    void act() {
        if (unlucky != null && unlucky.isServing()) {
            hasOldFolder = false;
        }
        if (timeline.now() < busyUntil) {
            return;
        }
        if (areInSyncWithZab() && random.nextInt(12) == 0) {
            SimServer replaced = anyServer();
            changeLastCopy(replaced, () -> replace(replaced));
            return;
        }
        if (unlucky != null && servers.stream().allMatch(SimServer::isServing) && random.nextInt(12) == 0) {
            changeLastCopy(unlucky, this::loseDisk);
            return;
        }
        for (SimServer server : servers) {
            if (!server.isUp() && random.nextInt(3) == 0) {
                server.start();
            } else if (random.nextInt(3) == 0) {
                server.toNode(node -> begin(node.switcher()));
            }
        }
    }

    /** Takes the next step towards the end of the migration: the switch to Multi-Paxos, and then the loss of the way back. */
    void finish() {
        // The operator of a finished migration has thrown away the old folders.
        lost = null;
        boolean haveAllSwitched = haveAllSwitched();
        for (SimServer server : servers) {
            if (server.usesZab()) {
                server.toNode(node -> node.switcher().begin(Set.of()));
            } else if (haveAllSwitched && server.isServing()) {
                byte[] key = new byte[Sessions.PASSWORD_SIZE];
                random.nextBytes(key);
                server.toNode(node -> node.switcher().finish(Bytes.wrap(key)));
            }
        }
    }

    /** Returns true if all servers use Multi-Paxos, and no switch can follow. */
    boolean isFinished() {
        return haveAllSwitched()
                && servers.stream().anyMatch(server -> {
                    Node node = server.node();
                    return node != null
                            && server.isServing()
                            && !node.switcher().isMigrating();
                });
    }

    private boolean haveAllSwitched() {
        return !switches.isEmpty()
                && servers.stream()
                        .allMatch(server -> server.replica() != null && server.lastSwitch() == switches.lastKey());
    }

    private boolean areInSyncWithZab() {
        return servers.stream().allMatch(server -> server.node() instanceof ZabReplica)
                && servers.stream()
                        .map(SimServer::node)
                        .anyMatch(node -> node != null && node.switcher().obstacle(Set.of()) == null);
    }

    /** Lets one server miss some writes, and cuts off a second one. A third one must not forget these writes in a change. */
    private void changeLastCopy(SimServer witness, Runnable change) {
        List<SimServer> others = new ArrayList<>(servers);
        others.remove(witness);
        long delay = 100 * MILLISECOND;
        busyUntil = timeline.now() + 2 * delay;
        if (!others.isEmpty()) {
            isolate(others.remove(random.nextInt(others.size())), delay);
        }
        timeline.after(delay, () -> {
            if (hasFaults) {
                change.run();
                witness.start();
                if (!others.isEmpty()) {
                    isolate(others.get(0), 15 * delay);
                }
            }
        });
    }

    private void isolate(SimServer server, long nanos) {
        log.count("isolation");
        log.trace(server.id, "is cut off");
        network.isolate(server.id, nanos);
    }

    /** Stops a server with ZAB, and moves its data to a new disk as the change to or from Apache ZooKeeper does. */
    private void replace(SimServer server) {
        Node node = server.node();
        if (!(node instanceof ZabReplica)
                || (server.mayLoseDisk() && !world.plan().diskFaults().equals(DiskFaults.NONE))) {
            return;
        }
        // The new folder does not know the last switch, so it cannot refuse an older one.
        lost = null;
        server.crashHere();
        try {
            ZabData data = read(server);
            SimDisk fresh = server.newDisk();
            data.write(fresh, fresh, newJournal());
            server.exchange(fresh);
            imported.add(server.id);
            log.count("replacement");
            log.trace(server.id, "is replaced");
        } catch (UnusableStateException | DiskFullException e) {
            // Only the refusals that advise another start belong to the procedure.
            if (e instanceof UnusableStateException && !server.mayLoseDisk() && !isTemporary(e)) {
                throw new ViolationException(server + " has a good disk, but cannot be replaced: " + e.getMessage());
            }
            log.count("refused replacement");
        } catch (DiskFailureException e) {
            // An episode can make the writes of any disk fail. The server keeps its directory.
            log.trace(server.id, "is not replaced: " + e.getMessage());
            log.count("refused replacement");
        }
    }

    private static boolean isTemporary(RuntimeException refusal) {
        String text = String.valueOf(refusal.getMessage());
        return text.contains("wait until it serves clients") && !text.contains("has lost data");
    }

    private ZabData read(SimServer server) {
        SimDisk disk = server.disk();
        ZabStart reader = new ZabStart(settings.apply(server), new ProtocolFiles(disk, disk).recover());
        NodeStorage storage = NodeStorage.open(disk, disk, newJournal(), reader);
        Journal journal = storage.journal();
        try (journal) {
            return reader.data(storage.opened());
        }
    }

    private JournalSettings newJournal() {
        return JournalSettings.tiny().withIdentity(random.nextLong());
    }

    private void begin(Switcher switcher) {
        if (!hasFaults) {
            return;
        }
        // Ask in spite of an obstacle too: the leader has to refuse.
        switcher.begin(Set.of());
        if (switcher.obstacle(Set.of()) == null) {
            log.count("switch begun");
            for (int faults = random.nextInt(4); faults > 0; faults--) {
                timeline.after(random.nextLong(MILLISECOND << random.nextInt(10)), this::addFault);
            }
        }
    }

    private void addFault() {
        if (!hasFaults) {
            return;
        }
        switch (random.nextInt(5)) {
            case 0 -> anyServer().crashHere();
            case 1 -> anyServer().pause(random.nextLong(1_000 * MILLISECOND));
            case 2 -> loseDisk();
            default -> isolate(anyServer(), random.nextLong(2_500 * MILLISECOND));
        }
    }

    private void loseDisk() {
        if (unlucky == null) {
            return;
        }
        unlucky.crashHere();
        SimDisk old = switches.size() >= switchesAtLoss + 2 ? lost : null;
        log.count(old == null ? "wipe" : "old folder");
        log.trace(unlucky.id, old == null ? "gets an empty disk" : "gets an old disk");
        lost = world.exchangeDisk(unlucky, old == null ? unlucky.newDisk() : old);
        hasOldFolder = old != null;
        switchesAtLoss = switches.size();
    }

    /** A server reports that it has stored a switch to ZAB. The others rely on its copy of the state from now on. */
    void onStored(SimServer server) {
        endedLogs.put(server.id, server.lastSwitch());
    }

    private boolean hasStored(SimServer server, ProtocolSwitch change) {
        Long start = endedLogs.get(server.id);
        return start != null && start.equals(switches.lowerKey(change.zxid()));
    }

    /** A server leaves its protocol. */
    void onLeft(SimServer server, ProtocolEnd end) {
        ProtocolSwitch change = end.change();
        if (!change.equals(switches.get(change.zxid()))) {
            Map.Entry<Long, ProtocolSwitch> last = switches.lastEntry();
            if (last != null
                    && (last.getKey() >= change.zxid() || last.getValue().to() == change.to())) {
                throw SwitchRule.ONLY_COMMITTED.broken(change + " after " + last.getValue());
            }
            if (last != null) {
                checkCluster(last.getValue(), change);
            }
            imported.clear();
            switches.put(change.zxid(), change);
            log.count("switch to " + change.to());
        }
        ZooKeeperState state = end.state();
        if (state == null) {
            if (end.isNamed() && !server.mayLoseDisk() && hasStored(server, change)) {
                throw SwitchRule.QUORUM_IS_ENOUGH.broken(
                        server.id + " has stored the switch, but leaves without the state");
            }
            log.count("late server");
        } else {
            ZooKeeperState first = state.copyForSwitch(change.zxid());
            long digest = first.tree().digest() ^ first.sessions().digest();
            if (digests.computeIfAbsent(change.zxid(), zxid -> digest) != digest) {
                throw SwitchRule.SWITCH_IS_LAST.broken(server.id + " leaves with another state");
            }
        }
        if (hasFaults && random.nextInt(5) == 0) {
            server.crashAfter(1 + random.nextInt(100));
        }
    }

    /** Only Apache ZooKeeper or a lost disk makes a member forget the cluster id. */
    private void checkCluster(ProtocolSwitch last, ProtocolSwitch next) {
        if (!last.cluster().isKnown() || last.cluster().equals(next.cluster())) {
            return;
        }
        if (imported.isEmpty()
                || last.members().membership().all().stream()
                        .filter(next.members().membership()::contains)
                        .anyMatch(member -> !imported.contains(member)
                                && !servers.get(member.value() - 1).mayLoseDisk())) {
            throw new ViolationException("a switch turns " + last.cluster() + " into " + next.cluster());
        }
        log.count("new cluster id");
    }

    /** Returns true if the switch with this zxid has a cluster id. */
    boolean namesCluster(long zxid) {
        ProtocolSwitch change = switches.get(zxid);
        return change != null && change.cluster().isKnown();
    }
}
