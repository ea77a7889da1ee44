package synod.lockgateway;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.fencing.InvalidSequencerException;
import synod.fencing.SequencerVerifier;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.locks.v1.AcquireReply;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CheckSequencerReply;
import synod.locks.v1.CheckSequencerRequest;
import synod.locks.v1.CloseNodeReply;
import synod.locks.v1.CloseNodeRequest;
import synod.locks.v1.CloseSessionReply;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.CreateReply;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.DeleteReply;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.Fence;
import synod.locks.v1.GetSequencerReply;
import synod.locks.v1.GetSequencerRequest;
import synod.locks.v1.KeepAliveReply;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.ListKeysReply;
import synod.locks.v1.ListKeysRequest;
import synod.locks.v1.ListLocksReply;
import synod.locks.v1.ListLocksRequest;
import synod.locks.v1.ListReply;
import synod.locks.v1.ListRequest;
import synod.locks.v1.ListUsageReply;
import synod.locks.v1.ListUsageRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.ReadReply;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.ReleaseReply;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.RotateKeyReply;
import synod.locks.v1.RotateKeyRequest;
import synod.locks.v1.Session;
import synod.locks.v1.SetAccessReply;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentReply;
import synod.locks.v1.SetContentRequest;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;
import synod.server.gateway.ServiceGateway;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.Sequencer;
import synod.service.locks.state.SigningKey;
import synod.service.zookeeper.tree.FencePaths;

/** Translates the calls of {@code locks.proto}. */
final class LocksEndpoint extends LocksGrpc.LocksImplBase {
    private static final long MILLISECOND = 1_000_000L;

    private static final int VERSION = 1;

    private final SecureRandom random = new SecureRandom();
    private final PendingCalls calls;
    private final SessionLogins logins;
    private final ServiceGateway.Settings settings;

    /** The key of the cell if its first session begins at this server. */
    private final SigningKey firstKey = Signatures.newKey();

    LocksEndpoint(PendingCalls calls, SessionLogins logins, ServiceGateway.Settings settings) {
        this.logins = logins;
        this.settings = settings;
        this.calls = calls;
    }

    private <R> void send(
            LockOperation operation,
            Session session,
            Bytes fields,
            StreamObserver<R> observer,
            PendingCalls.Translation<R> translation) {
        calls.send(
                new LockRequest(operation, session.getId(), session.getKey(), session.getEpoch(), fields),
                observer,
                translation);
    }

    private <R> void submit(
            Session session, LockCommand command, StreamObserver<R> observer, PendingCalls.Translation<R> translation) {
        send(LockOperation.COMMAND, session, LockRequest.command(command), observer, translation);
    }

    /** Submits a change that may depend on a held lock. */
    private <R> void change(
            Session session,
            ByteString sequencer,
            LockCommand command,
            StreamObserver<R> observer,
            PendingCalls.Translation<R> translation) {
        if (sequencer.isEmpty()) {
            submit(session, command, observer, translation);
        } else {
            withSequencer(
                    sequencer,
                    observer,
                    held -> afterCheck(
                            session,
                            sequencer,
                            observer,
                            () -> submit(session, new LockCommand.Fenced(held, command), observer, translation)));
        }
    }

