package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;

/** Random faults of the line and of the folders of log shipping. Each kind is off in about half of the runs. */
final class LineFaults {
    private final Sites sites;
    private final SplittableRandom random;
    private boolean isOver;

    LineFaults(Sites sites) {
        this.sites = sites;
        this.random = sites.random.split();
    }

    /** @param isWhole true if all mirrors are whole. Only they can notice a missing entry within a batch */
    void begin(boolean isWhole) {
        sites.line.delayNanos = (long) (MILLISECOND * Math.pow(2, 7 * random.nextDouble()));
        plan("line cut", this::cut);
        plan("line reset", sites.line::reset);
        plan("folder stalled", () -> anyServer().stall(anyFolder(), random.nextLong(8 * SECOND)));
        plan("folder damaged", () -> anyServer().folder(anyFolder()).rot());
        plan("folder full", this::fill);
        if (random.nextInt(4) == 0) {
            anyServer().folder(anyFolder()).faults(new DiskFaults(5_000, 10_000, 10_000, 5_000, 5_000, 10_000, 10_000));
        }
        if (random.nextInt(3) == 0) {
            sites.line.tap = (from, to, message) ->
                    message instanceof MirrorMessage.Batch sent && random.nextInt(100) == 0
                            ? skip(from, sent.batch(), isWhole)
                            : message.encode();
        }
    }

    void end() {
        isOver = true;
        sites.line.tap = SiteLine.FAITHFUL;
        sites.line.heal();
        sites.line.reset();
    }

    private void plan(String name, Runnable fault) {
        if (random.nextBoolean()) {
            repeat(name, random.nextLong(2 * SECOND, 20 * SECOND), fault);
        }
    }

    private void repeat(String name, long meanNanos, Runnable fault) {
        sites.timeline.after(random.nextLong(2 * meanNanos), () -> {
            if (!isOver) {
                sites.all.get(0).world.count(name);
                sites.all.get(0).world.trace(null, name);
                fault.run();
                repeat(name, meanNanos, fault);
            }
        });
    }

    private SiteServer anyServer() {
        List<SiteServer> servers =
                sites.all.get(random.nextInt(sites.all.size())).servers();
        return servers.get(random.nextInt(servers.size()));
    }

    private MirrorPort.Folder anyFolder() {
        return random.nextBoolean() ? MirrorPort.Folder.CHANGES : MirrorPort.Folder.RELAY;
    }

    private void cut() {
        SiteServer one = anyServer();
        sites.line.cut(random.nextBoolean() ? one::equals : server -> server.site == one.site);
        sites.timeline.after(random.nextLong(12 * SECOND), sites.line::heal);
    }

    private void fill() {
        SimDisk folder = anyServer().folder(anyFolder());
        folder.capacity(0);
        sites.timeline.after(random.nextLong(6 * SECOND), () -> folder.capacity(Long.MAX_VALUE));
    }

    /** Leaves out a batch or its first entry, as a source with a bug would. */
    private @Nullable Bytes skip(SiteServer from, ChangeBatch batch, boolean isWhole) {
        from.site.world.count("entries skipped");
        List<ChangeEntry> entries = batch.entries();
        return isWhole && random.nextBoolean()
                ? new MirrorMessage.Batch(ChangeBatch.of(batch.from(), batch.to(), entries.subList(1, entries.size())))
                        .encode()
                : null;
    }
}
