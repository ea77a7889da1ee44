package synod.sim.world;

import java.util.TreeMap;

/** What a run has done so far. */
final class Tally {

    final TreeMap<String, Integer> effects = new TreeMap<>();
    long operations;
    long fingerprint;
}
