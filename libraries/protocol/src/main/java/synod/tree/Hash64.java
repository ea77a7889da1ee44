package synod.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The 64-bit hash function of all digests. It detects accidental differences, not deliberate ones. Its results are part
 * of the snapshot format, and servers compare them, so it must never change.
 */
public final class Hash64 {
    /** The initial value of a digest. */
    public static final long SEED = 0x5359_4e4f_4431_0001L;

    private static final long MULTIPLIER = 0x9e37_79b9_7f4a_7c15L;
    private static final int LANES = 4;

    /** Longer byte strings are hashed in {@link #LANES} parallel lanes, so that multiplications overlap. */
    private static final int LONG_RUN = 1024;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Hash64() {}

    /**
     * Adds a value to a digest. The order of values matters. For a given digest, different values give different
     * results.
     */
    public static long fold(long digest, long value) {
        long mixed = (digest ^ value) * MULTIPLIER;
        mixed ^= mixed >>> 29;
        mixed *= 0xbf58_476d_1ce4_e5b9L;
        return mixed ^ (mixed >>> 32);
    }

    private static long foldLanes(long digest, byte[] array, int offset, int rounds) {
        long one = digest;
        long two = digest + 1;
        long three = digest + 2;
        long four = digest + 3;
        int at = offset;
        for (int i = 0; i < rounds; i++, at += LANES * Long.BYTES) {
            one = step(one, (long) LONGS.get(array, at));
            two = step(two, (long) LONGS.get(array, at + Long.BYTES));
            three = step(three, (long) LONGS.get(array, at + 2 * Long.BYTES));
            four = step(four, (long) LONGS.get(array, at + 3 * Long.BYTES));
        }
        return fold(fold(fold(one, two), three), four);
    }

    private static long step(long digest, long value) {
        long mixed = (digest ^ value) * MULTIPLIER;
        return mixed ^ (mixed >>> 29);
    }

    /** Adds a byte string and its length to a digest. */
    public static long fold(long digest, byte[] array, int offset, int length) {
        long mixed = digest ^ (length * 0xc2b2_ae3d_27d4_eb4fL);
        int at = offset;
        int end = offset + length;
        if (length >= LONG_RUN) {
            mixed = foldLanes(mixed, array, offset, length / (LANES * Long.BYTES));
            at += length / (LANES * Long.BYTES) * (LANES * Long.BYTES);
        }
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            mixed = step(mixed, (long) LONGS.get(array, at));
        }
        long tail = 0;
        for (; at < end; at++) {
            tail = tail << Byte.SIZE | (array[at] & 0xff);
        }
        return fold(mixed, tail);
    }
}
