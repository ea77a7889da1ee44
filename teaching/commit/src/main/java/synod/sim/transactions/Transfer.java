package synod.sim.transactions;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Result;
import synod.commit.TransactionId;
import synod.kernel.Bytes;
import synod.kernel.NodeId;

/** A client with one transaction: its remaining requests, and the values that it has read. */
final class Transfer {
    /**
     * A request to a store.
     *
     * @param value the new value, or null to read the key
     */
    record StoreRequest(NodeId member, String key, @Nullable Bytes value) {}

    private static final int MARKER_BYTES = 400;

    final TransactionId id;
    final List<NodeId> members;
    final long start;
    boolean isAudit;
    boolean isJoined;
    boolean hasAsked;

    @Nullable
    Result result;

    private final Deque<StoreRequest> requests = new ArrayDeque<>();
    private final TreeMap<Long, StoreRequest> awaited = new TreeMap<>();
    private final TreeMap<String, Long> read = new TreeMap<>();
    private @Nullable String fromKey;
    private @Nullable String toKey;
    private long amount;

    Transfer(TransactionId id, List<NodeId> members, long start) {
        this.id = id;
        this.members = members;
        this.start = start;
    }

    void plan(SplittableRandom random, int accounts) {
        if (isAudit) {
            for (NodeId member : members) {
                for (int account = 0; account < accounts; account++) {
                    requests.add(new StoreRequest(member, "a" + account, null));
                }
            }
            return;
        }
        String from = "a" + random.nextInt(accounts);
        String to = "a" + random.nextInt(accounts);
        fromKey = from;
        toKey = to;
        amount = 1L + random.nextInt(9);
        requests.add(new StoreRequest(members.get(0), from, null));
        if (members.size() > 1) {
            requests.add(new StoreRequest(members.get(1), to, null));
        }
    }

    void write(NodeId member, String key, long value) {
        requests.add(
                new StoreRequest(member, key, Bytes.wrap(Long.toString(value).getBytes(StandardCharsets.UTF_8))));
    }

    /** Writes a marker for the final check. It is long, so that a few transactions fill a journal file. */
    void writeMarkers() {
        for (NodeId member : members) {
            requests.add(new StoreRequest(member, marker(), Bytes.wrap(new byte[MARKER_BYTES])));
        }
    }

    String marker() {
        return "t" + id;
    }

    @Nullable
    StoreRequest next() {
        String from = fromKey;
        String to = toKey;
        if (requests.isEmpty() && from != null && to != null) {
            // All balances are known: write the new ones.
            fromKey = null;
            if (members.size() > 1) {
                write(members.get(0), from, read.getOrDefault(members.get(0) + from, 0L) - amount);
                write(members.get(1), to, read.getOrDefault(members.get(1) + to, 0L) + amount);
            }
            writeMarkers();
        }
        return requests.poll();
    }

    boolean isDone() {
        return requests.isEmpty() && fromKey == null;
    }

    void awaits(long request, StoreRequest next) {
        awaited.put(request, next);
    }

    boolean isAwaiting() {
        return !awaited.isEmpty();
    }

    void answered(long request, @Nullable Bytes value) {
        StoreRequest next = awaited.remove(request);
        if (next != null && next.value == null) {
            read.put(next.member + next.key, BankWorld.amount(value));
        }
    }

    /** Returns the sum of all values that the client has read. */
    long seen() {
        return read.values().stream().mapToLong(Long::longValue).sum();
    }
}
