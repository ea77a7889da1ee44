package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;

/** The status is always current, and writes do not replace it. */
final class LogStatusTest {
    private final TestReplica replica = TestReplica.voter();

    @Test
    void leaderKeepsItsStatusWhileItChoosesValues() {
        Ballot ballot = replica.establish();
        LogStatus before = replica.core.status();
        for (int slot = 2; slot <= 10; slot++) {
            replica.propose("a");
            replica.acceptedBy(1, ballot, slot, slot);
            replica.acceptedBy(2, ballot, slot, slot);
        }
        assertThat(replica.core.chosenUpTo()).isEqualTo(10);
        assertThat(replica.core.status()).isSameAs(before);
    }

    @Test
    void followerKeepsItsStatusWhileItLearnsValues() {
        replica.receive(2, new Message.Heartbeat(ballot(1, 2), 1, 0, List.of(NodeId.of(1))));
        LogStatus before = replica.core.status();
        for (int slot = 1; slot <= 10; slot++) {
            replica.receive(2, new Message.Accept(ballot(1, 2), slot, List.of(command("a")), slot - 1));
        }
        assertThat(replica.core.chosenUpTo()).isEqualTo(9);
        assertThat(replica.core.status()).isSameAs(before);
    }

    @Test
    void oldCopyLosesItsVoteBeforeTheNextStep() {
        assertThat(replica.core.status().isVoting()).isTrue();
        replica.core.inform(new Notice.OldCopyRevealed());
        assertThat(replica.core.status().isVoting()).isFalse();
        assertThat(replica.core.status().isOldCopy()).isTrue();
    }

    @Test
    void effectSeesTheChangesOfItsOwnStep() {
        List<Ballot> seen = new ArrayList<>();
        Effects<Message, Record, Value> out = new Effects<>() {
            @Override
            public void persist(Record entry) {}

            @Override
            public void send(NodeId to, Message message) {}

            @Override
            public void sendAhead(NodeId to, Message message) {}

            @Override
            public void deliver(long slot, Value value) {
                seen.add(replica.core.status().ballot());
            }

            @Override
            public void note(Note note) {}
        };
        Message first = new Message.Accept(ballot(1, 2), 1, List.of(command("a")), 1);
        replica.core.step(replica.now, new Event.Received(NodeId.of(2), first), out);
        assertThat(seen).containsExactly(ballot(1, 2));
    }
}
