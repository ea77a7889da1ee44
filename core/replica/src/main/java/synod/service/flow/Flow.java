package synod.service.flow;

import java.util.ArrayDeque;
import synod.service.flow.load.Lane;
import synod.tree.Identity;

/** All connections of one principal. They share the server with other flows as one party. */
@SuppressWarnings("EnumOrdinal") // The indexes never leave this object.
final class Flow {
    /** The connections whose next requests are of one lane, and the position of the flow among the others there. */
    static final class Place {
        final ArrayDeque<HeldClient> ready = new ArrayDeque<>(2);

        /** The virtual time at which the next request begins. */
        long start;

        /** True if the flow entered the queue with a burst. Other flows with the same virtual time go first. */
        boolean isBurst;
    }

    final Identity principal;

    /** Distinguishes flows with the same virtual time. */
    final long number;

    int weight = 1;

    /** The recent work of all connections divided by the weight, and that of the busiest connection. */
    double recentUnits;

    double busiestUnits;

    /** The number of connections. */
    int clients;

    private final Place[] places = new Place[Lane.values().length];

    Flow(Identity principal, long number) {
        this.principal = principal;
        this.number = number;
        for (int i = 0; i < places.length; i++) {
            places[i] = new Place();
        }
    }

    Place place(Lane lane) {
        return places[lane.ordinal()];
    }
}
