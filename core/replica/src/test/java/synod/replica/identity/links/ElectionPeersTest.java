package synod.replica.identity.links;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ElectionHello;

final class ElectionPeersTest {
    private final List<NodeId> forgotten = new ArrayList<>();
    private final ElectionPeers peers = new ElectionPeers(
            NodeId.of(1), ServerList.parse("server.1=a:2888:3888\nserver.2=b:2888:3888\n")::find, forgotten::add);

    @ParameterizedTest
    @CsvSource({"1, a:3888", "-1, c:3888", "4294967298, c:3888", "3, c", "3, c:port"})
    void refusesItsOwnNumberAndUnusableHellos(long number, String address) {
        assertThat(peers.admit(new ElectionHello(number, address))).isNull();
    }

    @Test
    void helloDoesNotMoveAMember() {
        assertThat(peers.admit(new ElectionHello(2, "elsewhere:1"))).isEqualTo(NodeId.of(2));
        assertThat(peers.addressOf(NodeId.of(2))).isEqualTo(new HostPort("b", 3888));
    }

    @Test
    void keepsOnlyTheLatestNonMembers() {
        for (int number = 3; number <= 3 + ElectionPeers.MAX_NON_MEMBERS; number++) {
            peers.admit(new ElectionHello(number, "c:" + number));
        }
        assertThat(forgotten).containsExactly(NodeId.of(3));
        assertThat(peers.addressOf(NodeId.of(3))).isNull();
        assertThat(peers.addressOf(NodeId.of(4))).isEqualTo(new HostPort("c", 4));
    }
}
