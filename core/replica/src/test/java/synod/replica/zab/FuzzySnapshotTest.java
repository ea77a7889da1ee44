package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.log.ServerStart;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.ServerState;
import synod.zab.Transaction;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** An empty server joins a leader whose snapshot names an ACL that its table lacks. */
final class FuzzySnapshotTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final long ZXID = Zxid.of(1, 5);
    private static final Bytes PATH = Paths.of("/lock");
    private static final List<Acl> SECRET = List.of(Acl.of(Acl.ALL, "digest", "owner:x"));
    private static final ZabReplicaSettings SETTINGS = new ZabReplicaSettings(
            SELF,
            Membership.ofVoters(1, 2, 3),
            0,
            ZabSettings.tiny(),
            SnapshotSettings.TINY,
            ZooKeeperSettings.tiny(),
            1 << 20,
            ZabMemory.TINY);

    private long connection;
    private final ZabReplica replica = start();

    private ZabReplica start() {
        ZabPorts ports = (ZabPorts) Proxy.newProxyInstance(
                ZabPorts.class.getClassLoader(), new Class<?>[] {ZabPorts.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("connect")) {
                        connection = (long) arguments[1];
                    }
                    return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null;
                });
        MemoryDisk disk = new MemoryDisk();
        ZabStart start = new ZabStart(SETTINGS, null);
        return start.start(
                NodeStorage.open(disk, disk, JournalSettings.tiny(), start).opened(),
                ports,
                new ServerStart(SELF, 0, 0, 1));
    }

    private static Txn create(long zxid, List<Acl> acl) {
        return new Txn.Create(zxid, 0, PATH, null, acl, 0, 1, false);
    }

    private static Txn setAcl(long zxid, List<Acl> acl, int aversion) {
        return new Txn.SetAcl(zxid, 0, PATH, acl, aversion);
    }

    private static Transaction logged(Txn txn) {
        int type = txn instanceof Txn.Create ? OpCode.CREATE : OpCode.SET_ACL;
        return new Transaction(
                txn.zxid(), TransactionCodec.encode(new OrderedTransaction(7, 1, txn.zxid(), 0, type, 0, txn)));
    }

    private void receive(Message message) {
        replica.onBytes(
                connection,
                new QuorumMessageCodec(3, () -> null).encode(message, true).encoded());
    }

    private void commit(Txn txn) {
        receive(new Message.Proposal(connection, logged(txn)));
        receive(new Message.Commit(connection, txn.zxid()));
    }

    /** Sends the ACL table of an empty tree, and the znodes after some transactions. */
    private void receiveSnapshot(Txn... contained) {
        ElectionVote vote = new ElectionVote(3, ZXID, 1, 1);
        replica.onElectionMessage(
                NodeId.of(2),
                new ElectionMessage.Vote(new Message.Notification(ServerState.FOLLOWING, vote, null), null));
        replica.onElectionMessage(
                NodeId.of(3),
                new ElectionMessage.Vote(new Message.Notification(ServerState.LEADING, vote, null), null));
        receive(new Message.LeaderInfo(connection, 1));
        receive(new Message.Snap(connection, ZXID));
        Tree tree = new Tree();
        Sessions sessions = new Sessions(Sessions.ZOOKEEPER_SECRET);
        // Two counts, and the ACL of /zookeeper/config.
        replica.onBytes(connection, new SnapshotStreamWriter(sessions, tree, false).next(2 * Integer.BYTES + 1));
        List.of(contained).forEach(txn -> tree.apply(txn, new Changes()));
        SnapshotStreamWriter later = new SnapshotStreamWriter(sessions, tree, false);
        later.next(1);
        for (int i = 0; i < TreeExport.lists(tree); i++) {
            later.next(1);
        }
        replica.onBytes(connection, later.next(1 << 20));
    }

    private void receiveNewLeader() {
        receive(new Message.NewLeader(connection, 1, null));
    }

    private List<Acl> acl() {
        return Objects.requireNonNull(replica.tree().rows().find(PATH)).acl();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replayBringsTheAclBeforeOrAfterNewLeader(boolean isAfter) {
        receiveSnapshot(create(ZXID + 1, SECRET));
        if (isAfter) {
            receiveNewLeader();
        }
        commit(create(ZXID + 1, SECRET));
        if (!isAfter) {
            receiveNewLeader();
        }
        assertThat(replica.isServing()).isFalse();
        receive(new Message.UpToDate(connection));
        assertThat(replica.isServing()).isTrue();
        assertThat(acl()).isEqualTo(SECRET);
    }

    @Test
    void serverStopsInsteadOfServingAnOlderAcl() {
        receiveSnapshot(create(ZXID + 1, Acl.OPEN), setAcl(ZXID + 3, SECRET, 2));
        commit(create(ZXID + 1, Acl.OPEN));
        commit(setAcl(ZXID + 2, Acl.READ_ONLY, 1));
        receiveNewLeader();
        assertThatThrownBy(() -> receive(new Message.UpToDate(connection)))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("/lock has an unknown ACL");
        assertThat(replica.isServing()).isFalse();
    }

    @Test
    void logResolvesOnlyWithTheTransactionThatTheSnapshotContains() throws Exception {
        Txn last = setAcl(ZXID + 5, SECRET, 1);
        receiveSnapshot(create(ZXID + 4, Acl.OPEN), last);
        receiveNewLeader();
        List<Transaction> older = List.of(
                logged(create(ZXID + 1, Acl.OPEN)),
                logged(setAcl(ZXID + 2, Acl.OPEN, 1)),
                logged(create(ZXID + 4, Acl.OPEN)));
        assertThatThrownBy(() -> FuzzySnapshot.resolveAcls(replica.tree(), older))
                .hasMessageContaining("/lock");
        FuzzySnapshot.resolveAcls(replica.tree(), List.of(logged(last), logged(setAcl(ZXID + 6, Acl.OPEN, 2))));
        assertThat(acl()).isEqualTo(SECRET);
        assertThat(replica.tree().lastZxid()).isEqualTo(ZXID);
    }

    @Test
    void replayKeepsALaterPzxid() {
        receiveSnapshot(create(ZXID + 1, Acl.OPEN), new Txn.Delete(ZXID + 2, 0, PATH));
        commit(create(ZXID + 1, Acl.OPEN));
        receiveNewLeader();
        receive(new Message.UpToDate(connection));
        assertThat(acl()).isEqualTo(Acl.OPEN);
        assertThat(Objects.requireNonNull(replica.tree().rows().find(Paths.ROOT))
                        .pzxid())
                .isEqualTo(ZXID + 2);
    }

    @Test
    void exportAppliesOnlyWhatTheSnapshotProvesCommittedAndHasAllAcls() throws Exception {
        Txn last = setAcl(ZXID + 2, SECRET, 1);
        receiveSnapshot(create(ZXID + 1, Acl.OPEN), last);
        receiveNewLeader();
        ZooKeeperState state = replica.front().state();
        assertThat(FuzzySnapshot.settle(
                        new ZooKeeperCommands(state), List.of(logged(create(ZXID + 1, Acl.OPEN)), logged(last))))
                .containsExactly(logged(last));
        assertThat(state.zxid()).isEqualTo(ZXID + 1);
        assertThat(acl()).isEqualTo(SECRET);
    }
}
