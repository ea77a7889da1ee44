package synod.sim.world;

import java.util.TreeMap;

/** The counts and the fingerprint of a run. */
final class Tally {

    final TreeMap<String, Integer> effects = new TreeMap<>();
    long operations;
    long fingerprint;
}
