package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.Position;

/** The clock and the position of a source, as one server of its mirror knows them from heartbeats. */
final class SourceClock {
    private static final long FRESH_NANOS = 2 * TaskContext.SECOND;
    private static final int KEPT_HEARTBEATS = 600;

    private final TaskContext context;

    /** Heartbeats whose positions are not applied yet. */
    private final ArrayDeque<MirrorMessage.Heartbeat> unapplied = new ArrayDeque<>();

    private MirrorMessage.@Nullable Heartbeat last;
    private long heardAt;

    /** The source's clock minus the monotonic one, from the fastest heartbeat of the link. So the estimate is never ahead. */
    private long offsetMillis;

    private boolean isNewLink = true;

    /** A time of the source at which it had no more than the mirror has now. */
    private long equalAtMillis;

    final EntryRate rate = new EntryRate();

    SourceClock(TaskContext context) {
        this.context = context;
    }

    void onNewLink() {
        isNewLink = true;
    }

    void onHeartbeat(MirrorMessage.Heartbeat heartbeat) {
        long offset = heartbeat.timeMillis() - context.now / TaskContext.MILLISECOND;
        boolean wasSetBack = last != null && heartbeat.timeMillis() < last.timeMillis();
        offsetMillis = isNewLink || wasSetBack ? offset : Math.max(offsetMillis, offset);
        isNewLink = false;
        last = heartbeat;
        heardAt = context.now;
        rate.add(heartbeat.position(), context.now);
        if (unapplied.size() == KEPT_HEARTBEATS) {
            unapplied.removeLast();
        }
        unapplied.addLast(heartbeat);
    }

    void onApplied(Position applied) {
        while (!unapplied.isEmpty() && !applied.isBefore(unapplied.getFirst().position())) {
            equalAtMillis = unapplied.removeFirst().timeMillis();
        }
    }

    MirrorMessage.@Nullable Heartbeat last() {
        return last;
    }

    /** Returns the age of the last heartbeat; -1 if there was none. */
    long silenceMillis() {
        return last == null ? -1 : (context.now - heardAt) / TaskContext.MILLISECOND;
    }

    /** Returns true if a recent heartbeat tells the position of the source. */
    boolean isFresh() {
        return last != null && context.now - heardAt <= FRESH_NANOS;
    }

    /** Returns the time at the source; the own time before the first heartbeat. */
    long nowMillis() {
        return last == null ? context.wallMillis : context.now / TaskContext.MILLISECOND + offsetMillis;
    }

    long equalAtMillis() {
        return equalAtMillis;
    }
}
