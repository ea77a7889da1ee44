package synod.feature.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.replica.members.list.ServerList;
import synod.server.loop.notes.PeerProgress;
import synod.server.metrics.MetricsText;
import synod.server.state.MemberFigures;
import synod.server.state.PublishedState;
import synod.service.flow.LimitNames;

class MemberMetricsTest {
    private static final NodeId LEADER = NodeId.of(1);
    private static final ServerList THREE_VOTERS_AND_AN_OBSERVER =
            ServerList.parse("server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\nserver.4=d:1:2:observer\n");

    @Test
    void voterThatRecoversCountsAsFailed() {
        assertThat(metrics(lag(2, true), lag(3, true))).contains("\nsynod_failures_tolerated 1\n");
        assertThat(metrics(lag(2, true), lag(3, false))).contains("\nsynod_failures_tolerated 0\n");
    }

    @Test
    void observerDoesNotCountAsFailed() {
        assertThat(metrics(lag(2, true), lag(3, true), lag(4, false))).contains("\nsynod_failures_tolerated 1\n");
    }

    private static PeerProgress.Lag lag(int peer, boolean isVoting) {
        return new PeerProgress.Lag(NodeId.of(peer), isVoting, 0, 0);
    }

    /** Returns the metrics of a leader that is connected to all voters. */
    private static String metrics(PeerProgress.Lag... reports) {
        List<PeerProgress.Lag> lags = List.of(reports);
        Status status = new Status(
                Status.Role.LEADER, LEADER, 1, true, false, true, 3, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, false);
        PublishedState state = new PublishedState(
                0,
                status,
                Set.of(),
                Map.of(),
                FeatureLevel.NONE,
                THREE_VOTERS_AND_AN_OBSERVER,
                new MemberFigures(0, 0, false, false),
                lags.stream().map(PeerProgress.Lag::peer).toList(),
                List.of(),
                lags,
                null,
                LimitNames.NONE,
                0);
        MetricsText text = new MetricsText(MetricsText.Format.PROMETHEUS);
        MemberMetrics.write(text, state, LEADER);
        return text.end();
    }
}
