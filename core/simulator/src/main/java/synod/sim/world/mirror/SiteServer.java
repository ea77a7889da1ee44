package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.journal.Disk;
import synod.replica.paxos.PaxosReplica;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.mirror.tasks.ShippingStatus;
import synod.sim.disk.Chance;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.DiskFaults;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;

/** The host of the tasks of log shipping on one simulated server. It has the two folders, and dials over the line. */
final class SiteServer implements MirrorPort {
    final Site site;
    final SimServer node;

    /** Grows with each end of the process. Work of an earlier incarnation has no effect. */
    int incarnation;

    /** The time since which answers wait for a mirror. */
    long semiSyncSince = Long.MAX_VALUE;

    private final String address;
    private final SplittableRandom random;
    private final SimDisk[] folders = new SimDisk[2];
    private final long[] busyUntil = new long[2];

    SiteServer(Site site, SimServer node, SplittableRandom random) {
        this.site = site;
        this.node = node;
        this.address = site.name + ":" + node.id.value();
        this.random = random;
        for (int i = 0; i < folders.length; i++) {
            folders[i] = new SimDisk(Chance.of(random.split()));
            folders[i].probe(what -> node.effect());
        }
    }

    PaxosReplica replica() {
        return Objects.requireNonNull(node.replica(), "the server is down");
    }

    /** Returns false while the process is down or uses ZAB. */
    boolean hasTasks() {
        return node.replica() != null;
    }

    MirrorTasks tasks() {
        return replica().mirrors();
    }

    ShippingState state() {
        return tasks().state();
    }

    private static int index(Folder folder) {
        return folder == Folder.CHANGES ? 0 : 1;
    }

    SimDisk folder(Folder folder) {
        return folders[index(folder)];
    }

    /** Lets the work on a folder wait. */
    void stall(Folder folder, long nanos) {
        busyUntil[index(folder)] = Math.max(busyUntil[index(folder)], site.sites.now() + nanos);
    }

    void repairFolders() {
        for (SimDisk folder : folders) {
            folder.faults(DiskFaults.NONE);
            folder.capacity(Long.MAX_VALUE);
        }
    }

    /** Calls the tasks within a batch of inputs, and waits for their answer. */
    <T> T await(BiConsumer<MirrorTasks, Consumer<T>> request) {
        List<T> answers = new ArrayList<>();
        node.input(replica -> request.accept(replica.mirrors(), answers::add));
        site.sites.await(this + " answers", () -> !answers.isEmpty());
        return answers.get(0);
    }

    ShippingStatus status() {
        return await((tasks, then) -> then.accept(tasks.status()));
    }

    void onTurn() {
        boolean waits = tasks().acknowledgement() == ShippingStatus.Acknowledgement.SEMI_SYNC;
        semiSyncSince = waits ? Math.min(semiSyncSince, site.sites.now()) : Long.MAX_VALUE;
    }

    void onEnded(CrashStyle style) {
        incarnation++;
        semiSyncSince = Long.MAX_VALUE;
        Arrays.fill(busyUntil, 0);
        for (SimDisk folder : folders) {
            if (style == CrashStyle.KEPT) {
                folder.restart();
            } else {
                folder.crash(style);
            }
        }
        site.sites.line.onEnded(this, style != CrashStyle.KEPT);
    }

    @Override
    public MirrorSettings settings() {
        return site.limits;
    }

    @Override
    public MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver) {
        node.effect();
        SiteServer source = site.sites.all.stream()
                .flatMap(other -> other.servers().stream())
                .filter(server -> server.toString().equals(address))
                .findFirst()
                .orElseThrow();
        return site.sites.line.dial(this, source, receiver);
    }

    @Override
    public <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then) {
        int startedIn = incarnation;
        long now = site.sites.now();
        long at = Math.max(now, busyUntil[index(folder)]) + 1 + random.nextLong(2 * MILLISECOND);
        busyUntil[index(folder)] = at;
        site.sites.timeline.after(at - now, () -> {
            if (startedIn == incarnation) {
                node.guarded(() -> {
                    T result = work.apply(folder(folder));
                    node.input(replica -> then.accept(result));
                });
            }
        });
    }

    @Override
    public String toString() {
        return address;
    }
}
