package synod.service.locks.master;

import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockRights;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.service.locks.state.Sequencer;
import synod.tree.Paths;

/** The requests that only read. The master answers them when its state contains everything that was chosen before. */
final class LockReads {
    private static final int MAX_PRINCIPALS = 1_000;

    /** The length of a node in a list, besides its path. */
    private static final int LISTED_BYTES = 64;

    /** Answers a request from the state. */
    interface Answer {
        void write(LockSession session, LockCaller caller);
    }

    /** The answer to a read that the client wants to cache. */
    record CachedAnswer(Bytes path, Answer answer) implements Answer {
        @Override
        public void write(LockSession session, LockCaller caller) {
            answer.write(session, caller);
        }
    }

    private final LockTable table;
    private final LockAnswers answers;

    LockReads(LockTable table, LockAnswers answers) {
        this.table = table;
        this.answers = answers;
    }

    /** Reads the fields of a request and returns the way to answer it. */
    Answer answer(LockOperation operation, ByteReader in) throws MalformedBytesException {
        return switch (operation) {
            case READ, LIST -> {
                int wishes = in.readByte();
                Bytes path = in.readSized().compact();
                if (!LockTable.isName(path)) {
                    yield (session, caller) -> answers.send(caller, LockStatus.BAD_NAME, 0);
                }
                Answer answer = operation == LockOperation.READ
                        ? (session, caller) -> answerRead(session, caller, path, wishes)
                        : (session, caller) -> answerList(session, caller, path, wishes);
                yield (wishes & LockRequest.CACHE) == 0 ? answer : new CachedAnswer(path, answer);
            }
            case CHECK -> {
                Sequencer sequencer = Sequencer.decode(in.readSized());
                yield (session, caller) -> answerCheck(caller, sequencer);
            }
            case KEYS -> (session, caller) -> answers.send(caller, LockStatus.OK, 0, table.cell()::write);
            case USAGE -> this::answerUsage;
            case SEQUENCER -> {
                long instance = in.readLong();
                long handle = in.readLong();
                yield (session, caller) -> answerSequencer(session, caller, instance, handle);
            }
            case LOCKS -> {
                long after = in.readLong();
                yield (session, caller) -> answerLocks(session, caller, after);
            }
            case OPEN_SESSION, KEEP_ALIVE, COMMAND, CLOSE_NODE, ACQUIRE ->
                throw new IllegalArgumentException(operation + " does not only read");
        };
    }

    private void answerCheck(LockCaller caller, Sequencer sequencer) {
        boolean isValid = table.isValid(sequencer);
        if (isValid && caller.master().failOver.isInDoubt(sequencer.instance())) {
            answers.send(caller, LockStatus.TAKING_OVER, 0);
        } else {
            answers.send(caller, LockStatus.OK, isValid ? 1 : 0, table.cell()::write);
        }
    }

    private void answerSequencer(LockSession session, LockCaller caller, long instance, long handle) {
        LockNode node = table.node(instance);
        LockHold hold = node == null ? null : node.lock().holder(session.id(), handle);
        if (node == null || hold == null) {
            answers.send(caller, LockStatus.NOT_HELD, 0);
            return;
        }
        answers.send(caller, LockStatus.OK, 0, out -> {
            table.cell().write(out);
            out.writeSized(new Sequencer(node.path(), instance, node.lock().generation(), hold.mode()).encode());
        });
    }

    private void answerUsage(LockSession session, LockCaller caller) {
        if (!LockRights.mayRead(table, session, Objects.requireNonNull(table.node(Paths.ROOT)))) {
            answers.send(caller, LockStatus.NO_PERMISSION, 0);
            return;
        }
        List<PrincipalUsage> all = PrincipalUsage.of(table, caller.master());
        List<PrincipalUsage> largest = all.subList(0, Math.min(all.size(), MAX_PRINCIPALS));
        answers.send(caller, LockStatus.OK, all.size() - largest.size(), out -> {
            out.writeInt(largest.size());
            largest.forEach(usage -> usage.write(out));
        });
    }

    private void answerRead(LockSession session, LockCaller caller, Bytes path, int wishes) {
        LockNode node = table.node(path);
        boolean uses = node != null
                && node.lifetime() != Lifetime.PERMANENT
                && (wishes & LockRequest.USE) != 0
                && !caller.lease().used.contains(node.instance());
        if (node != null && !LockRights.mayRead(table, session, node)) {
            answers.send(caller, LockStatus.NO_PERMISSION, 0);
        } else if (node != null
                && (wishes & LockRequest.USE) != 0
                && caller.master().unused.deleting.contains(node.instance())) {
            answers.send(caller, LockStatus.BUSY, 0);
        } else if (uses && !caller.lease().hasRoom(MasterMemory.USE_BYTES)) {
            answers.send(caller, LockStatus.TOO_MANY, 0);
        } else if (observes(caller, path, wishes)) {
            boolean mayCache = mayCache(session, caller, path, wishes);
            if (node != null && uses) {
                caller.lease().use(node.instance(), table);
            }
            answers.send(
                    caller,
                    LockStatus.OK,
                    node == null ? 0 : node.instance(),
                    out -> LockAnswers.writeNode(out, node, mayCache));
        }
    }

    private void answerList(LockSession session, LockCaller caller, Bytes path, int wishes) {
        LockNode node = table.node(path);
        if (node == null) {
            answers.send(caller, LockStatus.NO_NODE, 0);
        } else if (!LockRights.mayRead(table, session, node)) {
            answers.send(caller, LockStatus.NO_PERMISSION, 0);
        } else if (!node.isDirectory()) {
            answers.send(caller, LockStatus.BAD_ARGUMENT, 0);
        } else if (listBytes(node) > caller.master().memory.maxBytes) {
            answers.send(caller, LockStatus.TOO_MANY, 0);
        } else if (observes(caller, path, wishes)) {
            boolean mayCache = mayCache(session, caller, path, wishes);
            answers.send(
                    caller,
                    LockStatus.OK,
                    node.instance(),
                    out -> LockAnswers.writeChildren(out, table, session, node, mayCache));
        }
    }

    private long listBytes(LockNode directory) {
        long bytes = 0;
        for (LockNode child : table.children(directory)) {
            bytes += LISTED_BYTES + child.path().length();
        }
        return bytes;
    }

    /** Records the wish to observe a node. Returns false after it has refused the request. */
    private boolean observes(LockCaller caller, Bytes path, int wishes) {
        if ((wishes & LockRequest.OBSERVE) == 0 || caller.master().caches().observe(caller.lease(), path)) {
            return true;
        }
        answers.send(caller, LockStatus.TOO_MANY, 0);
        return false;
    }

    /** The next master must know of each cache, so the log must have the mark. */
    private boolean mayCache(LockSession session, LockCaller caller, Bytes path, int wishes) {
        return (wishes & LockRequest.CACHE) != 0
                && session.mayHaveCached(path, table.node(path))
                && caller.master().caches().cache(caller.lease(), path);
    }

    private void answerLocks(LockSession session, LockCaller caller, long after) {
        LongUnaryOperator leases = id -> {
            SessionLease lease = caller.master().lease(id);
            return lease == null ? 0 : lease.untilNanos - caller.sentNanos();
        };
        answers.send(caller, LockStatus.OK, 0, out -> LockAnswers.writeLocks(out, table, session, after, leases));
    }
}
