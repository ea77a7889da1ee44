package synod.feature;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCaller;

/** Facts that one feature has and another one shows. Features offer them when they open. The event loop reads them. */
public final class Overview {
    /** The facts. Their values are those of JSON. */
    public enum Fact {
        /** The members and the open change. */
        MEMBERS,
        /** The highest lag of the mirrors on this server. */
        MIRROR_LAG_MILLIS,
        /** True if the whole ensemble is fenced, and is no mirror. Its data then stays as it is until an operator acts. */
        IS_FENCED,
        /** The reason why the last scheduled backup of this server has failed, until any server has taken another. */
        BACKUP_FAILURE,
        /** True if a recovered source serves no clients until its mirrors have connected. */
        AWAITS_MIRRORS,
        /** The presence of a lock port. */
        HAS_LOCKS,
        /** The number of the lock service's sessions. */
        LOCK_SESSIONS,
        /** The state of a move from Apache ZooKeeper. */
        MIGRATION,
        /** The reason why clients cannot write at this server: its id, a space and a sentence, and then a line {@code remedy=}. */
        OUTAGE
    }

    private final Map<Fact, Supplier<@Nullable Object>> sources = new ConcurrentHashMap<>();

    private volatile Function<ApiCaller, List<Symptom>> symptoms = caller -> List.of();

    private volatile List<FiringAlert> alerts = List.of();

    private volatile Consumer<String> revocations = session -> {};

    /** Sets the receiver of {@link #reportRevocation}. */
    public void onRevocation(Consumer<String> receiver) {
        revocations = receiver;
    }

    /** Reports that an admin has ended a session through this server. The text names it, such as {@code session 0x1f}. */
    public void reportRevocation(String session) {
        revocations.accept(session);
    }

    /** Replaces the alerts. Any thread may call it. */
    public void setAlerts(List<FiringAlert> firing) {
        alerts = List.copyOf(firing);
    }

    /** Returns the alerts that the metrics of this server have raised. */
    public List<FiringAlert> alerts() {
        return alerts;
    }

    /** Sets the source of {@link #symptoms}. */
    public void offerSymptoms(Function<ApiCaller, List<Symptom>> source) {
        symptoms = source;
    }

    /** Returns the present trouble with clients and znodes. It names only znodes that the caller may read. */
    public List<Symptom> symptoms(ApiCaller caller) {
        return symptoms.apply(caller);
    }

    /** Sets the source of a fact. */
    public void offer(Fact fact, Supplier<@Nullable Object> source) {
        sources.put(fact, source);
    }

    /** Returns false also if the fact is unknown. */
    public boolean isTrue(Fact fact) {
        return Boolean.TRUE.equals(valueOf(fact));
    }

    /** Returns the present value; null if it is unknown. */
    public @Nullable Object valueOf(Fact fact) {
        Supplier<@Nullable Object> source = sources.get(fact);
        return source == null ? null : source.get();
    }
}
