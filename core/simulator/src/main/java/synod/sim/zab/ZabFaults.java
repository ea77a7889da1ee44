package synod.sim.zab;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import synod.sim.multipaxos.FaultKind;

/** Kinds and rates of the faults in one run, and the number of faults so far. Each run lacks some kinds. */
final class ZabFaults {
    private static final long MILLISECOND = 1_000_000L;
    private static final int MILLION = 1_000_000;

    /** Kinds that this simulation has. */
    private static final Set<FaultKind> KNOWN = EnumSet.of(
            FaultKind.LOSS,
            FaultKind.DELAY,
            FaultKind.PARTITION,
            FaultKind.ONE_WAY_PARTITION,
            FaultKind.KILL,
            FaultKind.POWER_LOSS,
            FaultKind.PAUSE,
            FaultKind.SLOW_DISK);

    private final Set<FaultKind> kinds = EnumSet.noneOf(FaultKind.class);
    private final Map<FaultKind, Long> counts = new EnumMap<>(FaultKind.class);
    private final SplittableRandom random;
    private final int lossPpm;
    private final long delayNanos;
    private final long fsyncNanos;
    private boolean isCalm;

    ZabFaults(SplittableRandom random, boolean isEnabled) {
        this.random = random;
        for (FaultKind kind : KNOWN) {
            if (random.nextBoolean() && isEnabled) {
                kinds.add(kind);
            }
        }
        lossPpm = 1 << (7 + random.nextInt(8));
        delayNanos = MILLISECOND << random.nextInt(6);
        fsyncNanos = MILLISECOND << random.nextInt(8);
    }

    /** Ends all random faults. */
    void end() {
        isCalm = true;
    }

    boolean has(FaultKind kind) {
        return kinds.contains(kind) && !isCalm;
    }

    void count(FaultKind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    Map<FaultKind, Long> counts() {
        return new EnumMap<>(counts);
    }

    /** Decides that a message is lost. */
    boolean isLost() {
        boolean isLost = has(FaultKind.LOSS) && random.nextInt(MILLION) < lossPpm;
        if (isLost) {
            count(FaultKind.LOSS);
        }
        return isLost;
    }

    long messageDelay() {
        return 100_000 + random.nextLong(has(FaultKind.DELAY) ? delayNanos : 200_000);
    }

    long fsyncDelay() {
        return 100_000 + random.nextLong(has(FaultKind.SLOW_DISK) ? fsyncNanos : 500_000);
    }
}
