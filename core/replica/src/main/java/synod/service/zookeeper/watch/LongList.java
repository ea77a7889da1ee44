package synod.service.zookeeper.watch;

import java.util.Arrays;

/** A reusable list of numbers. */
final class LongList {
    private long[] values = new long[16];
    private int size;

    int size() {
        return size;
    }

    long get(int index) {
        return values[index];
    }

    void add(long value) {
        if (size == values.length) {
            values = Arrays.copyOf(values, 2 * size);
        }
        values[size++] = value;
    }

    void clear() {
        size = 0;
    }

    /** Sorts the list in ascending order and removes duplicates. */
    void sortDistinct() {
        Arrays.sort(values, 0, size);
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (kept == 0 || values[kept - 1] != values[i]) {
                values[kept++] = values[i];
            }
        }
        size = kept;
    }

    /** Returns true if the list contains this number. The list must be sorted. */
    boolean containsSorted(long value) {
        return Arrays.binarySearch(values, 0, size, value) >= 0;
    }
}
