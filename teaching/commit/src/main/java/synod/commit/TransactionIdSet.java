package synod.commit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.NodeId;

/**
 * Set of transactions that stores ranges of numbers. Its size depends on the number of gaps, not on the number of
 * transactions.
 */
public final class TransactionIdSet {
    private record Key(NodeId origin, long incarnation) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int byOrigin = origin.compareTo(other.origin);
            return byOrigin != 0 ? byOrigin : Long.compare(incarnation, other.incarnation);
        }
    }

    /** Maps the first number of each range to its last one. There is a gap between any two ranges. */
    private final TreeMap<Key, TreeMap<Long, Long>> ranges = new TreeMap<>();

    /** Adds a transaction. */
    public void add(TransactionId id) {
        if (contains(id)) {
            return;
        }
        TreeMap<Long, Long> own =
                ranges.computeIfAbsent(new Key(id.origin(), id.incarnation()), key -> new TreeMap<>());
        long first = id.number();
        long last = id.number();
        Map.Entry<Long, Long> before = own.floorEntry(first);
        if (before != null && before.getValue() == first - 1) {
            first = before.getKey();
        }
        Long after = own.remove(last + 1);
        if (after != null) {
            last = after;
        }
        own.put(first, last);
    }

    /** Returns true if the set contains {@code id}. */
    public boolean contains(TransactionId id) {
        TreeMap<Long, Long> own = ranges.get(new Key(id.origin(), id.incarnation()));
        if (own == null) {
            return false;
        }
        Map.Entry<Long, Long> at = own.floorEntry(id.number());
        return at != null && at.getValue() >= id.number();
    }

    /** Removes all transactions below {@code mark} with the same origin. */
    public void dropBelow(TransactionId mark) {
        Key last = new Key(mark.origin(), mark.incarnation());
        ranges.subMap(new Key(mark.origin(), 1), last).clear();
        TreeMap<Long, Long> own = ranges.get(last);
        if (own == null) {
            return;
        }
        Map.Entry<Long, Long> cut = own.lowerEntry(mark.number());
        own.headMap(mark.number()).clear();
        if (cut != null && cut.getValue() >= mark.number()) {
            own.put(mark.number(), cut.getValue());
        }
        if (own.isEmpty()) {
            ranges.remove(last);
        }
    }

    /** Returns all transactions in ascending order. */
    public List<TransactionId> all() {
        List<TransactionId> all = new ArrayList<>();
        ranges.forEach((key, own) -> own.forEach((first, last) -> {
            for (long number = first; number <= last; number++) {
                all.add(new TransactionId(key.origin, key.incarnation, number));
            }
        }));
        return all;
    }

    /** Returns the number of ranges, which determines the memory use. */
    public int size() {
        int size = 0;
        for (TreeMap<Long, Long> own : ranges.values()) {
            size += own.size();
        }
        return size;
    }
}
