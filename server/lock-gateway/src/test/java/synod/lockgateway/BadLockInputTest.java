package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import synod.client.Auth;
import synod.client.lock.LockClient;
import synod.client.lock.LockServiceException;
import synod.client.lock.LockServiceException.Reason;
import synod.client.lock.NodeHandle;
import synod.client.lock.OpenMode;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.GetSequencerRequest;
import synod.locks.v1.ListLocksRequest;
import synod.locks.v1.ListRequest;
import synod.locks.v1.ListUsageRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionRequest;
import synod.locks.v1.ReadReply;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.Session;
import synod.locks.v1.SetContentRequest;
import synod.locks.v1.Usage;
import synod.testkit.Await;

/** Each kind of bad input gets its own status from a real server, and changes nothing. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
final class BadLockInputTest {
    private static final Metadata.Key<String> STATUS =
            Metadata.Key.of("synod-status", Metadata.ASCII_STRING_MARSHALLER);
    private static final int MAX_CONTENT_BYTES = 256 * 1024;

    private SingleServer server;
    private LockClient client;
    private ManagedChannel channel;
    private LocksGrpc.LocksBlockingStub stub;
    private Session session;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException, InterruptedException {
        server = new SingleServer(folder, 0, null);
        // A slow first call can leave a second session of this client behind. With its own principal, it is not
        // counted.
        client = LockClient.connect(server.settings().withAuth(Auth.parse("digest:java:test")));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                .usePlaintext()
                .build();
        stub = LocksGrpc.newBlockingStub(channel);
    }

    @BeforeEach
    void openSession() {
        session = open();
    }

    @AfterEach
    void closeSession() {
        var unused = stub.closeSession(
                CloseSessionRequest.newBuilder().setSession(session).build());
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        client.close();
        server.close();
    }

    /** These sessions send no KeepAlives, so they have the longest lease. */
    private Session open() {
        return stub.openSession(
                        OpenSessionRequest.newBuilder().setLeaseMillis(60_000).build())
                .getSession();
    }

    private long create(String path, int bytes) {
        return stub.create(CreateRequest.newBuilder()
                        .setSession(session)
                        .setPath(path)
                        .setContent(ByteString.copyFrom(new byte[bytes]))
                        .build())
                .getInstance();
    }

    private void write(Session writer, long node, int bytes, ByteString sequencer) {
        var unused = stub.setContent(SetContentRequest.newBuilder()
                .setSession(writer)
                .setNode(node)
                .setContent(ByteString.copyFrom(new byte[bytes]))
                .setSequencer(sequencer)
                .build());
    }

    private void acquire(long node, long handle) {
        var unused = stub.acquire(AcquireRequest.newBuilder()
                .setSession(session)
                .setNode(node)
                .setHandle(handle)
                .build());
    }

    private void release(long node, long handle) {
        var unused = stub.release(ReleaseRequest.newBuilder()
                .setSession(session)
                .setNode(node)
                .setHandle(handle)
                .build());
    }

    private ByteString sequencer(long node, long handle) {
        return stub.getSequencer(GetSequencerRequest.newBuilder()
                        .setSession(session)
                        .setNode(node)
                        .setHandle(handle)
                        .build())
                .getSequencer();
    }

    /** Returns the nodes with their generations, the locks, and the number of sessions. */
    private List<Object> state() {
        return List.of(
                stub.list(ListRequest.newBuilder()
                        .setSession(session)
                        .setPath("/")
                        .build()),
                stub.listLocks(ListLocksRequest.newBuilder().setSession(session).build())
                        .getLocksList(),
                stub.listUsage(ListUsageRequest.newBuilder().setSession(session).build()).getPrincipalsList().stream()
                        .filter(usage -> usage.getPrincipal().startsWith("ip:"))
                        .mapToInt(Usage::getSessions)
                        .sum());
    }

    private void assertRefused(Status.Code code, String status, String text, ThrowingCallable call) {
        List<Object> before = state();
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, refusal -> {
            assertThat(refusal.getStatus().getCode()).isEqualTo(code);
            assertThat(refusal.getStatus().getDescription()).contains(text);
            assertThat(Objects.requireNonNull(refusal.getTrailers()).get(STATUS))
                    .isEqualTo(status);
        });
        assertThat(state()).isEqualTo(before);
    }

    private void assertRefused(Reason reason, ThrowingCallable call) {
        List<Object> before = state();
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LockServiceException.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(reason));
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void unknownCell() {
        assertRefused(Reason.UNKNOWN_CELL, () -> client.acquire("/ls/other/lock"));
        OpenSessionRequest request =
                OpenSessionRequest.newBuilder().setCell("other").build();
        assertRefused(Status.Code.NOT_FOUND, "UNKNOWN_CELL", "another cell: test", () -> stub.openSession(request));
    }

    @Test
    void clientOfOtherVersion() {
        OpenSessionRequest request =
                OpenSessionRequest.newBuilder().setVersion(2).build();
        assertRefused(Status.Code.UNIMPLEMENTED, "OTHER_VERSION", "version 1, not 2", () -> stub.openSession(request));
    }

    @Test
    void endedOrGuessedSession() {
        long node = create("/sessions", 0);
        Session ended = open();
        assertThat(ended.getKey()).isNotZero();
        var unused = stub.closeSession(
                CloseSessionRequest.newBuilder().setSession(ended).build());
        for (Session wrong : List.of(ended, session.toBuilder().setKey(1).build())) {
            assertRefused(
                    Status.Code.UNAUTHENTICATED,
                    "NO_SESSION",
                    "open a new one",
                    () -> write(wrong, node, 1, ByteString.EMPTY));
        }
    }

    @Test
    void expiredHandle() throws InterruptedException {
        long node = create("/handles", 0);
        acquire(node, 1);
        release(node, 1);
        assertRefused(Status.Code.FAILED_PRECONDITION, "NOT_HELD", "released", () -> acquire(node, 1));
        assertRefused(Status.Code.FAILED_PRECONDITION, "NOT_HELD", "released", () -> sequencer(node, 1));

        var unused = stub.delete(
                DeleteRequest.newBuilder().setSession(session).setNode(node).build());
        create("/handles", 0);
        assertRefused(Status.Code.NOT_FOUND, "NO_NODE", "deleted", () -> write(session, node, 1, ByteString.EMPTY));

        NodeHandle closed = client.open("handles", OpenMode.EXISTING);
        closed.close();
        assertRefused(Reason.BAD_HANDLE, () -> closed.write(new byte[1]));
    }

    @Test
    void forgedOrOldSequencer() {
        long node = create("/sequencers", 0);
        acquire(node, 2);
        ByteString signed = sequencer(node, 2);
        byte[] forged = signed.toByteArray();
        forged[forged.length - 5]++;
        for (ByteString wrong : List.of(ByteString.copyFrom(forged), signed.substring(0, 20))) {
            assertRefused(
                    Status.Code.INVALID_ARGUMENT, "BAD_SEQUENCER", "not valid", () -> write(session, node, 1, wrong));
        }
        write(session, node, 1, signed);

        release(node, 2);
        acquire(node, 3);
        assertRefused(Status.Code.FAILED_PRECONDITION, "NOT_HELD", "released", () -> write(session, node, 2, signed));
    }

    @Test
    void namesOutsideTheRules() {
        for (String name :
                List.of("", "a", "/a/", "/a//b", "/a/./b", "/a/../b", "/a\0", "/a\n", "/" + "a".repeat(1024))) {
            assertRefused(Status.Code.INVALID_ARGUMENT, "BAD_NAME", "1024 bytes", () -> create(name, 0));
            if (!name.equals("a")) {
                assertRefused(Reason.BAD_NAME, () -> client.acquire(name));
            }
        }
        assertThat(create("/" + "a".repeat(1023), 0)).isPositive();
    }

    @Test
    void filesAboveTheLimit() {
        long node = create("/largest", MAX_CONTENT_BYTES);
        int bytes = MAX_CONTENT_BYTES + 1;
        assertRefused(Status.Code.INVALID_ARGUMENT, "TOO_LONG", "262144", () -> create("/large", bytes));
        assertRefused(
                Status.Code.INVALID_ARGUMENT,
                "TOO_LONG",
                "262144",
                () -> write(session, node, bytes, ByteString.EMPTY));
        assertRefused(Reason.TOO_LONG, () -> client.write("large", new byte[10 * bytes]));

        List<Object> before = state();
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        Handler handler = new StreamHandler(logged, new SimpleFormatter());
        Logger.getLogger("").addHandler(handler);
        try {
            assertThatThrownBy(() -> create("/large", 10 * bytes)).hasMessageContaining("RESOURCE_EXHAUSTED");
        } finally {
            Logger.getLogger("").removeHandler(handler);
            handler.close();
        }
        assertThat(logged.toString(StandardCharsets.UTF_8)).doesNotContain("exceeds maximum size");
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void headerOfAProxyIsNamedInTheLog() throws IOException {
        var logger = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("synod");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try (Socket proxy = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            proxy.getOutputStream().write("PROXY UNKNOWN\r\n".getBytes(StandardCharsets.US_ASCII));
            Await.text(lines.list::toString, "send-proxy");
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
    }

    /** {@link RepeatedFailuresTest} checks the lengths of the delays. A stalled machine can hide one, so the test has several attempts. */
    @Test
    void laterCallsOvertakeTheDelayedReplyToARepeatedFailure() throws Exception {
        boolean isOvertaken = false;
        for (int attempt = 0; attempt < 5 && !isOvertaken; attempt++) {
            ReadRequest.Builder request =
                    ReadRequest.newBuilder().setSession(session).setPath("/missing" + attempt);
            List<Future<ReadReply>> replies = new ArrayList<>();
            for (int i = 0; i < RepeatedFailures.FREE_FAILURES + 11; i++) {
                replies.add(LocksGrpc.newFutureStub(channel).read(request.build()));
            }
            replies.get(0).get();
            for (int i = 0; i < 3; i++) {
                assertThat(stub.read(request.setPath("/other" + attempt).build())
                                .hasNode())
                        .isFalse();
            }
            isOvertaken = !replies.stream().allMatch(Future::isDone);
            for (Future<ReadReply> reply : replies) {
                assertThat(reply.get().hasNode()).isFalse();
            }
        }
        assertThat(isOvertaken).isTrue();
    }
}
