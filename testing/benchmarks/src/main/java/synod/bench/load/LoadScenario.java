package synod.bench.load;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** Mix of requests, with the number of connections and of outstanding requests. */
public enum LoadScenario {
    SET("set", "setData, 256 outstanding", 12, 256, 0, 1),
    GET("get", "getData, 256 outstanding", 12, 256, 100, 1),
    MIX("mix", "90 % getData, 10 % setData, 256 outstanding", 12, 256, 90, 1),
    ONE("one", "setData, one outstanding, at the leader", 1, 1, 0, 1),
    FAR("far", "setData, one outstanding, at a follower", 1, 1, 0, 3),
    PEEK("peek", "getData, one outstanding, at the leader", 1, 1, 100, 1),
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
