package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.locks.v1.CloseSessionReply;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.KeepAliveReply;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;
import synod.service.locks.state.LockStatus;

/** The lock client repeats the calls that a busy master refuses, within its retry budget. */
@Timeout(120)
@Tag("full")
final class BusyMasterTest {
    private static final int THREADS = 20;
    private static final int REFUSALS = 2 * THREADS;

    private final List<Long> arrivalsNanos = new CopyOnWriteArrayList<>();

    private static Server start(BusyMaster service) throws IOException {
        InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        return NettyServerBuilder.forAddress(new InetSocketAddress(host, 0))
                .addService(service)
                .build()
                .start();
    }

    @Test
    void requestWithLimitEndsAlthoughMasterStaysBusy() throws Exception {
        Server master = start(new BusyMaster(Integer.MAX_VALUE));
        try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + master.getPort()))) {
            assertThat(client.tryAcquire("job", Duration.ofMillis(100))).isEmpty();
        } finally {
            master.shutdownNow();
        }
    }

    @Test
    void allCallsSucceedWithFewRetries() throws Exception {
        Server master = start(new BusyMaster(REFUSALS));
        ExecutorService threads = Executors.newCachedThreadPool();
        try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + master.getPort()))) {
            long begin = System.nanoTime();
            Callable<List<String>> call = client::publicKeys;
            for (Future<List<String>> keys : threads.invokeAll(Collections.nCopies(THREADS, call))) {
                assertThat(keys.get()).isEmpty();
            }

            // A slow machine only raises this limit.
            double seconds = (Collections.max(arrivalsNanos) - begin) / 1e9;
            double fromBudget = THREADS / 10.0 + 1 + seconds;
            double afterLongPauses = THREADS * Math.floor(seconds / 0.5);
            assertThat(arrivalsNanos).hasSize(THREADS + REFUSALS);
            assertThat((double) REFUSALS).isLessThanOrEqualTo(fromBudget + afterLongPauses);
        } finally {
            threads.shutdownNow();
            master.shutdownNow();
        }
    }

    /** Refuses the first calls, and gives empty replies to the others. */
    private final class BusyMaster extends LocksGrpc.LocksImplBase {
        private final int refusals;

        BusyMaster(int refusals) {
            this.refusals = refusals;
        }

        @Override
        public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionReply> reply) {
            reply.onNext(OpenSessionReply.newBuilder().setLeaseMillis(600_000).build());
            reply.onCompleted();
        }

        @Override
        public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveReply> reply) {
            // The first lease outlasts the test.
        }

        @Override
        public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionReply> reply) {
            reply.onError(Refusals.of(LockStatus.NO_SESSION, 0));
        }

        @Override
        public StreamObserver<StreamCall> calls(StreamObserver<StreamResult> results) {
            return new StreamObserver<>() {
                @Override
                public void onNext(StreamCall call) {
                    arrivalsNanos.add(System.nanoTime());
                    StreamResult.Builder result = StreamResult.newBuilder().setNumber(call.getNumber());
                    if (arrivalsNanos.size() <= refusals) {
                        result.setCode(Status.Code.UNAVAILABLE.value())
                                .putTrailers("synod-status", LockStatus.BUSY.name());
                    }
                    results.onNext(result.build());
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
