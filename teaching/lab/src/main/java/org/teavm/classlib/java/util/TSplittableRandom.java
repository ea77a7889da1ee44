package org.teavm.classlib.java.util;

/**
 * The methods of {@link java.util.SplittableRandom} that the lab uses, with the same numbers. The algorithm is SplitMix (Steele,
 * Lea and Flood 2014).
 */
public final class TSplittableRandom {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private long state;

    /** Creates the stream of a seed. */
    public TSplittableRandom(long seed) {
        state = seed;
    }

    /** Returns 64 bits. */
    public long nextLong() {
        state += GOLDEN_GAMMA;
        long mixed = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    private int nextBits() {
        state += GOLDEN_GAMMA;
        long mixed = (state ^ (state >>> 33)) * 0x62a9d9ed799705f5L;
        return (int) (((mixed ^ (mixed >>> 28)) * 0xcb24d0a5c88c35b3L) >>> 32);
    }

    /** Returns a number from 0 to {@code bound} - 1. */
    public long nextLong(long bound) {
        if ((bound & (bound - 1)) == 0) {
            return nextLong() & (bound - 1);
        }
        long drawn = nextLong() >>> 1;
        // The last, incomplete range would favour small numbers.
        while (drawn - drawn % bound + (bound - 1) < 0) {
            drawn = nextLong() >>> 1;
        }
        return drawn % bound;
    }

    /** Returns a number from 0 to {@code bound} - 1. */
    public int nextInt(int bound) {
        if ((bound & (bound - 1)) == 0) {
            return nextBits() & (bound - 1);
        }
        int drawn = nextBits() >>> 1;
        while (drawn - drawn % bound + (bound - 1) < 0) {
            drawn = nextBits() >>> 1;
        }
        return drawn % bound;
    }
}
