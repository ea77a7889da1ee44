package synod.sim.world.migration;

import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.replica.NodeStorage;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.zab.ZabStart;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.world.ScriptedWorlds;
import synod.sim.world.World;

/** Rare situations of three servers that begin with ZAB, under load. Each script returns the first error, or null. */
public final class SwitchScripts {
    private static final long SECOND = 1_000_000_000L;

    private SwitchScripts() {}

    /** A server loses its disk, and then reaches only a server that has missed some writes. They must not form a quorum (SW11). */
    public static @Nullable String emptyDiskMeetsLaggingServer(long seed) {
        return changeLastCopy(seed, new ZabEnsemble(seed), World::replace);
    }

    /** The data of a server is exported and imported. It then has to give its last writes to a server that has missed them (SW1). */
    public static @Nullable String importedDiskMeetsLaggingServer(long seed) {
        // With reconfiguration, the export would need an updated member list.
        ZabEnsemble ensemble = ZabEnsemble.withDefaults();
        return changeLastCopy(seed, ensemble, (world, server) -> {
            server.losePower(CrashStyle.KEPT);
            SimDisk old = server.exchange(server.newDisk());
            ZabStart reader = new ZabStart(ensemble.settingsOf(server), new ProtocolFiles(old, old).recover());
            JournalSettings journal = JournalSettings.tiny().withIdentity(seed);
            NodeStorage storage = NodeStorage.open(old, old, journal, reader);
            storage.journal().close();
            reader.data(storage.opened()).write(server.disk(), server.disk(), journal);
            server.start();
        });
    }

    /** Server 2 misses some writes, server 3 stops, and the disk of server 1 changes. */
    private static @Nullable String changeLastCopy(
            long seed, ZabEnsemble ensemble, BiConsumer<World, SimServer> change) {
        AcknowledgedWrites writes = new AcknowledgedWrites();
        World world = ScriptedWorlds.withRealLimits(seed, ensemble, writes);
        return ScriptedWorlds.run(world, () -> {
            SimServer lagging = world.nodes().get(1);
            lagging.losePower(CrashStyle.KEPT);
            writeWithout(world, lagging);
            world.nodes().get(2).losePower(CrashStyle.KEPT);
            change.accept(world, world.nodes().get(0));
            world.network().heal();
            lagging.start();
            world.runUntil(world.now() + 3 * SECOND);
            writes.onHealed(world);
        });
    }

    /** Only the leader logs a switch, and the others continue with ZAB. They later need that server for a quorum (SW7). */
    public static @Nullable String switchWithoutQuorum(long seed) {
        AcknowledgedWrites writes = new AcknowledgedWrites();
        SwitchWorkload switches = SwitchWorkload.endless(seed, writes);
        World world = ScriptedWorlds.withTinyLimits(seed, switches, writes);
        return ScriptedWorlds.run(world, () -> {
            switches.onFaultsEnded(world);
            SimServer leader = world.nodes().stream()
                    .filter(SimServer::isLeading)
                    .findFirst()
                    .orElseThrow();
            leader.toNode(node -> node.switcher().begin(Set.of()));
            writeWithout(world, leader);
            world.network().heal();
            switches.onHealed(world);
        });
    }

    /** Cuts a server off without its notice, until the others have acknowledged some writes. */
    private static void writeWithout(World world, SimServer absent) {
        world.network().partition(1L << absent.id.value(), false, true);
        int wanted = world.countOf(AcknowledgedWrites.ACKNOWLEDGED) + 10;
        world.await(
                "writes without " + absent,
                30 * SECOND,
                () -> world.countOf(AcknowledgedWrites.ACKNOWLEDGED) >= wanted);
    }
}
