package synod.bench.conditions;

/** The figures of a row. A smaller value is better. */
public enum Gauge {
    /** A row's own time, such as the time until a laggard serves. */
    OWN("ownSeconds", "own figure, s", 0.25, 0.25),
    SLOWEST_WRITE("slowestWriteSeconds", "slowest write, s", 0.25, 0.25),
    DISCONNECTS("disconnects", "disconnects", 0, 0),
    EXPIRED("expiredSessions", "live sessions ended", 0, 0),
    ELECTIONS("elections", "elections", 0, 0),
    /** ZooKeeper rounds the end of a session up to a tick, so a single value can be a second below its mean. */
    LOCK_FREE("lockFreeSeconds", "lock is free, s", 0, 1);

    final String key;
    public final String title;

    /** The share of a value that a single measurement cannot resolve. */
    final double relativeNoise;

    /** The difference that a single measurement cannot resolve. */
    final double absoluteNoise;

    Gauge(String key, String title, double relativeNoise, double absoluteNoise) {
        this.key = key;
        this.title = title;
        this.relativeNoise = relativeNoise;
        this.absoluteNoise = absoluteNoise;
    }

    boolean isCount() {
        return absoluteNoise == 0;
    }
}
