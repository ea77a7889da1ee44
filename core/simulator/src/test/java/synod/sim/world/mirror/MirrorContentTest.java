package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.get;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.SitePair.persistent;
import static synod.sim.world.mirror.SitePair.row;
import static synod.sim.world.mirror.SitePair.view;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.members.list.ServerList;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.TreeChunk;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.world.SimRequests;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Items 19 to 27 of {@code testing/integration/conformance/mirroring.md}: the znodes that a mirror has. */
@Tag("full")
final class MirrorContentTest {
    private static Request sequential(String prefix) {
        return SimRequests.create(prefix, "", CreateMode.PERSISTENT_SEQUENTIAL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m19_sequentialNamesContinueAfterPromotion(boolean isWhole) {
        SitePair pair = new SitePair(1, 1);
        pair.create("/empty");
        pair.create("/old");
        pair.source
                .leader()
                .replica()
                .tree()
                .rows()
                .put(row(pair.source, "/old").withCounters(0, Integer.MAX_VALUE - 1, 0), new Changes());
        pair.follow(isWhole ? WHOLE : part("/empty", "/old"));
        for (int i = 0; i < 3; i++) {
            pair.write(
                    SimRequests.delete(pair.client.write(sequential("/empty/n")).text()));
        }
        pair.write(sequential("/old/n"));
        pair.promote();

        SiteClient client = pair.clientOf(pair.mirror);
        assertThat(client.write(sequential("/empty/n")).text()).isEqualTo("/empty/n0000000003");
        assertThat(client.write(sequential("/old/n")).text()).isEqualTo("/old/n2147483647");
        assertThat(client.write(sequential("/old/n")).text()).isEqualTo("/old/n-2147483648");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m20_allKindsOfZnodesSurvive(boolean isCopied) {
        SitePair pair = new SitePair(1, 1);
        if (!isCopied) {
            pair.follow(WHOLE);
        }
        List<Acl> acl = List.of(
                Acl.OPEN.get(0),
                Acl.of(1, "digest", "user:hash"),
                Acl.of(3, "ip", "10.0.0.0/8"),
                Acl.of(7, "sasl", "user"),
                Acl.of(15, "x509", "CN=user"));
        pair.write(new Request.Create(Paths.of("/null"), null, acl, CreateMode.PERSISTENT, false));
        pair.write(SimRequests.create("/ttl", "", CreateMode.PERSISTENT_WITH_TTL, 8_000));
        pair.write(SimRequests.create("/box", "", CreateMode.CONTAINER));
        pair.create("/box/last");
        pair.create("/zookeeper/quota/null");
        pair.write(SimRequests.create(
                "/zookeeper/quota/null/zookeeper_limits", "count=5,bytes=-1", CreateMode.PERSISTENT));
        pair.write(
                SimRequests.create("/zookeeper/quota/null/zookeeper_stats", "count=0,bytes=0", CreateMode.PERSISTENT));
        pair.create("/null/one");
        pair.follow(WHOLE).awaitEqual();
        pair.promote();

        assertThat(row(pair.mirror, "/null").data()).isNull();
        assertThat(row(pair.mirror, "/null").acl()).isEqualTo(acl);
        SiteClient client = pair.clientOf(pair.mirror);
        client.write(persistent("/null/two"));
        assertThat(client.call(get("/zookeeper/quota/null/zookeeper_stats")).text())
                .startsWith("count=3,");
        client.write(SimRequests.delete("/box/last"));
        assertThat(view(pair.mirror).znodes()).containsKey("/ttl");
        pair.sites.await(
                "both lapse",
                () -> view(pair.mirror).znodes().keySet().stream().noneMatch(List.of("/ttl", "/box")::contains));
    }

    /** Each side has its own {@code /zookeeper/config}, and a change at the mirror takes no zxid. */
    @Test
    void bothSidesChangeTheirMembers() {
        SitePair pair = new SitePair(3, 3).follow(WHOLE);
        SiteWriter writer = pair.load(50);
        for (String role : List.of("observer", "participant")) {
            for (Site site : pair.sites.all) {
                String list = "server.1=n1:1:2\nserver.2=n2:1:2\nserver.3=" + "n3:1:2:" + role + "\n";
                SiteServer leader = site.leader();
                leader.node.input(replica -> replica.members()
                        .beginSteadily(leader.node.clock(), ServerList.parse(list), 2 * SECOND, outcome -> {}));
                pair.sites.run(3 * SECOND);
                ZnodeRow config = Objects.requireNonNull(
                        site.leader().replica().tree().rows().find(Paths.CONFIG));
                assertThat(Paths.text(Objects.requireNonNull(config.data()))).contains("n3:1:2:" + role);
                pair.kill(site.leader(), 1);
            }
        }
        writer.stop();
        pair.awaitEqual();
    }

    @Test
    void m21_refusedRequestMovesOnlyThePosition() {
        SitePair pair = new SitePair(1, 1).follow(WHOLE);
        long created = pair.create("/a");
        pair.awaitEqual();
        TreeView before = view(pair.mirror);

        assertThat(pair.client.write(persistent("/a")).error()).isEqualTo(ErrorCode.NODE_EXISTS.code());
        pair.client.write(new Request.Multi(List.of(persistent("/b"), persistent("/a"))));
        pair.awaitEqual();

        assertThat(pair.state().applied().zxid()).isEqualTo(created + 2);
        assertThat(view(pair.mirror)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m22_ephemeralLivesAsLongAsItsSessionAtTheSource(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : part("/e"));
        // In a part, this session has the same id as the owner.
        SiteClient local = pair.clientOf(pair.mirror);
        local.call(get("/"));
        pair.write(SimRequests.create("/e", "", CreateMode.EPHEMERAL));
        pair.awaitEqual();
        local.call(new ClientRequest.CloseSession());
        pair.cut();
        pair.sites.run(10 * SECOND);
        assertThat(row(pair.mirror, "/e").lifetime()).isEqualTo(pair.client.session());

        pair.heal();
        pair.client.moveTo(List.of());
        pair.sites.await("the ephemeral goes", () -> !view(pair.mirror).znodes().containsKey("/e"));
    }

    @Test
    void m23_filtersAgreeWithModel() {
        SitePair pair = new SitePair(1, 1);
        List<String> paths = new ArrayList<>(List.of(""));
        for (int i = 0; i < 13; i++) {
            for (String name : List.of("/p", "/q", "/r")) {
                paths.add(paths.get(i) + name);
                pair.create(paths.get(i) + name);
            }
        }
        pair.create("/pq");
        TreeRows tree = pair.source.leader().replica().tree().rows();
        Set<String> all = view(pair.source).znodes().keySet();
        SplittableRandom random = new SplittableRandom(23);
        for (int i = 0; i < 200; i++) {
            PathFilter filter = MirrorPlan.drawPart(random);
            List<String> expected = all.stream()
                    .filter(path -> TreeView.isMirrored(filter, path))
                    .toList();

            assertThat(covered(filter, copy(tree, filter, 1 + i % 7)))
                    .as("copy with %s", filter)
                    .containsExactlyInAnyOrderElementsOf(expected);
            List<ZnodeRow> changes = all.stream()
                    .map(path -> ZnodeRow.of(ZnodeRow.Kind.DATA, Paths.of(path)))
                    .filter(filter::selects)
                    .toList();
            assertThat(changes.stream().map(row -> Paths.text(row.path())))
                    .as("changes with %s", filter)
                    .containsExactlyElementsOf(expected);
        }
    }

    private static List<String> covered(PathFilter filter, List<ZnodeRow> rows) {
        return rows.stream()
                .map(ZnodeRow::path)
                .filter(filter::covers)
                .map(Paths::text)
                .toList();
    }

    private static List<ZnodeRow> copy(TreeRows tree, PathFilter filter, int znodes) {
        List<ZnodeRow> rows = new ArrayList<>();
        PathRange range = PathRange.of(Paths.ROOT);
        do {
            TreeChunk chunk = TreeChunk.scan(tree, filter, range, znodes, new Position(1, 100, 1), Lineage.EMPTY);
            rows.addAll(chunk.rows());
            range = chunk.range().rest();
        } while (!range.isFirst());
        return rows;
    }

    @Test
    void m23_multiIsCutToItsPartAndStaysAtomic() {
        SitePair pair = new SitePair(1, 1).follow(PathFilter.part(List.of("/in"), List.of("/in/secret"), true));
        pair.write(new Request.Multi(Stream.of("/in", "/out", "/in/secret", "/in/open")
                .map(SitePair::persistent)
                .toList()));
        pair.awaitEqual();

        assertThat(view(pair.mirror).znodes()).doesNotContainKeys("/out", "/in/secret");
        assertThat(row(pair.mirror, "/in/open").czxid())
                .isEqualTo(row(pair.mirror, "/in").czxid());
    }

    @Test
    void m24_furtherSubtreeIsCopiedDuringWrites() {
        SitePair pair = new SitePair(1, 3).follow(part("/p"));
        SiteWriter writer = pair.load(100);
        pair.sites.run(2 * SECOND);
        pair.mirror.submit(
                new ShippingCommand.Configure(pair.source.config(part("/p", "/q", "/r"), "/", 0, false), false));
        pair.sites.await("the copy ends", () -> pair.state().copy() == null);
        writer.stop();

        pair.awaitEqual();
        assertThat(view(pair.mirror).znodes().keySet()).anyMatch(path -> path.startsWith("/q/"));
    }

    @Test
    void m25_subtreeWorksUnderAnotherPath() {
        SitePair pair = new SitePair(1, 1);
        pair.create("/jobs");
        pair.follow(pair.source.config(part("/jobs"), "/far/away", 0, false));
        SiteClient reader = pair.clientOf(pair.mirror);
        reader.call(new ClientRequest.GetChildren(Paths.of("/far/away/jobs"), true, false));
        reader.call(new ClientRequest.Exists(Paths.of("/far/away/jobs/n0000000000"), true));
        pair.write(sequential("/jobs/n"));
        pair.awaitEqual();
        pair.promote();

        assertThat(reader.events).containsExactly("1 /far/away/jobs/n0000000000", "4 /far/away/jobs");
        assertThat(reader.write(sequential("/far/away/jobs/n")).text()).isEqualTo("/far/away/jobs/n0000000001");
        assertThat(row(pair.mirror, "/far/away/jobs").children()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void m26_writeToMirroredPathIsRefused(boolean isWhole) {
        SitePair pair = new SitePair(1, 1).follow(isWhole ? WHOLE : part("/a"));
        pair.create("/a");
        pair.awaitEqual();
        SiteClient usual = pair.clientOf(pair.mirror);
        SiteClient reader = pair.clientOf(pair.mirror);
        reader.acceptsReadOnly = true;

        for (Request write : List.of(
                persistent("/a/b"),
                sequential("/a/"),
                SimRequests.delete("/a"),
                SimRequests.setData("/a", "x", -1),
                new Request.SetAcl(Paths.of("/a"), Acl.READ_ONLY, -1))) {
            assertThat(usual.write(write).error()).isEqualTo(-102);
            assertThat(reader.write(write).error()).isEqualTo(-119);
        }
        usual.write(new Request.Multi(List.of(persistent("/own"), persistent("/a/b"))));
        assertThat(view(pair.mirror).znodes()).doesNotContainKey("/own");
        assertThat(usual.call(get("/a")).error()).isZero();
        pair.awaitEqual();
    }

    @Test
    void m27_ownSubtreesTakeWrites() {
        SitePair pair = new SitePair(1, 1).follow(part("/app/shared"));
        pair.create("/app");
        pair.create("/app/shared");
        pair.awaitEqual();

        SiteClient client = pair.clientOf(pair.mirror);
        for (Request write : List.of(
                persistent("/own"),
                persistent("/app/shared2"),
                SimRequests.setData("/app", "x", -1),
                sequential("/app/shared"))) {
            assertThat(client.write(write).error()).as("%s", write).isZero();
        }
        pair.set("/app/shared", "later");
        pair.awaitEqual();
    }

    @Test
    void copyCarriesMoreSessionsThanTheLogHasRoomFor() {
        SitePair pair = new SitePair(1, 1);
        MirrorWorkload.openIdleSessions(pair.source.world);
        pair.sites.await(
                "all sessions are open",
                () -> pair.source.leader().replica().sessions().ids().length >= MirrorWorkload.IDLE_SESSIONS);

        pair.follow(SitePair.WHOLE);

        assertThat(pair.mirror.leader().replica().sessions().ids())
                .hasSizeGreaterThanOrEqualTo(MirrorWorkload.IDLE_SESSIONS);
    }
}
