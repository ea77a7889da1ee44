package synod.service.flow;

import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import synod.service.flow.load.Lane;

/**
 * The connections whose next request is of one lane. Each flow gets the same amount of work, multiplied by its weight. A flow
 * that was idle has no advantage over the others.
 *
 * <p>The algorithm is start-time fair queueing: P. Goyal, H. Vin, H. Cheng, <i>Start-time Fair Queuing</i>, SIGCOMM 1996.
 */
final class FairQueue {
    private static final long SCALE = 1_000;

    private final Lane lane;
    private final PriorityQueue<Flow> flows;
    private long virtualTime;
    private int size;

    /** The last time at which no request was waiting. */
    long emptyNanos;

    FairQueue(Lane lane) {
        this.lane = lane;
        this.flows = new PriorityQueue<>((one, other) -> {
            int order = Long.compare(one.place(lane).start, other.place(lane).start);
            order = order != 0 ? order : Boolean.compare(one.place(lane).isBurst, other.place(lane).isBurst);
            return order != 0 ? order : Long.compare(one.number, other.number);
        });
    }

    int size() {
        return size;
    }

    void add(HeldClient client) {
        Flow flow = client.flow;
        Flow.Place place = flow.place(lane);
        if (place.ready.isEmpty()) {
            place.start = Math.max(place.start, virtualTime);
            place.isBurst = client.isBurst;
            flows.add(flow);
        }
        place.ready.addLast(client);
        size++;
    }

    /** Removes the connection whose turn it is; null if there is none. */
    @Nullable
    HeldClient poll() {
        Flow flow = flows.poll();
        if (flow == null) {
            return null;
        }
        Flow.Place place = flow.place(lane);
        HeldClient client = place.ready.removeFirst();
        size--;
        virtualTime = place.start;
        place.start += client.units * SCALE / flow.weight;
        if (!place.ready.isEmpty()) {
            flows.add(flow);
        }
        return client;
    }

    /** Adds work that was known only after a request. */
    void charge(Flow flow, int units) {
        // A flow in the heap must not change its order there.
        boolean isQueued = !flow.place(lane).ready.isEmpty() && flows.remove(flow);
        flow.place(lane).start = Math.max(flow.place(lane).start, virtualTime) + units * SCALE / flow.weight;
        if (isQueued) {
            flows.add(flow);
        }
    }

    /** Removes a connection. Returns false if it does not wait here. */
    boolean remove(HeldClient client) {
        Flow.Place place = client.flow.place(lane);
        if (!place.ready.remove(client)) {
            return false;
        }
        size--;
        if (place.ready.isEmpty()) {
            flows.remove(client.flow);
        }
        return true;
    }
}
