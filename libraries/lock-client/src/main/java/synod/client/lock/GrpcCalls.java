package synod.client.lock;

import io.grpc.Context;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.locking.CallPort;
import synod.locking.LockHandle;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CloseNodeRequest;
import synod.locks.v1.CreateReply;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.Mode;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.Session;

/** Translates the attempts of calls to gRPC. Thread-safe. */
final class GrpcCalls implements CallPort<FileState> {
    /** Sends a call. */
    interface Sender<R> {
        R send(LocksGrpc.LocksBlockingStub stub, Session session);
    }

    private final MasterChannels channels;

    GrpcCalls(MasterChannels channels) {
        this.channels = channels;
    }

    <R> Pending<R> send(Attempt attempt, Sender<R> sender) {
        // The caller may serve a gRPC call of its own. The end of that call must not cancel the release of a lock.
        Context own = Objects.requireNonNullElse(CallerThreads.HANDLE.get(), Context.ROOT);
        Context before = own.attach();
        try {
            return CallerThreads.call(() -> sender.send(
                    LocksGrpc.newBlockingStub(channels.forCalls())
                            .withDeadlineAfter(attempt.limitNanos(), TimeUnit.NANOSECONDS),
                    SessionCalls.message(attempt.session())));
        } finally {
            own.detach(before);
        }
    }

    @Override
    public long instance(FileState node) {
        return node.instance();
    }

    @Override
    public Pending<Read<FileState>> read(Attempt attempt, String path, Wish wish) {
        ReadRequest.Builder request = ReadRequest.newBuilder()
                .setPath(path)
                .setCache(wish != Wish.NOTHING)
                .setObserve(wish == Wish.CACHE_AND_OBSERVE)
                .setUse(wish == Wish.CACHE_AND_USE);
        return send(
                        attempt,
                        (stub, session) -> stub.read(request.setSession(session).build()))
                .map(reply -> new Read<>(
                        reply.hasNode()
                                ? Optional.of(new FileState(
                                        NodeMetadata.of(reply.getNode()),
                                        reply.getContent().toByteArray(),
                                        reply.getNode().getForLock()))
                                : Optional.empty(),
                        reply.getMayCache()));
    }

    @Override
    public Pending<Long> create(Attempt attempt, String path, NodeKind kind) {
        CreateRequest.Builder request = CreateRequest.newBuilder()
                .setPath(path)
                .setForLock(kind.isForLock())
                .setIsDirectory(kind.isDirectory())
                .setIsEphemeral(kind.isEphemeral());
        return send(
                        attempt,
                        (stub, session) ->
                                stub.create(request.setSession(session).build()))
                .map(CreateReply::getInstance);
    }

    @Override
    public Pending<Done> closeNode(Attempt attempt, long instance) {
        CloseNodeRequest.Builder request = CloseNodeRequest.newBuilder().setNode(instance);
        return send(
                        attempt,
                        (stub, session) ->
                                stub.closeNode(request.setSession(session).build()))
                .map(reply -> Done.DONE);
    }

    @Override
    public Pending<Grant> acquire(Attempt attempt, LockHandle handle, LockKind kind, @Nullable Long waitMillis) {
        AcquireRequest.Builder request = AcquireRequest.newBuilder()
                .setNode(handle.node())
                .setHandle(handle.number())
                .setMode(kind.isShared() ? Mode.SHARED : Mode.EXCLUSIVE)
                .setLockDelayMillis(kind.delayMillis())
                .setFence(kind.hasFence());
        if (waitMillis != null) {
            request.setWaitMillis(waitMillis);
        }
        return send(
                        attempt,
                        (stub, session) ->
                                stub.acquire(request.setSession(session).build()))
                .map(reply -> new Grant(
                        handle,
                        reply.getGeneration(),
                        reply.hasFence() ? reply.getFence().getPath() : null,
                        reply.getFence().getVersion()));
    }

    @Override
    public Pending<Done> release(Attempt attempt, LockHandle handle) {
        ReleaseRequest.Builder request =
                ReleaseRequest.newBuilder().setNode(handle.node()).setHandle(handle.number());
        return send(
                        attempt,
                        (stub, session) ->
                                stub.release(request.setSession(session).build()))
                .map(reply -> Done.DONE);
    }
}
