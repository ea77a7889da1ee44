package synod.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import synod.check.ClientHistory.Connection;
import synod.check.ClientHistory.Counter;
import synod.check.ClientHistory.Fault;
import synod.check.ClientHistory.Hold;
import synod.check.ClientHistory.Read;
import synod.check.ClientHistory.Session;
import synod.check.ClientHistory.Write;

/** Judges a {@link ClientHistory} by the page of guarantees. It knows nothing of the servers, so they can be simulated, real or Apache's. */
public final class GuaranteeChecker {
    /**
     * The figures of the page, for the settings of the servers.
     *
     * @param ageNanos the greatest age of a plain read
     * @param recoveryNanos the time after the end of a fault that still belongs to it, for starts, elections and retransmissions
     */
    public record Bounds(long tickNanos, long ageNanos, long recoveryNanos) {}

    /** One case in which a guarantee was broken. */
    public record Violation(Guarantee guarantee, String details) {
        @Override
        public String toString() {
            return guarantee.text() + "; but " + details;
        }
    }

    /**
     * @param judged the number of cases in which each guarantee could have been broken
     * @param lostSessions the number of sessions that have expired although their clients lived
     */
    public record Result(List<Violation> violations, Map<Guarantee, Integer> judged, int lostSessions) {}

    private final List<Fault> faults;
    private final Bounds bounds;
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Guarantee, Integer> judged = new EnumMap<>(Guarantee.class);
    private int lostSessions;

    private GuaranteeChecker(List<Fault> faults, Bounds bounds) {
        this.faults =
                faults.stream().sorted(Comparator.comparingLong(Fault::from)).toList();
        this.bounds = bounds;
    }

    /** Returns all violations in a complete history. */
    public static Result check(ClientHistory history, Bounds bounds) {
        synchronized (history) {
            GuaranteeChecker checker = new GuaranteeChecker(history.faults, bounds);
            history.sessions.forEach((id, session) -> checker.checkSession("session " + Long.toHexString(id), session));
            history.locks.forEach(checker::checkLock);
            history.counters.forEach(checker::checkOwnWrites);
            history.counters.forEach(checker::checkAges);
            return new Result(checker.violations, checker.judged, checker.lostSessions);
        }
    }

    private void checkSession(String name, Session session) {
        if (session.connections.isEmpty()) {
            return;
        }
        Connection last = session.connections.get(session.connections.size() - 1);
        if (session.noticesSilence) {
            require(
                    Guarantee.CONNECTED_HOLDER,
                    last.to() <= session.endedAt,
                    () -> name + " had ended at " + time(session.endedAt) + ", and was connected until "
                            + time(last.to()));
        }
        if (session.revokedAt != ClientHistory.NEVER) {
            checkRevocation(name, session);
        }
        if (session.endedAt < Math.min(session.diedAt, session.revokingAt)) {
            lostSessions++;
            checkLoss(name, session, last);
        } else if (session.diedAt != ClientHistory.NEVER && session.endedAt >= session.diedAt) {
            checkEnd(name, session, last);
        }
        session.connections.stream()
                .filter(connection -> connection.to() <= session.revokingAt)
                .forEach(connection -> checkConnection(name, session, connection));
    }

    /** A server that lags can serve the client for the greatest age of its state. Then the client is like a dead one. */
    private void checkRevocation(String name, Session session) {
        long boundNanos = bounds.ageNanos() + 3 * session.timeoutNanos + 2 * bounds.tickNanos();
        require(
                Guarantee.DEAD_SESSION_ENDS,
                session.aliveAt <= withQuorum(session.revokedAt, boundNanos),
                () -> "an admin ended " + name + " at " + time(session.revokedAt) + ", and it still had its lock at "
                        + time(session.aliveAt));
    }

    /** Returns the end of the first period of this length without a fault of the quorum. */
    private long withQuorum(long start, long nanos) {
        long since = start;
        for (Fault fault : faults) {
            if (fault.disturbsQuorum() && fault.from() <= since + nanos) {
                since = Math.max(since, fault.to() + bounds.recoveryNanos());
            }
        }
        return since + nanos;
    }

    /** With one bad server that runs, a quarter of five ticks is enough for a client to reach a good one. */
    private void checkLoss(String name, Session session, Connection last) {
        List<Fault> during = faultsIn(Math.min(last.to(), session.endedAt) - session.timeoutNanos, session.endedAt);
        if (last.isLost() && session.pingsPunctually && session.timeoutNanos >= 5 * bounds.tickNanos()) {
            require(
                    Guarantee.EARLY_NOTICE,
                    during.size() > 1
                            || during.stream()
                                    .anyMatch(fault -> fault.disturbsQuorum()
                                            || fault.pauseNanos() > 0
                                            || fault.servers().size() > 1),
                    () -> name + " of a live client had ended at " + time(session.endedAt));
        }
    }

    private void checkConnection(String name, Session session, Connection connection) {
        List<Fault> before = faultsIn(connection.to() - session.timeoutNanos, connection.to());
        if (before.stream().anyMatch(Fault::disturbsQuorum)) {
            return;
        }
        if (before.stream().noneMatch(fault -> fault.servers().contains(connection.server()))) {
            require(
                    Guarantee.HEALTHY_CONNECTION,
                    !connection.isLost() || mayHaveLateRequest(session, connection),
                    () -> name + " lost server " + connection.server() + " at " + time(connection.to()));
        } else if (connection.isLost() && session.pingsPunctually) {
            // A server that stands still can neither send a report nor notice that it gets no answer.
            long pauseNanos = before.stream().mapToLong(Fault::pauseNanos).max().orElse(0);
            // A library that never gives up learns nothing before the pause has ended.
            long leftNanos = session.timeoutNanos / 4 - 2 * pauseNanos;
            require(
                    Guarantee.EARLY_NOTICE,
                    session.endedAt - connection.to() >= (session.noticesSilence ? Math.max(0, leftNanos) : leftNanos),
                    () -> name + " lost its server at " + time(connection.to()) + ", and had ended at "
                            + time(session.endedAt));
        }
    }

