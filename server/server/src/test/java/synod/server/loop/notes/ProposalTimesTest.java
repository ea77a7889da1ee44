package synod.server.loop.notes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.log.LogApplier;
import synod.replica.wire.peer.PeerMessage;
import synod.server.metrics.MetricsText;

final class ProposalTimesTest {
    private static final long START = 1_800_000_000_000L;

    private long nowMillis = START;
    private final ProposalTimes times = new ProposalTimes(() -> nowMillis);

    private void at(long millis) {
        nowMillis = START + millis;
    }

    private String metrics() {
        MetricsText text = new MetricsText(MetricsText.Format.PROMETHEUS);
        times.write(text, 0);
        return text.end();
    }

    private static Value writesAt(long millis) {
        ByteWriter out = new ByteWriter(16);
        LogApplier.beginBatches(out, START + millis);
        return new Value.Command(Bytes.wrap(out.array(), 0, out.length()));
    }

    @Test
    void followerMeasuresEachEntryWithATimestamp() {
        at(10);
        List<Value> values =
                List.of(writesAt(3), new Value.NoOp(), new Value.Command(LogApplier.raise(2)), writesAt(8));
        times.onMessageFrom(new NodeId(1), new PeerMessage.Paxos(new Message.Accept(Ballot.ZERO, 5, values, 0)));
        at(20);
        times.onStored(5, 8);

        assertThat(metrics())
                .contains("\nproposal_latency_count 2\n", "\nproposal_latency_sum 9.0\n")
                .contains("\nproposal_ack_creation_latency_sum 29.0\n");
    }

    @Test
    void leaderMeasuresEachFollowerAndSkipsEntriesThatItHasForgotten() {
        times.onProposed(1, START);
        times.onProposed(2, START + 1);
        at(5);
        times.onAcknowledged(new NodeId(2), 1, 2);
        times.onProposed(1 + ProposalTimes.KEPT, START + 4);
        times.onAcknowledged(new NodeId(3), 1, 2);
        times.onAcknowledged(new NodeId(4), 1, Long.MAX_VALUE);

        assertThat(metrics())
                .contains("\nack_latency_sum{key=\"2\"} 9.0\n", "\nack_latency_sum{key=\"3\"} 4.0\n")
                .contains("\nack_latency{key=\"3\",quantile=\"0.5\"} 4.0\n", "\nack_latency_count{key=\"4\"} 0\n");
    }

    @Test
    void numberOfServersHasALimit() {
        for (int server = 1; server <= 200; server++) {
            times.onAcknowledged(new NodeId(server), 1, 1);
        }

        assertThat(metrics().lines().filter(line -> line.startsWith("ack_latency_count")))
                .hasSize(ProposalTimes.MAX_SERVERS);
    }
}
