package synod.sim.multipaxos;

import java.util.SplittableRandom;

/**
 * Random streams of one run. All come from its seed, and are independent: an additional client operation does not
 * change which message is lost.
 */
final class RandomStreams {
    private final long seed;

    RandomStreams(long seed) {
        this.seed = seed;
    }

    /**
     * Returns the stream with this name. Another name gives other random numbers, so a change of a name changes all
     * runs.
     */
    SplittableRandom named(String name) {
        long mixed = seed;
        for (int i = 0; i < name.length(); i++) {
            mixed = (mixed ^ name.charAt(i)) * 0x9e37_79b9_7f4a_7c15L;
            mixed ^= mixed >>> 32;
        }
        return new SplittableRandom(mixed);
    }
}
