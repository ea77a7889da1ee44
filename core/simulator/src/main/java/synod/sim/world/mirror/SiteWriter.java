package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.SECOND;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.sim.world.SimRequests;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Sends random writes of all kinds to a small tree, so that znodes are often deleted and created again. */
final class SiteWriter {
    private static final String[] NAMES = {"/p", "/q", "/r"};
    private static final int MAX_PENDING = 4;
    private static final List<CreateMode> MODES = List.of(
            CreateMode.EPHEMERAL,
            CreateMode.CONTAINER,
            CreateMode.PERSISTENT_WITH_TTL,
            CreateMode.EPHEMERAL_SEQUENTIAL);

    final SiteClient client;

    /** Receives each answer and the server that has sent it. */
    BiConsumer<SiteServer, SiteClient.Result> onAnswer = (server, result) -> {};

    private final Sites sites;
    private final SplittableRandom random;
    private final String prefix;
    private final long meanNanos;
    private boolean isStopped;

    /** @param prefix the subtree for the writes; empty for the whole tree */
    SiteWriter(Sites sites, List<SiteServer> servers, String prefix, int perSecond) {
        this.sites = sites;
        this.client = new SiteClient(sites, servers);
        this.random = sites.random.split();
        this.prefix = prefix;
        this.meanNanos = SECOND / perSecond;
        step();
    }

    /** Sends no more writes. The session stays. */
    void stop() {
        isStopped = true;
    }

    /** Returns a path with 1 to 3 names. */
    static String drawPath(SplittableRandom random) {
        StringBuilder path = new StringBuilder();
        for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
            path.append(NAMES[random.nextInt(NAMES.length)]);
        }
        return path.toString();
    }

    private void step() {
        if (isStopped) {
            return;
        }
        sites.timeline.after(random.nextLong(2 * meanNanos), this::step);
        SiteServer server = client.server();
        if (server != null && client.pending() < MAX_PENDING) {
            client.send(new ClientRequest.Write(draw()), result -> {
                if (result.error() == 0) {
                    onAnswer.accept(server, result);
                }
            });
        }
    }

    private Request draw() {
        String path = prefix + drawPath(random);
        return switch (random.nextInt(20)) {
            case 0 -> new Request.Multi(List.of(drawPart(path), drawPart(prefix + drawPath(random))));
            case 1 -> new Request.Multi(List.of(SimRequests.delete(path), create(path), drawPart(path)));
            case 2 -> new Request.Multi(List.of(create(path), create(path + "/p"), SimRequests.delete(path + "/p")));
            case 3 -> new Request.SetAcl(Paths.of(path), drawAcl(), -1);
            case 4 -> prefix.isEmpty() ? drawQuota() : create(prefix);
            default -> drawPart(path);
        };
    }

    private Request drawQuota() {
        String quota = "/zookeeper/quota/p";
        return switch (random.nextInt(4)) {
            case 0 -> SimRequests.setData("/", "root" + random.nextInt(100), -1);
            case 1 ->
                new Request.Multi(List.of(
                        SimRequests.delete(quota + "/zookeeper_limits"),
                        SimRequests.delete(quota + "/zookeeper_stats"),
                        SimRequests.delete(quota)));
            default ->
                new Request.Multi(List.of(
                        SimRequests.create(quota, "", CreateMode.PERSISTENT),
                        SimRequests.create(quota + "/zookeeper_limits", "count=1000,bytes=-1", CreateMode.PERSISTENT),
                        SimRequests.create(quota + "/zookeeper_stats", "count=0,bytes=0", CreateMode.PERSISTENT)));
        };
    }

    private Request drawPart(String path) {
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> create(path);
            case 3, 4 -> SimRequests.delete(path);
            default -> new Request.SetData(Paths.of(path), drawData(), -1);
        };
    }

    private Request create(String path) {
        CreateMode mode = random.nextInt(5) > 0 ? CreateMode.PERSISTENT : MODES.get(random.nextInt(MODES.size()));
        return new Request.Create(
                Paths.of(path), drawData(), drawAcl(), mode, mode.hasTtl() ? 1 + random.nextInt(3_000) : -1, false);
    }

    private @Nullable Bytes drawData() {
        return random.nextInt(10) == 0
                ? null
                : SimRequests.bytes((random.nextInt(1_000) + " ").repeat(random.nextInt(8)));
    }

    private List<Acl> drawAcl() {
        return random.nextInt(3) > 0
                ? Acl.OPEN
                : List.of(Acl.OPEN.get(0), Acl.of(1 + random.nextInt(Acl.ALL), "digest", "user:" + random.nextInt(3)));
    }
}
