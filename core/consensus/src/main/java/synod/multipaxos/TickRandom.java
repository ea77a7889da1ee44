package synod.multipaxos;

/**
 * Random numbers derived from the random bits of the ticks. They depend on the ticks alone, so a recorded list of
 * events gives the same numbers again. The mixing function is that of SplitMix64 (Steele, Lea, Flood, <i>Fast
 * Splittable Pseudorandom Number Generators</i>, 2014).
 */
final class TickRandom {
    private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

    private long state;

    TickRandom(long coin) {
        state = coin;
    }

    /** Adds the random bits of a tick. */
    void stir(long coin) {
        state = mixed(state ^ coin);
    }

    /** Returns a random number of 64 bits. */
    long next() {
        state += GOLDEN_GAMMA;
        return mixed(state);
    }

    /** Returns a random number from 0 to {@code bound} - 1, or 0 if the bound is not positive. */
    long below(long bound) {
        return bound <= 0 ? 0 : Long.remainderUnsigned(next(), bound);
    }

    static long mixed(long number) {
        long z = (number ^ (number >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
