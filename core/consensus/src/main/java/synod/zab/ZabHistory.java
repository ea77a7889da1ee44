package synod.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import synod.kernel.Effects;
import synod.kernel.Membership;

/**
 * History of a server: a snapshot and the transactions after it, in order and without gaps. The end of the history may
 * not be committed yet. Only committed transactions are delivered, so the state machine never has to take one back.
 */
final class ZabHistory {
    private final List<Transaction> entries = new ArrayList<>();
    private final List<ZabMembers> changes = new ArrayList<>();
    private long base;
    private long deliveredUpTo;

    ZabHistory(long snapshotZxid, List<Record> records) {
        base = snapshotZxid;
        deliveredUpTo = snapshotZxid;
        for (Record entry : records) {
            switch (entry) {
                case Record.Appended appended -> entries.add(appended.transaction());
                case Record.Truncated truncated -> {
                    long last = truncated.zxid();
                    entries.removeIf(transaction -> transaction.zxid() > last);
                }
                case Record.Replaced replaced -> {
                    entries.clear();
                    entries.addAll(replaced.transactions());
                }
                case Record.AcceptedEpoch _, Record.CurrentEpoch _, Record.Configured _ -> {}
            }
        }
        entries.removeIf(transaction -> transaction.zxid() <= snapshotZxid);
        entries.forEach(this::addChange);
        long previous = base;
        for (Transaction transaction : entries) {
            requireNext(previous, transaction.zxid());
            previous = transaction.zxid();
        }
    }

    /** Declares that an unknown history is empty. */
    void beginEmpty(Effects<Message, Record, Transaction> out) {
        base = 0;
        deliveredUpTo = 0;
        truncate(0, out);
    }

    private void addChange(Transaction transaction) {
        Membership members = transaction.members();
        if (members != null) {
            changes.add(new ZabMembers(transaction.zxid(), members));
        }
    }

    /** Returns the changes of the members among the transactions in memory, in order. The caller must not change the list. */
    List<ZabMembers> changes() {
        return changes;
    }

    /** Returns the position before the first transaction in memory. */
    long base() {
        return base;
    }

    /** Returns the last logged transaction, which may not be committed. */
    long last() {
        return entries.isEmpty() ? base : entries.get(entries.size() - 1).zxid();
    }

    long deliveredUpTo() {
        return deliveredUpTo;
    }

    /** Returns the transactions after one position, up to and including another. */
    List<Transaction> between(long after, long upTo) {
        return List.copyOf(entries.subList(indexAfter(after), Math.max(indexAfter(after), indexAfter(upTo))));
    }

    /** Returns true if the history can end at this position: it is the base, or a transaction after it. */
    boolean contains(long zxid) {
        return zxid >= base && floor(zxid) == zxid;
    }

    /** Returns the end of the common part of this history and another one that continues at {@code start}. */
    long commonEnd(long start, List<Transaction> continuation) {
        long end = start;
        int index = indexAfter(start);
        for (Transaction transaction : continuation) {
            if (index >= entries.size() || !entries.get(index).equals(transaction)) {
                return end;
            }
            end = transaction.zxid();
            index++;
        }
        return end;
    }

    /** Returns the last position at or before {@code zxid}. */
    long floor(long zxid) {
        int index = indexAfter(zxid);
        return index == 0 ? base : entries.get(index - 1).zxid();
    }

    void append(Transaction transaction, Effects<Message, Record, Transaction> out) {
        requireNext(last(), transaction.zxid());
        entries.add(transaction);
        addChange(transaction);
        out.persist(new Record.Appended(transaction));
    }

    /** Removes all transactions after {@code zxid}, which must be in the history. */
    void truncate(long zxid, Effects<Message, Record, Transaction> out) {
        if (zxid < deliveredUpTo || floor(zxid) != zxid) {
            throw ZabRule.COMMITTED_NOT_TRUNCATED.broken("delivered up to " + Zxid.text(deliveredUpTo) + ", last "
                    + Zxid.text(last()) + ", would truncate to " + Zxid.text(zxid));
        }
        entries.subList(indexAfter(zxid), entries.size()).clear();
        changes.removeIf(change -> change.version() > zxid);
        out.persist(new Record.Truncated(zxid));
    }

    /** Replaces the whole history by that of the leader. */
    void replace(long snapshotZxid, List<Transaction> transactions, Effects<Message, Record, Transaction> out) {
        long previous = snapshotZxid;
        for (Transaction transaction : transactions) {
            requireNext(previous, transaction.zxid());
            previous = transaction.zxid();
        }
        entries.clear();
        entries.addAll(transactions);
        changes.clear();
        entries.forEach(this::addChange);
        base = snapshotZxid;
        deliveredUpTo = snapshotZxid;
        out.persist(new Record.Replaced(snapshotZxid, transactions));
    }

    /** Delivers the transactions up to {@code zxid}, which are committed. */
    void deliver(long zxid, Effects<Message, Record, Transaction> out) {
        for (Transaction transaction : between(deliveredUpTo, zxid)) {
            deliveredUpTo = transaction.zxid();
            out.deliver(transaction.zxid(), transaction);
        }
    }

    /** Returns the oldest transaction that is not delivered, or {@link Zxid#UNKNOWN}. */
    long nextToDeliver() {
        int index = indexAfter(deliveredUpTo);
        return index < entries.size() ? entries.get(index).zxid() : Zxid.UNKNOWN;
    }

    /** Returns the number of the newest delivered transactions that fit into a limit. */
    int countNewest(ToLongFunction<Transaction> cost, long maxBytes) {
        int end = indexAfter(deliveredUpTo);
        long left = maxBytes;
        for (int i = end - 1; i >= 0; i--) {
            left -= cost.applyAsLong(entries.get(i));
            if (left < 0) {
                return end - 1 - i;
            }
        }
        return end;
    }

    /** Forgets the delivered transactions up to a position, except the newest {@code retained} ones. */
    void forget(long snapshotZxid, int retained) {
        int count = indexAfter(Math.min(snapshotZxid, deliveredUpTo)) - retained;
        if (count > 0) {
            base = entries.get(count - 1).zxid();
            entries.subList(0, count).clear();
            changes.removeIf(change -> change.version() <= base);
        }
    }

    /** Returns the index of the first transaction after {@code zxid}. */
    private int indexAfter(long zxid) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).zxid() <= zxid) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static void requireNext(long previous, long next) {
        if (!Zxid.isNext(previous, next)) {
            throw ZabRule.CONTIGUOUS.broken(Zxid.text(next) + " after " + Zxid.text(previous));
        }
    }
}
