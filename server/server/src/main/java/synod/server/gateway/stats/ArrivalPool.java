package synod.server.gateway.stats;

import java.util.ArrayList;
import java.util.List;

/** Pool of {@link ArrivalTimes}. Only a connection with requests in process needs one. */
public final class ArrivalPool {
    private static final int KEPT = 64;
    private static final int LARGEST_KEPT = 1024;

    private final List<ArrivalTimes> kept = new ArrayList<>();

    ArrivalTimes take() {
        return kept.isEmpty() ? new ArrivalTimes() : kept.remove(kept.size() - 1);
    }

    /** @param empty a queue without entries */
    void giveBack(ArrivalTimes empty) {
        if (kept.size() < KEPT && empty.capacity() <= LARGEST_KEPT) {
            kept.add(empty);
        }
    }
}
