package synod.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Record of client operations and their results, in the order in which they happened. Safe for use by several threads.
 * A client records an operation before it sends it, and the result after it has received it.
 */
public final class History {
    /** A moment after all others. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * One operation. Moments are positions in the history, not times. An earlier event has a smaller number.
     *
     * @param id number of the operation
     * @param session the session of the client
     * @param askedAt moment of the request
     * @param answeredAt moment of the result. If the result is unknown, the moment after which the operation can no
     *     longer take effect, or {@link #NEVER}
     * @param answer the result; {@link Answer.Unknown} until there is one
     * @param reconnectedAt if the result is unknown, the moment of the next connection of its session, or {@link #NEVER}. The
     *     operation cannot take effect after a request of that connection
     */
    public record Entry(
            int id,
            long session,
            Operation operation,
            long askedAt,
            long answeredAt,
            Answer answer,
            long reconnectedAt) {
        /** Returns true if the result is unknown. */
        public boolean isUnknown() {
            return answer instanceof Answer.Unknown;
        }

        @Override
        public String toString() {
            String until = answeredAt == NEVER ? "..." : Long.toString(answeredAt);
            return "#" + id + " [" + askedAt + "," + until + "] session " + Long.toHexString(session) + ": " + operation
                    + " -> " + answer;
        }
    }

    private final List<@Nullable Entry> entries = new ArrayList<>();
    private final Map<Long, List<Integer>> open = new TreeMap<>();
    private long moment;

    /** Records an operation before it is sent. Returns its id, for {@link #answer}. */
    public synchronized int ask(long session, Operation operation) {
        int id = entries.size();
        entries.add(new Entry(id, session, operation, moment++, NEVER, new Answer.Unknown(), NEVER));
        open.computeIfAbsent(session, key -> new ArrayList<>()).add(id);
        return id;
    }

    /** Records a result. After {@link Answer.Unknown}, the operation can take effect until its session ends, or gets a result on a later connection. */
    public synchronized void answer(int id, Answer answer) {
        Entry entry = entry(id);
        if (!entry.isUnknown()) {
            throw new IllegalStateException("answered twice: " + entry + ", now " + answer);
        }
        long now = moment++;
        if (answer instanceof Answer.Unknown) {
            return;
        }
        entries.set(id, new Entry(id, entry.session, entry.operation, entry.askedAt, now, answer, NEVER));
        List<Integer> ofSession = open.get(entry.session);
        if (ofSession != null) {
            ofSession.remove((Integer) id);
            List<Integer> earlier = ofSession.stream()
                    .filter(lost -> entry(lost).reconnectedAt < entry.askedAt)
                    .toList();
            earlier.forEach(lost -> endAt(lost, now));
            ofSession.removeAll(earlier);
        }
    }

    /** Removes an operation that was not sent, or that has no effect for another reason. */
    public synchronized void withdraw(int id) {
        Entry entry = entry(id);
        entries.set(id, null);
        List<Integer> ofSession = open.get(entry.session);
        if (ofSession != null) {
            ofSession.remove((Integer) id);
        }
    }

    /** Records that a session has ended on every server. None of its operations can take effect any more. */
    public synchronized void sessionEnded(long session) {
        List<Integer> ofSession = open.remove(session);
        long now = moment++;
        if (ofSession != null) {
            ofSession.forEach(id -> endAt(id, now));
        }
    }

    /** Records that a session has a new connection. Its earlier operations take effect before the requests of that connection, or never. */
    public synchronized void reconnected(long session) {
        long now = moment++;
        for (int id : open.getOrDefault(session, List.of())) {
            Entry lost = entry(id);
            entries.set(
                    id,
                    new Entry(
                            id,
                            session,
                            lost.operation,
                            lost.askedAt,
                            NEVER,
                            lost.answer,
                            Math.min(now, lost.reconnectedAt)));
        }
    }

    private void endAt(int id, long now) {
        Entry lost = entry(id);
        entries.set(
                id, new Entry(id, lost.session, lost.operation, lost.askedAt, now, lost.answer, lost.reconnectedAt));
    }

    /** Returns all operations, in the order of their requests. */
    public synchronized List<Entry> entries() {
        List<Entry> copy = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            if (entry != null) {
                copy.add(entry);
            }
        }
        return copy;
    }

    private Entry entry(int id) {
        Entry entry = entries.get(id);
        if (entry == null) {
            throw new IllegalStateException("operation " + id + " was withdrawn");
        }
        return entry;
    }
}
