package synod.jta;

import java.time.Duration;
import java.util.Map;
import synod.transactions.xa.XaEvent;

/**
 * The figures of one manager.
 *
 * <p>An event {@link XaEvent#RESOURCE_MISSING} means that an entry names a resource that this manager does not have. An old entry means
 * that a branch holds locks, and in PostgreSQL blocks the vacuum.
 *
 * @param events the number of each event since the start
 * @param active the number of running transactions
 * @param inDoubt the number of branches that the last recovery pass could not finish
 * @param damaged the number of branches that wait for an operator, including those of a {@link XaEvent#RESOURCE_MISMATCH}
 * @param oldest the age of the oldest entry with such a branch; zero if there is none
 */
public record TransactionMetrics(Map<XaEvent, Long> events, int active, int inDoubt, int damaged, Duration oldest) {
    /** Returns the number of events of one kind. */
    public long count(XaEvent event) {
        return events.getOrDefault(event, 0L);
    }
}
