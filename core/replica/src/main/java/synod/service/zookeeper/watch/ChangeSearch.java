package synod.service.zookeeper.watch;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.work.WorkMeter;
import synod.tree.Paths;

/**
 * Finds the {@link RecentChanges} that can concern some persistent watches, and skips the others in blocks.
 *
 * <p>A change has a key for each watch that it would trigger: the hashes of its path and of its ancestors. Each complete block of changes
 * has a Bloom filter of these keys. The first search that needs a filter builds it, so writes do not pay for it.
 */
final class ChangeSearch {
    private static final int BLOCK = 64;
    private static final int WORDS = 64;

    /** With more watches, nearly every filter would match. */
    private static final int MAX_FILTERED_KEYS = 128;

    /** Separates the key of a plain watch from that of a recursive one on the same path. */
    private static final int PLAIN = 0x5bd1e995;

    private static final int ROOT = hash(Paths.ROOT);

    private final RecentChanges past;

    /** A ring of filters. The last word of each is the number of its block. */
    private final long[] @Nullable [] filters;

    ChangeSearch(RecentChanges past, int mostChanges) {
        this.past = past;
        this.filters = new long[mostChanges / BLOCK + 2][];
    }

    /**
     * Visits the changes from an index on, in order, until the visitor returns false. It visits all that concern the watches, and rarely
     * another one.
     */
    void search(int from, List<Bytes> plain, List<Bytes> recursive, WorkMeter work, IntPredicate visitor) {
        int[] keys = keys(plain, recursive);
        IntPredicate isWatched = key -> Arrays.binarySearch(keys, key) >= 0;
        int index = from;
        while (index < past.size()) {
            int next = index + BLOCK - (int) (past.serial(index) % BLOCK);
            if (next > past.size() || keys.length > MAX_FILTERED_KEYS || mayHave(filter(next, work), keys, work)) {
                for (; index < Math.min(next, past.size()); index++) {
                    if (anyKey(past.path(index), work, isWatched) && !visitor.test(index)) {
                        return;
                    }
                }
            }
            index = next;
        }
    }

    private static int[] keys(List<Bytes> plain, List<Bytes> recursive) {
        int[] keys = new int[plain.size() + recursive.size()];
        int count = 0;
        for (Bytes path : plain) {
            keys[count++] = hash(path) ^ PLAIN;
        }
        for (Bytes path : recursive) {
            keys[count++] = hash(path);
        }
        Arrays.sort(keys);
        return keys;
    }

    private static int hash(Bytes path) {
        return Paths.hash(path.array(), path.offset(), path.length());
    }

    /** Tests the keys of a change until one passes: recursive watches from the root on, and plain ones on the znode and its parent. */
    private static boolean anyKey(Bytes path, WorkMeter work, IntPredicate test) {
        work.add(2, path.length());
        byte[] array = path.array();
        int parent = ROOT;
        int hash = Paths.hashSeed();
        for (int at = path.offset(); at < path.offset() + path.length(); at++) {
            if (array[at] == '/') {
                parent = at == path.offset() ? ROOT : Paths.spread(hash);
                if (test.test(parent)) {
                    return true;
                }
            }
            hash = Paths.hashStep(hash, array[at]);
        }
        int own = Paths.spread(hash);
        return test.test(own) || test.test(own ^ PLAIN) || test.test(parent ^ PLAIN);
    }

    /** Returns the filter of the complete block that ends before this index. */
    private long[] filter(int end, WorkMeter work) {
        long block = past.serial(end - 1) / BLOCK;
        int place = (int) (block % filters.length);
        long[] kept = filters[place];
        if (kept != null && kept[WORDS] == block) {
            return kept;
        }
        long[] filter = new long[WORDS + 1];
        filter[WORDS] = block;
        IntPredicate add = key -> {
            filter[word(key)] |= bits(key);
            return false;
        };
        for (int index = Math.max(0, end - BLOCK); index < end; index++) {
            anyKey(past.path(index), work, add);
        }
        filters[place] = filter;
        return filter;
    }

    private static boolean mayHave(long[] filter, int[] keys, WorkMeter work) {
        work.add(1 + keys.length / 8);
        for (int key : keys) {
            if ((filter[word(key)] & bits(key)) == bits(key)) {
                return true;
            }
        }
        return false;
    }

    private static int word(int key) {
        return key >>> 26;
    }

    /** A shift uses only the lowest six bits of its distance. */
    private static long bits(int key) {
        return 1L << key | 1L << (key >>> 6) | 1L << (key >>> 12) | 1L << (key >>> 18);
    }
}
