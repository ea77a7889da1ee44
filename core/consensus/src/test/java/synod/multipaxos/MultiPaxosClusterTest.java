package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.FlexibleQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/**
 * Runs clusters of cores with random faults and many seeds. No slot has two chosen values, and all nodes agree after
 * the faults end.
 */
@Tag("full")
class MultiPaxosClusterTest {
    private static final long SECOND = 1000 * TestCluster.MILLISECOND;

    private interface Fault {
        void inject(TestCluster cluster);
    }

    private static void survive(long seed, TestCluster cluster, Fault trouble) {
        try {
            cluster.startAll();
            cluster.run(2 * SECOND);
            for (int i = 0; i < 60; i++) {
                int proposals = cluster.random.nextInt(6);
                for (int p = 0; p < proposals; p++) {
                    cluster.propose();
                    cluster.run(cluster.random.nextLong(10 * TestCluster.MILLISECOND));
                }
                cluster.read(cluster.any());
                trouble.inject(cluster);
                cluster.run(cluster.random.nextLong(200 * TestCluster.MILLISECOND));
            }
            cluster.calm();
            cluster.startAll();
            cluster.requireConvergence(60 * SECOND);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
        }
    }

    private static void crashes(TestCluster cluster) {
        TestNode node = cluster.any();
        TestNode leader = cluster.leader();
        switch (cluster.random.nextInt(10)) {
            case 0 -> node.crash();
            case 1 -> node.crashAfterEffects(cluster.random.nextInt(12));
            case 2 -> cluster.startAll();
            case 3 -> cluster.isolate(node.id);
            case 4 -> cluster.cut(node.id, cluster.any().id, cluster.random.nextBoolean());
            case 5 -> node.saveSnapshot();
            case 6 ->
                (leader == null ? node : leader)
                        .step(new Event.Transfer(cluster.random.nextBoolean() ? null : cluster.any().id));
            case 7 -> {
                TestNode paused = leader == null ? node : leader;
                paused.pause(cluster.random.nextLong(1500) * TestCluster.MILLISECOND);
                cluster.read(paused);
            }
            case 8 -> cluster.nodes.values().forEach(other -> other.step(new Event.LinkDown(node.id)));
            default -> cluster.heal();
        }
    }

    /** One voter at a time loses its disk or a part of its journal, while all others have their promises. */
    private static void lostDisks(TestCluster cluster) {
        TestNode node = cluster.any();
        boolean haveOthersTheirPromises = cluster.nodes.values().stream()
                .allMatch(other -> other == node
                        || (other.core != null && other.core.status().isVoting()));
        if (cluster.random.nextInt(5) > 0 || !haveOthersTheirPromises) {
            crashes(cluster);
        } else if (cluster.random.nextBoolean()) {
            node.loseDisk();
        } else {
            node.loseRecords();
        }
    }

    /** One voter loses accepted values, while all others have theirs. */
    private static void damage(TestCluster cluster) {
        TestNode node = cluster.node(1);
        boolean isOneOfAll = cluster.nodes.values().stream().allMatch(TestNode::isUp);
        if (cluster.random.nextInt(5) > 0 || !isOneOfAll) {
            crashes(cluster);
        } else {
            node.damage(cluster.random.nextDouble());
            node.start();
        }
    }

    private static void disturbNetwork(TestCluster cluster) {
        cluster.lossRate = cluster.random.nextBoolean() ? 0 : cluster.random.nextDouble() * 0.3;
        cluster.doubleRate = cluster.random.nextBoolean() ? 0 : cluster.random.nextDouble() * 0.3;
        cluster.maxDelay = cluster.random.nextBoolean() ? TestCluster.MILLISECOND : 60 * TestCluster.MILLISECOND;
        cluster.maxDiskDelay = cluster.random.nextBoolean() ? TestCluster.MILLISECOND : 30 * TestCluster.MILLISECOND;
    }

