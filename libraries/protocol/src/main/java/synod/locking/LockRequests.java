package synod.locking;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending.Done;
import synod.locking.Refusal.Kind;

/** Acquires and releases the locks of one client. */
public final class LockRequests<N> {
    /** A waiting request is sent again after this time, so that it survives a connection that fails without notice. */
    private static final long ASK_AGAIN_NANOS = 30_000_000_000L;

    private final ProcessPort process;
    private final CallPort<N> port;
    private final ClientSession session;
    private final CallRetries calls;
    private final NodeReads<N> nodes;
    private final Set<LockHandle> handles = new LinkedHashSet<>();
    private long lastHandle;

    LockRequests(ProcessPort process, CallPort<N> port, ClientSession session, CallRetries calls, NodeReads<N> nodes) {
        this.process = process;
        this.port = port;
        this.session = session;
        this.calls = calls;
        this.nodes = nodes;
    }

    /** Returns the requests that may hold a lock or wait for one. */
    synchronized List<LockHandle> handles() {
        return List.copyOf(handles);
    }

    private synchronized LockHandle newHandle(long node) {
        LockHandle handle = new LockHandle(node, ++lastHandle);
        handles.add(handle);
        return handle;
    }

    private synchronized void forget(LockHandle handle) {
        handles.remove(handle);
    }

    /** Acquires the lock with a path, and creates its node if it is missing. The result is empty if the time is over. */
    public Pending<Optional<Grant>> acquire(String path, LockKind kind, TimeLimit limit) {
        return Pending.repeat(() -> nodes.resolveLock(path, limit)
                .then(node -> acquire(node, kind, limit))
                .recover(refusal -> {
                    if (!refusal.is(Kind.NO_NODE)) {
                        return emptyIfTimeOver(refusal);
                    }
                    // The node was deleted meanwhile. A new one has another instance.
                    nodes.lockNodes.drop(path);
                    return Pending.again();
                }));
    }

    /** Acquires the lock of one instance of a node. The result is empty if the time is over. */
    public Pending<Optional<Grant>> acquire(long node, LockKind kind, TimeLimit limit) {
        return Pending.repeat(() -> {
            LockHandle handle = newHandle(node);
            return await(handle, kind, limit).map(Optional::of).recover(refusal -> onRefused(handle, refusal));
        });
    }

    private Pending<Optional<Grant>> onRefused(LockHandle handle, Refusal refusal) {
        if (refusal.is(Kind.LOCKED) || refusal.is(Kind.NOT_HELD)) {
            forget(handle);
            // NOT_HELD means that the master has withdrawn the request, and that its reply was lost.
            return refusal.is(Kind.LOCKED) ? Pending.of(Optional.empty()) : Pending.again();
        }
        // An earlier copy of the request may still wait for the lock, or hold it.
        releaseLater(handle);
        return emptyIfTimeOver(refusal);
    }

    private static Pending<Optional<Grant>> emptyIfTimeOver(Refusal refusal) {
        return refusal.is(Kind.TIME_OVER) ? Pending.of(Optional.empty()) : Pending.refused(refusal);
    }

    /** Sends a request until it has an answer. It keeps its place in the queue, because it keeps its handle. */
    private Pending<Grant> await(LockHandle handle, LockKind kind, TimeLimit limit) {
        return Pending.repeat(() -> calls.once(
                        limit,
                        ASK_AGAIN_NANOS,
                        attempt -> port.acquire(attempt, handle, kind, limit.waitMillis(process.now())))
                .recover(refusal -> refusal.is(Kind.UNKNOWN_OUTCOME) || refusal.is(Kind.WAITING)
                        ? Pending.again()
                        : Pending.refused(refusal)));
    }

    /**
     * Releases a lock. This happens in the background if the session is in jeopardy, or if the caller is interrupted. The result is
     * {@link Kind#INTERRUPTED} in the latter case.
     */
    public Pending<Done> release(LockHandle handle) {
        if (!session.isSafe()) {
            releaseLater(handle);
            return Pending.done();
        }
        return releaseNow(handle).recover(refusal -> {
            if (refusal.is(Kind.INTERRUPTED)) {
                releaseLater(handle);
            }
            return Pending.refused(refusal);
        });
    }

    private void releaseLater(LockHandle handle) {
        process.inBackground(() -> releaseNow(handle));
    }

    private Pending<Done> releaseNow(LockHandle handle) {
        // This comes first: if the master fails, its successor releases what the client does not list.
        forget(handle);
        return calls.release(attempt -> port.release(attempt, handle)).recover(refusal -> switch (refusal.kind()) {
            case NOT_HELD, NO_NODE, EXPIRED, CLOSED -> Pending.done();
            default -> Pending.refused(refusal);
        });
    }
}
