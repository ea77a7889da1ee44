package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.log.AppliedBatches;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.StateMachines;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TransactionListener;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/** Tests that the seventh feature level closes the limits that earlier ones have left open. */
final class LimitClosingTest {
    private static final String USERS = "/synod/limits/principal";
    private static final String SUBTREES = "/synod/limits/subtree";
    private static final List<String> HARMLESS = List.of(USERS + "/sasl:bob", SUBTREES + "/shop");
    private static final List<String> SECRET =
            List.of(USERS, USERS + "/digest:ann:BlaXQW8SjRO9jKNKCkRKL1RPwlw=", SUBTREES, SUBTREES + "/shop%2Fvip");
    private static final long START = 20;

    private final Tree tree = new Tree();
    private final ZooKeeperState state = new ZooKeeperState(tree, new Sessions(Bytes.EMPTY), START, 0);
    private final ZooKeeperCommands commands = new ZooKeeperCommands(state);
    private final LogApplier applier = new LogApplier(
            StateMachines.of(commands), new AppliedBatches(), 0, 0, FeatureLevel.FIFTH, FeatureLevel.SUPPORTED);
    private long zxid;

    @BeforeEach
    void createOpenLimits() {
        create("/shop", List.of(new Acl(Acl.READ, Paths.of("ip"), Paths.of("10.0.0.1"))));
        for (List<String> paths : List.of(List.of("/synod", "/synod/limits"), SECRET, HARMLESS)) {
            paths.forEach(path -> create(path, Acl.OPEN));
        }
    }

    private void create(String path, List<Acl> acl) {
        Caller operator = new Caller(Caller.NO_SESSION, List.of(Identity.of("super", "")), false, FeatureLevel.FIFTH);
        Request create = new Request.Create(Paths.of(path), Paths.of("rate=5"), acl, CreateMode.PERSISTENT, false);
        tree.execute(create, operator, ++zxid, 0, new Changes());
    }

    private void raise(int level) {
        applier.apply(applier.appliedSlot() + 1, LogApplier.raise(level), new OutgoingBatches(NodeId.of(1), 1, 1));
    }

    private void fence(SourceFence.Step step) throws MalformedBytesException {
        ByteWriter out = new ByteWriter(64);
        ZooKeeperCommands.write(out, 1, new ShippingCommand.Fence("west", 1, PathFilter.whole(true), step));
        commands.apply(applier, new ByteReader(out.toBytes()));
    }

    private boolean isPublic(String path) {
        Znode znode = new Znode();
        assertThat(tree.find(Paths.of(path), znode)).as(path).isTrue();
        return AccessControl.allows(znode.acl(), Acl.READ, List.of());
    }

    @Test
    void upgradeClosesEachSecretNameInATransactionThatMirrorsSee() {
        List<Long> shipped = new ArrayList<>();
        state.listen(new TransactionListener() {
            @Override
            public void begin() {}

            @Override
            public void end(long timeMillis, long session, boolean changesSession) {
                shipped.add(state.zxid() - START);
            }
        });
        raise(FeatureLevel.SIXTH);
        assertThat(SECRET).allMatch(this::isPublic);
        assertThat(state.zxid()).isEqualTo(START);

        raise(FeatureLevel.SEVENTH);

        assertThat(SECRET).noneMatch(this::isPublic);
        assertThat(HARMLESS).allMatch(this::isPublic);
        assertThat(shipped).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void siteThatCannotWriteAtTheUpgradeClosesThemWhenItCan() throws MalformedBytesException {
        fence(SourceFence.Step.PAUSE);
        raise(FeatureLevel.SEVENTH);
        assertThat(SECRET).allMatch(this::isPublic);

        fence(SourceFence.Step.RESUME);

        assertThat(SECRET).noneMatch(this::isPublic);
    }
}
