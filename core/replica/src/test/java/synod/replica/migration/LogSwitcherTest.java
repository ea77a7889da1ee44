package synod.replica.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import synod.kernel.FeatureLevel;
import synod.kernel.Membership;
import synod.kernel.NodeId;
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
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.zab.ZabMembers;

/** Tests the conditions for a switch back to ZAB. The simulation of switching servers tests the switch itself. */
class LogSwitcherTest {
    private static final Membership MEMBERS = members("a", "b");
    private static final NodeId OTHER = NodeId.of(2);
    private static final PeerMessage.SwitchReport READY = new PeerMessage.SwitchReport(7, true, true, false);

    /** Returns a port whose methods have fixed results, by their names. */
    private static <T> T stub(Class<T> port, Map<String, Object> results) {
        return port.cast(Proxy.newProxyInstance(
                port.getClassLoader(),
                new Class<?>[] {port},
                (proxy, method, arguments) -> results.get(method.getName())));
    }

    private static Membership members(String one, String two) {
        return ServerList.parse("server.1=" + one + ":1:2\nserver.2=" + two + ":1:2")
                .membership();
    }

    private static LogSwitcher leader(Membership inFile) {
        return leader(inFile, dropped -> List.of());
    }

    private static LogSwitcher leader(Membership inFile, Function<Set<String>, List<String>> obstacles) {
        ZooKeeperState state =
                new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0).copyForSwitch(1);
        ProtocolSwitch since =
                new ProtocolSwitch(1, ServerProtocol.PAXOS, new ZabMembers(0, MEMBERS), NodeNumbers.NONE, 1);
        LogSwitcher switcher = new LogSwitcher(
                NodeId.of(1),
                5,
                new WayBack(since, inFile, stub(SwitchPort.class, Map.of())),
                stub(PeerPort.class, Map.of()),
                stub(
                        OrderedLog.class,
                        Map.of("isLeading", true, "isVoting", true, "membership", MEMBERS, "durableUpTo", 0L)),
                new LogApplier(
                        StateMachines.of(new ZooKeeperCommands(state)),
                        new AppliedBatches(),
                        1,
                        0,
                        1,
                        FeatureLevel.SUPPORTED),
                new LogSwitcher.Host(state, stub(CommandLog.class, Map.of()), obstacles, () -> true));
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

    /** Without reconfiguration, ZAB takes the members from the files. Old files could make a second majority. */
    @Test
    void filesMustListTheMembersOfTheLog() {
        assertThat(leader(Membership.ofVoters(1, 2, 3)).obstacle(Set.of()))
                .startsWith("the file of server 1 lists other members");
        assertThat(leader(members("a", "moved")).obstacle(Set.of())).contains("lists other members");
        assertThat(leader(members("0.0.0.0", "b")).obstacle(Set.of())).isNull();
    }

    @Test
    void obstaclesOfAllServicesAreReported() {
        LogSwitcher switcher = leader(
                MEMBERS, dropped -> dropped.contains("both") ? List.of() : List.of("one is used", "two is used"));

        assertThat(switcher.obstacle(Set.of())).isEqualTo("one is used. two is used");
        assertThat(switcher.obstacle(Set.of("both"))).isNull();
    }

    @Test
    void switchOfAnotherEnsembleIsIgnored() {
        ProtocolSwitch change =
                new ProtocolSwitch(9, ServerProtocol.ZAB, new ZabMembers(0, MEMBERS), NodeNumbers.NONE, 1);

        assertThat(change.concerns(MEMBERS, OTHER)).isTrue();
        assertThat(change.concerns(MEMBERS, NodeId.of(9))).isFalse();
        assertThat(change.concerns(members("a", "foreign"), OTHER)).isFalse();
    }
}
