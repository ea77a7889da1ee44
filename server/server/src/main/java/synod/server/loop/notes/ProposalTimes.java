package synod.server.loop.notes;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import synod.kernel.NodeId;
import synod.multipaxos.Message;
import synod.multipaxos.Value;
import synod.replica.log.LogApplier;
import synod.replica.log.ProposalMeter;
import synod.replica.wire.peer.PeerMessage;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;

/**
 * Times from the timestamp of a log entry to its steps between the servers. As in ZooKeeper, those of a follower include the difference
 * between its clock and the leader's. For the event loop only, except {@link #write}.
 */
public final class ProposalTimes implements ProposalMeter {
    /** The number of entries whose timestamps are kept; a power of two. A later answer is not measured. */
    static final int KEPT = 4_096;

    /** The maximum number of servers with samples. */
    static final int MAX_SERVERS = 64;

    private final long[] positions = new long[KEPT];
    private final long[] timestamps = new long[KEPT];
    private final Summary arrivals = new Summary();
    private final Summary stores = new Summary();
    private final Map<NodeId, Summary> answers = new ConcurrentHashMap<>();
    private final LongSupplier wallMillis;

    /** @param wallMillis returns the present time, in milliseconds since 1970 */
    ProposalTimes(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Takes a message of Multi-Paxos that this server sends. */
    public void onMessageTo(PeerMessage message) {
        if (message instanceof PeerMessage.Paxos paxos) {
            if (paxos.message() instanceof Message.Accept accept) {
                onAccept(accept, true);
            } else if (paxos.message() instanceof Message.Accepted accepted) {
                onStored(accepted.firstSlot(), accepted.lastSlot());
            }
        }
    }

    /** Takes a message of Multi-Paxos that has arrived. */
    public void onMessageFrom(NodeId from, PeerMessage message) {
        if (message instanceof PeerMessage.Paxos paxos) {
            if (paxos.message() instanceof Message.Accept accept) {
                onAccept(accept, false);
            } else if (paxos.message() instanceof Message.Accepted accepted) {
                onAcknowledged(from, accepted.firstSlot(), accepted.lastSlot());
            }
        }
    }

    private void onAccept(Message.Accept accept, boolean isOwn) {
        List<Value> values = accept.values();
        for (int i = 0; i < values.size(); i++) {
            long timeMillis = values.get(i) instanceof Value.Command command ? LogApplier.timeOf(command.bytes()) : 0;
            if (isOwn) {
                onProposed(accept.firstSlot() + i, timeMillis);
            } else {
                onReceived(accept.firstSlot() + i, timeMillis);
            }
        }
    }

    /** @param timeMillis 0 for an entry without a timestamp, which is not measured */
    @Override
    public void onProposed(long position, long timeMillis) {
        positions[index(position)] = position;
        timestamps[index(position)] = timeMillis;
    }

    @Override
    public void onReceived(long position, long timeMillis) {
        onProposed(position, timeMillis);
        measure(arrivals, position, position);
    }

    @Override
    public void onStored(long first, long last) {
        measure(stores, first, last);
    }

    @Override
    public void onAcknowledged(NodeId from, long first, long last) {
        Summary times = answers.get(from);
        if (times == null && answers.size() < MAX_SERVERS) {
            times = new Summary();
            answers.put(from, times);
        }
        if (times != null) {
            measure(times, first, last);
        }
    }

    private void measure(Summary times, long first, long last) {
        long now = wallMillis.getAsLong();
        for (int back = 0; back < KEPT && last - back >= first; back++) {
            int index = index(last - back);
            if (positions[index] == last - back && timestamps[index] > 0) {
                times.add(now - timestamps[index]);
            }
        }
    }

    private static int index(long position) {
        return (int) (position & (KEPT - 1));
    }

    /** Writes the metrics. Any thread may call it. */
    void write(MetricsSink text, long now) {
        text.begin(MetricNames.of("proposal_latency"));
        arrivals.write(text, 1, now, Summary.ADVANCED);
        text.begin(MetricNames.of("proposal_ack_creation_latency"));
        stores.write(text, 1, now, Summary.ADVANCED);
        text.begin(MetricNames.of("ack_latency"));
        answers.forEach((server, times) ->
                times.write(text, 1, now, Summary.ADVANCED, "key", Integer.toString(server.value())));
    }
}