    @Test
    void threeVotersElectANewLeaderAfterACrash() {
        TestCluster cluster = new TestCluster(1, Membership.ofVoters(1, 2, 3), PaxosSettings.defaults());
        cluster.startAll();
        cluster.run(2 * SECOND);
        TestNode first = cluster.leader();
        assertThat(first).isNotNull();
        for (int i = 0; i < 100; i++) {
            cluster.propose();
            cluster.run(TestCluster.MILLISECOND);
        }
        cluster.run(100 * TestCluster.MILLISECOND);
        assertThat(cluster.nodes.values())
                .allSatisfy(node -> assertThat(node.applied).isEqualTo(101));
        java.util.Objects.requireNonNull(first).crash();
        // No connection breaks in this cluster, so the others only notice silence.
        cluster.run(PaxosSettings.defaults().silenceNanos() + SECOND);
        assertThat(cluster.leader()).isNotNull().isNotSameAs(first);
        cluster.startAll();
        cluster.requireConvergence(2 * SECOND);
    }

    /** A server with the number 0 can lead like any other. */
    @Test
    void serversMayHaveAnyNumbers() {
        java.util.Set<Integer> leaders = new java.util.TreeSet<>();
        for (long seed = 0; seed < 20; seed++) {
            TestCluster cluster = new TestCluster(seed, Membership.ofVoters(0, 1, 200), PaxosSettings.defaults());
            cluster.startAll();
            cluster.run(2 * SECOND);
            leaders.add(java.util.Objects.requireNonNull(cluster.leader()).id.value());
            cluster.requireConvergence(2 * SECOND);
        }
        assertThat(leaders).contains(0, 200);
    }

    /** Leaders are paused one after the other, and no connection breaks. */
    @Test
    void aPausedLeaderIsReplacedWithinThreeSeconds() {
        for (long seed = 0; seed < 60; seed++) {
            int[][] ensembles = {{1, 2, 3}, {1, 2, 3, 4, 5}};
            TestCluster cluster =
                    new TestCluster(seed, Membership.ofVoters(ensembles[(int) seed % 2]), PaxosSettings.defaults());
            cluster.startAll();
            cluster.run(2 * SECOND);
            for (int i = 0; i < 12; i++) {
                TestNode leader = java.util.Objects.requireNonNull(cluster.leader());
                leader.pause((3 + cluster.random.nextLong(8)) * SECOND);
                assertThat(nanosToProgress(cluster, leader))
                        .as("seed %d, leader %d", seed, i)
                        .isLessThanOrEqualTo(3 * SECOND);
                cluster.run(12 * SECOND + cluster.random.nextLong(10 * SECOND));
            }
        }
    }

    private static long nanosToProgress(TestCluster cluster, TestNode stopped) {
        long begin = cluster.now;
        long goal = cluster.nodes.values().stream()
                        .mapToLong(node -> node.applied)
                        .max()
                        .orElseThrow()
                + 2;
        while (cluster.nodes.values().stream().allMatch(node -> node == stopped || node.applied < goal)) {
            if (cluster.now - begin > 60 * SECOND) {
                throw cluster.broken("no other node takes over from " + stopped.id);
            }
            cluster.propose();
            cluster.run(10 * TestCluster.MILLISECOND);
        }
        return cluster.now - begin;
    }

    @Test
    void aSingleVoterLeadsAtOnce() {
        TestCluster cluster = new TestCluster(1, Membership.ofVoters(7), PaxosSettings.defaults());
        cluster.startAll();
        cluster.run(40 * TestCluster.MILLISECOND);
        assertThat(cluster.leader()).isNotNull();
        cluster.propose();
        cluster.run(20 * TestCluster.MILLISECOND);
        assertThat(cluster.node(7).applied).isEqualTo(2);
        cluster.node(7).crash();
        cluster.startAll();
        cluster.run(40 * TestCluster.MILLISECOND);
        assertThat(cluster.leader()).isNotNull();
        assertThat(cluster.node(7).applied).isEqualTo(3);
    }

