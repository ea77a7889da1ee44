package synod.service.flow;

import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import synod.service.flow.load.Lane;

/** Chooses the next connection among all lanes. Vital requests go first; the other lanes share the work. */
@SuppressWarnings("EnumOrdinal") // The indexes never leave this object.
final class LaneQueues {
    private static final long SCALE = 1_000;
    private static final Lane[] LANES = Lane.values();

    private final FairQueue[] queues = new FairQueue[LANES.length];

    /** The virtual time of each lane: its work divided by its share. */
    private final long[] starts = new long[LANES.length];

    private long virtualTime;

    LaneQueues() {
        for (Lane lane : LANES) {
            queues[lane.ordinal()] = new FairQueue(lane);
        }
    }

    FairQueue of(Lane lane) {
        return queues[lane.ordinal()];
    }

    /** Adds a connection; its lane and cost are known. */
    void add(HeldClient client, long now) {
        FairQueue queue = of(client.lane);
        if (queue.size() == 0) {
            queue.emptyNanos = now;
            int at = client.lane.ordinal();
            starts[at] = Math.max(starts[at], virtualTime);
        }
        queue.add(client);
    }

    /** Adds work that a flow has got in addition to its turn. */
    void charge(Lane lane, Flow flow, int units) {
        of(lane).charge(flow, units);
        starts[lane.ordinal()] += units * SCALE / lane.share;
    }

    /** Removes a connection. Returns false if it is in no lane. */
    boolean remove(HeldClient client) {
        return of(client.lane).remove(client);
    }

    boolean isEmpty() {
        for (FairQueue queue : queues) {
            if (queue.size() > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if a request of one of these lanes waits. */
    boolean hasAny(EnumSet<Lane> open) {
        for (int i = 0; i < LANES.length; i++) {
            if (queues[i].size() > 0 && open.contains(LANES[i])) {
                return true;
            }
        }
        return false;
    }

    /** Removes the connection whose turn it is in one of these lanes; null if there is none. */
    @Nullable
    HeldClient poll(EnumSet<Lane> open) {
        if (queues[Lane.VITAL.ordinal()].size() > 0) {
            return queues[Lane.VITAL.ordinal()].poll();
        }
        int best = -1;
        for (int i = 1; i < LANES.length; i++) {
            if (!open.contains(LANES[i])) {
                // A closed lane saves no turns. Otherwise long writes would take every short opening from the others.
                starts[i] = Math.max(starts[i], virtualTime);
            } else if (queues[i].size() > 0 && (best < 0 || starts[i] < starts[best])) {
                best = i;
            }
        }
        if (best < 0) {
            return null;
        }
        virtualTime = starts[best];
        HeldClient client = queues[best].poll();
        if (client != null) {
            starts[best] += client.units * SCALE / LANES[best].share;
        }
        return client;
    }
}
