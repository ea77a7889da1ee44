package synod.client.lock;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;
import synod.locks.v1.AcquireReply;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CheckSequencerRequest;
import synod.locks.v1.GetSequencerRequest;
import synod.locks.v1.Handles;
import synod.locks.v1.Mode;
import synod.locks.v1.ReleaseRequest;

/** The calls of one client for locks. Thread-safe. */
final class Acquisitions {
    /** A waiting request is sent again after this time, so that it survives a connection that fails without notice. */
    private static final long ASK_AGAIN_MILLIS = 30_000;

    private final MasterCalls calls;
    private final ClientTasks background;
    private final AtomicLong lastHandle = new AtomicLong();
    private final Set<Handles.Handle> handles = ConcurrentHashMap.newKeySet();

    Acquisitions(MasterCalls calls, ClientTasks background) {
        this.calls = calls;
        this.background = background;
    }

    /** Returns the requests that may hold a lock or wait for one. */
    Handles handles() {
        return Handles.newBuilder().addAllHandles(handles).build();
    }

    boolean isSafe() {
        return calls.isSafe();
    }

    /** Returns the end of a time limit in monotonic nanoseconds; null for no limit. */
    static @Nullable Long until(@Nullable Duration limit) {
        return limit == null ? null : System.nanoTime() + TimeUnit.NANOSECONDS.convert(limit);
    }

    /** Acquires the lock of a node. Returns empty if the time is over. */
    Optional<HeldLock> acquire(NodeMetadata node, LockOptions options, @Nullable Long until)
            throws InterruptedException {
        while (true) {
            Handles.Handle handle = Handles.Handle.newBuilder()
                    .setNode(node.instance())
                    .setHandle(lastHandle.incrementAndGet())
                    .build();
            handles.add(handle);
            try {
                return Optional.of(new HeldLock(this, node.path(), handle, await(handle, options, until)));
            } catch (InterruptedException e) {
                background.add(() -> releaseNow(handle));
                throw e;
            } catch (LockServiceException e) {
                if (e.reason() != Reason.LOCKED && e.reason() != Reason.NOT_HELD) {
                    // An earlier copy of the request may still wait for the lock, or hold it.
                    background.add(() -> releaseNow(handle));
                    throw e;
                }
                // NOT_HELD means that the master has withdrawn the request, and that its reply was lost.
                handles.remove(handle);
                if (e.reason() == Reason.LOCKED) {
                    return Optional.empty();
                }
            }
        }
    }

    /** Sends a request until it has an answer. It keeps its place in the queue, because it keeps its handle. */
    private AcquireReply await(Handles.Handle handle, LockOptions options, @Nullable Long until)
            throws InterruptedException {
        AcquireRequest.Builder request = AcquireRequest.newBuilder()
                .setNode(handle.getNode())
                .setHandle(handle.getHandle())
                .setMode(options.isShared() ? Mode.SHARED : Mode.EXCLUSIVE)
                .setLockDelayMillis((int) options.lockDelay().toMillis())
                .setFence(options.hasFence());
        while (true) {

            try {
                return calls.once(ASK_AGAIN_MILLIS, (stub, current) -> {
                    if (until != null) {
                        request.setWaitMillis(Math.max(0, TimeUnit.NANOSECONDS.toMillis(until - System.nanoTime())));
                    }
                    return stub.acquire(request.setSession(current).build());
                });
            } catch (LockServiceException e) {
                if (e.reason() != Reason.UNKNOWN_OUTCOME && e.reason() != Reason.WAITING) {
                    throw e;
                }
            }
        }
    }

    /** Releases a lock. This happens in the background if the session is in jeopardy, or if the caller is interrupted. */
    void release(Handles.Handle handle) {
        try {
            if (isSafe()) {
                releaseNow(handle);
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        background.add(() -> releaseNow(handle));
    }

    private void releaseNow(Handles.Handle handle) throws InterruptedException {
        // This comes first: if the master fails, its successor releases what the client does not list.
        handles.remove(handle);
        ReleaseRequest.Builder request =
                ReleaseRequest.newBuilder().setNode(handle.getNode()).setHandle(handle.getHandle());
        try {
            calls.release(
                    (stub, session) -> stub.release(request.setSession(session).build()));
        } catch (LockServiceException e) {
            boolean isFree =
                    e.reason() == Reason.NOT_HELD || e.reason() == Reason.NO_NODE || e.reason() == Reason.NO_SESSION;
            if (!isFree) {
                throw e;
            }
        }
    }

    String sequencer(Handles.Handle handle) throws InterruptedException {
        GetSequencerRequest.Builder request =
                GetSequencerRequest.newBuilder().setNode(handle.getNode()).setHandle(handle.getHandle());
        ByteString signed = calls.repeat((stub, session) ->
                        stub.getSequencer(request.setSession(session).build()))
                .getSequencer();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signed.toByteArray());
    }

    static ByteString decode(String sequencer) {
        try {
            return ByteString.copyFrom(Base64.getUrlDecoder().decode(sequencer));
        } catch (IllegalArgumentException e) {
            throw new LockServiceException(Reason.BAD_SEQUENCER, "the sequencer is not in Base64: " + e.getMessage());
        }
    }

    /** Throws an exception unless a lock is held as a sequencer describes. */
    void check(ByteString sequencer) throws InterruptedException {
        CheckSequencerRequest.Builder request =
                CheckSequencerRequest.newBuilder().setSequencer(sequencer);
        calls.repeat((stub, session) ->
                stub.checkSequencer(request.setSession(session).build()));
    }
}
