package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.log.AppliedBatches;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.RequestBatch;
import synod.replica.log.StateMachines;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Reply;
import synod.tree.Request;

/** Tests that a command removes an expired znode only if it has not changed since the leader looked at it. */
final class RemoveExpiredTest {
    private static final Bytes CONTAINER = path("/c");
    private static final Bytes PLAIN = path("/p");

    private final Tree tree = new Tree();
    private final Changes changes = new Changes();
    private final ZooKeeperState state = new ZooKeeperState(tree, new Sessions(Bytes.EMPTY), 9, 0);
    private final ZooKeeperCommands commands = new ZooKeeperCommands(state);
    private final LogApplier applier = new LogApplier(
            StateMachines.of(commands), new AppliedBatches(), 0, 0, FeatureLevel.FIRST, FeatureLevel.SUPPORTED);
    private int removed;

    @BeforeEach
    void makeTwo() {
        Caller caller = new Caller(1, List.of());
        tree.execute(new Request.Create(CONTAINER, null, Acl.OPEN, CreateMode.CONTAINER, false), caller, 1, 0, changes);
        tree.execute(new Request.Create(PLAIN, null, Acl.OPEN, CreateMode.PERSISTENT, false), caller, 2, 0, changes);
        tree.execute(
                new Request.Create(path("/c/x"), null, Acl.OPEN, CreateMode.PERSISTENT, false), caller, 3, 0, changes);
        tree.execute(new Request.Delete(path("/c/x"), -1), caller, 4, 0, changes);
    }

    private void remove(Bytes path, long mzxid, long pzxid) {
        ByteWriter requests = new ByteWriter(64);
        RequestWriter.removeLapsed(requests, path, mzxid, pzxid);
        ByteWriter command = new ByteWriter(128);
        LogApplier.beginBatches(command, 1_000);
        new RequestBatch(NodeId.of(1), new Incarnation(1, 77), 1, 1, requests.toBytes()).encode(command);
        commands.setResults(new WriteResults() {
            @Override
            public void onOperation(int xid, int type, long zxid, Reply reply, Changes events) {
                assertThat(reply).isInstanceOf(Reply.Deleted.class);
                removed++;
            }
        });
        applier.apply(1, command.toBytes(), new OutgoingBatches(NodeId.of(9), 1, 64));
    }

    private boolean isThere(Bytes path) {
        return tree.find(path, new Znode());
    }

    @Test
    void removesWhatIsAsItWas() {
        remove(CONTAINER, 1, 4);
        assertThat(isThere(CONTAINER)).isFalse();
        assertThat(state.zxid()).isEqualTo(10);
        assertThat(removed).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"/c, 2, 4", "/c, 1, 3", "/p, 2, 2", "/none, 1, 4", "/zookeeper, 0, 0", "'', 1, 4"})
    void leavesAllElse(String path, long mzxid, long pzxid) {
        remove(path(path), mzxid, pzxid);
        assertThat(isThere(CONTAINER)).isTrue();
        assertThat(isThere(PLAIN)).isTrue();
        assertThat(state.zxid()).isEqualTo(9);
        assertThat(removed).isZero();
    }

    @Test
    void leavesOneWithAChild() {
        tree.execute(
                new Request.Create(path("/c/y"), null, Acl.OPEN, CreateMode.PERSISTENT, false),
                new Caller(1, List.of()),
                5,
                0,
                changes);
        remove(CONTAINER, 1, 5);
        assertThat(isThere(CONTAINER)).isTrue();
        assertThat(removed).isZero();
    }

    private static Bytes path(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
