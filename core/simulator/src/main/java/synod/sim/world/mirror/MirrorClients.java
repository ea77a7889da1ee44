package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.World;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/** The clients of a source and of its mirror. They check semi-synchronous answers, and syncs at the mirror. */
final class MirrorClients {

    private final Sites sites;
    private final MirrorPlan plan;
    private final SplittableRandom random;
    private final Site first;
    private final Site second;
    private final List<SiteWriter> writers = new ArrayList<>();

    /** Its writes are refused until a promotion, unless they are outside a part. */
    private final SiteWriter atMirror;

    private Site active;
    private long answeredZxid;
    private boolean isStopped;

    MirrorClients(Sites sites, MirrorPlan plan) {
        this.sites = sites;
        this.plan = plan;
        this.random = sites.random.split();
        this.first = sites.all.get(0);
        this.second = sites.all.get(1);
        this.active = first;
        for (int i = plan.isShared() ? 1 : 3; i > 0; i--) {
            SiteWriter writer = new SiteWriter(sites, first.servers(), "", plan.isShared() ? 5 : 15);
            writer.onAnswer = this::onAnswer;
            writers.add(writer);
        }
        this.atMirror = new SiteWriter(
                sites, second.servers(), plan.under().equals("/") ? "" : "/own", plan.isShared() ? 2 : 5);
        if (plan.filter().isWhole()) {
            syncLater(new SiteClient(sites, second.servers()));
        }
        leaveLater();
    }

    /** Returns the highest zxid of a write that a source has answered. */
    long answeredZxid() {
        return answeredZxid;
    }

    /** If the sites switch, the clients of all workloads get both in their connect strings, so their checks span the switches. */
    void onFirstCopy() {
        if (plan.switchesBack()) {
            World mirror = second.world;
            mirror.workloads.forEach(workload -> workload.onFormed(mirror));
            List<SimServer> both = new ArrayList<>(first.world.nodes());
            both.addAll(mirror.nodes());
            first.world.clients().forEach(client -> client.useServers(both));
        }
    }

    /** Moves the writers to a site. */
    void writeAt(Site site) {
        active = site;
        writers.forEach(writer -> writer.client.moveTo(site.servers()));
    }

    /** Ends the requests, and gives the other workloads their own site again. */
    void stop() {
        isStopped = true;
        writers.forEach(SiteWriter::stop);
        atMirror.stop();
        first.world.clients().forEach(client -> client.useServers(first.world.nodes()));
    }

    private void onAnswer(SiteServer server, SiteClient.Result result) {
        answeredZxid = Math.max(answeredZxid, result.zxid());
        if (result.wasSemiSync()) {
            server.site.world.judge(Check.SEMI_SYNC);
            if (sites.checker.reached(server.site == first ? second : first) < result.zxid()) {
                throw new ViolationException(server + " answers 0x" + Long.toHexString(result.zxid())
                        + " before its semi-synchronous mirror has it");
            }
        }
    }

    /** Checks that a read after a sync contains all writes that the source has answered before. */
    private void syncLater(SiteClient reader) {
        sites.timeline.after(random.nextLong(SECOND), () -> {
            if (isStopped) {
                return;
            }
            long answered = answeredZxid;
            SiteServer server = reader.server();
            if (server != null && server.state().whole() != null && reader.pending() == 0) {
                reader.send(new ClientRequest.Sync(Paths.ROOT), result -> onSynced(result, answered));
            }
            syncLater(reader);
        });
    }

    private void onSynced(SiteClient.Result result, long answered) {
        if (result.error() == SiteClient.LOST) {
            second.world.count("sync failed");
            return;
        }
        if (result.error() != 0) {
            throw new ViolationException("a sync at the mirror gets the error " + result.error());
        }
        second.world.judge(Check.SYNC_AT_MIRROR);
        if (result.zxid() < answered) {
            throw new ViolationException("a sync at the mirror misses 0x" + Long.toHexString(answered));
        }
    }

    /** Lets a writer fall silent now and then, so that sessions with ephemerals expire. */
    private void leaveLater() {
        sites.timeline.after(random.nextLong(16 * SECOND), () -> {
            if (!isStopped) {
                SiteClient client = writers.get(random.nextInt(writers.size())).client;
                client.moveTo(List.of());
                sites.timeline.after(random.nextLong(8 * SECOND), () -> client.moveTo(active.servers()));
                leaveLater();
            }
        });
    }
}