    @Test
    void threeVotersSurviveCrashesAndPartitions() {
        for (long seed = 0; seed < 120; seed++) {
            TestCluster cluster = new TestCluster(seed, Membership.ofVoters(1, 2, 3), settings(seed));
            disturbNetwork(cluster);
            survive(seed, cluster, MultiPaxosClusterTest::crashes);
        }
    }

    @Test
    void fiveVotersAndAnObserverSurviveCrashesAndPartitions() {
        Membership membership = new Membership(
                Membership.ofVoters(1, 2, 3, 4, 5).voters(), List.of(NodeId.of(9)), new MajorityQuorums(5));
        for (long seed = 0; seed < 50; seed++) {
            TestCluster cluster = new TestCluster(seed, membership, settings(seed));
            disturbNetwork(cluster);
            survive(seed, cluster, MultiPaxosClusterTest::crashes);
        }
    }

    @Test
    void flexibleQuorumsSurviveCrashesAndPartitions() {
        Membership membership =
                new Membership(Membership.ofVoters(1, 2, 3, 4).voters(), List.of(), new FlexibleQuorums(4, 3, 2));
        for (long seed = 0; seed < 50; seed++) {
            TestCluster cluster = new TestCluster(seed, membership, settings(seed));
            disturbNetwork(cluster);
            survive(seed, cluster, MultiPaxosClusterTest::crashes);
        }
    }

    @Test
    void aVoterThatLostItsPromisesRecovers() {
        for (long seed = 0; seed < 120; seed++) {
            TestCluster cluster = new TestCluster(
                    seed,
                    seed % 2 == 0 ? Membership.ofVoters(1, 2, 3) : Membership.ofVoters(1, 2, 3, 4, 5),
                    settings(seed));
            // Votes of an old generation may still be on their way. The cores ignore them, but this test cannot
            // distinguish them.
            cluster.countsVotes = false;
            disturbNetwork(cluster);
            survive(seed, cluster, MultiPaxosClusterTest::lostDisks);
        }
    }

    @Test
    void damagedValuesAreRepaired() {
        int repaired = 0;
        for (long seed = 0; seed < 80; seed++) {
            TestCluster cluster = new TestCluster(seed, Membership.ofVoters(1, 2, 3), settings(seed));
            disturbNetwork(cluster);
            survive(seed, cluster, MultiPaxosClusterTest::damage);
            repaired += (int) cluster.notes.stream()
                    .filter(ConsensusNote.SlotRepaired.class::isInstance)
                    .count();
        }
        assertThat(repaired).isGreaterThan(100);
    }

    @Test
    void lostDisksDuringTheBootstrapDoNotSplitTheEnsemble() {
        for (long seed = 0; seed < 120; seed++) {
            TestCluster cluster = new TestCluster(seed, Membership.ofVoters(1, 2, 3), settings(seed));
            cluster.countsVotes = false;
            disturbNetwork(cluster);
            cluster.startAll();
            // One voter, the founder or another, may lose its disk repeatedly. Two lost disks would be a majority.
            TestNode victim = cluster.node(1 + (int) (seed % 3));
            for (int i = 0; i < 5; i++) {
                cluster.run(cluster.random.nextLong(150 * TestCluster.MILLISECOND));
                victim.loseDisk();
                victim.start();
            }
            survive(seed, cluster, crashed -> {});
            long id = java.util.Objects.requireNonNull(cluster.node(1).core)
                    .status()
                    .identity()
                    .ensembleId();
            assertThat(cluster.nodes.values())
                    .allSatisfy(node -> assertThat(java.util.Objects.requireNonNull(node.core)
                                    .status()
                                    .identity()
                                    .ensembleId())
                            .isEqualTo(id));
        }
    }

    private static PaxosSettings settings(long seed) {
        return seed % 3 == 0 ? PaxosSettings.defaults() : PaxosSettings.tiny();
    }
}
