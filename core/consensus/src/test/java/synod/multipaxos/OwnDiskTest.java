package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.multipaxos.TestReplica.ballot;
import static synod.multipaxos.TestReplica.command;
import static synod.multipaxos.TestReplica.messages;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripts for a voter whose disks fall behind. */
final class OwnDiskTest {
    private final TestReplica replica = TestReplica.voter();

    private void press(DiskPressure pressure, boolean isStalled) {
        replica.step(new Event.DiskChanged(pressure, isStalled, false));
    }

    private List<Message.Accepted> accept(long slot, Value value) {
        return messages(
                Message.Accepted.class, replica.receive(2, new Message.Accept(ballot(1, 2), slot, List.of(value), 0)));
    }

    @Test
    void onlyCommandsWaitForADiskThatIsBehind() {
        press(DiskPressure.BEHIND, false);
        assertThat(accept(1, command("a"))).isEmpty();
        assertThat(accept(1, Value.NO_OP)).hasSize(1);
        press(DiskPressure.FILLING, false);
        assertThat(accept(2, command("a"))).hasSize(1);
    }

    @Test
    void pagesOnTheirWayHaveMoreRoomThanProposals() {
        Message page = new Message.Learned(1, List.of(TestReplica.entry(1, ballot(1, 2), command("a"))), 1, 1);
        press(DiskPressure.BLOCKED, false);
        replica.receive(2, page);
        assertThat(replica.core.chosenUpTo()).isZero();
        press(DiskPressure.BEHIND, false);
        replica.receive(2, page);
        assertThat(replica.core.chosenUpTo()).isOne();
    }

    @Test
    void requestsForPagesFollowADiskThatIsFilling() {
        press(DiskPressure.FILLING, false);
        List<Object> effects = replica.receive(2, new Message.Chosen(ballot(1, 2), 5));
        assertThat(effects).singleElement().isInstanceOf(RecordedEffects.Sent.class);
    }

    @Test
    void aVoterWithAStalledJournalNeitherAsksNorAgreesToAnElection() {
        Message question = new Message.PreVote(ballot(1, 2), 0);
        press(DiskPressure.NONE, true);
        assertThat(replica.core.health(replica.now).canWrite()).isFalse();
        assertThat(replica.receive(2, question)).isEmpty();
        assertThat(replica.at(replica.core.deadline()).tick()).isEmpty();

        press(DiskPressure.NONE, false);
        assertThat(messages(Message.PreVoteReply.class, replica.receive(2, question)))
                .hasSize(1);
    }

    @Test
    void aLogWithoutRoomCountsAsUnableToWriteOnlyIfThatLasts() {
        press(DiskPressure.BLOCKED, false);
        assertThat(replica.core.health(replica.now).canWrite()).isTrue();
        assertThat(replica.core
                        .health(replica.now + replica.settings.longestSilenceNanos())
                        .canWrite())
                .isFalse();
    }
}