    /** Checks the signature of a sequencer, which the state does not do. */
    private void afterCheck(Session session, ByteString sequencer, StreamObserver<?> caller, Runnable next) {
        checkSequencer(
                CheckSequencerRequest.newBuilder()
                        .setSession(session)
                        .setSequencer(sequencer)
                        .build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(CheckSequencerReply reply) {
                        next.run();
                    }

                    @Override
                    public void onError(Throwable refusal) {
                        caller.onError(refusal);
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    private static void withSequencer(ByteString signed, StreamObserver<?> observer, Consumer<Sequencer> action) {
        try {
            action.accept(Signatures.unverified(signed));
        } catch (InvalidSequencerException e) {
            observer.onError(Refusals.of(LockStatus.BAD_SEQUENCER, String.valueOf(e.getMessage())));
        }
    }

    @Override
    public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionReply> observer) {
        if (request.getVersion() != 0 && request.getVersion() != VERSION) {
            observer.onError(Refusals.of(
                    LockStatus.OTHER_VERSION, "this server has version " + VERSION + ", not " + request.getVersion()));
        } else {
            logins.check(request.getDigestCredentials(), observer, () -> open(request, observer));
        }
    }

    private void open(OpenSessionRequest request, StreamObserver<OpenSessionReply> observer) {
        String cell = settings.cell();
        if (!cell.isEmpty() && !request.getCell().isEmpty() && !cell.equalsIgnoreCase(request.getCell())) {
            observer.onError(Refusals.of(LockStatus.UNKNOWN_CELL, cell));
            return;
        }
        int lease = request.getLeaseMillis() == 0 ? LockSession.DEFAULT_LEASE_MILLIS : request.getLeaseMillis();
        Session asked = Session.newBuilder()
                .setKey(request.getKey() == 0 ? random.nextLong() : request.getKey())
                .build();
        send(
                LockOperation.OPEN_SESSION,
                asked,
                LockRequest.openSession(lease, Messages.bytes(request.getLabel()), firstKey),
                observer,
                reply -> OpenSessionReply.newBuilder()
                        .setSession(asked.toBuilder().setId(reply.value()).setEpoch(reply.epoch()))
                        .setLeaseMillis(lease)
                        .setCell(cell)
                        .build());
    }

    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveReply> observer) {
        Collection<LockRequest.Handle> handles = request.hasHandles()
                ? request.getHandles().getHandlesList().stream()
                        .map(handle -> new LockRequest.Handle(handle.getNode(), handle.getHandle()))
                        .toList()
                : null;
        send(
                LockOperation.KEEP_ALIVE,
                request.getSession(),
                LockRequest.keepAlive(request.getLastEvent(), request.getUsedNodesList(), handles, request.getNow()),
                observer,
                reply -> KeepAliveReply.newBuilder()
                        .setLeaseMillis(reply.value() / MILLISECOND)
                        .addAllEvents(Messages.events(reply.readEvents()))
                        .build());
    }

    @Override
    public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionReply> observer) {
        submit(
                request.getSession(),
                new LockCommand.EndSession(request.getSession().getId(), false),
                observer,
                reply -> CloseSessionReply.getDefaultInstance());
    }

    @Override
    public void acquire(AcquireRequest request, StreamObserver<AcquireReply> observer) {
        LockHold.Mode mode = Messages.mode(request.getMode());
        long limit = request.hasWaitMillis() ? Math.max(0, request.getWaitMillis()) : LockRequest.NO_LIMIT;
        LockCommand.Acquire acquire = new LockCommand.Acquire(
                request.getSession().getId(),
                request.getHandle(),
                request.getNode(),
                mode,
                limit != 0,
                request.getLockDelayMillis(),
                request.getFence());
        send(LockOperation.ACQUIRE, request.getSession(), LockRequest.acquire(acquire, limit), observer, reply -> {
            Bytes path = reply.readPath();
            int version = reply.readFence();

            AcquireReply.Builder acquired = AcquireReply.newBuilder().setGeneration(reply.value());
            if (version != -1 && mode == LockHold.Mode.EXCLUSIVE) {
                acquired.setFence(Fence.newBuilder()
                        .setPath(Messages.text(FencePaths.of(path)))
                        .setVersion(version));
            }
            return acquired.build();
        });
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseReply> observer) {
        submit(
                request.getSession(),
                new LockCommand.Release(request.getSession().getId(), request.getHandle(), request.getNode()),
                observer,
                reply -> ReleaseReply.getDefaultInstance());
    }

    @Override
    public void checkSequencer(CheckSequencerRequest request, StreamObserver<CheckSequencerReply> observer) {
        withSequencer(
                request.getSequencer(),
                observer,
                held -> send(
                        LockOperation.CHECK,
                        request.getSession(),
                        LockRequest.check(held.encode()),
                        observer,
                        reply -> checked(request, reply)));
    }

    private static CheckSequencerReply checked(CheckSequencerRequest request, LockReply reply)
            throws MalformedBytesException, InvalidSequencerException {
        new SequencerVerifier(Signatures.publicKeys(reply.readKeys()))
                .verify(request.getSequencer().toByteArray());
        if (reply.value() == 0) {
            throw Refusals.of(LockStatus.NOT_HELD, reply.epoch());
        }
        return CheckSequencerReply.getDefaultInstance();
    }

    @Override
    public void getSequencer(GetSequencerRequest request, StreamObserver<GetSequencerReply> observer) {
        send(
                LockOperation.SEQUENCER,
                request.getSession(),
                LockRequest.handle(new LockRequest.Handle(request.getNode(), request.getHandle())),
                observer,
                reply -> GetSequencerReply.newBuilder()
                        .setSequencer(Signatures.sign(reply.readKeys(), reply.readSequencer(), reply.epoch()))
                        .build());
    }

