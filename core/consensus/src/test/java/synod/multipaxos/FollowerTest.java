package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.accepted;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.entry;
import static synod.multipaxos.TestReplica.messages;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a replica that follows a leader. */
final class FollowerTest {
    /**
     * The leader of round 1 proposed a value. The value of a later leader was chosen, and this replica learnt it from a
     * peer, without a message from the later leader. Then the old proposal arrives.
     */
    @Test
    void refusesALateProposalForASlotThatWasChosenUnderAHigherBallot() {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of()));
        replica.receive(3, new Message.Learned(1, List.of(entry(1, ballot(2, 3), command("chosen"))), 1, 1));
        assertThat(replica.core.chosenUpTo()).isEqualTo(1);

        List<Object> effects =
                replica.receive(2, new Message.Accept(ballot(1, 2), 1, List.of(command("late"), command("next")), 0));

        assertThat(messages(Message.Refused.class, effects))
                .containsExactly(new Message.Refused(ballot(1, 2), ballot(2, 3)));
        assertThat(messages(Message.Accepted.class, effects)).isEmpty();
        assertThat(TestReplica.only(RecordedEffects.Persisted.class, effects)).isEmpty();
    }

    /** With five voters, two such votes would let the deposed leader choose a second value. */
    @Test
    void doesNotVoteForASlotThatHasLeftItsMemory() {
        TestReplica replica = TestReplica.voterWithJournal(PaxosSettings.tiny());
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of()));
        replica.receive(3, new Message.Learned(1, List.of(entry(1, ballot(2, 3), command("x".repeat(1_000)))), 1, 1));
        assertThat(replica.core.memory().firstSlot()).isEqualTo(2);

        List<Object> effects = replica.receive(2, new Message.Accept(ballot(1, 2), 1, List.of(command("late")), 0));

        assertThat(messages(Message.Accepted.class, effects)).isEmpty();
        assertThat(messages(Message.Learned.class, effects)).containsExactly(new Message.Learned(2, List.of(), 2, 1));
    }

    @Test
    void acceptsAChosenValueAgainUnderAHigherBallot() {
        TestReplica replica = TestReplica.voter(accepted(ballot(1, 2), 1, command("chosen")));
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 1, List.of()));
        assertThat(replica.core.chosenUpTo()).isEqualTo(1);

        List<Object> effects = replica.receive(3, new Message.Accept(ballot(2, 3), 1, List.of(command("chosen")), 0));

        assertThat(messages(Message.Accepted.class, effects)).hasSize(1);
    }

    /** A large page gets much time to arrive. That time must end with its arrival, also if a proposal has brought its slot first. */
    @Test
    void asksAgainSoonAfterALargeAnswerWithoutUse() {
        TestReplica replica = TestReplica.voter();
        Value large = command("x".repeat(1_000_000));
        long start = replica.now;
        long retransmitNanos = PaxosSettings.defaults().retransmitNanos();
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 3, List.of()));
        replica.receive(2, new Message.Learned(1, List.of(entry(1, ballot(1, 2), large)), 1, 3));
        replica.receive(2, new Message.Accept(ballot(1, 2), 2, List.of(large), 3));
        assertThat(messages(
                        Message.LearnRequest.class,
                        replica.at(start + retransmitNanos).tick()))
                .as("while the answer is on its way")
                .isEmpty();

        replica.receive(2, new Message.Learned(2, List.of(entry(2, ballot(1, 2), large)), 1, 3));

        assertThat(messages(Message.LearnRequest.class, replica.tick()))
                .containsExactly(new Message.LearnRequest(3, 3));
    }

    /** The first peer has to read its journal. A second one would send the same pages over the same link. */
    @Test
    void farBehindItGivesTheFirstPeerMoreTime() {
        TestReplica replica = TestReplica.voter();
        long start = replica.now;
        long retransmitNanos = PaxosSettings.defaults().retransmitNanos();
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 5_000, List.of()));

        assertThat(messages(
                        Message.LearnRequest.class,
                        replica.at(start + 2 * retransmitNanos).tick()))
                .isEmpty();
        assertThat(messages(
                        Message.LearnRequest.class,
                        replica.at(start + 5 * retransmitNanos).tick()))
                .hasSize(1);
    }

    @Test
    void asksOnlyForTheSlotsBeforeTheProposalsThatItHas() {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Accept(ballot(1, 2), 3, List.of(command("c")), 2));
        replica.receive(2, new Message.Accept(ballot(1, 2), 4, List.of(command("d")), 3));
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 6, List.of()));

        assertThat(requestsAfterPage(replica, 1, "a")).containsExactly(new Message.LearnRequest(2, 2));
        assertThat(requestsAfterPage(replica, 2, "b")).containsExactly(new Message.LearnRequest(5, 6));
        assertThat(replica.core.chosenUpTo()).isEqualTo(4);
    }

    /** A later leader may have chosen another value for the slot. */
    @Test
    void asksForTheProposalsOfAFormerLeaderToo() {
        TestReplica replica = TestReplica.voter();
        replica.receive(2, new Message.Accept(ballot(1, 2), 3, List.of(command("c")), 2));
        replica.receive(3, new Message.Heartbeat(ballot(2, 3), 1, 6, List.of()));

        assertThat(requestsAfterPage(replica, 1, "a")).containsExactly(new Message.LearnRequest(2, 6));
    }

    private static List<Message.LearnRequest> requestsAfterPage(TestReplica replica, long slot, String text) {
        Message page = new Message.Learned(slot, List.of(entry(slot, ballot(1, 2), command(text))), 1, 6);
        return messages(Message.LearnRequest.class, replica.receive(2, page));
    }

    /** One of the two peers may be lost without notice. Random choices alone could ask it many times in a row. */
    @Test
    void asksEachPeerForMissingSlotsBeforeItAsksOneAgain() {
        TestReplica replica = TestReplica.voter();
        List<Integer> asked = new ArrayList<>();
        for (int round = 1; round <= 10; round++) {
            replica.at(replica.now + PaxosSettings.defaults().retransmitNanos());
            List<Object> effects = replica.receive(2, new Message.Heartbeat(ballot(1, 2), round, 3, List.of()));
            TestReplica.only(RecordedEffects.SentAhead.class, effects).stream()
                    .filter(sent -> sent.message() instanceof Message.LearnRequest)
                    .forEach(sent -> asked.add(sent.to()));
        }

        assertThat(asked).hasSize(10);
        for (int i = 0; i < asked.size(); i += 2) {
            assertThat(asked.subList(i, i + 2)).containsExactlyInAnyOrder(2, 3);
        }
    }

    private static Message.Learned answer(List<Object> effects) {
        return messages(Message.Learned.class, effects).get(0);
    }

    /**
     * A peer needs slots that are no longer in the log, and fetches the newest snapshot. While it loads the snapshot,
     * this node saves newer ones. Without the slots in between, the peer would need another snapshot each time.
     */
    @Test
    void keepsTheLogWhileAPeerLoadsASnapshot() {
        TestReplica replica = TestReplica.voter(
                accepted(ballot(1, 2), 1, command("a")),
                accepted(ballot(1, 2), 2, command("b")),
                accepted(ballot(1, 2), 3, command("c")),
                accepted(ballot(1, 2), 4, command("d")));
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 4, List.of()));
        replica.step(new Event.SnapshotSaved(1));
        replica.step(new Event.SnapshotSaved(2));
        assertThat(answer(replica.receive(3, new Message.LearnRequest(1, 4))).firstKeptSlot())
                .as("no peer was behind, so the snapshot shortened the log")
                .isEqualTo(2);

        replica.step(new Event.SnapshotSaved(3));
        replica.step(new Event.SnapshotSaved(4));

        assertThat(answer(replica.receive(3, new Message.LearnRequest(3, 4))).entries())
                .hasSize(2);
    }
}
