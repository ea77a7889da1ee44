package synod.replica.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Turn;
import synod.multipaxos.NodeNumbers;
import synod.replica.log.AppliedBatches;
import synod.replica.log.CommandLog;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.log.StateMachines;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.service.zookeeper.commands.RequestWriter;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.session.ZooKeeperPassword;
import synod.service.zookeeper.tree.Tree;
import synod.zab.ZabMembers;

/** Tests the conditions for a switch back to ZAB. The simulation of switching servers tests the switch itself. */
class LogSwitcherTest {
    private static final Membership MEMBERS = members("a", "b");
    private static final NodeId OTHER = NodeId.of(2);
    private static final PeerMessage.SwitchReport READY = new PeerMessage.SwitchReport(7, true, true, false);

    private static final PasswordHash RANDOM = new PasswordHash(1, 2);

    private final ZooKeeperState state =
            new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0).copyForSwitch(1);
    private final ZooKeeperCommands commands = new ZooKeeperCommands(state);
    private final ByteWriter submitted = new ByteWriter(64);
    private final Map<String, Object> log = new TreeMap<>(
            Map.of("isLeading", true, "isVoting", true, "membership", MEMBERS, "durableUpTo", 0L, "ensembleId", 9L));
    private final List<Object> askedForASwitch = new ArrayList<>();
    private int appliedBytes;

    /** Applies the commands that were submitted since the last call. */
    private void apply() throws MalformedBytesException {
        ByteReader in = new ByteReader(submitted.toBytes().slice(appliedBytes, submitted.length() - appliedBytes));
        appliedBytes = submitted.length();
        while (in.remaining() > 0) {
            commands.apply(stub(Turn.class, Map.of("timeMillis", 0L, "featureLevel", FeatureLevel.SECOND)), in);
        }
    }

    private long createSession() throws MalformedBytesException {
        Set<Long> before =
                Set.copyOf(LongStream.of(state.sessions().ids()).boxed().toList());
        RequestWriter.createSession(submitted, 4_000, 0, RANDOM);
        apply();
        return LongStream.of(state.sessions().ids())
                .filter(id -> !before.contains(id))
                .findAny()
                .orElseThrow();
    }

    private boolean attaches(long session, PasswordHash password) throws MalformedBytesException {
        long before = state.attachments();
        RequestWriter.moveSession(
                submitted, session, 4_000, password, state.sessions().attachment(session));
        apply();
        return state.attachments() > before;
    }

    private static PasswordHash ofApache(long session) {
        return PasswordHash.of(ZooKeeperPassword.of(session));
    }

    private LogSwitcher returningLeader() throws MalformedBytesException {
        LogSwitcher switcher = leader(MEMBERS);
        switcher.begin(Set.of());
        switcher.endOfBatch(0, true);
        apply();
        assertThat(state.isReturning()).isTrue();
        return switcher;
    }

    /** Returns a port whose methods have fixed results, by their names. */
    private static <T> T stub(Class<T> port, Map<String, Object> results) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(),
                new Class<?>[] {port},
                (proxy, method, arguments) -> results.get(method.getName())));
    }

    private SwitchPort electionPort() {
        return (SwitchPort) Proxy.newProxyInstance(
                SwitchPort.class.getClassLoader(), new Class<?>[] {SwitchPort.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("sendToElection");
                    askedForASwitch.add(arguments[0]);
                    return null;
                });
    }

    private static Membership members(String one, String two) {
        return ServerList.parse("server.1=" + one + ":1:2\nserver.2=" + two + ":1:2")
                .membership();
    }

    private LogSwitcher leader(Membership inFile) {
        return leader(inFile, dropped -> List.of());
    }

    private LogSwitcher leader(Membership inFile, Function<Set<String>, List<String>> obstacles) {
        ProtocolSwitch since =
                new ProtocolSwitch(1, ServerProtocol.PAXOS, new ZabMembers(0, MEMBERS), NodeNumbers.NONE, 1);
        LogSwitcher switcher = new LogSwitcher(
                NodeId.of(1),
                5,
                new WayBack(since, inFile, electionPort()),
                stub(PeerPort.class, Map.of()),
                stub(OrderedLog.class, log),
                new LogApplier(StateMachines.of(commands), new AppliedBatches(), 1, 0, 1, FeatureLevel.SUPPORTED),
                new LogSwitcher.Host(
                        state, stub(CommandLog.class, Map.of("begin", submitted)), obstacles, () -> true, note -> {}));
        switcher.endOfBatch(0, true);
        switcher.onReport(OTHER, READY);
        return switcher;
    }

    @Test
    void everyMemberMustBeConnectedAndInSync() {
        LogSwitcher switcher = leader(MEMBERS);
        assertThat(switcher.obstacle(Set.of())).isNull();

        switcher.onReport(OTHER, new PeerMessage.SwitchReport(7, false, true, false));
        assertThat(switcher.obstacle(Set.of("locks"))).startsWith("server 2 is not in sync");
        switcher.onLinkDown(OTHER);
        assertThat(switcher.obstacle(Set.of("locks"))).startsWith("server 2 is not connected");
    }

    @Test
    void serverThatLacksTheEndOfTheLogAsksThoseThatHaveStoredIt() {
        LogSwitcher switcher = leader(MEMBERS);
        askedForASwitch.clear();
        switcher.endOfBatch(Switcher.REPEAT_NANOS, true);
        assertThat(askedForASwitch).isEmpty();

        switcher.onReport(OTHER, new PeerMessage.SwitchReport(7, true, true, true));
        switcher.onLinkDown(OTHER);
        switcher.endOfBatch(2 * Switcher.REPEAT_NANOS, true);

        assertThat(askedForASwitch).containsExactly(OTHER);
    }

    /** Without reconfiguration, ZAB takes the members from the files. Old files could make a second majority. */
    @Test
    void filesMustListTheMembersOfTheLog() {
        assertThat(leader(Membership.ofVoters(1, 2, 3)).obstacle(Set.of()))
                .startsWith("the file of server 1 lists other members");
        assertThat(leader(members("a", "moved")).obstacle(Set.of())).contains("lists other members");
        assertThat(leader(members("0.0.0.0", "b")).obstacle(Set.of())).isNull();
    }

    @Test
    void changeOfTheMembersSinceTheLastReportsIsNoticed() {
        LogSwitcher switcher = leader(MEMBERS);
        assertThat(switcher.obstacle(Set.of())).isNull();

        log.put(
                "membership",
                ServerList.parse("server.1=a:1:2\nserver.2=b:1:2:observer").membership());

        assertThat(switcher.obstacle(Set.of())).startsWith("the file of server 1 lists other members");
    }

    @Test
    void removedServerThatStillLearnsIsNamedInsteadOfTheFiles() {
        LogSwitcher switcher = leader(MEMBERS);

        log.put(
                "membership",
                new Membership(MEMBERS.voters(), List.of(NodeId.of(3)), MEMBERS.quorums(), MEMBERS.addresses()));

        assertThat(switcher.obstacle(Set.of())).startsWith("server 3 is no member, but still counts as a learner");
    }

    @Test
    void obstaclesOfAllServicesAreReported() {
        LogSwitcher switcher = leader(
                MEMBERS, dropped -> dropped.contains("both") ? List.of() : List.of("one is used", "two is used"));

        assertThat(switcher.obstacle(Set.of())).isEqualTo("one is used. two is used");
        assertThat(switcher.obstacle(Set.of("both"))).isNull();
    }

    @Test
    void switchWaitsUntilEachClientHasShownThePasswordOfApache() throws MalformedBytesException {
        long session = createSession();
        long silent = createSession();
        LogSwitcher switcher = returningLeader();
        assertThat(attaches(session, ofApache(session))).isFalse();
        assertThat(state.sessions().hash(createSession()).isNone()).isTrue();
        state.sessions().close(silent, 0);

        assertThat(attaches(session, RANDOM)).isTrue();
        assertThat(attaches(session, RANDOM)).as("after a lost reply").isTrue();
        assertThat(switcher.holdsProposals()).isFalse();

        assertThat(attaches(session, ofApache(session))).isTrue();
        assertThat(switcher.holdsProposals()).isTrue();
    }

    @Test
    void randomPasswordsReturnIfTheWayBackIsGivenUp() throws MalformedBytesException {
        long answered = createSession();
        long untouched = createSession();
        LogSwitcher switcher = returningLeader();
        assertThat(attaches(answered, RANDOM)).isTrue();

        switcher.endOfBatch(LogSwitcher.PATIENCE_NANOS, true);
        apply();

        assertThat(state.sessions().isSecret(createSession())).isTrue();
        assertThat(attaches(untouched, RANDOM)).isTrue();
        assertThat(attaches(untouched, ofApache(untouched))).isFalse();
        assertThat(attaches(answered, RANDOM)).isTrue();
        assertThat(attaches(answered, ofApache(answered))).isTrue();
    }

    @Test
    void obstacleEndsTheExchangeOfPasswords() throws MalformedBytesException {
        createSession();
        LogSwitcher switcher = returningLeader();

        switcher.onLinkDown(OTHER);
        switcher.endOfBatch(Switcher.REPEAT_NANOS, true);
        apply();

        assertThat(state.isReturning()).isFalse();
    }
}
