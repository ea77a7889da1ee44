package synod.client.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.fencing.FencingToken;
import synod.locking.CallPort.Grant;

/**
 * A held lock. Close it to release the lock.
 *
 * <p>Another client can get the lock if this process is paused for longer than its lease. So send the {@link #sequencer} with
 * each request to the protected resource, which refuses older ones.
 */
public final class HeldLock implements AutoCloseable {
    private final Acquisitions client;
    private final String path;
    private final Grant grant;
    private final boolean isLent;

    private final @Nullable LockFence fence;
    private volatile @Nullable String sequencer;
    private final List<Runnable> releaseActions = new ArrayList<>(2);
    private boolean isReleased;

    HeldLock(Acquisitions client, String path, Grant grant) {
        this(client, path, grant, false);
    }

    private HeldLock(Acquisitions client, String path, Grant grant, boolean isLent) {
        this.client = client;
        this.path = path;
        this.grant = grant;
        this.isLent = isLent;
        this.fence = grant.fencePath() == null ? null : new LockFence(grant.fencePath(), grant.fenceVersion());
    }

    /** Returns the path of the lock. */
    public String path() {
        return path;
    }

    /** Returns a number that grows with each holder of this node. It begins again if the node is deleted. */
    public long generation() {
        return grant.generation();
    }

    /** Returns a value that grows with each holder. It is enough for a resource that trusts its clients. */
    public FencingToken token() {
        return new FencingToken(grant.handle().node(), generation());
    }

    /**
     * Returns the signed description of the held lock for protected resources, in Base64. The first call asks the master.
     *
     * @throws LockServiceException if the lock was released or lost before the first call
     */
    public String sequencer() throws InterruptedException {
        String signed = sequencer;
        if (signed == null) {
            signed = client.sequencer(grant.handle());
            sequencer = signed;
        }
        return signed;
    }

    /** Returns the fence for ZooKeeper clients; empty unless {@link LockOptions#withFence} asked for it. */
    public Optional<LockFence> fence() {
        return Optional.ofNullable(fence);
    }

    /** Returns true if this client can rely on the lock now. */
    public synchronized boolean isHeld() {
        return !isReleased && client.isSafe();
    }

    synchronized boolean isReleased() {
        return isReleased;
    }

    /** Returns a copy whose {@link #close} does not tell the master. Close it before this lock. */
    HeldLock lend() {
        return new HeldLock(client, path, grant, true);
    }

    /** Adds an action that does not block. */
    synchronized void onRelease(Runnable action) {
        releaseActions.add(action);
    }

    /**
     * Releases the lock. Does nothing if the session has ended, because the lock is then free already.
     *
     * <p>When it returns, all later calls find the lock released. It waits for no disk, unless the lock is shared or has a fence or a
     * lock delay. In {@link LockClient.State#JEOPARDY}, or if the thread is interrupted, it returns at once and releases the lock
     * later.
     *
     * <p>For a lock from {@link ReconnectingLockClient#elect}, it only ends the leadership. The release follows the callbacks.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (isReleased) {
                return;
            }
            isReleased = true;
            releaseActions.forEach(Runnable::run);
        }
        if (!isLent) {
            client.release(grant.handle());
        }
    }
}
