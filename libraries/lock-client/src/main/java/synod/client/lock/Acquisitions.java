package synod.client.lock;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.lock.LockServiceException.Reason;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.LockHandle;
import synod.locking.SessionClient;
import synod.locking.TimeLimit;
import synod.locks.v1.CheckSequencerRequest;
import synod.locks.v1.GetSequencerRequest;

/** The calls of one client for locks. Thread-safe. */
final class Acquisitions {
    private final MasterCalls calls;
    private final SessionClient<FileState> client;
    private final LockOwners owners = new LockOwners();

    Acquisitions(MasterCalls calls, SessionClient<FileState> client) {
        this.calls = calls;
        this.client = client;
    }

    boolean isSafe() {
        return client.session().isSafe();
    }

    /** Acquires the lock with a path. Returns empty if the time is over. */
    Optional<HeldLock> acquire(String path, LockOptions options, @Nullable Duration limit) throws InterruptedException {
        owners.onRequest(path, options);
        return CallerThreads.result(client.locks().acquire(path, kind(options), begin(limit)))
                .map(grant -> held(path, options, grant));
    }

    /** Acquires the lock of a node. Returns empty if the time is over. */
    Optional<HeldLock> acquire(NodeMetadata node, LockOptions options, @Nullable Duration limit)
            throws InterruptedException {
        owners.onRequest(node.path(), options);
        return CallerThreads.result(client.locks().acquire(node.instance(), kind(options), begin(limit)))
                .map(grant -> held(node.path(), options, grant));
    }

    private HeldLock held(String path, LockOptions options, Grant grant) {
        HeldLock lock = new HeldLock(this, path, grant);
        lock.onRelease(owners.onGrant(path, options));
        return lock;
    }

    private static LockKind kind(LockOptions options) {
        return new LockKind(options.isShared(), (int) options.lockDelay().toMillis(), options.hasFence());
    }

    private static TimeLimit begin(@Nullable Duration limit) {
        return limit == null ? TimeLimit.NONE : new TimeLimit(System.nanoTime(), TimeUnit.NANOSECONDS.convert(limit));
    }

    /** Releases a lock. This happens in the background if the session is in jeopardy, or if the caller is interrupted. */
    void release(LockHandle handle) {
        try {
            CallerThreads.result(client.locks().release(handle));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    String sequencer(LockHandle handle) throws InterruptedException {
        GetSequencerRequest.Builder request =
                GetSequencerRequest.newBuilder().setNode(handle.node()).setHandle(handle.number());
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
