package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

final class FailureDetectorTest {
    /** As with an election timeout that the operator has set. */
    private static final PaxosSettings SETTINGS = PaxosSettings.tiny();

    private static final PaxosSettings DEFAULTS = PaxosSettings.defaults();
    private static final long TIMEOUT = SETTINGS.electionTimeoutNanos();
    private static final NodeId LEADER = NodeId.of(1);
    private static final Ballot FIRST = new Ballot(1, 1);

    private final RecordedEffects out = new RecordedEffects();
    private final FailureDetector detector = new FailureDetector(SETTINGS, new TickRandom(7), 0, 0);
    private long now;

    private void hear(Ballot ballot) {
        detector.onLeader(now, LEADER, ballot, out);
    }

    /**
     * Returns the time without a heartbeat after which this node agrees that the leader is lost, in election timeouts.
     */
    private long timeouts() {
        for (long times = 1; times < 100; times++) {
            if (detector.isLeaderMissing(now + times * TIMEOUT, NodeId.of(2))) {
                return times;
            }
        }
        throw new AssertionError("never");
    }

    private void suspectWrongly() {
        now = detector.deadline();
        detector.onSilence(now, out);
        hear(FIRST);
    }

    @Test
    void aSecondAskerWaitsUntilARoundAfterTheFirst() {
        long round = TIMEOUT / 2;
        hear(FIRST);
        detector.onLog(0, 1, 0);
        detector.onLog(round, 1, 1);
        assertThat(detector.onAgreed(round, new Ballot(2, 2))).isZero();
        assertThat(detector.onAgreed(round + 5, new Ballot(2, 3))).isEqualTo(round - 5);
        assertThat(detector.onAgreed(round + 6, new Ballot(3, 2))).isZero();
        assertThat(detector.onAgreed(2 * round, new Ballot(3, 3))).isZero();
    }

    @Test
    void aVoterThatHasAskedItselfDelaysNoRival() {
        long round = TIMEOUT / 2;
        hear(FIRST);
        detector.onLog(0, 1, 0);
        detector.onLog(round, 1, 1);
        detector.onSilence(round, out);
        detector.onAgreed(round, new Ballot(2, 2));
        assertThat(detector.onAgreed(round + 5, new Ballot(2, 3))).isZero();
    }

    @Test
    void aWrongSuspicionDoublesTheTimeoutUpToALimit() {
        hear(FIRST);
        assertThat(timeouts()).isEqualTo(1);
        suspectWrongly();
        assertThat(timeouts()).isEqualTo(2);
        suspectWrongly();
        assertThat(timeouts()).isEqualTo(4);
        suspectWrongly();
        suspectWrongly();
        assertThat(timeouts()).isEqualTo(4);
    }

