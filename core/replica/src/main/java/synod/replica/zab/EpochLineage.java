package synod.replica.zab;

import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Hash64;
import synod.zab.Transaction;
import synod.zab.Zxid;

/**
 * The newest epochs of a history, each with its last zxid and a hash of its first transaction. Zxids repeat after a rollback of disks, but the
 * session and the time in that transaction do not.
 *
 * <pre>
 * int count | count * (long last zxid | long hash)
 * </pre>
 *
 * <p>A snapshot of Apache ZooKeeper or of an older release has no lineage. It then begins with the next epoch, and says nothing about
 * earlier ones.
 */
final class EpochLineage {
    static final int MAX_EPOCHS = 32;

    /** The session, cxid, zxid and time. Apache ZooKeeper may encode the rest differently when it sends a transaction again. */
    private static final int HASHED_BYTES = 28;

    private record Epoch(long lastZxid, long hash) {
        long number() {
            return Zxid.epoch(lastZxid);
        }
    }

    private final ArrayDeque<Epoch> epochs = new ArrayDeque<>();

    /** Takes the next transaction of the history. */
    void add(Transaction transaction) {
        long zxid = transaction.zxid();
        if (Zxid.counter(zxid) == 1) {
            Bytes data = transaction.data();
            add(new Epoch(
                    zxid,
                    Hash64.fold(Hash64.SEED, data.array(), data.offset(), Math.min(data.length(), HASHED_BYTES))));
        } else if (!epochs.isEmpty()) {
            add(new Epoch(zxid, epochs.removeLast().hash));
        }
    }

    private void add(Epoch epoch) {
        epochs.addLast(epoch);
        if (epochs.size() > MAX_EPOCHS) {
            epochs.removeFirst();
        }
    }

    /** Returns a copy that continues with these transactions. */
    EpochLineage with(List<Transaction> transactions) {
        EpochLineage longer = upTo(Long.MAX_VALUE);
        transactions.forEach(longer::add);
        return longer;
    }

    /** Returns a copy without the transactions after a position. */
    EpochLineage upTo(long zxid) {
        EpochLineage shorter = new EpochLineage();
        for (Epoch epoch : epochs) {
            if (Zxid.of(epoch.number(), 1) <= zxid) {
                shorter.add(new Epoch(Math.min(epoch.lastZxid, zxid), epoch.hash));
            }
        }
        return shorter;
    }

    /** Returns true if this history certainly lacks the zxid with which another one ends. */
    boolean lacksEndOf(EpochLineage other) {
        Epoch end = other.epochs.peekLast();
        return end != null
                && !epochs.isEmpty()
                && end.number() >= epochs.getFirst().number()
                && !hasEndOf(other);
    }

    /** Returns true if this history certainly has the zxid with which another one ends. */
    boolean hasEndOf(EpochLineage other) {
        Epoch end = other.epochs.peekLast();
        return end != null
                && epochs.stream().anyMatch(own -> own.number() == end.number() && own.lastZxid >= end.lastZxid);
    }

    /** Returns the first epoch that begins with different transactions in the two histories. */
    OptionalLong repeatedEpoch(EpochLineage other) {
        return epochs.stream()
                .filter(own -> other.epochs.stream()
                        .anyMatch(theirs -> theirs.number() == own.number() && theirs.hash != own.hash))
                .mapToLong(Epoch::number)
                .findFirst();
    }

    void write(ByteWriter out) {
        if (epochs.isEmpty()) {
            return;
        }
        out.writeInt(epochs.size());
        for (Epoch epoch : epochs) {
            out.writeLong(epoch.lastZxid);
            out.writeLong(epoch.hash);
        }
    }

    /** Reads the end of a packet or header, where older releases have nothing. */
    static EpochLineage read(ByteReader in) throws MalformedBytesException {
        EpochLineage lineage = new EpochLineage();
        for (int left = in.remaining() == 0 ? 0 : in.readCount(2 * Long.BYTES); left > 0; left--) {
            lineage.add(new Epoch(in.readLong(), in.readLong()));
        }
        return lineage;
    }
}
