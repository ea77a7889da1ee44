package synod.it.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import synod.check.Answer;
import synod.check.History;
import synod.check.Operation;

/** Requests of all clients with their results. Thread-safe. */
public final class Journal {
    /** Writes, and reads after a {@code sync}. Together they must be linearizable. */
    private final History linear = new History();

    /** Writes, and reads without a {@code sync}. The state that a session reads must never go back. */
    private final History local = new History();

    private final Set<String> created = new TreeSet<>();
    private final Set<String> uncertain = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private final AtomicLong acknowledgedWrites = new AtomicLong();

    /** An operation that a client has sent. */
    public final class PendingOperation {
        private final Operation operation;
        private final int inLinear;
        private final int inLocal;

        private PendingOperation(long session, Operation operation, boolean isLinear, boolean isLocal) {
            this.operation = operation;
            this.inLinear = isLinear ? linear.ask(session, operation) : -1;
            this.inLocal = isLocal ? local.ask(session, operation) : -1;
        }

        /** Records the result. */
        public void complete(Answer answer) {
            if (inLinear >= 0) {
                linear.answer(inLinear, answer);
            }
            if (inLocal >= 0) {
                local.answer(inLocal, answer);
            }
            if (!operation.isRead() && answer instanceof Answer.Done) {
                acknowledgedWrites.incrementAndGet();
            }
        }
    }

    /** Records a write before the client sends it. */
    public PendingOperation write(long session, Operation operation) {
        return new PendingOperation(session, operation, true, true);
    }

    /** Records a read after a {@code sync}, before the client sends it. */
    public PendingOperation linearRead(long session, Operation operation) {
        return new PendingOperation(session, operation, true, false);
    }

    /** Records a read without a {@code sync}, before the client sends it. */
    public PendingOperation localRead(long session, Operation operation) {
        return new PendingOperation(session, operation, false, true);
    }

    /** Records that a session has ended on every server. */
    public void sessionEnded(long session) {
        linear.sessionEnded(session);
        local.sessionEnded(session);
    }

    /** Records an acknowledged create of a znode that no client removes. */
    public synchronized void created(String path) {
        created.add(path);
    }

    /** Records a create with unknown outcome, of a znode that no client removes. */
    public synchronized void uncertain(String path) {
        uncertain.add(path);
    }

    /** Records a result that the protocol does not allow. */
    public synchronized void violation(String what) {
        violations.add(what);
    }

    /** Returns the number of acknowledged writes so far. */
    public long acknowledgedWrites() {
        return acknowledgedWrites.get();
    }

    History linear() {
        return linear;
    }

    History local() {
        return local;
    }

    synchronized Set<String> created() {
        return new TreeSet<>(created);
    }

    synchronized Set<String> uncertain() {
        return new TreeSet<>(uncertain);
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
