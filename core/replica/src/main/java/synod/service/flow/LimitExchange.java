package synod.service.flow;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * Divides the rates of all limits among the servers. Once a second, each server reports the requests for its limits to the leader,
 * and gets a part of each rate in proportion. Each server gets at least a tenth of an equal part, so that a client can move to
 * it at any time. So the sum of the parts is below 110 %. A server that hears nothing keeps its last part.
 */
final class LimitExchange {
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    /** A report counts for this time. A server sends none if it has no client with this limit. */
    private static final long VALID_NANOS = 3 * INTERVAL_NANOS / 2;

    private static final double EQUAL_PART = 0.1;
    private static final long PARTS = 1_000_000;

    /** The requests of one server for a limit, and the part of the rate that it got. */
    private record Demand(long requests, double part, long atNanos) {}

    private final NodeId self;
    private final OrderedLog log;
    private final PeerPort peers;
    private final Supplier<List<RateBudget>> budgets;

    /** On the leader: the reports by limit and server. */
    private final TreeMap<String, TreeMap<NodeId, Demand>> demands = new TreeMap<>();

    private long sentNanos;

    LimitExchange(NodeId self, OrderedLog log, PeerPort peers, Supplier<List<RateBudget>> budgets, long now) {
        this.self = self;
        this.log = log;
        this.peers = peers;
        this.budgets = budgets;
        this.sentNanos = now;
    }

    /** Reports the requests of this server, if it is time. */
    void onTick(long now) {
        int servers =
                log.membership().voters().size() + log.membership().observers().size();
        if (servers < 2 || now - sentNanos < INTERVAL_NANOS) {
            return;
        }
        sentNanos = now;
        demands.values().removeIf(all -> {
            all.values().removeIf(demand -> now - demand.atNanos > 2 * VALID_NANOS);
            return all.isEmpty();
        });
        List<PeerMessage.Limits.Entry> entries = new ArrayList<>();
        for (RateBudget budget : budgets.get()) {
            if (entries.size() < PeerMessage.Limits.MAX_ENTRIES) {
                byte[] name = budget.name.getBytes(StandardCharsets.UTF_8);
                entries.add(new PeerMessage.Limits.Entry(Bytes.wrap(name), budget.takeDemand()));
            }
        }
        NodeId leader = log.leader();
        if (leader != null && !entries.isEmpty()) {
            PeerMessage.Limits report = new PeerMessage.Limits(false, entries);
            if (leader.equals(self)) {
                onAnswer(divide(self, report, servers, now), now);
            } else {
                peers.send(leader, report);
            }
        }
    }

    /** A server has sent a report, or the leader its answer. */
    void onMessage(NodeId from, PeerMessage.Limits message, long now) {
        if (message.isAnswer()) {
            onAnswer(message, now);
        } else if (log.isLeading()) {
            int servers = log.membership().voters().size()
                    + log.membership().observers().size();
            peers.send(from, divide(from, message, servers, now));
        }
    }

    private PeerMessage.Limits divide(NodeId server, PeerMessage.Limits report, int servers, long now) {
        List<PeerMessage.Limits.Entry> parts = new ArrayList<>();
        for (PeerMessage.Limits.Entry entry : report.entries()) {
            TreeMap<NodeId, Demand> all =
                    demands.computeIfAbsent(LimitTable.text(entry.name()), name -> new TreeMap<>());
            boolean isFirst = all.remove(server) == null;
            long sum = entry.value();
            double free = 1;
            for (Demand other : all.values()) {
                if (now - other.atNanos <= VALID_NANOS) {
                    sum += other.requests;
                    free -= other.part;
                }
            }
            // At the first report, the other servers may use their equal parts and not have reported yet.
            double equal = 1.0 / servers;
            double wanted = isFirst || sum == 0 ? equal : (double) entry.value() / sum;
            // The part of a server grows only after those of the others have shrunk.
            double part = Math.max(EQUAL_PART * equal, Math.min(wanted, free + EQUAL_PART * (1 - equal)));
            all.put(server, new Demand(entry.value(), part, now));
            parts.add(new PeerMessage.Limits.Entry(entry.name(), Math.round(part * PARTS)));
        }
        return new PeerMessage.Limits(true, parts);
    }

    private void onAnswer(PeerMessage.Limits answer, long now) {
        TreeMap<String, Long> parts = new TreeMap<>();
        answer.entries().forEach(entry -> parts.put(LimitTable.text(entry.name()), entry.value()));
        for (RateBudget budget : budgets.get()) {
            Long part = parts.get(budget.name);
            if (part != null && part > 0) {
                budget.share((double) part / PARTS, now);
            }
        }
    }
}
