package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.WeightedQuorums;

/** Tests the founding by a quorum, with voters that reach only some others, late messages and restarts. */
class QuorumFoundingTest {
    private static final Hosting BY_QUORUM = new Hosting(Hosting.Founding.BY_QUORUM, false, 0, 0, Value.NO_OP, null);
    private static final Membership THREE = Membership.ofVoters(1, 2, 3);
    private static final Membership FIVE = Membership.ofVoters(1, 2, 3, 4, 5);
    private static final int PATIENCE = QuorumFounding.PATIENT_ROUNDS + 3;

    private record Letter(int from, int to, Message message) {}

    /** Voters that exchange only messages about their identities. A disk is durable at once. */
    private static final class Site {
        final Membership members;
        final int size;
        final TestReplica[] nodes;
        final ReplicaIdentity[] disks;
        final boolean[][] linked;
        final List<Letter> mail = new ArrayList<>();
        final Set<Long> ensembles = new TreeSet<>();
        final SplittableRandom random;

        Site(Membership members, long seed) {
            this.members = members;
            size = members.voters().size();
            nodes = new TestReplica[size + 1];
            disks = new ReplicaIdentity[size + 1];
            linked = new boolean[size + 1][size + 1];
            random = new SplittableRandom(seed);
            for (int node = 1; node <= size; node++) {
                start(node);
            }
        }

        void start(int node) {
            List<Record> records = disks[node] == null ? List.of() : List.of(new Record.Identified(disks[node]));
            Restored restored =
                    new Restored(members, 0, null, records, Damage.NONE, records.isEmpty(), random.nextLong());
            nodes[node] = new TestReplica(node, PaxosSettings.defaults(), restored, BY_QUORUM);
        }

        void link(int... group) {
            for (int one : group) {
                for (int other : group) {
                    linked[one][other] = true;
                }
            }
        }

        void take(int node, List<Object> effects) {
            for (Object effect : effects) {
                if (effect instanceof RecordedEffects.Persisted persisted
                        && persisted.entry() instanceof Record.Identified identified) {
                    disks[node] = identified.identity();
                    if (disks[node].isFormed()) {
                        ensembles.add(disks[node].ensembleId());
                    }
                } else if (effect instanceof RecordedEffects.Sent sent
                        && sent.to() != node
                        && linked[node][sent.to()]) {
                    mail.add(new Letter(node, sent.to(), sent.message()));
                }
            }
        }

        /** @param latePercent the share of the messages that stay for a later round */
        void run(int rounds, int latePercent) {
            for (int round = 0; round < rounds; round++) {
                for (int node = 1; node <= size; node++) {
                    nodes[node].now += nodes[node].settings.retransmitNanos();
                    take(node, nodes[node].tick());
                    nodes[node].notes();
                }
                List<Letter> due = new ArrayList<>(mail);
                mail.clear();
                while (!due.isEmpty()) {
                    Letter letter = due.remove(random.nextInt(due.size()));
                    if (random.nextInt(100) < latePercent) {
                        mail.add(letter);
                    } else {
                        take(letter.to, nodes[letter.to].receive(letter.from, letter.message));
                    }
                }
            }
        }

        boolean votes(int node) {
            return nodes[node].core.status().isVoting();
        }
    }

    @Test
    void aQuorumWaitsForTheOthersAndThenFoundsWithoutTheLowestVoter() {
        Site site = new Site(THREE, 1);
        site.link(2, 3);
        site.run(QuorumFounding.PATIENT_ROUNDS - 1, 0);
        assertThat(site.ensembles).isEmpty();
        site.run(5, 0);
        assertThat(List.of(1, 2, 3)).filteredOn(site::votes).containsExactly(2, 3);
        site.link(1, 2, 3);
        site.run(10, 0);
        assertThat(site.votes(1)).isTrue();
        assertThat(site.disks[1].generations().of(NodeId.of(1)))
                .as("it has recovered")
                .isOne();
        assertThat(site.ensembles).hasSize(1);
    }

    @Test
    void aVoterThatWasReachedIsAwaitedAlsoAfterItsLinkHasEnded() {
        Site site = new Site(THREE, 1);
        site.link(1, 2);
        site.take(1, site.nodes[1].step(new Event.LinkUp(NodeId.of(3))));
        site.take(1, site.nodes[1].step(new Event.LinkDown(NodeId.of(3))));
        site.run(2 * PATIENCE, 0);
        assertThat(site.ensembles).isEmpty();
    }

    @Test
    void aHeavyVoterFoundsAloneAndWitnessesTheRecoveryOfEachOtherOne() {
        Site site = new Site(new Membership(THREE.voters(), List.of(), new WeightedQuorums(List.of(10, 1, 1))), 1);
        site.run(PATIENCE, 0);
        site.link(1, 2);
        site.run(10, 0);
        assertThat(List.of(1, 2, 3)).filteredOn(site::votes).containsExactly(1, 2);
    }

    @Test
    void aSeedNeedsAllVoters() {
        Membership heavy = new Membership(THREE.voters(), List.of(), new WeightedQuorums(List.of(10, 1, 1)));
        TestReplica seeded = new TestReplica(
                1,
                PaxosSettings.defaults(),
                new Restored(heavy, 10, null, List.of(), Damage.NONE, 7, true, 1),
                BY_QUORUM);
        for (int round = 0; round < PATIENCE; round++) {
            seeded.now += seeded.settings.retransmitNanos();
            seeded.tick();
        }
        assertThat(seeded.core.status().identity().isFormed()).isFalse();
    }

    @Test
    @Tag("full")
    void noScheduleGivesTwoFoundingsOrKeepsAVoterOut() {
        for (long seed = 1; seed <= Long.getLong("synod.seeds", 20) * 10; seed++) {
            Site site = new Site(seed % 3 == 0 ? THREE : FIVE, seed);
            SplittableRandom random = site.random;
            for (int link = random.nextInt(2 * site.size); link > 0; link--) {
                site.link(1 + random.nextInt(site.size), 1 + random.nextInt(site.size));
            }
            site.run(QuorumFounding.PATIENT_ROUNDS - 2, 0);
            for (int fault = 0; fault < 10; fault++) {
                site.run(random.nextInt(3), 60);
                int node = 1 + random.nextInt(site.size);
                if (random.nextInt(4) == 0) {
                    site.start(node);
                } else {
                    site.link(node, 1 + random.nextInt(site.size));
                }
            }
            site.link(site.members.all().stream().mapToInt(NodeId::value).toArray());
            site.run(PATIENCE, 0);
            assertThat(site.ensembles).as("seed %d", seed).hasSize(1);
            assertThat(site.members.all()).as("seed %d", seed).allMatch(node -> site.votes(node.value()));
        }
    }
}
