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
     */
    public record Entry(int id, long session, Operation operation, long askedAt, long answeredAt, Answer answer) {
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
        entries.add(new Entry(id, session, operation, moment++, NEVER, new Answer.Unknown()));
        open.computeIfAbsent(session, key -> new ArrayList<>()).add(id);
        return id;
    }

    /** Records a result. After {@link Answer.Unknown}, the operation can take effect until its session reconnects or ends. */
    public synchronized void answer(int id, Answer answer) {
        Entry entry = entry(id);
        if (!entry.isUnknown()) {
            throw new IllegalStateException("answered twice: " + entry + ", now " + answer);
        }
        long now = moment++;
        if (answer instanceof Answer.Unknown) {
            return;
        }
        entries.set(id, new Entry(id, entry.session, entry.operation, entry.askedAt, now, answer));
        List<Integer> ofSession = open.get(entry.session);
        if (ofSession != null) {
            ofSession.remove((Integer) id);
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
        reconnected(session);
    }

    /** Records that a session has a new connection. None of its earlier operations can take effect any more. */
    public synchronized void reconnected(long session) {
        List<Integer> ofSession = open.remove(session);
        long now = moment++;
        if (ofSession != null) {
            for (int id : ofSession) {
                Entry entry = entry(id);
                entries.set(id, new Entry(id, session, entry.operation, entry.askedAt, now, entry.answer));
            }
        }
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
