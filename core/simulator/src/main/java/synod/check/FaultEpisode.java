package synod.check;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Faults that one server has for a while. Clients can reach it all the time. Simulated and real servers get the same episodes.
 *
 * @param atLeader true for the server that leads at the start of the episode, false for another one
 * @param downNanos the time for which a flapping link is down, or a pausing server stands still
 * @param upNanos the time until that happens again
 */
public record FaultEpisode(boolean atLeader, Set<Kind> kinds, long nanos, long downNanos, long upNanos) {
    /** The faults, of which an episode has one or two. */
    public enum Kind {
        /** No packet passes between the server and its peers. */
        CUT,
        /** No packet passes between the server and one peer. */
        ONE_LINK_CUT,
        /** The links to the peers go down and up. */
        FLAPPING,
        /** The links to the peers carry less than the clients write. */
        THIN_LINK,
        /** The process stands still again and again. */
        PAUSES,
        /** The machine stands still once, and so does its monotonic clock. */
        SUSPENSION,
        SLOW_DISK,
        FULL_DISK,
        /** Writes to the disk fail. */
        FAILING_DISK,
        /** The process is killed, and starts again. */
        CRASH
    }

    /** Draws an episode of 3 to 25 ticks. */
    public static FaultEpisode draw(SplittableRandom random, long tickNanos) {
        List<Kind> all = List.of(Kind.values());
        Set<Kind> kinds = EnumSet.of(all.get(random.nextInt(all.size())));
        if (random.nextBoolean()) {
            kinds.add(List.of(Kind.CUT, Kind.FLAPPING, Kind.THIN_LINK, Kind.PAUSES)
                    .get(random.nextInt(4)));
        }
        return new FaultEpisode(
                random.nextInt(3) == 0,
                kinds,
                random.nextLong(3 * tickNanos, 25 * tickNanos),
                between(random, tickNanos / 10, 5 * tickNanos),
                between(random, tickNanos / 20, 4 * tickNanos));
    }

    /** Each order of magnitude is equally likely. */
    private static long between(SplittableRandom random, long least, long most) {
        return (long) (least * StrictMath.pow((double) most / least, random.nextDouble()));
    }

    /** Returns the longest time for which the server stands still. */
    public long pauseNanos() {
        return (kinds.contains(Kind.PAUSES) ? downNanos : 0) + (kinds.contains(Kind.SUSPENSION) ? downNanos : 0);
    }
}
