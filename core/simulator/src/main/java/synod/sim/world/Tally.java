package synod.sim.world;

import java.util.EnumMap;
import java.util.TreeMap;

/** The counts and the fingerprint of a run. */
final class Tally {

    final TreeMap<String, Integer> effects = new TreeMap<>();
    final EnumMap<Check, Integer> judgements = new EnumMap<>(Check.class);
    long operations;
    long fingerprint;
}
