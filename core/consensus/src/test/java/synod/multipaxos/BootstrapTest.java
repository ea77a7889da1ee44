package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.kernel.FlexibleQuorums;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.kernel.WeightedQuorums;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.multipaxos.RecordedEffects.Persisted;
import synod.multipaxos.RecordedEffects.Sent;

/** Tests the bootstrap of an ensemble, also with lost disks, old messages and seeds. */
class BootstrapTest {
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);

    private static TestReplica blank(int self) {
        return new TestReplica(
                self, PaxosSettings.defaults(), new Restored(THREE, 0, null, List.of(), Damage.NONE, true, 100 + self));
    }

    /** Returns the last identity that the node wrote to its journal. */
    private static ReplicaIdentity written(List<Object> effects) {
        ReplicaIdentity last = null;
        for (Persisted persisted : TestReplica.only(Persisted.class, effects)) {
            if (persisted.entry() instanceof Record.Identified identified) {
                last = identified.identity();
            }
        }
        return Objects.requireNonNull(last);
    }

    /** Returns the request that the founder sends to all voters. */
    private static Message.BootstrapRequest request(TestReplica founder) {
        founder.now += founder.settings.retransmitNanos();
        return TestReplica.messages(Message.BootstrapRequest.class, founder.tick())
                .get(0);
    }

    @Test
    void aVoterWritesItsDiskIdBeforeItSendsIt() {
        TestReplica voter = blank(2);
        ReplicaIdentity drawn = written(voter.tick());
        assertThat(drawn.diskId()).isNotZero();
        Message.BootstrapRequest request = request(blank(1));
        ReplicaIdentity pledged = drawn.following(null, List.of(request.diskId()));
        assertThat(voter.receive(1, request))
                .containsExactly(
                        new Persisted(new Record.Identified(pledged)),
                        new Sent(1, new Message.BootstrapReply(drawn.diskId(), request.diskId(), false)));
    }

    @Test
    void theFounderFormsTheEnsembleAfterAllVotersHaveAnswered() {
        TestReplica founder = blank(1);
        Message.BootstrapRequest request = request(founder);
        assertThat(founder.receive(2, new Message.BootstrapReply(22, request.diskId(), false)))
                .isEmpty();
        assertThat(founder.receive(2, new Message.BootstrapReply(22, request.diskId(), false)))
                .isEmpty();
        assertThat(founder.core.status().isVoting()).isFalse();
        List<Object> effects = founder.receive(3, new Message.BootstrapReply(33, request.diskId(), false));
        NodeNumbers diskIds = NodeNumbers.NONE
                .with(NodeId.of(1), request.diskId())
                .with(NodeId.of(2), 22)
                .with(NodeId.of(3), 33);
        assertThat(written(effects).diskIds()).isEqualTo(diskIds);
        assertThat(effects)
                .contains(new Sent(2, new Message.BootstrapDone(request.diskId(), diskIds, 0)))
                .contains(new Sent(3, new Message.BootstrapDone(request.diskId(), diskIds, 0)));
        assertThat(founder.core.status().isVoting()).isTrue();
        assertThat(founder.core.status().identity().ensembleId()).isNotZero();
        // A new node has granted no lease before, so it need not wait.
        Message.Prepare prepare = new Message.Prepare(TestReplica.ballot(1, 2), 1, synod.paxos.Ballot.ZERO);
        assertThat(TestReplica.messages(Message.Promise.class, founder.receive(2, prepare)))
                .hasSize(1);
    }

    @Test
    void answersToAnEarlierDiskIdOfTheFounderDoNotCount() {
        TestReplica founder = blank(1);
        Message.BootstrapRequest request = request(founder);
        founder.receive(2, new Message.BootstrapReply(22, request.diskId() + 1, false));
        founder.receive(3, new Message.BootstrapReply(33, request.diskId(), false));
        assertThat(founder.core.status().isVoting()).isFalse();
        assertThat(founder.notes()).contains(Ignored.of(IgnoreReason.OTHER_FOUNDER));
    }

    @Test
    void aVoterFollowsTheNewestDiskIdOfTheFounder() {
        TestReplica voter = blank(2);
        long digest = request(blank(1)).initialDigest();
        long diskId = written(voter.tick()).diskId();
        voter.receive(1, new Message.BootstrapRequest(7, digest));
        voter.receive(1, new Message.BootstrapRequest(8, digest));
        assertThat(TestReplica.messages(
                        Message.BootstrapReply.class, voter.receive(1, new Message.BootstrapRequest(7, digest))))
                .containsExactly(new Message.BootstrapReply(diskId, 7, true));
        NodeNumbers byTheDead = NodeNumbers.NONE
                .with(NodeId.of(1), 7)
                .with(NodeId.of(2), diskId)
                .with(NodeId.of(3), 33);
        voter.receive(1, new Message.BootstrapDone(7, byTheDead, 0));
        voter.receive(3, new Message.IdentityReply(byTheDead, NodeNumbers.NONE));
        assertThat(voter.core.status().isVoting()).isFalse();
        voter.receive(1, new Message.BootstrapDone(8, byTheDead, 0));
        assertThat(voter.core.status().isVoting()).isTrue();
    }

    @Test
    void aLateRequestWithAnOldDiskIdDoesNotBlockTheBootstrap() {
        TestReplica voter = blank(2);
        long digest = request(blank(1)).initialDigest();
        long diskId = written(voter.tick()).diskId();
        voter.receive(1, new Message.BootstrapRequest(8, digest));
        NodeNumbers diskIds = NodeNumbers.NONE
                .with(NodeId.of(1), 8)
                .with(NodeId.of(2), diskId)
                .with(NodeId.of(3), 33);
        // The founder had disk id 7 before 8, but the voter does not know the order.
        voter.receive(1, new Message.BootstrapRequest(7, digest));
        voter.receive(1, new Message.BootstrapDone(8, diskIds, 0));
        assertThat(voter.core.status().isVoting()).isFalse();
        voter.now += voter.settings.retransmitNanos();
        assertThat(voter.tick()).contains(new Sent(1, new Message.IdentityRequest(7)));
        // Only an answer of the founder shows which disk id is the newer one.
        voter.receive(3, new Message.BootstrapDone(8, diskIds, 7));
        assertThat(voter.core.status().isVoting()).isFalse();
        voter.receive(1, new Message.BootstrapDone(8, diskIds, 7));
        assertThat(voter.core.status().isVoting()).isTrue();
    }

    @Test
    void aRefusedFounderGetsANewDiskId() {
        TestReplica founder = blank(1);
        Message.BootstrapRequest request = request(founder);
        List<Object> effects = founder.receive(2, new Message.BootstrapReply(22, request.diskId(), true));
        assertThat(written(effects).diskId()).isNotEqualTo(request.diskId());
        assertThat(request(founder).diskId()).isEqualTo(written(effects).diskId());
    }

    @Test
    void aVoterWithAnotherDiskIdRecovers() {
        TestReplica replaced = blank(2);
        replaced.tick();
        replaced.receive(3, new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE));
        assertThat(replaced.core.status().isVoting()).isFalse();
        assertThat(replaced.core.status().identity().ensembleId()).isEqualTo(TestReplica.VOTER.ensembleId());
        replaced.now += replaced.settings.retransmitNanos();
        replaced.tick();
        assertThat(replaced.notes()).contains(new ConsensusNote.Recovering(0));
    }

    @Test
    void anotherInitialMembershipIsRefused() {
        TestReplica voter = blank(2);
        voter.tick();
        assertThat(voter.receive(1, new Message.BootstrapRequest(7, 12345))).isEmpty();
        assertThat(voter.notes()).contains(Ignored.of(IgnoreReason.OTHER_INITIAL_STATE));
    }

    /** The quorums of the two ensembles may have no common voter. */
    @Test
    void aVoterDoesNotJoinAnEnsembleOfOtherVoters() {
        NodeNumbers four = TestReplica.DISK_IDS.with(NodeId.of(4), 14);
        for (Message telling :
                List.of(new Message.IdentityReply(four, NodeNumbers.NONE), new Message.BootstrapDone(11, four, 0))) {
            TestReplica voter = blank(2);
            voter.tick();
            voter.notes();
            assertThat(voter.receive(1, telling)).isEmpty();
            assertThat(voter.notes()).containsExactly(Ignored.of(IgnoreReason.NOT_ADDED));
            assertThat(voter.core.status().identity().ensembleId()).isZero();
        }
    }

    @Test
    void aVoterOfAnEnsembleAnswersTheFounderWithItsIdentity() {
        TestReplica voter = TestReplica.voter();
        assertThat(voter.receive(3, new Message.BootstrapRequest(9, 9)))
                .containsExactly(new Sent(3, new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE)));
    }

    private static TestReplica seeded(int self, long seed) {
        return new TestReplica(
                self,
                PaxosSettings.defaults(),
                new Restored(THREE, 10, null, List.of(), Damage.NONE, seed, true, 100 + self));
    }

    @Test
    void onlyVotersWithTheSameSeedAnswerTheFounder() {
        List<TestReplica> founders = List.of(blank(1), seeded(1, 7), seeded(1, 8));
        for (int i = 0; i < founders.size(); i++) {
            Message.BootstrapRequest request = request(founders.get(i));
            List<TestReplica> voters = List.of(blank(2), seeded(2, 7), seeded(2, 8));
            for (int j = 0; j < voters.size(); j++) {
                TestReplica voter = voters.get(j);
                voter.tick();
                voter.notes();
                assertThat(TestReplica.messages(Message.BootstrapReply.class, voter.receive(1, request)))
                        .hasSize(i == j ? 1 : 0);
                assertThat(voter.notes().contains(Ignored.of(IgnoreReason.OTHER_INITIAL_STATE)))
                        .isEqualTo(i != j);
            }
        }
    }

    @Test
    void anEnsembleWithASeedContinuesAfterIt() {
        TestReplica founder = seeded(1, 7);
        Message.BootstrapRequest request = request(founder);
        founder.receive(2, new Message.BootstrapReply(22, request.diskId(), false));
        founder.receive(3, new Message.BootstrapReply(33, request.diskId(), false));
        assertThat(founder.core.status().isVoting()).isTrue();
        assertThat(founder.core.chosenUpTo()).isEqualTo(10);
        assertThat(founder.receive(2, new Message.Heartbeat(TestReplica.ballot(1, 2), 1, 10, List.of())))
                .isNotEmpty();
    }

    /** The report comes from a voter or from the founder, and reaches a voter or the founder. */
    @Test
    void aSeedThatTheEnsembleDoesNotHaveIsReported() {
        for (int self = 1; self <= 2; self++) {
            List<Message> tellings = List.of(
                    new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE),
                    new Message.BootstrapDone(TestReplica.DISK_IDS.of(NodeId.of(1)), TestReplica.DISK_IDS, 0));
            for (Message telling : tellings) {
                TestReplica replaced = seeded(self, 7);
                replaced.tick();
                replaced.notes();
                // The identity is not written: next to it, the seed would count as valid after a crash.
                assertThat(replaced.receive(3, telling)).isEmpty();
                assertThat(replaced.notes()).containsExactly(new ConsensusNote.SeedRejected());
                assertThat(replaced.core.status().identity().ensembleId()).isZero();
            }
        }
    }

    @Test
    void anObserverMayNotHaveASeed() {
        Membership withObserver = new Membership(THREE.voters(), List.of(NodeId.of(4)), THREE.quorums());
        TestReplica observer = new TestReplica(
                4,
                PaxosSettings.defaults(),
                new Restored(withObserver, 10, null, List.of(), Damage.NONE, 7, true, 104));
        observer.tick();
        observer.notes();
        assertThat(observer.receive(3, new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE)))
                .isEmpty();
        assertThat(observer.notes()).containsExactly(new ConsensusNote.SeedRejected());
    }

    @Test
    void aReplicaIgnoresTheLogUntilItKnowsItsEnsemble() {
        synod.paxos.Ballot ballot = TestReplica.ballot(3, 3);
        List<Message> messages = List.of(
                new Message.Heartbeat(ballot, 1, 20, List.of()),
                new Message.Chosen(ballot, 20),
                new Message.Learned(11, List.of(TestReplica.entry(11, ballot, TestReplica.command("a"))), 1, 11));
        for (Message message : messages) {
            for (TestReplica replica : List.of(seeded(2, 7), blank(2))) {
                long before = replica.core.chosenUpTo();
                replica.tick();
                assertThat(replica.receive(3, message)).isEmpty();
                assertThat(replica.core.chosenUpTo()).isEqualTo(before);
                assertThat(replica.core.status().leader()).isNull();
            }
        }
    }

    @Test
    void aSeedIsAlsoRejectedIfTheMembersHaveChanged() {
        TestReplica joiner = seeded(2, 7);
        ChosenMembership changed =
                new ChosenMembership(5, TestReplica.ballot(1, 1), THREE, TestReplica.DISK_IDS, NodeNumbers.NONE);

        joiner.receive(3, new Message.IdentityReply(TestReplica.DISK_IDS, NodeNumbers.NONE, changed));

        assertThat(joiner.notes()).contains(new ConsensusNote.SeedRejected());
        assertThat(joiner.core.status().identity().isFormed()).isFalse();
    }

    @Test
    void anEmptyNodeAsksALeaderThatItsConfigurationDoesNotList() {
        List<Object> effects = blank(2).receive(5, new Message.Heartbeat(TestReplica.ballot(9, 5), 1, 30, List.of()));

        assertThat(effects).contains(new Sent(5, new Message.IdentityRequest(0)));
    }

    /** The values are those that release 0.1.0 sends. */
    @Test
    void digestOfEachKindOfQuorumIsThatOfEarlierReleases() {
        assertThat(digest(new MajorityQuorums(3))).isEqualTo(-308820500446630279L);
        assertThat(digest(new WeightedQuorums(List.of(2, 1, 0)))).isEqualTo(-8740177714855820081L);
        assertThat(digest(new WeightedQuorums(List.of(2_000_000_000, 1, 7)))).isEqualTo(7640779864672465501L);
        assertThat(digest(new HierarchicalQuorums(List.of(1, 1, 2), List.of(3, 1, 2))))
                .isEqualTo(7096034398342869510L);
        assertThat(digest(new HierarchicalQuorums(List.of(100_000, 1, 2), List.of(3, 1, 2))))
                .isEqualTo(961999466016703679L);
        assertThat(digest(new FlexibleQuorums(3, 3, 1))).isEqualTo(9073579340002971L);
        assertThat(digest(new FlexibleQuorums(3, 1, 3))).isEqualTo(6762871411342707135L);
    }

    private static long digest(Quorums quorums) {
        Membership members = new Membership(THREE.voters(), List.of(), quorums);
        Restored empty = new Restored(members, 0, null, List.of(), Damage.NONE, true, 101);
        return request(new TestReplica(1, PaxosSettings.defaults(), empty)).initialDigest();
    }
}
