package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.WorldSettings;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** A source and a mirror without random faults, for directed tests. {@link MirrorChecker} compares all states of the mirror. */
final class SitePair {
    static final PathFilter WHOLE = PathFilter.whole(true);

    final Sites sites;
    final Site source;
    final Site mirror;

    /** A client of the source. */
    final SiteClient client;

    SitePair(int sourceServers, int mirrorServers) {
        this(1, sourceServers, mirrorServers, MirrorSettings.TINY);
    }

    /** The replicas have tiny limits too, unless the settings are the defaults. */
    SitePair(long seed, int sourceServers, int mirrorServers, MirrorSettings limits, Workload... ofSource) {
        sites = new Sites(seed, Boolean.getBoolean("synod.trace") ? System.out::println : null);
        source = add(sourceServers, limits, ofSource);
        mirror = add(mirrorServers, limits);
        client = clientOf(source);
    }

    Site add(int servers, MirrorSettings limits, Workload... workloads) {
        return sites.add(
                new WorldSettings(servers, 0, 0, 0, 0, false, !limits.equals(MirrorSettings.DEFAULTS)),
                limits,
                List.of(workloads));
    }

    static PathFilter part(String... includes) {
        return PathFilter.part(List.of(includes), List.of(), true);
    }

    SiteClient clientOf(Site site) {
        return new SiteClient(sites, site.servers());
    }

    /** Adds the mirror, and waits for its first copy. */
    SitePair follow(PathFilter filter) {
        return follow(source.config(filter, "/", 0, false));
    }

    SitePair follow(MirrorConfig config) {
        follow(mirror, source, config);
        return this;
    }

    void follow(Site follower, Site origin, MirrorConfig config) {
        follower.submit(new ShippingCommand.Configure(config, true));
        sites.awaitEqual(origin, follower);
    }

    /** Waits until the mirror has caught up, and compares all znodes once more. */
    void awaitEqual() {
        awaitEqual(source, mirror);
    }

    void awaitEqual(Site origin, Site follower) {
        sites.awaitEqual(origin, follower);
        MirrorConfig config = Objects.requireNonNull(follower.mirrorOf(origin)).config();
        if (config.filter().isWhole()) {
            assertThat(view(follower).znodes()).isEqualTo(view(origin).znodes());
        } else {
            assertThat(view(follower).mirrored(config))
                    .isEqualTo(view(origin)
                            .selected(config.filter(), config.filter().hasEphemerals()));
        }
    }

    static TreeView view(Site site) {
        return TreeView.of(Objects.requireNonNull(site.newest()).replica());
    }

    static ZnodeRow row(Site site, String path) {
        return Objects.requireNonNull(view(site).znodes().get(path), path);
    }

    /** Writes at the source, and returns the zxid. */
    long write(Request request) {
        SiteClient.Result result = client.write(request);
        assertThat(result.error()).as("error of %s", request).isZero();
        return result.zxid();
    }

    long create(String path) {
        return write(persistent(path));
    }

    long set(String path, String data) {
        return write(SimRequests.setData(path, data, -1));
    }

    static Request persistent(String path) {
        return SimRequests.create(path, "", CreateMode.PERSISTENT);
    }

    static ClientRequest get(String path) {
        return new ClientRequest.GetData(Paths.of(path), false);
    }

    /** Starts random writes at the source. */
    SiteWriter load(int perSecond) {
        return new SiteWriter(sites, source.servers(), "", perSecond);
    }

    MirrorState state() {
        return Objects.requireNonNull(mirror.mirrorOf(source));
    }

    MirrorStatus status() {
        return mirror.leader().status().mirrors().get(0);
    }

    void control(boolean receives, boolean applies) {
        mirror.submit(new ShippingCommand.Control(
                source.name, new MirrorControl(receives, applies, MirrorControl.NEVER, MirrorControl.NEVER)));
    }

    /** Loses all messages between the ensembles. */
    void cut() {
        sites.line.cut(server -> true);
    }

    void heal() {
        sites.line.heal();
        sites.line.reset();
    }

    /** Returns the number of copies that the servers of the mirror have completed. */
    int copies() {
        return mirror.world.countOf("copy completed");
    }

    String beginPromotion() {
        return mirror.operate((tasks, then) -> tasks.promote(source.name, then));
    }

    void promote() {
        assertThat(beginPromotion()).isEmpty();
        awaitPhase(MirrorPhase.FINISHED);
    }

    String beginPromotionWithLoss(long acceptedZxid) {
        sites.checker.onLossAccepted(mirror);
        return mirror.operate((tasks, then) -> tasks.promoteWithLoss(source.name, acceptedZxid, false, then));
    }

    /** Promotes the mirror while the line is cut. */
    void promoteWithLoss() {
        assertThat(beginPromotionWithLoss(status().io().received().zxid())).isEmpty();
        awaitPhase(MirrorPhase.PROMOTED);
    }

    void awaitPhase(MirrorPhase phase) {
        sites.await("the mirror is " + phase, () -> mirror.isIn(phase, source));
    }

    /** Returns the entries of a server's change log after a zxid. */
    static List<ChangeEntry> changeLog(SiteServer server, long afterZxid) {
        List<ChangeEntry> entries = new ArrayList<>();
        while (true) {
            long after = entries.isEmpty()
                    ? afterZxid
                    : entries.get(entries.size() - 1).position().zxid();
            List<ChangeBatch> batches = server.await((tasks, then) -> tasks.read(null, after, then));
            if (batches.isEmpty()) {
                return entries;
            }
            batches.stream()
                    .flatMap(batch -> batch.entries().stream())
                    .filter(entry -> entry.position().zxid() > after)
                    .forEach(entries::add);
        }
    }

    /** Kills a server at one of its next effects, and starts it again. */
    void kill(SiteServer server, int effects) {
        int incarnation = server.incarnation;
        server.node.crashAfter(effects);
        sites.await(server + " crashes", () -> server.incarnation != incarnation);
        server.node.start();
    }
}
