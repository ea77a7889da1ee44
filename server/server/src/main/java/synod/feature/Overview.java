package synod.feature;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Facts that one feature has and another one shows. Features offer them when they open. The event loop reads them. */
public final class Overview {
    /** The facts. Their values are those of JSON. */
    public enum Fact {
        /** The members and the open change. */
        MEMBERS,
        /** The highest lag of the mirrors on this server. */
        MIRROR_LAG_MILLIS,
        /** The presence of a lock port. */
        HAS_LOCKS,
        /** The state of a move from Apache ZooKeeper. */
        MIGRATION
    }

    private final Map<Fact, Supplier<@Nullable Object>> sources = new ConcurrentHashMap<>();

    /** Sets the source of a fact. */
    public void offer(Fact fact, Supplier<@Nullable Object> source) {
        sources.put(fact, source);
    }

    /** Returns the present value; null if it is unknown. */
    public @Nullable Object valueOf(Fact fact) {
        Supplier<@Nullable Object> source = sources.get(fact);
        return source == null ? null : source.get();
    }
}