    @Override
    public void listKeys(ListKeysRequest request, StreamObserver<ListKeysReply> observer) {
        send(
                LockOperation.KEYS,
                request.getSession(),
                Bytes.EMPTY,
                observer,
                reply -> ListKeysReply.newBuilder()
                        .addAllPublicKeys(Signatures.publicKeys(reply.readKeys()))
                        .build());
    }

    @Override
    public void rotateKey(RotateKeyRequest request, StreamObserver<RotateKeyReply> observer) {
        submit(
                request.getSession(),
                new LockCommand.AddKey(request.getSession().getId(), Signatures.newKey()),
                observer,
                reply -> RotateKeyReply.getDefaultInstance());
    }

    @Override
    public void create(CreateRequest request, StreamObserver<CreateReply> observer) {
        submit(
                request.getSession(),
                new LockCommand.Create(
                        request.getSession().getId(),
                        Messages.bytes(request.getPath()),
                        request.getIsDirectory(),
                        Messages.lifetime(request),
                        Messages.bytes(request.getContent()),
                        request.hasAccess() ? Messages.access(request.getAccess()) : null),
                observer,
                reply -> CreateReply.newBuilder().setInstance(reply.value()).build());
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadReply> observer) {
        send(
                LockOperation.READ,
                request.getSession(),
                LockRequest.read(
                        Messages.bytes(request.getPath()),
                        wishes(request.getCache(), request.getObserve()) + (request.getUse() ? LockRequest.USE : 0)),
                observer,
                reply -> Messages.read(reply.readNode()));
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListReply> observer) {
        send(
                LockOperation.LIST,
                request.getSession(),
                LockRequest.read(Messages.bytes(request.getPath()), wishes(request.getCache(), request.getObserve())),
                observer,
                reply -> Messages.list(reply.readChildren()));
    }

    private static int wishes(boolean cache, boolean observe) {
        return (cache ? LockRequest.CACHE : 0) + (observe ? LockRequest.OBSERVE : 0);
    }

    @Override
    public void setContent(SetContentRequest request, StreamObserver<SetContentReply> observer) {
        change(
                request.getSession(),
                request.getSequencer(),
                new LockCommand.SetContent(
                        request.getSession().getId(),
                        request.getNode(),
                        Messages.bytes(request.getContent()),
                        expected(request.hasExpectedGeneration() ? request.getExpectedGeneration() : null)),
                observer,
                reply -> SetContentReply.newBuilder()
                        .setGeneration(reply.value())
                        .build());
    }

    @Override
    public void setAccess(SetAccessRequest request, StreamObserver<SetAccessReply> observer) {
        change(
                request.getSession(),
                request.getSequencer(),
                new LockCommand.SetAcl(
                        request.getSession().getId(),
                        request.getNode(),
                        Messages.access(request.getAccess()),
                        expected(request.hasExpectedGeneration() ? request.getExpectedGeneration() : null)),
                observer,
                reply ->
                        SetAccessReply.newBuilder().setGeneration(reply.value()).build());
    }

    private static long expected(@Nullable Long generation) {
        return generation == null ? LockCommand.ANY_GENERATION : generation;
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteReply> observer) {
        change(
                request.getSession(),
                request.getSequencer(),
                new LockCommand.Delete(request.getSession().getId(), request.getNode()),
                observer,
                reply -> DeleteReply.getDefaultInstance());
    }

    @Override
    public void closeNode(CloseNodeRequest request, StreamObserver<CloseNodeReply> observer) {
        send(
                LockOperation.CLOSE_NODE,
                request.getSession(),
                LockRequest.number(request.getNode()),
                observer,
                reply -> CloseNodeReply.getDefaultInstance());
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksReply> observer) {
        send(
                LockOperation.LOCKS,
                request.getSession(),
                LockRequest.number(request.getAfter()),
                observer,
                reply -> Messages.locks(reply.readLocks()));
    }

    @Override
    public void listUsage(ListUsageRequest request, StreamObserver<ListUsageReply> observer) {
        send(
                LockOperation.USAGE,
                request.getSession(),
                Bytes.EMPTY,
                observer,
                reply -> ListUsageReply.newBuilder()
                        .addAllPrincipals(
                                reply.readUsage().stream().map(Messages::usage).toList())
                        .setOmitted((int) reply.value())
                        .build());
    }

    @Override
    public StreamObserver<StreamCall> calls(StreamObserver<StreamResult> results) {
        return new StreamedCalls(this, (ServerCallStreamObserver<StreamResult>) results);
    }
}
