package synod.service.flow;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import synod.service.flow.load.FlowSettings;
import synod.service.flow.load.Lane;
import synod.service.flow.load.OverloadStep;
import synod.service.flow.load.TurnWork;

/** Passes connections on to the queue of their lane, unless the overload step delays their first request. */
final class StepQueues {
    /** Slowed bulk reads get one of this many parts of the time. */
    private static final int BULK_PARTS = 7;

    private static final long MAX_PAUSE_NANOS = 1_000_000_000L;

    private final FlowSettings settings;
    private final OverloadControl overload;
    private final TurnWork work;
    private final LaneQueues lanes;
    private final ArrayDeque<HeldClient> slowed = new ArrayDeque<>();
    private final List<HeldClient> stopped = new ArrayList<>();
    private long nextBulkNanos;

    StepQueues(FlowSettings settings, OverloadControl overload, TurnWork work, LaneQueues lanes, long now) {
        this.settings = settings;
        this.overload = overload;
        this.work = work;
        this.lanes = lanes;
        this.nextBulkNanos = now;
    }

    /** Adds a connection; its lane and cost are known. */
    void add(HeldClient client, long now) {
        OverloadStep step = overload.stepFor(client.isHeavy);
        if (stops(step, client.lane)) {
            stopped.add(client);
        } else if (slows(step, client.lane)) {
            slowed.addLast(client);
        } else {
            lanes.add(client, now);
        }
    }

    private static boolean stops(OverloadStep step, Lane lane) {
        boolean isWrite = lane == Lane.WRITE || lane == Lane.LONG_WRITE;
        return (lane == Lane.BULK && step.includes(OverloadStep.NO_BULK))
                || (isWrite && step.includes(OverloadStep.RELEASE_ONLY));
    }

    private static boolean slows(OverloadStep step, Lane lane) {
        return lane == Lane.BULK && step.includes(OverloadStep.THRIFT);
    }

    /** Returns true if a step that an operator has forced delays the first request of a connection. */
    boolean isForcedToWait(HeldClient client) {
        OverloadStep forced = overload.stepFor(false);
        return stops(forced, client.lane) || slows(forced, client.lane);
    }

    /** Removes a connection. Returns false if it waits neither here nor in a lane. */
    boolean remove(HeldClient client) {
        return lanes.remove(client) || stopped.remove(client) || slowed.remove(client);
    }

    /** Checks all delayed connections again, because the step or the heavy connections have changed. */
    void review(long now) {
        List<HeldClient> all = new ArrayList<>(slowed);
        all.addAll(stopped);
        slowed.clear();
        stopped.clear();
        all.forEach(client -> add(client, now));
    }

    /** Passes on the slowed bulk reads whose time has come. */
    void release(long now) {
        while (!slowed.isEmpty() && nextBulkNanos <= now) {
            HeldClient client = slowed.removeFirst();
            long pause = Math.min(MAX_PAUSE_NANOS, BULK_PARTS * settings.turnNanos() * client.units / work.limit());
            nextBulkNanos = Math.max(nextBulkNanos, now - settings.turnNanos()) + pause;
            lanes.add(client, now);
        }
    }

    long deadline() {
        return slowed.isEmpty() ? Long.MAX_VALUE : nextBulkNanos;
    }
}
