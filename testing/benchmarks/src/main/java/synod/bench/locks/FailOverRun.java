package synod.bench.locks;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import synod.bench.system.RunningEnsemble;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.Session;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;

/**
 * Kills the master of many sessions. The sessions share a few connections and one search for the master, so that a small machine can
 * run them beside the servers. Each session sends its own KeepAlives.
 */
final class FailOverRun implements AutoCloseable {
    private static final Metadata.Key<String> EPOCH = Metadata.Key.of("synod-epoch", Metadata.ASCII_STRING_MARSHALLER);
    private static final int CONNECTIONS = 4;
    private static final int OPENING = 500;

    /** The times since the kill. */
    record Result(double firstAnswerMillis, double lastAnswerMillis, double servingMillis, int lostSessions) {}

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Collection<Session> sessions = new ConcurrentLinkedQueue<>();
    private final AtomicInteger lost = new AtomicInteger();

    private final List<Sender> senders = new ArrayList<>();
    private final boolean usesStreams;

    /** Sends the KeepAlives of one connection. */
    private interface Sender {
        void send(KeepAliveRequest request, Runnable onReply, Runnable onFailure);
    }

    /** @param usesStreams true for one stream per connection, false for one gRPC call per KeepAlive */
    FailOverRun(boolean usesStreams) {
        this.usesStreams = usesStreams;
    }

    private Sender sender(LocksGrpc.LocksStub stub) {
        if (!usesStreams) {
            return (request, onReply, onFailure) ->
                    stub.keepAlive(request, observer(reply -> onReply.run(), onFailure));
        }
        Map<Long, StreamObserver<StreamResult>> waiting = new ConcurrentHashMap<>();
        StreamObserver<StreamCall> stream = stub.calls(observer(
                result -> {
                    StreamObserver<StreamResult> call = Objects.requireNonNull(waiting.remove(result.getNumber()));
                    if (result.getCode() == 0) {
                        call.onNext(result);
                    } else {
                        call.onError(Status.fromCodeValue(result.getCode()).asException());
                    }
                },
                () -> {}));
        return (request, onReply, onFailure) -> {
            long number = request.getSession().getId();
            waiting.put(number, observer(reply -> onReply.run(), onFailure));
            synchronized (stream) {
                stream.onNext(StreamCall.newBuilder()
                        .setNumber(number)
                        .setMethod("KeepAlive")
                        .setRequest(request.toByteString())
                        .build());
            }
        };
    }

    private static ManagedChannel channel(String server) {
        return NettyChannelBuilder.forTarget(server)
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .build();
    }

    private void connect(String server) {
        close();
        for (int i = 0; i < CONNECTIONS; i++) {
            channels.add(channel(server));
            senders.add(sender(stub(i)));
        }
    }

    private LocksGrpc.LocksStub stub(long number) {
        return LocksGrpc.newStub(channels.get((int) (number % CONNECTIONS)));
    }

    /** Opens sessions with the default lease. */
    void open(String master, int count) throws IOException, InterruptedException {
        connect(master);
        Semaphore room = new Semaphore(OPENING);
        for (int i = 0; i < count; i++) {
            room.acquire();
            Sender sender = senders.get(i % CONNECTIONS);
            stub(i).openSession(
                            OpenSessionRequest.getDefaultInstance(),
                            observer(
                                    reply -> {
                                        sessions.add(reply.getSession());
                                        keepAlive(
                                                sender,
                                                KeepAliveRequest.newBuilder().setSession(reply.getSession()),
                                                () -> {});
                                        room.release();
                                    },
                                    room::release));
        }
        room.acquire(OPENING);
        if (sessions.size() < count) {
            throw new IOException("only " + sessions.size() + " of " + count + " sessions were opened");
        }
    }

    /** Sends KeepAlives until one fails. */
    private void keepAlive(Sender sender, KeepAliveRequest.Builder request, Runnable onFirst) {
        sender.send(
                request.build(),
                () -> {
                    onFirst.run();
                    keepAlive(sender, request.setNow(false), () -> {});
                },
                onFirst);
    }

    private <R> StreamObserver<R> observer(Consumer<R> onReply, Runnable onLost) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R reply) {
                onReply.accept(reply);
            }

            @Override
            public void onError(Throwable failure) {
                if (Status.fromThrowable(failure).getCode() == Status.Code.UNAUTHENTICATED) {
                    lost.incrementAndGet();
                }
                onLost.run();
            }

            @Override
            public void onCompleted() {}
        };
    }

    /** Kills the master, and moves all sessions to the next one. */
    Result failOver(RunningEnsemble ensemble, List<String> servers) throws Exception {
        for (String server : servers) {
            // In a cell with many clients, each server has been asked for the master, and has loaded the classes of
            // gRPC.
            LockClient.connect(LockClientSettings.of(server + "," + servers.get(ensemble.leader())))
                    .close();
        }
        try (LockClient probe = LockClient.connect(LockClientSettings.of(String.join(",", servers)))) {
            probe.acquire("probe").close();
            long killed = System.nanoTime();
            ensemble.kill(ensemble.leader());
            FutureTask<Double> serving = new FutureTask<>(() -> {
                probe.acquire("probe");
                return millisSince(killed);
            });
            new Thread(serving, "probe").start();
            long epoch = findMaster(servers);
            CompletableFuture<Double> first = new CompletableFuture<>();
            CountDownLatch answered = new CountDownLatch(sessions.size());
            for (Session session : sessions) {
                keepAlive(
                        senders.get((int) (session.getId() % CONNECTIONS)),
                        KeepAliveRequest.newBuilder()
                                .setSession(session.toBuilder().setEpoch(epoch))
                                .setLastEvent(1)
                                .setNow(true),
                        () -> {
                            first.complete(millisSince(killed));
                            answered.countDown();
                        });
            }
            if (!answered.await(1, TimeUnit.MINUTES)) {
                throw new IOException(answered.getCount() + " sessions have no answer after a minute");
            }
            return new Result(first.get(), millisSince(killed), serving.get(), lost.getAndSet(0));
        }
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    /** Connects to the master, and returns its epoch. The master names it when it refuses an old one. */
    private long findMaster(List<String> servers) throws IOException, InterruptedException {
        KeepAliveRequest request = KeepAliveRequest.newBuilder()
                .setSession(sessions.iterator().next())
                .setNow(true)
                .build();
        List<ManagedChannel> all = servers.stream().map(FailOverRun::channel).toList();
        try {
            for (int i = 0; i < 6_000; i++) {
                try {
                    var unused =
                            LocksGrpc.newBlockingStub(all.get(i % all.size())).keepAlive(request);
                } catch (StatusRuntimeException e) {
                    String epoch =
                            e.getTrailers() == null ? null : e.getTrailers().get(EPOCH);
                    if (epoch != null) {
                        connect(servers.get(i % all.size()));
                        return Long.parseLong(epoch);
                    }
                }
                Thread.sleep(10);
            }
            throw new IOException("there is no new master after a minute");
        } finally {
            all.forEach(ManagedChannel::shutdownNow);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        senders.clear();
    }
}
