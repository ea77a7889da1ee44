package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;
import static synod.multipaxos.TestReplica.messages;
import static synod.multipaxos.TestReplica.promise;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.FlexibleQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.kernel.WeightedQuorums;
import synod.paxos.Ballot;

/** Tests the recovery of a voter without which the others are no quorum. */
class RecoveryElectionTest {
    private static final long SECOND = 1_000 * TestCluster.MILLISECOND;
    private static final Membership TWO = Membership.ofVoters(1, 2);
    private static final Membership HEAVY_FIRST = ofThree(new WeightedQuorums(List.of(2, 1, 1)));
    private static final NodeNumbers GENERATIONS = NodeNumbers.NONE.with(NodeId.of(1), 1);
    private static final Ballot OLD = ballot(4, 2);

    private static Membership ofThree(Quorums quorums) {
        return new Membership(Membership.ofVoters(1, 2, 3).voters(), List.of(), quorums);
    }

    static List<Membership> memberships() {
        return List.of(
                TWO,
                HEAVY_FIRST,
                ofThree(new WeightedQuorums(List.of(2, 2, 0))),
                ofThree(new FlexibleQuorums(3, 3, 2)));
    }

    private static TestCluster ledBy(int leader, Membership members, long seed) {
        TestCluster cluster = new TestCluster(seed, members, PaxosSettings.defaults());
        cluster.countsVotes = false;
        cluster.startAll();
        cluster.requireConvergence(30 * SECOND);
        Objects.requireNonNull(cluster.leader()).step(new Event.Transfer(NodeId.of(leader)));
        cluster.run(3 * SECOND);
        assertThat(cluster.leader()).isSameAs(cluster.node(leader));
        return cluster;
    }

    @ParameterizedTest
    @MethodSource("memberships")
    @Tag("full")
    void emptiedLeaderOrFollowerDecidesTheOpenSlotsDespiteCrashes(Membership members) {
        for (int effects = 0; effects < 60; effects++) {
            TestCluster cluster = ledBy(1 + effects % 2, members, effects);
            cluster.propose();
            cluster.node(1).loseDisk();
            cluster.run(SECOND / 10);
            cluster.startAll();
            cluster.node(effects % 3 == 0 ? 2 : 1).crashAfterEffects(effects);

            cluster.requireConvergence(60 * SECOND);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void emptiedVoterCompletesAnOpenMembershipChange(int leader) {
        for (Membership next : List.of(TWO, Membership.ofVoters(1, 2, 3))) {
            TestCluster cluster = ledBy(leader, new Membership(TWO.voters(), List.of(NodeId.of(3)), TWO.quorums()), 1);
            cluster.node(leader).step(new Event.ChangeMembership(next, ChangeMode.PROPOSE));
            cluster.node(1).loseDisk();
            cluster.startAll();
            cluster.run(30 * SECOND);

            MultiPaxos emptied = Objects.requireNonNull(cluster.node(1).core);
            assertThat(emptied.status().membership()).isEqualTo(next);
            assertThat(emptied.status().isVoting()).isTrue();
            assertThat(cluster.leader()).isNotNull();
        }
    }

    /** Returns voter 1, which has heard from all others that the slots up to 5 are open. */
    private static TestReplica recovering(Membership members) {
        NodeNumbers disks = Generations.ofVoters(TestReplica.DISK_IDS, members);
        Record identity = new Record.Identified(
                new ReplicaIdentity(99, List.of(), disks, members.quorums(), NodeNumbers.NONE, false));
        TestReplica replica = new TestReplica(
                1, PaxosSettings.defaults(), new Restored(members, 0, null, List.of(identity), Damage.NONE, false, 5));
        replica.begin();
        for (Message answer : List.of(
                new Message.IdentityReply(disks, NodeNumbers.NONE),
                new Message.GenerationReply(1, OLD, 5, 0, GENERATIONS))) {
            for (int voter = 2; voter <= members.voters().size(); voter++) {
                replica.receive(voter, answer);
            }
        }
        replica.now += 10 * SECOND;
        return replica;
    }

    /** Starts an election, in which the replica has its own promise. */
    private static Ballot campaign(TestReplica replica) {
        Ballot ballot = replica.campaign();
        messages(Message.Promise.class, replica.receive(1, new Message.Prepare(ballot, 1, Ballot.ZERO)))
                .forEach(own -> replica.receive(1, own));
        return ballot;
    }

    @Test
    void votesOnceItsLeadershipIsEstablished() {
        TestReplica replica = recovering(TWO);
        Ballot ballot = campaign(replica);
        assertThat(ballot).isGreaterThan(OLD);

        replica.receive(2, promise(ballot, 1, 0, entry(1, OLD, command("a"))));
        replica.acceptedBy(1, ballot, 1, 2);
        assertThat(replica.core.status().isVoting()).isFalse();

        replica.acceptedBy(2, ballot, 1, 2);
        assertThat(replica.core.status().isLeading()).isTrue();
        assertThat(replica.core.status().isVoting()).isTrue();
        assertThat(replica.core.status().missingSlots()).isZero();
    }

    @Test
    void helpsNoOtherProposerOrRecovery() {
        TestReplica replica = recovering(TWO);
        Ballot higher = ballot(9, 2);

        assertThat(replica.receive(2, new Message.Prepare(higher, 1, Ballot.ZERO)))
                .isEmpty();
        assertThat(replica.receive(2, new Message.NewGeneration(1))).isEmpty();
    }

    /** The ensemble can have no leader without this voter, so no heartbeat will announce the new voters. */
    @Test
    void emptyDiskAsksACandidateThatItsConfigurationLacks() {
        TestReplica replica = new TestReplica(
                1, PaxosSettings.defaults(), new Restored(TWO, 0, null, List.of(), Damage.NONE, true, 5));
        replica.begin();

        assertThat(replica.receive(4, new Message.PreVote(ballot(6, 4), 9)))
                .contains(new RecordedEffects.Sent(4, new Message.IdentityRequest(0)));
    }

    @Test
    void waitsIfTheOtherVoterMayHaveLostEarlyVotes() {
        TestReplica replica = recovering(TWO);

        replica.receive(2, new Message.Promise(campaign(replica), 1, List.of(), 0, 0, GENERATIONS, true));

        assertThat(replica.core.status().leader()).isNull();
        assertThat(replica.notes()).contains(new DurabilityNote.RecoveryInDoubt());
    }

    @Test
    void waitsIfTheOnlyCopyOfAValueIsDamaged() {
        TestReplica replica = recovering(TWO);

        replica.receive(2, promise(campaign(replica), 1, 0, entry(1, OLD, Value.DAMAGED)));

        assertThat(replica.core.status().leader()).isNull();
        assertThat(replica.notes()).contains(new ConsensusNote.ValueLost(1, OLD));
    }

    @Test
    void needsAPromiseFromEachQuorumThatItWasIn() {
        TestReplica replica = recovering(HEAVY_FIRST);
        Ballot ballot = campaign(replica);

        replica.receive(2, promise(ballot, 1, 0));
        assertThat(replica.core.status().leader()).isNull();

        List<Object> effects = replica.receive(3, promise(ballot, 1, 0, entry(1, OLD, command("a"))));
        assertThat(messages(Message.Accept.class, effects).get(0).values()).startsWith(command("a"));
    }
}
