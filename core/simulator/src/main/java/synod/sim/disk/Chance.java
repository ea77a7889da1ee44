package synod.sim.disk;

import java.util.SplittableRandom;

/** Source of the disk's random decisions: a seeded stream, or an enumeration of all possible decisions. */
@FunctionalInterface
public interface Chance {
    /** Returns a number from 0 to {@code bound} - 1. */
    int below(int bound);

    /** Decides if an event with this probability, in millionths, happens. Draws no number for 0. */
    default boolean happens(int perMillion) {
        return perMillion > 0 && below(1_000_000) < perMillion;
    }

    /** Returns a source that draws from a seeded stream. */
    static Chance of(SplittableRandom random) {
        return random::nextInt;
    }
}
