package synod.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

final class ProposalFlowTest {
    private static final Ballot BALLOT = new Ballot(1, 1);
    private static final NodeId PEER = new NodeId(2);
    private static final int WINDOW_BYTES = 100;

    private static Message.Accept proposal(long slot) {
        return new Message.Accept(BALLOT, slot, List.of(new Value.Command(Bytes.EMPTY)), 0);
    }

    /** The peer has answered five slots, and its last acknowledgement of a heartbeat is older than all of them. */
    @ParameterizedTest
    @CsvSource({"5, true", "8, false"})
    void onlyAPeerThatTheQuorumHasLeftBehindIsHeld(long chosenUpTo, boolean isAdmitted) {
        JournalIndex index = new JournalIndex(1_000);
        ProposalFlow flow = new ProposalFlow(index, WINDOW_BYTES);
        for (long slot = 1; slot <= 8; slot++) {
            index.put(slot, BALLOT, slot, WINDOW_BYTES);
            assertThat(flow.admits(PEER, proposal(slot))).isTrue();
        }

        flow.onMessage(PEER, new Message.Accepted(BALLOT, 1, 5, NodeNumbers.NONE), chosenUpTo);
        flow.onMessage(PEER, new Message.HeartbeatAck(BALLOT, 1, 0, NodeNumbers.NONE), chosenUpTo);

        assertThat(flow.admits(PEER, proposal(9))).isEqualTo(isAdmitted);
    }
}
