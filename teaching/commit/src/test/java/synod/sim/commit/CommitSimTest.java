package synod.sim.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.kernel.NodeId;

/** Random runs of the commit protocols, with and without faults. */
@Tag("full")
final class CommitSimTest {
    private static final int SEEDS = Integer.getInteger("synod.seeds", 200) / 40;
    private static final CommitWorld.Settings CALM = CommitWorld.Settings.calm();

    @ParameterizedTest
    @EnumSource
    void twoPhases(Presumption presumption) {
        assertHealthy(CommitWorld.Settings.usual(), Protocols.twoPhase(presumption));
        assertHealthy(CALM, Protocols.twoPhase(presumption));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "0, true", "1, false", "1, true"})
    void paxosCommit(int faults, boolean notifiesMembers) {
        List<NodeId> acceptors =
                IntStream.rangeClosed(1, 2 * faults + 1).mapToObj(NodeId::of).toList();
        assertHealthy(CommitWorld.Settings.usual(), Protocols.paxosCommit(acceptors, notifiesMembers));
        assertHealthy(CALM, Protocols.paxosCommit(acceptors, notifiesMembers));
    }

    /** The variants that tolerate partitions. */
    @ParameterizedTest
    @EnumSource(
            value = ThreePhaseVariant.class,
            names = {"QUORUM", "E3PC"})
    void threePhasesWithQuorums(ThreePhaseVariant variant) {
        // With QUORUM a connected majority can block, which violates AC5.
        CommitWorld.Settings settings = CommitWorld.Settings.usual();
        if (variant == ThreePhaseVariant.E3PC) {
            assertHealthy(settings, Protocols.threePhase(variant));
        } else {
            for (long seed = 1; seed <= SEEDS; seed++) {
                String found = CommitWorld.run(settings, Protocols.threePhase(variant), seed, ClusterListener.NONE);
                assertThat(found == null ? "AC5" : found).contains("AC5");
            }
        }
        assertHealthy(CALM, Protocols.threePhase(variant));
    }

    @Test
    void threePhasesOfSkeenInAReliableWorld() {
        assertHealthy(CommitWorld.Settings.reliable(), Protocols.threePhase(ThreePhaseVariant.SKEEN));
        assertHealthy(CALM, Protocols.threePhase(ThreePhaseVariant.SKEEN));
    }

    /** Each protocol with outcome pruning after every transaction. */
    @Test
    void processesThatForget() {
        List<NodeId> everyone = IntStream.rangeClosed(1, 4).mapToObj(NodeId::of).toList();
        PruningSettings pruning = new PruningSettings(everyone, 0, 1);
        CommitWorld.Settings lasting = CommitWorld.Settings.lasting();
        for (Presumption presumption : Presumption.values()) {
            assertHealthy(lasting, Protocols.pruningTwoPhase(presumption, pruning));
        }
        assertHealthy(lasting, Protocols.pruningThreePhase(ThreePhaseVariant.E3PC, pruning));
        for (boolean notifiesMembers : new boolean[] {false, true}) {
            assertHealthy(lasting, Protocols.pruningPaxosCommit(everyone.subList(0, 3), notifiesMembers, pruning));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 77})
    void sameSeedSameWorld(long seed) {
        List<List<String>> runs = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            List<String> lines = new ArrayList<>();
            CommitWorld.run(
                    CommitWorld.Settings.usual(), Protocols.twoPhase(Presumption.ABORT), seed, new ClusterListener() {
                        @Override
                        public void sent(long number, NodeId from, NodeId to, String message) {
                            lines.add(number + " " + from + " " + to + " " + message);
                        }
                    });
            runs.add(lines);
        }
        assertThat(runs.get(0)).isEqualTo(runs.get(1)).hasSizeGreaterThan(300);
    }

    private static <M, R> void assertHealthy(CommitWorld.Settings settings, Protocol<M, R> protocol) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(CommitWorld.run(settings, protocol, seed, ClusterListener.NONE))
                    .isNull();
        }
    }
}
