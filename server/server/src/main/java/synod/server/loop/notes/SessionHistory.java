package synod.server.loop.notes;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Note;
import synod.replica.log.CloseReason;
import synod.server.process.RateLimitedLog;
import synod.server.process.StallHistory;
import synod.service.locks.master.SessionEndNote;
import synod.service.zookeeper.ClientNote;

/**
 * History of sessions: why sessions ended, and why their connections were closed. It keeps the newest {@value #KEPT}
 * entries of each kind. For the event loop only.
 */
public final class SessionHistory {
    static final int KEPT = 1024;

    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long LOG_INTERVAL_NANOS = 10_000 * NANOS_PER_MILLI;

    /**
     * The period before an expiry in which a stall of this server may be the cause, if the exact time of silence is
     * unknown.
     */
    private static final long LOOK_BACK_NANOS = 60_000 * NANOS_PER_MILLI;

    /** Older events come from the journal. They happened when this server may not have been running. */
    private static final long RECENT_MILLIS = 10_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT)
            .withZone(ZoneId.systemDefault());

    private static final String CLOSED = "closed by the client";

    /** @param stall the stalls of this server before an expiry; null if there were none */
    private record Entry(
            long wallMillis,
            long session,
            String text,
            @Nullable String stall) {
        Entry(long wallMillis, long session, String text) {
            this(wallMillis, session, text, null);
        }
    }

    /** The newest entries of one kind. */
    private static final class Ring {
        private final @Nullable Entry[] entries = new @Nullable Entry[KEPT];
        private int next;

        void add(Entry entry) {
            entries[next] = entry;
            next = (next + 1) % KEPT;
        }

        void collect(long session, List<Entry> to) {
            for (int i = 0; i < KEPT; i++) {
                Entry entry = entries[(next + i) % KEPT];
                if (entry != null && entry.session == session) {
                    to.add(entry);
                }
            }
        }
    }

    private record Submitted(String reason, long at) {}

    private final StallHistory stalls;
    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);
    private final RateLimitedLog noticeLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);
    private final Ring ends = new Ring();
    private final Ring connections = new Ring();
    private final ArrayDeque<SessionEndNote> lockEnds = new ArrayDeque<>();

    /** The expiries that this server has submitted. A reconnect can still make one void, so the log waits for the result. */
    private final SequencedMap<Long, Submitted> submitted = new LinkedHashMap<>();

    public SessionHistory(StallHistory stalls) {
        this.stalls = stalls;
    }

    /**
     * Records a note about a session, and ignores other notes.
     *
     * @param now monotonic nanoseconds
     * @param wallMillis milliseconds since 1970
     * @param runningFsyncNanos the time since the start of the current fsync; 0 if none is running
     */
    public void onNote(Note note, long now, long wallMillis, long runningFsyncNanos) {
        if (note instanceof ClientNote.SessionSilent silent) {
            String stall = stalls.within(now, silent.silentMillis() * NANOS_PER_MILLI, runningFsyncNanos);
            String reason = silent.isRevoked()
                    ? "an admin had asked for its end"
                    : "no message from the client for " + silent.silentMillis() + " ms (timeout "
                            + silent.timeoutMillis() + " ms)" + (stall == null ? "" : "; in that time, " + stall);
            if (silent.isFinal()) {
                logExpiry(Long.toHexString(silent.session()), reason, now);
            } else {
                submitted.putLast(silent.session(), new Submitted(reason, now));
                if (submitted.size() > KEPT) {
                    submitted.pollFirstEntry();
                }
            }
            ends.add(new Entry(wallMillis, silent.session(), "ended by this server: " + reason));
        } else if (note instanceof ClientNote.SessionExpired expired) {
            Submitted own = submitted.remove(expired.session());
            // After a longer time, the client has returned in between, and this expiry has another cause.
            if (own != null && now - own.at < LOOK_BACK_NANOS) {
                logExpiry(Long.toHexString(expired.session()), own.reason, now);
            }
            boolean isRecent = Math.abs(wallMillis - expired.atMillis()) < RECENT_MILLIS;
            String stall = isRecent ? stalls.within(now, LOOK_BACK_NANOS, runningFsyncNanos) : null;
            ends.add(new Entry(expired.atMillis(), expired.session(), "expired", stall));
        } else if (note instanceof ClientNote.SessionClosed closed) {
            ends.add(new Entry(closed.atMillis(), closed.session(), CLOSED));
        } else if (note instanceof ClientNote.ConnectionEnded ended) {
            connections.add(new Entry(wallMillis, ended.session(), text(ended.reason())));
        } else if (note instanceof SessionEndNote ended) {
            lockEnds.addFirst(ended);
            if (lockEnds.size() > KEPT) {
                lockEnds.removeLast();
            }
        }
    }

    private void logExpiry(String session, String reason, long now) {
        if (lineLimit.allows(session, now) >= 0) {
            log.info("session 0x{} expired: {}", session, reason);
        } else if (noticeLimit.allows("", now) >= 0) {
            log.info(
                    "more sessions expire than the log lists. `synod session ID` knows the last {}, and the metric"
                            + " stale_sessions_expired counts all",
                    KEPT);
        }
    }

    private static String text(@Nullable CloseReason reason) {
        return reason == null
                ? "the client or the network closed the connection to this server"
                : "this server closed the connection: " + reason.text();
    }

    /** Returns the time of the last closed connection of each session. */
    private Map<Long, Long> lastConnections() {
        Map<Long, Long> times = new HashMap<>();
        for (Entry entry : connections.entries) {
            if (entry != null) {
                times.merge(entry.session, entry.wallMillis, Math::max);
            }
        }
        return times;
    }

    /** Every server applies an expiry. Its stall can be the cause only if it had the connection of the client. */
    private static String shown(Entry entry, Map<Long, Long> lastConnections) {
        Long closedMillis = lastConnections.get(entry.session);
        boolean hadClient =
                closedMillis != null && entry.wallMillis - closedMillis <= LOOK_BACK_NANOS / NANOS_PER_MILLI;
        return entry.stall != null && hadClient ? entry.text + "; in the minute before, " + entry.stall : entry.text;
    }

    /** Returns the known events of a session, one per line, oldest first. */
    public List<String> of(long session) {
        List<Entry> found = new ArrayList<>();
        connections.collect(session, found);
        ends.collect(session, found);
        found.sort(Comparator.comparingLong(Entry::wallMillis));
        Map<Long, Long> lastConnections = lastConnections();
        return found.stream()
                .map(entry ->
                        TIME.format(Instant.ofEpochMilli(entry.wallMillis)) + "  " + shown(entry, lastConnections))
                .toList();
    }

    /** Returns the known ends of the lock service's sessions, newest first. */
    public List<SessionEndNote> lockEnds() {
        return List.copyOf(lockEnds);
    }

    /** Returns the known ends of sessions, newest first. */
    public List<SessionEnd> ends() {
        // The leader has two entries for an expiry. The first one has the figures.
        Map<Long, SessionEnd> found = new LinkedHashMap<>();
        Map<Long, Long> lastConnections = lastConnections();
        for (int i = 1; i <= KEPT; i++) {
            Entry entry = ends.entries[(ends.next + KEPT - i) % KEPT];
            if (entry != null) {
                found.put(
                        entry.session,
                        new SessionEnd(
                                entry.session,
                                entry.wallMillis,
                                !entry.text.equals(CLOSED),
                                shown(entry, lastConnections)));
            }
        }
        return List.copyOf(found.values());
    }
}
