package synod.sim.world;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** The counts and the fingerprint of a run. */
final class Tally {

    final Map<String, Integer> effects = new HashMap<>();
    final EnumMap<Check, Integer> judgements = new EnumMap<>(Check.class);
    long operations;
    long fingerprint;
}
