package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.ReplicaSettings;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.replica.zab.ZabMemory;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.sim.disk.SimDisk;
import synod.sim.host.HostLimits;
import synod.sim.host.NetworkFaults;
import synod.sim.host.SeededMachine;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerProtocols;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimNetwork;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;
import synod.zab.ZabSettings;

/** Three simulated servers that begin with ZAB, and the steps of their operator. */
abstract class MigrationTestCase implements ServerOwner {
    static final long MILLISECOND = 1_000_000L;
    static final long SECOND = 1_000 * MILLISECOND;
    static final String LINES = "server.1=n1:1:2\nserver.2=n2:1:2\nserver.3=n3:1:2\n";

    static final UpgradeSettings OLD_RELEASE =
            new UpgradeSettings(new LevelRange(FeatureLevel.FIRST, FeatureLevel.FIFTH), UpgradeSettings.NEVER);

    final Map<NodeId, UpgradeSettings> ofRelease = new TreeMap<>();
    String fileLines = LINES;
    long fileVersion;
    private long switchedVersion;
    int lostVotesPerMille;
    MemberPolicy policy = MemberPolicy.STRICT;
    HostLimits limits = HostLimits.WIDE;
    final Timeline timeline = new Timeline();
    private final SplittableRandom random = new SplittableRandom(1);
    final SimNetwork network = new SimNetwork(
            timeline,
            this,
            random.split(),
            3,
            () -> new NetworkFaults(MILLISECOND, 0, 0, lostVotesPerMille, 0, false, 10_000, 0, 0, false));
    final List<SimServer> servers = network.servers();
    final Set<NodeId> stalledDisks = new TreeSet<>();
    final Set<NodeId> withoutZab = new TreeSet<>();

    /** These servers crash when they are about to store an epoch as their current one. */
    final Set<NodeId> crashAtEpoch = new TreeSet<>();

    /** These servers are cut off as soon as they leave their protocol. */
    final Set<NodeId> cutOffAtSwitch = new TreeSet<>();

    @Override
    public void onPersist(SimServer server, JournalRecord entry) {
        if (entry.kind() == ZabRecordCodec.CURRENT_EPOCH && entry.slot() > 0 && crashAtEpoch.remove(server.id)) {
            server.crashAfter(1);
            server.effect();
        }
    }

    @Override
    public void onLeft(SimServer server, ProtocolEnd end) {
        switchedVersion = end.change().members().version();
        if (cutOffAtSwitch.remove(server.id)) {
            network.isolate(server.id);
        }
    }

    private ZabReplicaSettings zabSettingsOf(SimServer server) {
        return new ZabReplicaSettings(
                server.id,
                ServerList.parse(fileLines).membership(),
                fileVersion,
                ZabSettings.tiny().withReconfiguration(true),
                SnapshotSettings.TINY,
                ZooKeeperSettings.tiny().withSecret(Sessions.ZOOKEEPER_SECRET),
                1 << 20,
                ZabMemory.TINY);
    }

    /** Exports and imports the data of a stopped server with ZAB. */
    void passThroughApache(SimServer server) {
        fileVersion = switchedVersion;
        SimDisk old = server.disk();
        ZabStart reader = new ZabStart(zabSettingsOf(server), new ProtocolFiles(old, old).recover());
        NodeStorage storage = NodeStorage.open(old, old, JournalSettings.tiny(), reader);
        storage.journal().close();
        SimDisk fresh = server.newDisk();
        reader.data(storage.opened()).write(fresh, fresh, JournalSettings.tiny().withIdentity(random.nextLong()));
        server.exchange(fresh);
    }

    @Override
    public ServerSetup setup(SimServer server) {
        ZabReplicaSettings zab = zabSettingsOf(server);
        ReplicaSettings replica = ReplicaSettings.tiny(server.id, zab.membership())
                .withUpgrade(ofRelease.getOrDefault(server.id, UpgradeSettings.DEFAULTS));
        ServerSetup plain =
                ServerSetup.of(replica.withMembers(replica.members().withPolicy(policy)), JournalSettings.tiny());
        return withoutZab.contains(server.id) ? plain : plain.with(ServerProtocols.fromZab(zab));
    }

    @Override
    public HostLimits limits(SimServer server) {
        return limits;
    }

    @BeforeEach
    void form() {
        for (int number = 1; number <= 3; number++) {
            NodeId id = NodeId.of(number);
            SeededMachine machine = new SeededMachine(timeline, random.split(), 0) {
                @Override
                public long fsyncNanos() {
                    return stalledDisks.contains(id) ? 60 * SECOND : MILLISECOND;
                }
            };
            network.add(new SimServer(id, timeline, machine, network, this));
        }
        servers.forEach(SimServer::start);
        awaitAll();
    }

    /** Repeats a request until it has had its effect. */
    void repeat(String what, Runnable request, BooleanSupplier isDone) {
        long end = timeline.now() + 200 * SECOND;
        while (!isDone.getAsBoolean()) {
            assertThat(timeline.now()).as(what).isLessThan(end);
            request.run();
            timeline.runUntil(timeline.now() + 100 * MILLISECOND);
        }
    }

    void awaitAll() {
        repeat("all servers serve", () -> {}, () -> servers.stream().allMatch(SimServer::isServing));
    }

    void switchAll(List<SimServer> members, boolean toZab) {
        repeat(
                "the switch",
                () -> members.stream()
                        .filter(server -> server.usesZab() != toZab)
                        .forEach(server -> server.toNode(node -> node.switcher().begin(Set.of()))),
                () -> members.stream().allMatch(server -> server.usesZab() == toZab && server.isServing()));
    }

    void changeMembers(SimServer asked, String lines) {
        ServerList wanted = ServerList.parse(lines);
        List<MemberChanges.Outcome> outcomes = new ArrayList<>();
        repeat(
                "the members " + lines,
                () -> asked.input(replica -> {
                    if (!replica.members().isBusy()) {
                        replica.members().begin(asked.clock(), wanted, outcomes::add);
                    }
                }),
                () -> outcomes.contains(MemberChanges.Outcome.DONE));
    }

    void awaitLastSwitch(SimServer late, SimServer member) {
        repeat(late.id + " learns the last switch", () -> {}, () -> late.lastSwitch() == member.lastSwitch());
    }

    List<Long> ensembles() {
        return servers.stream()
                .map(server -> Objects.requireNonNull(server.status()).ensembleId())
                .distinct()
                .toList();
    }

    static SimDisk restartEmpty(SimServer server) {
        server.crashHere();
        SimDisk old = server.exchange(server.newDisk());
        server.start();
        return old;
    }
}
