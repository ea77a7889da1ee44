package synod.service.flow;

import synod.service.zookeeper.access.RateLimit;

/** The things that a limit can count. */
public enum LimitMeasure {
    /** Requests per second in the whole ensemble. Each part of a multi is one. */
    REQUESTS("rate", "requests per second"),
    /** Bytes of requests and answers per second in the whole ensemble. */
    BYTES("bytes", "bytes per second"),
    /** Sessions on one server. */
    SESSIONS("sessions", "sessions"),
    /** Watches on one server. */
    WATCHES("watches", "watches");

    private final String field;
    private final String text;

    LimitMeasure(String field, String text) {
        this.field = field;
        this.text = text;
    }

    /** Returns the name of the field in the znode of a limit. */
    public String field() {
        return field;
    }

    /** Returns the unit, for the log. */
    public String text() {
        return text;
    }

    /** Returns the maximum that a limit sets; 0 if it sets none. */
    int of(RateLimit limit) {
        return switch (this) {
            case REQUESTS -> limit.rate();
            case BYTES -> limit.bytes();
            case SESSIONS -> limit.sessions();
            case WATCHES -> limit.watches();
        };
    }

    /** Returns the name of the budget for this field of a limit. */
    String budgetName(String limit) {
        return this == REQUESTS ? limit : limit + " " + field;
    }
}
