package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.service.zookeeper.tree.UnresolvedAcls.PLACEHOLDER;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.log.ServerStart;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.QuorumMessageCodec;
import synod.replica.wire.quorum.ServerTag;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.TransactionReplay;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.TreeExport;
import synod.snapshot.SnapshotInfo;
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
    private static final String QUOTA = "/zookeeper/quota/a";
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

    private final List<String> calls = new ArrayList<>();
    private final List<ElectionVote> votes = new ArrayList<>();
    private final ArrayDeque<Runnable> diskWork = new ArrayDeque<>();
    private long position;
    private long snapshotSlot;
    private @Nullable ServerTag leaderTag;
    private long connection;
    private ZabReplica replica = start(new MemoryDisk());

    private void onEffect(String name, Object[] arguments) {
        calls.add(name);
        switch (name) {
            case "connect" -> connection = (long) arguments[1];
            case "sendToElection" ->
                votes.add(((ElectionMessage.Vote) arguments[1]).notification().vote());
            case "persist" -> diskWork.add(() -> replica.onDurable(++position));
            case "beginReceivedSnapshot" -> snapshotSlot = ((SnapshotInfo) arguments[0]).slot();
            case "writeSnapshot" -> diskWork.add(() -> replica.onSnapshotBlockWritten());
            case "commitSnapshot" -> diskWork.add(() -> replica.onSnapshotSaved(snapshotSlot));
            default -> {}
        }
    }

    private void flush() {
        while (!diskWork.isEmpty()) {
            diskWork.remove().run();
        }
    }

    private ZabReplica start(MemoryDisk disk) {
        ZabPorts ports = (ZabPorts) Proxy.newProxyInstance(
                ZabPorts.class.getClassLoader(), new Class<?>[] {ZabPorts.class}, (proxy, method, arguments) -> {
                    onEffect(method.getName(), arguments);
                    return method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : null;
                });
        ZabStart start = new ZabStart(SETTINGS, null);
        OpenedJournal opened =
                NodeStorage.open(disk, disk, JournalSettings.tiny(), start).opened();
        position = opened.journal().lastPosition();
        diskWork.clear();
        votes.clear();
        return start.start(opened, ports, new ServerStart(SELF, 0, 0, 1));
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

    private void elect(int leader) {
        ElectionVote vote = new ElectionVote(leader, ZXID, 1, 1);
        for (int voter = 2; voter <= 3; voter++) {
            ServerState state = voter == leader ? ServerState.LEADING : ServerState.FOLLOWING;
            replica.onElectionMessage(
                    NodeId.of(voter), new ElectionMessage.Vote(new Message.Notification(state, vote, null), leaderTag));
        }
        flush();
    }

    private void beginSnapshot(int leader) {
        elect(leader);
        receive(new Message.LeaderInfo(connection, 1));
        receive(new Message.Snap(connection, ZXID));
    }

    private void join(int leader, Tree tree, Txn... log) {
        beginSnapshot(leader);
        SnapshotStreamWriter.write(
                new Sessions(Sessions.ZOOKEEPER_SECRET), tree, piece -> replica.onBytes(connection, piece));
        List.of(log).forEach(this::commit);
        receiveNewLeader();
        receive(new Message.UpToDate(connection));
        assertThat(replica.isServing()).isTrue();
    }

    /** Sends the ACL table of an empty tree, and the znodes after some transactions. */
    private void receiveSnapshot(Txn... contained) {
        beginSnapshot(3);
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
        flush();
    }

    private List<Acl> acl() {
        return aclIn(replica.tree());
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
        flush();
        assertThat(replica.isServing()).isFalse();
        receive(new Message.UpToDate(connection));
        assertThat(replica.isServing()).isTrue();
        assertThat(acl()).isEqualTo(SECRET);
    }

    /** The leader has a dangling ACL, or fails before it has committed the missing one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverKeepsItsHistoryAndItsVoteUntilAllAclsAreCommitted(boolean isProposed) {
        join(2, new Tree(), plain(ZXID + 1, "/kept"));
        replica.onDisconnected(connection);
        calls.clear();

        Txn last = setAcl(ZXID + 4, SECRET, 2);
        receiveSnapshot(create(ZXID + 2, Acl.OPEN), last);
        receiveNewLeader();
        List.of(plain(ZXID + 1, "/kept"), create(ZXID + 2, Acl.OPEN), setAcl(ZXID + 3, Acl.READ_ONLY, 1))
                .forEach(this::commit);
        if (isProposed) {
            receive(new Message.Proposal(connection, logged(last)));
        }
        assertThat(calls).contains("beginReceivedSnapshot").doesNotContain("disconnect");
        replica.onDisconnected(connection);
        flush();

        assertThat(votes.get(votes.size() - 1).zxid()).isEqualTo(ZXID + 1);
        assertThat(calls).doesNotContain("commitSnapshot");
        assertThat(replica.tree().rows().find(Paths.of("/kept"))).isNotNull();
    }

    @Test
    void waitForAnAclHasAMemoryLimit() {
        receiveSnapshot(create(ZXID - 1, Acl.OPEN), setAcl(ZXID, SECRET, 1));
        receiveNewLeader();
        for (long n = 1; !calls.contains("disconnect"); n++) {
            assertThat(n).isLessThan(SETTINGS.memory().replayBytes() / 10);
            commit(plain(ZXID + n, "/n" + n));
        }
        assertThat(calls).doesNotContain("commitSnapshot");
    }

    @Test
    void observerTakesTheAclFromAnInform() {
        receiveSnapshot(create(ZXID + 1, SECRET));
        receiveNewLeader();
        receive(new Message.Inform(connection, logged(create(ZXID + 1, SECRET)), null));
        flush();
        receive(new Message.UpToDate(connection));
        assertThat(acl()).isEqualTo(SECRET);
    }

    /** Returns a state as it is loaded from a leader's snapshot with these transactions. */
    private static ZooKeeperState stored(Txn... contained) throws MalformedBytesException {
        Tree tree = new Tree();
        List.of(contained).forEach(txn -> tree.apply(txn, new Changes()));
        ImportedState loaded = new ImportedState(ZXID);
        new SnapshotStreamReader(loaded, 1 << 20)
                .accept(new SnapshotStreamWriter(new Sessions(Sessions.ZOOKEEPER_SECRET), tree, false).next(1 << 20));
        return loaded.finish().state();
    }

    private static List<Acl> aclIn(Tree tree) {
        return Objects.requireNonNull(tree.rows().find(PATH)).acl();
    }

    private void restart(ZooKeeperState state, Transaction... log) {
        MemoryDisk disk = new MemoryDisk();
        new ZabData(state, List.of(log), 1, 1).write(disk, disk, JournalSettings.tiny());
        replica = start(disk);
        replica.onTick(0);
    }

    @Test
    void restartKeepsAHistoryThatHasTheAcl() throws Exception {
        restart(stored(create(ZXID + 1, PLACEHOLDER)), logged(create(ZXID + 1, SECRET)));
        assertThat(votes).extracting(ElectionVote::zxid).containsOnly(ZXID + 1);
        assertThat(acl()).isEqualTo(SECRET);
    }

    @Test
    void aclThatNoTransactionCanBringIsRefusedBeforeItIsStored() {
        receiveSnapshot(create(ZXID - 1, SECRET));
        assertThat(calls).contains("disconnect").doesNotContain("commitSnapshot");
    }

    @Test
    void ownSnapshotFollowsOneWithPlaceholders() {
        replayBringsTheAclBeforeOrAfterNewLeader(false);
        replica.endOfBatch(0);
        assertThat(calls).contains("beginSnapshot");
    }

    /** Returns a tree whose usage lacks a znode, which was created without limits. */
    private static Tree withMissedWrite() {
        Tree tree = new Tree();
        for (String path : List.of("/a", QUOTA, QUOTA + "/zookeeper_stats", "/a/missed", QUOTA + "/zookeeper_limits")) {
            new TransactionReplay(tree).apply(plain(tree.lastZxid() + 1, path), new Changes());
        }
        return tree;
    }

    private static Txn plain(long zxid, String path) {
        return new Txn.Create(zxid, 0, Paths.of(path), Bytes.EMPTY, Acl.OPEN, 0, -1, false);
    }

    private void assertUsage(int count) {
        assertThat(Objects.requireNonNull(replica.tree().rows().find(Paths.of(QUOTA + "/zookeeper_stats")))
                        .data())
                .isEqualTo(Paths.of("count=" + count + ",bytes=0"));
    }

    @ParameterizedTest
    @CsvSource({"/other, false, 1", "/a/new, false, 3", "/a/new, true, 2"})
    void onlyASubtreeThatChangesDuringASnapshotOfApacheIsRecounted(String changed, boolean isSynod, int count) {
        leaderTag = isSynod ? new ServerTag(ZXID, 1, FeatureLevel.SUPPORTED, ClusterId.UNKNOWN) : null;
        join(3, withMissedWrite(), plain(ZXID + 1, changed));
        assertUsage(count);
        commit(plain(ZXID + 2, "/a/later"));
        assertUsage(count + 1);
    }

    @ParameterizedTest
    @CsvSource({"/other, 1", "/a/new, 3"})
    void newerZnodeProvesOnlyItsSubtreeFuzzyAndARestartRecountsNothing(String newer, int count) {
        Tree tree = withMissedWrite();
        new TransactionReplay(tree).apply(plain(ZXID + 1, newer), new Changes());
        join(3, tree);
        restart(replica.front().state());
        assertUsage(count);
    }

    @Test
    void logResolvesOnlyWithTheTransactionThatTheSnapshotContains() throws Exception {
        Txn last = setAcl(ZXID + 5, SECRET, 1);
        Tree tree = stored(create(ZXID + 4, Acl.OPEN), setAcl(ZXID + 5, PLACEHOLDER, 1))
                .tree();
        List<Transaction> older = List.of(
                logged(create(ZXID + 1, Acl.OPEN)),
                logged(setAcl(ZXID + 2, Acl.OPEN, 1)),
                logged(create(ZXID + 4, Acl.OPEN)));
        assertThatThrownBy(() -> FuzzySnapshot.resolveAcls(tree, older)).hasMessageContaining("/lock");
        FuzzySnapshot.resolveAcls(tree, List.of(logged(last), logged(setAcl(ZXID + 6, Acl.OPEN, 2))));
        assertThat(aclIn(tree)).isEqualTo(SECRET);
        assertThat(tree.lastZxid()).isEqualTo(ZXID);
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
        ZooKeeperState state = stored(create(ZXID + 1, Acl.OPEN), setAcl(ZXID + 2, PLACEHOLDER, 1));
        assertThat(FuzzySnapshot.settle(
                        new ZooKeeperCommands(state), List.of(logged(create(ZXID + 1, Acl.OPEN)), logged(last))))
                .containsExactly(logged(last));
        assertThat(state.zxid()).isEqualTo(ZXID + 1);
        assertThat(aclIn(state.tree())).isEqualTo(SECRET);
    }
}
