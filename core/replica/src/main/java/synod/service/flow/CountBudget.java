package synod.service.flow;

import synod.service.zookeeper.access.RateLimit;

/** The sessions or the watches that count against a limit. */
final class CountBudget extends LimitBudget {
    /** The result of the last count, and all that was allowed since then. So it does not fall until the next count. */
    long used;

    CountBudget(String name, LimitMeasure measure, RateLimit limit) {
        super(name, measure, limit);
    }

    boolean hasRoom(int more) {
        return used + more <= maximum();
    }

    @Override
    boolean isUnused(long now) {
        return used == 0;
    }

    @Override
    AdmissionStats.Usage usage() {
        return new AdmissionStats.Usage(name, measure, maximum(), 1, asked, exceeded, 0);
    }
}