    /** A server with a fault can hold back a connect request, from an earlier reconnect until the end of that fault. */
    private boolean mayHaveLateRequest(Session session, Connection connection) {
        for (int i = 1; i <= session.connections.indexOf(connection); i++) {
            long leftAt = session.connections.get(i - 1).to();
            long returnedAt = session.connections.get(i).from();
            if (returnedAt <= session.unorderedUntil
                    && faultsIn(leftAt, returnedAt).stream()
                            .anyMatch(faultsIn(connection.to(), connection.to())::contains)) {
                return true;
            }
        }
        return false;
    }

    private void checkEnd(String name, Session session, Connection last) {
        boolean isPlain = !session.mayBeSilent
                && last.to() == session.diedAt
                // Time counts from the last request that runs.
                && !mayHaveLateRequest(session, last)
                && faultsIn(session.diedAt, session.aliveAt).stream()
                        .noneMatch(fault -> fault.pauseNanos() > 0
                                || fault.disturbsQuorum()
                                || session.connections.stream()
                                        .anyMatch(used -> fault.servers().contains(used.server())));
        long boundNanos = isPlain
                ? session.timeoutNanos + session.timeoutNanos / 100 + bounds.tickNanos()
                : 3 * session.timeoutNanos + 2 * bounds.tickNanos();

        require(
                Guarantee.DEAD_SESSION_ENDS,
                session.aliveAt <= withQuorum(session.diedAt, boundNanos),
                () -> "the client of " + name + " died at " + time(session.diedAt) + " with a timeout of "
                        + time(session.timeoutNanos) + ", and still had its lock at " + time(session.aliveAt));
    }

    private List<Fault> faultsIn(long from, long to) {
        return faults.stream()
                .filter(fault -> fault.from() <= to && fault.to() + bounds.recoveryNanos() >= from)
                .toList();
    }

    private void checkLock(String name, List<Hold> holds) {
        Hold longest = new Hold("", 0, 0);
        for (Hold next :
                holds.stream().sorted(Comparator.comparingLong(Hold::from)).toList()) {
            Hold earlier = longest;
            require(
                    Guarantee.ONE_HOLDER,
                    next.from() >= earlier.to() || next.holder().equals(earlier.holder()),
                    () -> next.holder() + " got " + name + " at " + time(next.from()) + ", and " + earlier.holder()
                            + " had it until " + time(earlier.to()));
            longest = next.to() > earlier.to() ? next : earlier;
        }
    }

    /** The first read of the writer after a write settles that write. */
    private void checkOwnWrites(String name, Counter counter) {
        TreeMap<Long, Read> own = new TreeMap<>();
        Map<Long, Read> byValue = new TreeMap<>();
        for (Read read : counter.reads()) {
            byValue.putIfAbsent(read.value(), read);
            if (read.isOwn()) {
                own.put(read.askedAt(), read);
            }
        }
        for (Write write : counter.writes()) {
            Map.Entry<Long, Read> next = own.higherEntry(write.askedAt());
            if (next != null) {
                boolean hasHappened = write.answeredAt() != ClientHistory.NEVER || byValue.containsKey(write.value());
                require(
                        Guarantee.NO_LATE_WRITE,
                        !hasHappened || next.getValue().value() >= write.value(),
                        () -> "the write of " + write.value() + " to " + name + " at " + time(write.askedAt())
                                + " has happened, and its client read "
                                + next.getValue().value() + " at " + time(next.getKey()));
            }
        }
    }

    private void checkAges(String name, Counter counter) {
        // The highest value that any client knew at each time.
        TreeMap<Long, Long> known = new TreeMap<>();
        counter.writes().forEach(write -> known.merge(write.answeredAt(), write.value(), Math::max));
        counter.reads().forEach(read -> known.merge(read.answeredAt(), read.value(), Math::max));
        long highest = 0;
        for (Map.Entry<Long, Long> entry : known.entrySet()) {
            highest = Math.max(highest, entry.getValue());
            entry.setValue(highest);
        }
        for (Read read : counter.reads()) {
            Map.Entry<Long, Long> due = known.lowerEntry(read.askedAt() - (read.isSynced() ? 0 : bounds.ageNanos()));
            if (due != null) {
                require(
                        read.isSynced() ? Guarantee.FRESH_SYNC : Guarantee.BOUNDED_AGE,
                        read.value() >= due.getValue(),
                        () -> "a read of " + name + " at " + time(read.askedAt()) + " returned " + read.value()
                                + ", and a client knew " + due.getValue() + " at " + time(due.getKey()));
            }
        }
    }

    private void require(Guarantee guarantee, boolean isKept, Supplier<String> details) {
        judged.merge(guarantee, 1, Integer::sum);
        if (!isKept) {
            violations.add(new Violation(guarantee, details.get()));
        }
    }

    private static String time(long nanos) {
        return nanos == ClientHistory.NEVER ? "the end" : String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
    }
}
