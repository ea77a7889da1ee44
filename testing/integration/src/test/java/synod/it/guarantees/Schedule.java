package synod.it.guarantees;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import synod.check.FaultEpisode;

/**
 * The faults of one run.
 *
 * @param seed also chooses the faulty followers, and the moments at which clients act
 * @param rounds the episodes of a round begin together, at different servers
 * @param settings further lines of each server's configuration
 */
record Schedule(String name, long seed, List<List<FaultEpisode>> rounds, List<String> settings) {
    /** The time without faults before each round, and after the last one. */
    static final long CALM_NANOS = 2 * Ensemble.TICK_NANOS;

    /** Draws the schedule that {@code -Dsynod.it.seed} and {@code -Dsynod.it.seconds} name. */
    static Schedule draw(int servers) {
        return draw(servers, Long.getLong("synod.it.seed", 1), Long.getLong("synod.it.seconds", 600));
    }

    /** A longer schedule begins with the rounds of a shorter one. */
    static Schedule draw(int servers, long seed, long seconds) {
        SplittableRandom random = new SplittableRandom(31 * seed + servers);
        List<List<FaultEpisode>> rounds = new ArrayList<>();
        long leftNanos = TimeUnit.SECONDS.toNanos(seconds) - CALM_NANOS;
        while (leftNanos > CALM_NANOS) {
            List<FaultEpisode> round = new ArrayList<>(List.of(episode(random, true, leftNanos)));
            if (servers >= 5 && random.nextInt(3) == 0) {
                round.add(episode(random, false, leftNanos));
            }
            rounds.add(round);
            leftNanos -= CALM_NANOS
                    + round.stream().mapToLong(FaultEpisode::nanos).max().orElseThrow();
        }
        return new Schedule("-Dsynod.it.seed=" + seed + " -Dsynod.it.seconds=" + seconds, seed, rounds, List.of());
    }

    private static FaultEpisode episode(SplittableRandom random, boolean mayHitLeader, long maxNanos) {
        FaultEpisode drawn = FaultEpisode.draw(random, Ensemble.TICK_NANOS);
        return new FaultEpisode(
                mayHitLeader && drawn.atLeader(),
                drawn.kinds(),
                Math.min(drawn.nanos(), maxNanos),
                drawn.downNanos(),
                drawn.upNanos());
    }
}
