package synod.service.zookeeper.tree.storage;

import java.util.Arrays;

/**
 * Up to {@link #MOST} children in the order of (hash of the name, name). An entry is a packed znode, or a {@link
 * Directory} if it has children. The arrays grow by a quarter, so few elements are unused.
 */
public final class Page {
    /** The maximum number of entries. A larger page is split. */
    static final int MOST = 256;

    private static final int FIRST_CAPACITY = 2;

    public int[] hashes;
    public Object[] entries;
    public int used;

    Page() {
        this(FIRST_CAPACITY);
    }

    private Page(int capacity) {
        hashes = new int[capacity];
        entries = new Object[capacity];
    }

    /** Returns the packed record of an entry. */
    public static byte[] record(Object entry) {
        return entry instanceof byte[] leaf ? leaf : ((Directory) entry).record;
    }

    /**
     * Returns the index of the entry with this name, or {@code -1 - index} of its place. The hashes are evenly
     * distributed, so the search starts at the expected place between the bounds of the page.
     *
     * @param least a lower bound for the hashes in the page
     * @param most an upper bound for the hashes in the page
     */
    int search(int hash, byte[] array, int offset, int length, int least, int most) {
        int low = firstNotBelow(hash, least, most);
        if (low == used || hashes[low] != hash) {
            return -1 - low;
        }
        int order = ZnodeRecord.compareName(array, offset, length, record(entries[low]));
        if (order == 0) {
            return low;
        }
        return order < 0 ? -1 - low : searchAmongEqual(low + 1, hash, array, offset, length);
    }

    /** Returns the index of the first hash that is not smaller. */
    private int firstNotBelow(int hash, int least, int most) {
        if (used == 0 || hashes[used - 1] < hash) {
            return used;
        }
        long range = (long) most - least + 1;
        int guess = (int) (((long) hash - least) * used / range);
        guess = Math.max(0, Math.min(used - 1, guess));
        int low;
        int high;
        int stride = 1;
        if (hashes[guess] < hash) {
            low = guess + 1;
            high = low;
            while (high < used && hashes[high] < hash) {
                low = high + 1;
                high += stride;
                stride *= 2;
            }
            high = Math.min(high, used);
        } else {
            high = guess;
            low = high - 1;
            while (low >= 0 && hashes[low] >= hash) {
                high = low;
                low -= stride;
                stride *= 2;
            }
            low = Math.max(0, low + 1);
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (hashes[middle] < hash) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Finds a name among entries with the same hash. Binary search keeps this fast if a client creates such names on
     * purpose.
     */
    private int searchAmongEqual(int from, int hash, byte[] array, int offset, int length) {
        int low = from;
        int high = used;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = hashes[middle] != hash
                    ? -1
                    : ZnodeRecord.compareName(array, offset, length, record(entries[middle]));
            if (order == 0) {
                return middle;
            }
            if (order > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return -1 - low;
    }

    boolean isFull() {
        return used == MOST;
    }

    void append(int hash, Object entry) {
        makeRoom();
        hashes[used] = hash;
        entries[used++] = entry;
    }

    private void makeRoom() {
        if (used == hashes.length) {
            resize(Math.min(MOST, used + Math.max(2, (used >> 2) & ~1)));
        }
    }

    void insert(int index, int hash, Object entry) {
        makeRoom();
        System.arraycopy(hashes, index, hashes, index + 1, used - index);
        System.arraycopy(entries, index, entries, index + 1, used - index);
        hashes[index] = hash;
        entries[index] = entry;
        used++;
    }

    void remove(int index) {
        used--;
        System.arraycopy(hashes, index + 1, hashes, index, used - index);
        System.arraycopy(entries, index + 1, entries, index, used - index);
        entries[used] = null;
        if (used * 2 < hashes.length && hashes.length > 2 * FIRST_CAPACITY) {
            resize(Math.max(FIRST_CAPACITY, used + Math.max(2, (used >> 2) & ~1)));
        }
    }

    /** Moves the upper half into a new page. */
    Page split() {
        int from = used / 2;
        Page upper = new Page((used - from + 3) & ~1);
        upper.used = used - from;
        System.arraycopy(hashes, from, upper.hashes, 0, upper.used);
        System.arraycopy(entries, from, upper.entries, 0, upper.used);
        used = from;
        resize((from + 3) & ~1);
        return upper;
    }

    /** Takes all entries of the next page. */
    void absorb(Page next) {
        if (used + next.used > hashes.length) {
            resize(used + next.used);
        }
        System.arraycopy(next.hashes, 0, hashes, used, next.used);
        System.arraycopy(next.entries, 0, entries, used, next.used);
        used += next.used;
    }

    private void resize(int capacity) {
        int[] newHashes = new int[capacity];
        Object[] newEntries = new Object[capacity];
        System.arraycopy(hashes, 0, newHashes, 0, used);
        System.arraycopy(entries, 0, newEntries, 0, used);
        hashes = newHashes;
        entries = newEntries;
    }

    @Override
    public String toString() {
        return "Page" + Arrays.toString(Arrays.copyOf(hashes, used));
    }
}
