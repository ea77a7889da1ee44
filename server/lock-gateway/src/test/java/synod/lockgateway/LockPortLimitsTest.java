package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.MemoryBudget;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.Session;
import synod.server.net.ConnectionBudget;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.PortQuota;
import synod.server.net.PortQuota.Limit;

/** Greedy clients of the lock port meet its limits, and a modest client keeps its service. */
@Timeout(60)
@Tag("full")
final class LockPortLimitsTest {
    private static final MemoryBudget MEMORY = new MemoryBudget(32 << 20, 32 << 20);
    private static final ByteString CONTENT = ByteString.copyFrom(new byte[256 << 10]);

    /** The port has 16 connections, and 12 for one address. */
    private final PortQuota quota = new ConnectionBudget(32, MEMORY, Set.of(Port.LOCKS), false).quota(Port.LOCKS);

    private final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    private SingleServer server;
    private ManagedChannel modest;
    private ManagedChannel greedy;
    private LocksGrpc.LocksBlockingStub stub;
    private Session session;
    private long node;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException, InterruptedException {
        server = new SingleServer(folder, 0, null, quota, MEMORY);
        // This client waits until the server is the master.
        server.connect().close();
        modest = channel();
        greedy = channel();
        stub = LocksGrpc.newBlockingStub(modest);
        session = open();
        node = stub.create(CreateRequest.newBuilder()
                        .setSession(session)
                        .setPath("/file")
                        .setContent(CONTENT)
                        .build())
                .getInstance();
    }

    private ManagedChannel channel() {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .disableRetry()
                .flowControlWindow(16 << 10)
                .build();
    }

    private Session open() {
        return stub.openSession(
                        OpenSessionRequest.newBuilder().setLeaseMillis(60_000).build())
                .getSession();
    }

    @AfterEach
    void stop() {
        modest.shutdownNow();
        greedy.shutdownNow();
        server.close();
    }

    private <A, B> ClientCall<A, B> begin(MethodDescriptor<A, B> method) {
        ClientCall<A, B> call = greedy.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(status);
                    }
                },
                new Metadata());
        return call;
    }

    /** Sends a call and never reads its reply. */
    private <A, B> void send(MethodDescriptor<A, B> method, A request) {
        ClientCall<A, B> call = begin(method);
        call.sendMessage(request);
        call.halfClose();
    }

    private ReadRequest read() {
        return ReadRequest.newBuilder().setSession(session).setPath("/file").build();
    }

    private void assertBusy() throws InterruptedException {
        assertThat(ends.take().getDescription()).contains("too many calls or replies");
        assertThat(quota.refusals(Limit.REQUESTS)).isPositive();
        assertThat(quota.refusals(Limit.BUFFERS)).isZero();
    }

    @Test
    void refusesConnectionsOfOneAddress() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            // The server greets each connection that it accepts.
            do {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
            } while (sockets.get(sockets.size() - 1).getInputStream().read() >= 0);
            assertThat(sockets).hasSizeLessThanOrEqualTo(12);
            assertThat(quota.refusals(Limit.ADDRESS)).isEqualTo(1);
            assertThat(stub.read(read()).getContent()).isEqualTo(CONTENT);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void refusesReadsOfClientThatDoesNotRead() throws InterruptedException {
        for (int i = 0; i < 50; i++) {
            send(LocksGrpc.getReadMethod(), read());
        }
        assertBusy();
        assertThat(open().getId()).isNotZero();
    }

    @Test
    void refusesFurtherWaitersAndStillEndsSessions() throws InterruptedException {
        AcquireRequest.Builder acquire = AcquireRequest.newBuilder().setNode(node);
        assertThat(stub.acquire(acquire.setSession(session).setHandle(1).build())
                        .getGeneration())
                .isPositive();
        Session waiter = open();
        for (int handle = 1; handle <= 600; handle++) {
            send(
                    LocksGrpc.getAcquireMethod(),
                    acquire.setSession(waiter).setHandle(handle).build());
        }
        assertBusy();
        assertThat(LocksGrpc.newBlockingStub(greedy)
                        .closeSession(CloseSessionRequest.newBuilder()
                                .setSession(waiter)
                                .build()))
                .isNotNull();
    }

    @Test
    void closesOnlyTheConnectionWithIncompleteCalls() throws InterruptedException {
        // A client would not send the request of a unary call before its end.
        var endless = LocksGrpc.getCreateMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        for (int i = 0; i < 20; i++) {
            begin(endless)
                    .sendMessage(CreateRequest.newBuilder().setContent(CONTENT).build());
        }
        assertThat(ends.take().isOk()).isFalse();
        assertThat(quota.refusals(Limit.BUFFERS)).isPositive();
        assertThat(open().getId()).isNotZero();
    }

    @Test
    void closesConnectionWithTooManyStreams() throws InterruptedException {
        for (int i = 0; i < 1_400; i++) {
            begin(LocksGrpc.getCallsMethod());
        }
        assertThat(ends.take().isOk()).isFalse();
        assertThat(quota.refusals(Limit.BUFFERS)).isPositive();
    }

    @Test
    void reportsLimitOfTheMaster() {
        ReadRequest.Builder observe = read().toBuilder().setObserve(true);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 100; i++) {
                        var unused = stub.read(
                                observe.setPath("/" + i + "x".repeat(1_000)).build());
                    }
                })
                .hasMessageContaining("RESOURCE_EXHAUSTED")
                .hasMessageContaining("-Xmx");
        assertThat(quota.refusals(Limit.REQUESTS)).isEqualTo(1);
    }

    @Test
    void givesMemoryBackAfterEachCall() {
        for (int i = 0; i < 12; i++) {
            assertThat(stub.read(read()).getContent()).isEqualTo(CONTENT);
            CreateRequest create = CreateRequest.newBuilder()
                    .setSession(session)
                    .setPath("/file" + i)
                    .setContent(CONTENT)
                    .build();
            assertThat(stub.create(create).getInstance()).isPositive();
        }
    }
}
