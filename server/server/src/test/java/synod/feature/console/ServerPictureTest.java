package synod.feature.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Status;
import synod.replica.identity.IdentityStatus;
import synod.replica.members.list.ServerList;
import synod.replica.serving.ServingReport;
import synod.replica.serving.ServingState;
import synod.server.state.MemberFigures;
import synod.server.state.PublishedState;
import synod.service.flow.LimitNames;

class ServerPictureTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId LEADER = NodeId.of(2);

    @Test
    void recoveringVoterRaisesTheAlertOfPrometheus() {
        assertThat(items(3, 0, LEADER)).isEmpty();
        assertThat(items(3, 3, LEADER))
                .containsExactly("critical NoFailureTolerated Server 3 is recovering, and does not vote yet.");
        assertThat(items(3, 1, LEADER))
                .containsExactly("critical NoFailureTolerated Server 1 is recovering, and does not vote yet.");
    }

    @Test
    void recoveringVoterIsOnlyAWarningWhileAnotherMayFail() {
        assertThat(items(5, 3, LEADER)).containsExactly("warning null Server 3 is recovering, and does not vote yet.");
    }

    @Test
    void voterOfAnEnsembleWithoutALeaderIsNotCalledRecovering() {
        assertThat(items(3, 1, null)).isEmpty();
    }

    @Test
    void eachReasonForALostToleranceIsNamed() {
        assertThat(items(3, 0, LEADER, PeerState.UNABLE_TO_WRITE, 0))
                .containsExactly("critical NoFailureTolerated Server 3 cannot write.");
        assertThat(items(3, 0, LEADER, PeerState.FROM_SNAPSHOT, 0))
                .containsExactly("critical NoFailureTolerated Server 3 is far behind.");
        assertThat(items(3, 0, LEADER, PeerState.REPLICATING, 0))
                .containsExactly("critical NoFailureTolerated Some voters do not reach each other.");
    }

    /** Returns the items of server 1, which is connected to all voters. */
    private static List<String> items(int voters, int withoutVote, @Nullable NodeId leader) {
        return items(voters, withoutVote, leader, PeerState.REPLICATING, voters / 2 - (withoutVote == 0 ? 0 : 1));
    }

    private static List<String> items(
            int voters, int withoutVote, @Nullable NodeId leader, PeerState last, int mayFail) {
        List<Health.Peer> lags = IntStream.rangeClosed(2, voters)
                .mapToObj(peer -> {
                    PeerState state = peer == voters ? last : PeerState.REPLICATING;
                    return new Health.Peer(
                            NodeId.of(peer), state, peer != withoutVote, state == PeerState.REPLICATING, 0, 0);
                })
                .toList();
        boolean votes = withoutVote != 1;
        Status status = new Status(
                Status.Role.FOLLOWER,
                leader,
                1,
                leader == null ? ServingReport.FIRST : ServingReport.FIRST.become(new ServingState.Open()),
                votes,
                voters,
                1,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                false);
        PublishedState state = new PublishedState(
                0,
                status,
                Set.of(Capability.PEER_REPORTS),
                Map.of(),
                ServerList.parse(IntStream.rangeClosed(1, voters)
                        .mapToObj(id -> "server." + id + "=db" + id + ":1:2\n")
                        .collect(Collectors.joining())),
                new MemberFigures(
                        0,
                        0,
                        false,
                        false,
                        new IdentityStatus(IdentityStatus.State.VOTING, "", IdentityStatus.Remedy.NONE)),
                lags.stream().map(Health.Peer::id).toList(),
                List.of(),
                null,
                new Health(new Health.Report(PeerState.REPLICATING, List.of()), true, lags, mayFail, false, 0),
                null,
                LimitNames.NONE,
                0);
        return ServerPicture.missingVoters(state, SELF).stream()
                .map(item -> item.get().get("level") + " " + item.get().get("alert") + " "
                        + item.get().get("text"))
                .toList();
    }
}
