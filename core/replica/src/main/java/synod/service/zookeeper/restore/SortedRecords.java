package synod.service.zookeeper.restore;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.ByteWriter;

/** Sorts any number of records by their keys, with a fixed amount of memory: a merge sort with runs in files. All calls block. */
final class SortedRecords implements AutoCloseable {
    /** The number of runs of one size that are merged into a longer one. */
    private static final int WAYS = 32;

    private static final int BUFFER_BYTES = 8 << 10;

    /** The approximate memory of a record, without its bytes. */
    private static final int RECORD_BYTES = 80;

    /** A key and its value. */
    @SuppressWarnings("ArrayRecordComponent") // Records are neither compared nor changed.
    record Item(byte[] key, byte[] value) {}

    private final Scratch scratch;
    private final BinaryOperator<byte[]> merger;
    private final TreeMap<byte[], byte[]> newest = new TreeMap<>(Arrays::compareUnsigned);
    private long newestBytes;

    /** In the order in which their records were added. */
    private final List<Run> runs = new ArrayList<>();

    private @Nullable Merge reading;

    /** @param merger joins two values of one key; the first was added first */
    SortedRecords(Scratch scratch, BinaryOperator<byte[]> merger) {
        this.scratch = scratch;
        this.merger = merger;
    }

    void add(byte[] key, byte[] value) {
        byte[] known = newest.get(key);
        byte[] merged = known == null ? value : merger.apply(known, value);
        newest.put(key, merged);
        newestBytes += merged.length + (known == null ? RECORD_BYTES + key.length : -known.length);
        if (newestBytes > scratch.sortBytes) {
            spill();
        }
    }

    private void spill() {
        Run run = newRun(0);
        newest.forEach(run::write);
        run.flush();
        newest.clear();
        newestBytes = 0;
        while (runs.size() >= WAYS && runs.get(runs.size() - WAYS).level == run.level) {
            List<Run> parts = List.copyOf(runs.subList(runs.size() - WAYS, runs.size()));
            run = newRun(run.level + 1);
            Merge merge = new Merge(parts);
            for (Item item = merge.next(); item != null; item = merge.next()) {
                run.write(item.key, item.value);
            }
            run.flush();
            parts.forEach(Run::delete);
            runs.removeAll(parts);
        }
    }

    private Run newRun(int level) {
        Run run = new Run(level);
        runs.add(run);
        return run;
    }

    /** Returns the next record; null after the last one. No record may be added after the first call. */
    @Nullable
    Item next() {
        if (runs.isEmpty()) {
            Map.Entry<byte[], byte[]> first = newest.pollFirstEntry();
            return first == null ? null : new Item(first.getKey(), first.getValue());
        }
        if (reading == null) {
            spill();
            reading = new Merge(runs);
        }
        return reading.next();
    }

    /** Deletes the files. */
    @Override
    public void close() {
        runs.forEach(Run::delete);
        runs.clear();
        newest.clear();
    }

    /** Reads runs together. It has only their next keys in memory, because a value can be large. */
    private final class Merge {
        private final PriorityQueue<Run> queue =
                new PriorityQueue<>(Comparator.<Run, byte[]>comparing(run -> run.key, Arrays::compareUnsigned)
                        .thenComparingInt(run -> run.rank));

        Merge(List<Run> parts) {
            for (int i = 0; i < parts.size(); i++) {
                parts.get(i).rank = i;
                advance(parts.get(i));
            }
        }

        private void advance(Run run) {
            if (run.position < run.length || run.in.hasRemaining()) {
                run.key = run.read();
                queue.add(run);
            }
        }

        @Nullable
        Item next() {
            Item item = null;
            while (!queue.isEmpty() && (item == null || Arrays.equals(item.key, queue.element().key))) {
                Run run = queue.remove();
                byte[] value = run.read();
                item = new Item(run.key, item == null ? value : merger.apply(item.value, value));
                advance(run);
            }
            return item;
        }
    }

    /** A file of sorted records. It is written once, and then read once. */
    private final class Run {
        final int level;
        final String name = scratch.newName();
        final DiskFile file = scratch.disk.open(name);
        ByteWriter out = new ByteWriter(BUFFER_BYTES);
        ByteBuffer in = ByteBuffer.allocate(0);
        long length;
        long position;
        int rank;
        byte[] key = new byte[0];

        Run(int level) {
            this.level = level;
        }

        void write(byte[] itemKey, byte[] value) {
            out.writeInt(itemKey.length);
            out.write(itemKey, 0, itemKey.length);
            out.writeInt(value.length);
            out.write(value, 0, value.length);
            if (out.length() >= 8 * BUFFER_BYTES) {
                writeOut();
            }
        }

        private void writeOut() {
            file.write(length, ByteBuffer.wrap(out.array(), 0, out.length()));
            length += out.length();
            out.reset();
        }

        void flush() {
            writeOut();
            out = new ByteWriter(1);
        }

        byte[] read() {
            return take(ByteBuffer.wrap(take(Integer.BYTES)).getInt());
        }

        private byte[] take(int count) {
            byte[] bytes = new byte[count];
            for (int at = 0; at < count; ) {
                if (!in.hasRemaining()) {
                    in = in.capacity() == 0 ? ByteBuffer.allocate(BUFFER_BYTES) : in.clear();
                    position += file.read(position, in);
                    if (!in.flip().hasRemaining()) {
                        throw new DiskFailureException(name + " ends too early");
                    }
                }
                int part = Math.min(count - at, in.remaining());
                in.get(bytes, at, part);
                at += part;
            }
            return bytes;
        }

        void delete() {
            file.close();
            scratch.disk.delete(name);
        }
    }
}
