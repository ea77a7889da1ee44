package synod.service.flow;

import synod.service.zookeeper.access.RateLimit;

/** The use of one field of a limit on this server. All clients that the limit applies to share it. */
abstract class LimitBudget {
    /** The znode of the limit, without the parent; with the client if it is the default limit, and with the field unless it is the rate. */
    final String name;

    final LimitMeasure measure;
    RateLimit limit;

    /** The number of clients and subtrees that use this budget. */
    int users;

    /** Requests that came, and requests above the limit, since the start. */
    long asked;

    long exceeded;

    LimitBudget(String name, LimitMeasure measure, RateLimit limit) {
        this.name = name;
        this.measure = measure;
        this.limit = limit;
    }

    int maximum() {
        return measure.of(limit);
    }

    /** Changes the limit. The use so far still counts. */
    void change(RateLimit newLimit, long now) {
        limit = newLimit;
    }

    /** Returns true if a new budget would allow the same from now on. */
    abstract boolean isUnused(long now);

    abstract AdmissionStats.Usage usage();
}
