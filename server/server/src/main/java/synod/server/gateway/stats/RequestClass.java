package synod.server.gateway.stats;

/** Kinds of requests for metrics. */
public enum RequestClass {
    READ,
    WRITE,
    MULTI,
    SYNC,
    SESSION,
    WATCH,
    PING;

    /** Returns the kind of an operation of the protocol. */
    static RequestClass of(int operation) {
        return switch (operation) {
            case 1, 2, 5, 7, 15, 16, 19, 20, 21, 502, 503, 505 -> WRITE;
            case 14 -> MULTI;
            case 9 -> SYNC;
            case 11 -> PING;
            case -11, 100, 102 -> SESSION;
            case 17, 18, 101, 105, 106 -> WATCH;
            default -> READ;
        };
    }

    /** Returns true if ZooKeeper counts the latency of these requests as that of writes. */
    boolean isUpdate() {
        return this == WRITE || this == MULTI || this == SESSION;
    }
}
