package synod.bench.load;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** Mix of requests, with the number of connections and of outstanding requests. */
public enum LoadScenario {
    SET("set", "setData, 256 outstanding", 12, 256, 0, 1),
    GET("get", "getData, 256 outstanding", 12, 256, 100, 1),
    MIX("mix", "90 % getData, 10 % setData, 256 outstanding", 12, 256, 90, 1),
    CROWD("crowd", "90 % getData, 10 % setData, 1,000 connections with one request each", 1_000, 1_000, 90, 1),
    SET_64("set-64", "setData, 64 outstanding", 12, 64, 0, 1),
    SET_8("set-8", "setData, 8 outstanding", 8, 8, 0, 1),
    /** Runs after the reads, which expect the usual length of the values. */
    SET_LARGE("set-large", "setData of ten times the size, 256 outstanding", 12, 256, 0, 1),
    ONE("one", "setData, one outstanding, at the leader", 1, 1, 0, 1),
    FAR("far", "setData, one outstanding, at a follower", 1, 1, 0, 3),
    PEEK("peek", "getData, one outstanding, at the leader", 1, 1, 100, 1),
    CREATE_64("create-64", "create, 64 outstanding", 12, 64, 0, 1),
    CREATE("create", "create, 256 outstanding", 12, 256, 0, 1),
    MULTI_WRITE("multi-write", "ClickHouse's mix with 70 % writing multis, 256 outstanding", 12, 256, 20, 1),
    MULTI_READ("multi-read", "ClickHouse's mix with 75 % multi reads, 256 outstanding", 12, 256, 96, 1);

    /** Name on the command line. */
    public final String id;

    /** Name in the report. */
    public final String title;

    public final int connections;

    /** Number of requests without a reply, on all connections together. */
    public final int outstanding;

    public final int readPercent;

    /** Minimum number of servers. */
    public final int minServers;

    LoadScenario(String id, String title, int connections, int outstanding, int readPercent, int minServers) {
        this.id = id;
        this.title = title;
        this.connections = connections;
        this.outstanding = outstanding;
        this.readPercent = readPercent;
        this.minServers = minServers;
    }

    /** Returns true if the scenario measures latency, with a single outstanding request. */
    public boolean isLatency() {
        return outstanding == 1;
    }

    public boolean isCreating() {
        return this == CREATE || this == CREATE_64;
    }

    /** Returns true if all requests are single writes, which a {@link BareServer} can answer. */
    public boolean isWriting() {
        return readPercent == 0;
    }

    /** Returns the size of the values, given that of the other scenarios. */
    public int payloadBytes(int usual) {
        return this == SET_LARGE ? 10 * usual : usual;
    }

    /** Returns true for the workloads of ClickHouse's keeper-bench-suite, which have their own znodes and values. */
    public boolean isOfKeeper() {
        return this == MULTI_WRITE || this == MULTI_READ;
    }

    public static Optional<LoadScenario> of(String id) {
        return Arrays.stream(values()).filter(each -> each.id.equals(id)).findFirst();
    }

    /** Returns all names, for messages. */
    public static String ids() {
        return Arrays.stream(values()).map(each -> each.id).collect(Collectors.joining(", "));
    }
}
