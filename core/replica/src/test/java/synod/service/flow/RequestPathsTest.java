package synod.service.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.flow.load.Lane;
import synod.service.flow.load.RequestCost;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ClientRequest.ChildFilter;
import synod.wire.zookeeper.RequestEncoder;

/** The lanes and costs of the operations of ClickHouse Keeper, whose short requests can cause much work. */
final class RequestPathsTest {
    private static final int CHILDREN = 800;
    private static final Bytes LARGE = Paths.of("/large");
    private static final Bytes LONG_VALUE = Bytes.wrap(new byte[200_000]);
    private static final Request DELETE_LARGE = new Request.DeleteRecursive(LARGE, -1);

    private final Tree tree = new Tree();
    private final Watches watches = new Watches();
    private long zxid;

    @BeforeEach
    void createZnodes() {
        execute(create("/large", CreateMode.PERSISTENT));
        for (int i = 0; i < CHILDREN; i++) {
            execute(create("/large/" + i, CreateMode.PERSISTENT));
        }
        execute(create("/own", CreateMode.EPHEMERAL));
    }

    private static Request.Create create(String path, CreateMode mode) {
        return new Request.Create(Paths.of(path), Bytes.EMPTY, Acl.OPEN, mode, false);
    }

    private void execute(Request request) {
        assertThat(tree.execute(request, new Caller(1, List.of()), ++zxid, 0, new Changes()))
                .isInstanceOf(Reply.Created.class);
    }

    private HeldClient classify(Request request) {
        return classify(new ClientRequest.Write(request));
    }

    private HeldClient classify(ClientRequest request) {
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.encode(out, 1, request);
        Flow flow = new Flow(Identity.of("digest", "ann"), 1);
        HeldClient client = new HeldClient(1, new QueuesTest.NoClient(flow.principal), flow);
        new RequestPaths(tree, watches)
                .classify(client, out.toBytes().slice(Integer.BYTES, out.length() - Integer.BYTES), false);
        return client;
    }

    @Test
    void shortWritesCostAsMuchAsADelete() {
        Bytes leaf = Paths.of("/large/0");
        int units = classify(new Request.Delete(leaf, -1)).units;

        for (Request request : List.of(
                new Request.CreateIfMissing(create("/new", CreateMode.PERSISTENT)),
                new Request.TryDelete(LARGE, -1),
                new Request.DeleteRecursive(leaf, -1))) {
            HeldClient client = classify(request);
            assertThat(client.lane).as("%s", request).isEqualTo(Lane.WRITE);
            assertThat(client.units).as("%s", request).isEqualTo(units);
        }
    }

    @Test
    void releaseOfALockIsVital() {
        assertThat(classify(new Request.TryDelete(Paths.of("/own"), -1)).lane).isEqualTo(Lane.VITAL);
    }

    @Test
    void largeSubtreeIsALongWriteAlsoInAMulti() {
        for (Request request : List.of(DELETE_LARGE, new Request.Multi(List.of(DELETE_LARGE)))) {
            HeldClient client = classify(request);
            assertThat(client.lane).as("%s", request).isEqualTo(Lane.LONG_WRITE);
            assertThat(client.units).as("%s", request).isGreaterThan(CHILDREN / 8);
        }
    }

    @Test
    void recursiveDeletePaysForTheEventsOfAllItsZnodes() {
        int unwatched = classify(DELETE_LARGE).units;
        watches.add(WatchKind.PERSISTENT_RECURSIVE, Paths.ROOT, 2);

        assertThat(classify(DELETE_LARGE).units).isEqualTo(unwatched + CHILDREN / RequestCost.EVENTS_PER_UNIT);
    }

    @Test
    void limitOfARecursiveOperationLimitsItsCost() {
        HeldClient list = classify(new ClientRequest.ListDescendants(LARGE, 3));
        assertThat(list.lane).isEqualTo(Lane.READ);
        assertThat(list.units).isEqualTo(1);

        HeldClient refused = classify(new Request.DeleteRecursive(LARGE, 100));
        assertThat(refused.lane).isEqualTo(Lane.WRITE);
        assertThat(refused.units).isEqualTo(classify(new Request.Delete(LARGE, -1)).units);
    }

    @Test
    void listPaysForTheDataThatItReturns() {
        execute(create("/few", CreateMode.PERSISTENT));
        execute(new Request.Create(Paths.of("/few/a"), LONG_VALUE, Acl.OPEN, CreateMode.PERSISTENT, false));
        Bytes few = Paths.of("/few");

        assertThat(classify(new ClientRequest.ListChildren(few, false, ChildFilter.ALL, true, true, true)).units)
                .isEqualTo(classify(new ClientRequest.GetData(Paths.of("/few/a"), false)).units)
                .isGreaterThan(100);
        assertThat(classify(new ClientRequest.ListChildren(few, false, ChildFilter.EPHEMERAL, true, true, true)).units)
                .isEqualTo(1);
    }

    @Test
    void forbiddenReadPaysForNoData() {
        List<Acl> onlyWrite = List.of(
                new Acl(Acl.WRITE, Acl.OPEN.get(0).scheme(), Acl.OPEN.get(0).id()));
        execute(new Request.Create(Paths.of("/closed"), LONG_VALUE, onlyWrite, CreateMode.PERSISTENT, false));

        assertThat(classify(new ClientRequest.GetData(Paths.of("/closed"), false)).units)
                .isEqualTo(1);
    }

    @Test
    void listOfManyDescendantsIsABulkRead() {
        assertThat(classify(new ClientRequest.ListDescendants(LARGE, -1)).lane).isEqualTo(Lane.BULK);
    }
}
