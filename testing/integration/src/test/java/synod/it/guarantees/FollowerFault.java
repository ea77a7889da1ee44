package synod.it.guarantees;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import synod.check.FaultEpisode;
import synod.check.FaultEpisode.Kind;
import synod.check.Guarantee;

/** Faults of one follower that keep its reports of sessions from the leader, while it can still answer its clients. */
enum FollowerFault {
    /** Its packets to the peers are lost for 5.5 s in every 8 s. */
    FLAPPING_LINKS,
    /** Its links carry 1 Mbit/s, and clients write 5 MB on each side. */
    THIN_LINKS,
    /** It is cut off, and stands still for 1.5 s in every 1.7 s. */
    CUT_WITH_PAUSES,
    /** It is cut off, and the servers have a long timeout for elections. ZooKeeper ignores that key. */
    CUT_WITH_SLOW_ELECTIONS;

    /** Longer than the longest session. */
    private static final long NANOS = TimeUnit.SECONDS.toNanos(48);

    /** Returns the guarantees that a run must judge. A follower that still reaches the leader may send no client away. */
    Guarantee[] judged() {
        Set<Guarantee> judged = EnumSet.allOf(Guarantee.class);
        if (this == FLAPPING_LINKS || this == THIN_LINKS) {
            judged.remove(Guarantee.EARLY_NOTICE);
        }
        return judged.toArray(Guarantee[]::new);
    }

    Schedule schedule() {
        return switch (this) {
            case FLAPPING_LINKS -> schedule(EnumSet.of(Kind.FLAPPING), 5_500, 2_500);
            case THIN_LINKS -> schedule(EnumSet.of(Kind.THIN_LINK), 0, 0);
            case CUT_WITH_PAUSES -> schedule(EnumSet.of(Kind.CUT, Kind.PAUSES), 1_500, 200);
            case CUT_WITH_SLOW_ELECTIONS -> schedule(EnumSet.of(Kind.CUT), 0, 0, "synod.electionTimeoutMillis=1500");
        };
    }

    private Schedule schedule(Set<Kind> kinds, long downMillis, long upMillis, String... settings) {
        FaultEpisode episode = new FaultEpisode(
                false,
                kinds,
                NANOS,
                TimeUnit.MILLISECONDS.toNanos(downMillis),
                TimeUnit.MILLISECONDS.toNanos(upMillis));
        return new Schedule(name(), 1, List.of(List.of(episode)), List.of(settings));
    }
}
