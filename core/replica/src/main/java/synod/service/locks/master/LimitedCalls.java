package synod.service.locks.master;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CallLimits;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;

/** Refuses the calls of clients that are above a limit below {@code /synod/limits}. An observed node counts as a watch. */
final class LimitedCalls implements CallLimits.Limited {
    private final LockTable table;
    private final LockAnswers answers;
    private final Supplier<@Nullable LockMaster> master;
    private @Nullable CallLimits limits;

    LimitedCalls(LockTable table, LockAnswers answers, Supplier<@Nullable LockMaster> master) {
        this.table = table;
        this.answers = answers;
        this.master = master;
    }

    @Override
    public void limitWith(CallLimits newLimits) {
        limits = newLimits;
    }

    @Override
    public void forEachSession(CallLimits.SessionVisitor visitor) {
        LockMaster current = master.get();
        if (current == null) {
            return;
        }
        for (SessionLease lease : current.leases()) {
            LockSession session = table.session(lease.session);
            if (session != null && !session.isSuper()) {
                visitor.onSession(session.id(), session.principals(), lease.observed.size());
            }
        }
    }

    /** Returns true if a client may open a session. Otherwise the call is answered. */
    boolean admitsSession(List<Bytes> principals, int bytes, long connection, long call) {
        return limits == null || admits(limits.onCall(0, principals, bytes, false), connection, call);
    }

    /**
     * Returns true if a call may run. Otherwise the call is answered.
     *
     * @param in the fields of the call; they are still unread afterwards
     */
    boolean admits(
            LockOperation operation, LockSession session, SessionLease lease, ByteReader in, long connection, long call)
            throws MalformedBytesException {
        CallLimits current = limits;
        if (current == null || current.isEmpty() || session.isSuper()) {
            return true;
        }
        Bytes fields = in.readBytes(in.remaining());
        in.wrap(fields);
        if (isVital(operation, new ByteReader(fields))) {
            return true;
        }
        boolean addsWatch = addsWatch(operation, lease, new ByteReader(fields));
        return admits(current.onCall(session.id(), session.principals(), fields.length(), addsWatch), connection, call);
    }

    private boolean admits(CallLimits.Verdict verdict, long connection, long call) {
        if (verdict != CallLimits.Verdict.ALLOWED) {
            answers.send(
                    connection,
                    call,
                    verdict == CallLimits.Verdict.TOO_FAST ? LockStatus.BUSY : LockStatus.TOO_MANY,
                    0);
        }
        return verdict == CallLimits.Verdict.ALLOWED;
    }

    /** Returns true for the calls that keep or end a session, or give something back. */
    private static boolean isVital(LockOperation operation, ByteReader in) throws MalformedBytesException {
        return switch (operation) {
            case KEEP_ALIVE, CLOSE_NODE -> true;
            case COMMAND -> {
                LockCommand command = LockCommandCodec.read(in);
                yield command instanceof LockCommand.Release || command instanceof LockCommand.EndSession;
            }
            case OPEN_SESSION, READ, ACQUIRE, LIST, CHECK, LOCKS, SEQUENCER, KEYS, USAGE -> false;
        };
    }

    private static boolean addsWatch(LockOperation operation, SessionLease lease, ByteReader in)
            throws MalformedBytesException {
        return (operation == LockOperation.READ || operation == LockOperation.LIST)
                && (in.readByte() & LockRequest.OBSERVE) != 0
                && !lease.observed.contains(in.readSized());
    }
}
