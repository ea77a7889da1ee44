package synod.client.lock;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;

/**
 * An open file or directory (Burrows, The Chubby lock service 2.6). It belongs to one instance of the node: if the node is deleted
 * and created again, calls fail with {@link Reason#NO_NODE}. Thread-safe. To cancel one call, interrupt its thread.
 *
 * <p>If the session ends, or if a change has an unknown outcome, as an interrupted one has, all later calls fail. So a failure removes
 * the end of a sequence of changes, never a part in the middle.
 */
public final class NodeHandle implements AutoCloseable {
    private interface Action<R> {
        R run() throws InterruptedException;
    }

    private final NodeMetadata node;

    /** True if the master keeps the node for this handle. */
    private final boolean isUsing;

    private final NodeCalls nodes;
    private final Acquisitions locks;
    private final ClientTasks background;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile ByteString sequencer = ByteString.EMPTY;

    NodeHandle(NodeMetadata node, boolean isUsing, NodeCalls nodes, Acquisitions locks, ClientTasks background) {
        this.node = node;
        this.isUsing = isUsing;
        this.nodes = nodes;
        this.locks = locks;
        this.background = background;
    }

    /** Reads the content and the metadata, from the cache if possible. */
    public FileState read() throws InterruptedException {
        return call(() -> {
            Optional<FileState> state = nodes.read(node.path());
            checkSequencer();
            return state.filter(found -> found.instance() == node.instance())
                    .orElseThrow(() -> new LockServiceException(Reason.NO_NODE, node.path() + " was deleted"));
        });
    }

    /** Returns the nodes in this directory, in the order of their names. */
    public List<NodeMetadata> children() throws InterruptedException {
        List<NodeMetadata> children = call(() -> nodes.list(node.path()));
        // If this instance still exists, the children were its own.
        read();
        return children;
    }

    /** Replaces the content. Returns its new generation. */
    public long write(byte[] content) throws InterruptedException {
        return change(() -> nodes.write(node.instance(), NodeCalls.content(content), null, sequencer));
    }

    /** Replaces the content, or fails with {@link Reason#CHANGED} if it has another generation. Returns the new one. */
    public long write(byte[] content, long expectedGeneration) throws InterruptedException {
        return change(() -> nodes.write(node.instance(), NodeCalls.content(content), expectedGeneration, sequencer));
    }

    /** Replaces the names of the access lists. */
    public void setAccess(AccessNames names) throws InterruptedException {
        change(() -> {
            nodes.setAccess(node.instance(), names, sequencer);
            return this;
        });
    }

    /** Deletes the node. It must have no children, and its lock must be free. */
    public void delete() throws InterruptedException {
        change(() -> {
            nodes.delete(node.instance(), sequencer);
            return this;
        });
    }

    /**
     * Acquires the lock of the node. It stays held until the result is closed.
     *
     * @param limit the time to wait, as for {@link LockClient#tryAcquire}; null for no limit
     * @return empty if the time is over
     */
    public Optional<HeldLock> acquire(LockOptions options, @Nullable Duration limit) throws InterruptedException {
        return call(() -> {
            checkSequencer();
            return locks.acquire(node, options, limit);
        });
    }

    /**
     * Makes later calls fail with {@link Reason#NOT_HELD} when a lock is no longer held as a sequencer describes. For a change, the
     * servers check this when they apply it.
     *
     * @throws LockServiceException if the sequencer is not valid now
     */
    public void setSequencer(String held) throws InterruptedException {
        ByteString next = Acquisitions.decode(held);
        sequencer = call(() -> {
            locks.check(next);
            return next;
        });
    }

    private void checkSequencer() throws InterruptedException {
        if (!sequencer.isEmpty()) {
            locks.check(sequencer);
        }
    }

    /** Makes waiting and later calls fail. A change that was sent already may still take effect. */
    public void poison() {
        context.cancel(null);
    }

    private <R> R change(Action<R> action) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return call(action);
        } catch (InterruptedException e) {
            poison();
            throw e;
        } catch (LockServiceException e) {
            if (e.reason() == Reason.UNKNOWN_OUTCOME || e.reason() == Reason.OTHER) {
                poison();
            }
            throw e;
        }
    }

    private <R> R call(Action<R> action) throws InterruptedException {
        if (context.isCancelled()) {
            throw new LockServiceException(
                    Reason.BAD_HANDLE,
                    "the handle is closed or poisoned, or a change had an unknown outcome: open " + node.path()
                            + " again");
        }
        Context own = Context.ROOT.withValue(CallerThreads.HANDLE, context);
        Context before = own.attach();
        try {
            return action.run();
        } finally {
            own.detach(before);
        }
    }

    /** Closes the handle. The master deletes an ephemeral node after its last handle is closed. Never fails or waits. */
    @Override
    public void close() {
        poison();
        if (isClosed.compareAndSet(false, true) && isUsing) {
            background.add(() -> nodes.unuse(node.instance()));
        }
    }
}
