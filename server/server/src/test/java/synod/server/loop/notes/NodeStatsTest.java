package synod.server.loop.notes;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.api.Test;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.ConsensusNote.StepDownReason;
import synod.paxos.Ballot;
import synod.replica.ReplicaNote;
import synod.replica.log.LogNote;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.zab.ZabReplicaNote;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.EnsembleNamed.Outcome;
import synod.zab.ZabNote;

/** Tests of the counters that a node derives from its notes. */
final class NodeStatsTest {
    private static final long MILLI = 1_000_000;
    private static final NodeId OTHER = new NodeId(2);
    private static final ReplicaNote RESTORED = new ReplicaNote.Restored(0, 0, 0, 5, 0);

    private boolean isObserver;
    private final NodeStats stats = new NodeStats(false, () -> isObserver, () -> 0);

    private long figure(String name) {
        return stats.metrics().getOrDefault(name, -1).longValue();
    }

    @Test
    void measuresElectionFromLossToNextLeader() {
        stats.onNote(RESTORED, 100 * MILLI);
        stats.onNote(new ConsensusNote.LeaderChanged(OTHER, new Ballot(1, 2)), 150 * MILLI);
        assertThat(figure("cnt_election_time")).isEqualTo(1);
        assertThat(figure("sum_election_time")).isEqualTo(50);
        stats.onNote(new ConsensusNote.LeaderChanged(null, new Ballot(1, 2)), 200 * MILLI);
        assertThat(figure("cnt_election_time")).isEqualTo(1);
        stats.onNote(new ConsensusNote.Elected(new Ballot(2, 1), 7), 210 * MILLI);
        stats.onNote(new ConsensusNote.LeaderChanged(new NodeId(1), new Ballot(2, 1)), 211 * MILLI);
        assertThat(stats.metrics())
                .containsEntry("cnt_election_time", 2L)
                .containsEntry("sum_election_time", 60L)
                .containsEntry("min_election_time", 10L)
                .containsEntry("max_election_time", 50L)
                .containsEntry("avg_election_time", new BigDecimal("30.0"))
                .containsEntry("looking_count", 2L);
    }

    @Test
    void countsElectionWhenLeaderIsReplacedAtOnce() {
        stats.onNote(RESTORED, 0);
        stats.onNote(new ConsensusNote.LeaderChanged(OTHER, new Ballot(1, 2)), 0);
        stats.onNote(new ConsensusNote.LeaderChanged(new NodeId(3), new Ballot(2, 3)), 5 * MILLI);
        assertThat(figure("cnt_election_time")).isEqualTo(2);
        assertThat(figure("looking_count")).isEqualTo(1);
    }

    @Test
    void measuresTimeWithoutService() {
        stats.onNote(RESTORED, 0);
        stats.onNote(new ReplicaNote.Serving(OTHER), 30 * MILLI);
        stats.onNote(new ConsensusNote.Elected(new Ballot(2, 1), 7), 100 * MILLI);
        stats.onNote(new ReplicaNote.NotServing(0), 200 * MILLI);
        stats.onNote(new ReplicaNote.Serving(new NodeId(1)), 212 * MILLI);
        stats.onNote(new ReplicaNote.Serving(new NodeId(1)), 300 * MILLI);
        assertThat(figure("cnt_unavailable_time")).isEqualTo(2);
        assertThat(figure("sum_unavailable_time")).isEqualTo(42);
        assertThat(figure("cnt_leader_unavailable_time")).isEqualTo(1);
        assertThat(figure("sum_leader_unavailable_time")).isEqualTo(12);
    }

    @Test
    void countsNoElectionsForServerAlone() {
        NodeStats alone = new NodeStats(true, () -> false, () -> 0);
        alone.onNote(RESTORED, 0);
        alone.onNote(new ConsensusNote.Elected(new Ballot(1, 1), 1), MILLI);
        alone.onNote(new ReplicaNote.Serving(new NodeId(1)), 2 * MILLI);
        assertThat(alone.metrics())
                .containsEntry("cnt_election_time", 0L)
                .containsEntry("looking_count", 0L)
                .containsEntry("cnt_unavailable_time", 0L);
    }

    @Test
    void countsSessionsSnapshotsAndDigests() {
        stats.onNote(new SnapshotNote.SnapshotBegun(5, 6), 0);
        stats.onNote(new SnapshotNote.SnapshotSaved(5), 9 * MILLI);
        stats.onNote(new ClientNote.SessionSilent(7, 1_000, 2_000), 0);
        stats.onNote(new LogNote.DigestsDiffer(OTHER, 5, 1, 2, true), 0);
        stats.onNote(new LogNote.Diverged(5, 1, 2, OTHER), 0);
        stats.onNote(new ConsensusNote.SteppedDown(new Ballot(1, 1), StepDownReason.PREEMPTED), 0);
        stats.onNote(new ConsensusNote.SteppedDown(new Ballot(2, 1), StepDownReason.QUORUM_LOST), 0);
        stats.onNote(new ClientNote.EnsembleNamed(Outcome.RIGHT), 0);
        stats.onNote(new ClientNote.EnsembleNamed(Outcome.WRONG), 0);
        stats.onNote(new ClientNote.EnsembleNamed(Outcome.WRONG), 0);
        stats.onNote(new ClientNote.EnsembleNamed(Outcome.MISSING), 0);
        assertThat(stats.metrics())
                .containsEntry("cnt_snapshottime", 1L)
                .containsEntry("sum_snapshottime", 9L)
                .containsEntry("stale_sessions_expired", 1L)
                .containsEntry("digest_mismatches_count", 2L)
                .containsEntry("quit_leading_due_to_disloyal_voter", 1L)
                .containsEntry("ensemble_auth_success", 1L)
                .containsEntry("ensemble_auth_fail", 2L)
                .containsEntry("ensemble_auth_skip", 1L);
    }

    @Test
    void zabHasElectionsAndCatchUpsToo() {
        NodeId leader = new NodeId(2);
        stats.onNote(new ZabReplicaNote.Loaded(0, 5, 0), 0);
        stats.onNote(new ZabNote.Elected(leader), 200_000_000);
        stats.onNote(new ReplicaNote.Serving(leader), 230_000_000);
        isObserver = true;
        stats.onNote(new ZabNote.LookingAgain("lost"), 1_000_000_000);
        stats.onNote(new ReplicaNote.NotServing(0), 1_000_000_000);
        stats.onNote(new ZabNote.Elected(leader), 1_050_000_000);
        stats.onNote(new ReplicaNote.Serving(leader), 1_057_000_000);

        assertThat(stats.metrics())
                .containsEntry("sum_election_time", 250L)
                .containsEntry("sum_follower_sync_time", 30L)
                .containsEntry("sum_observer_sync_time", 7L);
        assertThat(stats.lastElectionMillis()).isEqualTo(50);
    }
}