    /**
     * The ensemble continues within three seconds, even after many problems. The election needs the remaining half
     * second.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTimeoutIsAtMostTwoAndAHalfSeconds(boolean isSet) {
        FailureDetector lowestPriority = new FailureDetector(isSet ? SETTINGS : DEFAULTS, new TickRandom(7), 2, 0);
        for (int i = 0; i < 1000; i++) {
            lowestPriority.onLeader(now, LEADER, new Ballot(1 + i / 3, 1), out);
            assertThat(lowestPriority.deadline() - now).isBetween(TIMEOUT, 2_500_000_000L);
            now = lowestPriority.deadline();
            if (i % 2 == 0) {
                lowestPriority.onCampaignLost(now);
                assertThat(lowestPriority.deadline() - now).isBetween(TIMEOUT / 2, 2_500_000_000L);
            } else {
                lowestPriority.onSilence(now, out);
            }
        }
    }

    @Test
    void aBrokenConnectionCountsAtOnceAndSilenceMuchLater() {
        FailureDetector usual = new FailureDetector(DEFAULTS, new TickRandom(7), 0, 0);
        usual.onLeader(0, LEADER, FIRST, out);
        assertThat(usual.deadline()).isGreaterThanOrEqualTo(5 * TIMEOUT);
        assertThat(usual.isLeaderMissing(4 * TIMEOUT, NodeId.of(2))).isFalse();

        usual.onLinkDown(0, LEADER, 0);
        assertThat(usual.deadline()).isEqualTo(TIMEOUT / 12);
        assertThat(usual.isLeaderMissing(0, NodeId.of(2))).isTrue();
    }

    @Test
    void theToleratedSilenceFollowsTheGapsBetweenMessages() {
        FailureDetector usual = new FailureDetector(DEFAULTS, new TickRandom(7), 0, 0);
        usual.onLeader(0, LEADER, FIRST, out);
        usual.onLeader(4 * TIMEOUT, LEADER, FIRST, out);
        assertThat(usual.silenceNanos()).isEqualTo(8 * TIMEOUT);
        usual.onLeader(11 * TIMEOUT, LEADER, FIRST, out);
        assertThat(usual.silenceNanos()).isEqualTo(DEFAULTS.longestSilenceNanos());

        for (int times = 12; times < 120; times++) {
            usual.onLeader(times * TIMEOUT, LEADER, FIRST, out);
        }
        assertThat(usual.silenceNanos()).isEqualTo(DEFAULTS.silenceNanos());
    }

    @Test
    void anElectionGetsTheTimeOfTheMeasuredRounds() {
        FailureDetector usual = new FailureDetector(DEFAULTS, new TickRandom(7), 0, 0);
        usual.onLeader(0, LEADER, FIRST, out);
        usual.onLog(0, 1, 0);
        usual.onLog(2 * TIMEOUT, 1, 1);
        assertThat(usual.campaignTimeoutNanos()).isEqualTo(3 * TIMEOUT);

        // A slot that waits for an election is no round.
        usual.onLog(2 * TIMEOUT, 2, 1);
        usual.onLeader(20 * TIMEOUT, LEADER, new Ballot(2, 1), out);
        usual.onLog(20 * TIMEOUT, 2, 2);
        assertThat(usual.roundNanos()).isEqualTo(2 * TIMEOUT);
    }

    @Test
    void aShortLeadershipDoublesTheTimeout() {
        hear(FIRST);
        now += TIMEOUT;
        hear(new Ballot(2, 1));
        assertThat(timeouts()).isEqualTo(2);
        now += 99 * TIMEOUT;
        hear(new Ballot(3, 1));
        assertThat(timeouts()).isEqualTo(4);
        now += 100 * TIMEOUT;
        hear(new Ballot(4, 1));
        assertThat(timeouts()).as("after a stable time").isEqualTo(2);
    }

    @Test
    void aCorrectSuspicionDoesNotChangeTheTimeout() {
        hear(FIRST);
        now += 100 * TIMEOUT;
        detector.onSilence(now, out);
        hear(new Ballot(2, 1));
        assertThat(timeouts()).isEqualTo(1);
    }

    @Test
    void aLongStableTimeHalvesTheTimeout() {
        hear(FIRST);
        suspectWrongly();
        suspectWrongly();
        now += 100 * TIMEOUT;
        hear(FIRST);
        assertThat(timeouts()).isEqualTo(2);
        now += 100 * TIMEOUT - 1;
        hear(FIRST);
        assertThat(timeouts()).isEqualTo(2);
        now += 1;
        hear(FIRST);
        assertThat(timeouts()).isEqualTo(1);
    }

    @Test
    void aLostElectionDoublesTheTimeout() {
        hear(FIRST);
        detector.onCampaignLost(now);
        assertThat(timeouts()).isEqualTo(2);
        assertThat(detector.deadline() - now).isBetween(TIMEOUT, 3 * TIMEOUT);
    }

    /** After a pause, a node first handles the messages that have arrived. */
    @Test
    void aLateTickDelaysTheSuspicionOnce() {
        hear(FIRST);
        now = detector.deadline();
        assertThat(detector.waitAfterPause(now)).isFalse();
        now += 5 * TIMEOUT;
        assertThat(detector.waitAfterPause(now)).isTrue();
        assertThat(detector.deadline()).isEqualTo(now + 2 * SETTINGS.heartbeatNanos());
        now += 5 * TIMEOUT;
        assertThat(detector.waitAfterPause(now)).isFalse();
    }

    @Test
    void aBrokenConnectionIsDetectedAtOnce() {
        hear(FIRST);
        suspectWrongly();
        suspectWrongly();
        suspectWrongly();
        detector.onLinkDown(now, LEADER, 0);
        assertThat(detector.isLeaderMissing(now, NodeId.of(2))).isTrue();
        assertThat(detector.deadline() - now).isLessThanOrEqualTo(TIMEOUT / 4);
    }

    @Test
    void votersAskInTurnButAllLeaveTheLeaderItsGracePeriod() {
        hearGrace(0, TIMEOUT / 2);
        detector.onLinkDown(now, LEADER, 2);
        assertThat(detector.deadline() - now).isEqualTo(TIMEOUT / 3);
        assertThat(detector.onAgreed(now, new Ballot(9, 3)))
                .isEqualTo(detector.graceLeftNanos(now))
                .isBetween(TIMEOUT / 2 - SETTINGS.heartbeatNanos(), TIMEOUT / 2);
        hear(FIRST);
        assertThat(detector.graceLeftNanos(now)).isZero();
    }

    @Test
    void theLeaseOfAnEarlierReleaseIsItsGracePeriod() {
        hearGrace(TIMEOUT / 2, 0);
        detector.onLinkDown(now, LEADER, 0);
        assertThat(detector.graceLeftNanos(now)).isBetween(TIMEOUT / 2 - SETTINGS.heartbeatNanos(), TIMEOUT / 2);
    }

    @Test
    void aConnectionThatBreaksAfterASilenceGetsNoGracePeriod() {
        hearGrace(0, TIMEOUT / 2);
        now += TIMEOUT;
        detector.onLinkDown(now, LEADER, 0);
        assertThat(detector.graceLeftNanos(now)).isZero();
    }

    private void hearGrace(long leaseNanos, long graceNanos) {
        hear(FIRST);
        detector.onHeartbeat(new Message.Heartbeat(FIRST, 1, 0, List.of(), leaseNanos, graceNanos));
    }
}
