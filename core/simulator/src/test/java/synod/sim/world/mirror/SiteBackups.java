package synod.sim.world.mirror;

import java.util.List;
import java.util.function.Function;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.replica.EnsembleSeed;
import synod.replica.StoppedServer;
import synod.replica.log.LogApplier;
import synod.replica.snapshot.NewState;
import synod.service.mirror.tasks.MirrorSettings;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;
import synod.snapshot.SnapshotStore;

/** Saves the state of a site with one server, and starts new sites from such files. */
final class SiteBackups {
    private SiteBackups() {}

    private static StoppedServer read(Site site) {
        site.sites.run(Sites.SECOND);
        SimServer node = site.leader().node;
        SimDisk disk = node.disk().copy(bound -> 0);
        return StoppedServer.read(node.id, disk, disk, JournalSettings.tiny(), Bytes.EMPTY);
    }

    /** Returns the result of a recovery from the disk of a site. */
    static MemoryDisk save(Site site, Function<StoppedServer, LogApplier> state) {
        MemoryDisk file = new MemoryDisk();
        NewState.write(state.apply(read(site)), SnapshotStore.open(file));
        return file;
    }

    /** Unlike the result of a recovery, a backup names the members of its ensemble. */
    static MemoryDisk backUp(Site site) {
        StoppedServer stopped = read(site);
        MemoryDisk file = new MemoryDisk();
        NewState.write(stopped.apply(stopped.undecidedWithoutGap()), Membership.ofVoters(1), SnapshotStore.open(file));
        return file;
    }

    static EnsembleSeed describe(MemoryDisk file, EnsembleSeed.Options options) {
        String name = file.list().getFirst();
        return EnsembleSeed.plant(file.open(name), name, new MemoryDisk(), options);
    }

    static Site seed(Sites sites, MemoryDisk file, EnsembleSeed.Options options) {
        String name = file.list().getFirst();
        Workload seeding = new Workload() {
            @Override
            public long seededSlot() {
                return EnsembleSeed.check(file.open(name), name).slot();
            }

            @Override
            public void onCreated(World world) {
                EnsembleSeed.plant(
                        file.open(name), name, world.nodes().getFirst().disk(), options);
            }
        };
        return sites.add(new WorldSettings(1, 0, 0, 0, 0, false, true), MirrorSettings.TINY, List.of(seeding));
    }
}
