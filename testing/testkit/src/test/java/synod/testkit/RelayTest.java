package synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A later exchange on another path shows that bytes have not arrived, so no test waits for a time. */
final class RelayTest {
    private static final int PATIENCE_MILLIS = 60_000;

    private final ServerSocket server;
    private final Relay relay;

    private record Ends(Socket caller, Socket callee) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            caller.close();
            callee.close();
        }
    }

    RelayTest() throws IOException {
        server = Ports.listen();
        server.setSoTimeout(PATIENCE_MILLIS);
        relay = new Relay(server.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        relay.close();
        server.close();
    }

    private Ends connect() throws IOException {
        Ends ends = new Ends(new Socket(InetAddress.getLoopbackAddress(), relay.port()), server.accept());
        ends.caller.setSoTimeout(PATIENCE_MILLIS);
        ends.callee.setSoTimeout(PATIENCE_MILLIS);
        return ends;
    }

    private static void pass(Socket from, Socket to) throws IOException {
        for (int i = 0; i < 100; i++) {
            from.getOutputStream().write(i);
            assertThat(to.getInputStream().read()).isEqualTo(i);
        }
    }

    @Test
    void carriesMoreThanItsWindowAndThenTheEnd() throws Exception {
        byte[] bytes = new byte[6 << 20];
        new Random(3).nextBytes(bytes);
        try (Ends ends = connect()) {
            FutureTask<byte[]> received = new FutureTask<>(ends.callee.getInputStream()::readAllBytes);
            new Thread(received).start();
            ends.caller.getOutputStream().write(bytes);
            ends.caller.shutdownOutput();
            assertThat(received.get()).isEqualTo(bytes);
            pass(ends.callee, ends.caller);
        }
    }

    @Test
    void heldBytesArriveAfterTheHold() throws IOException {
        try (Ends ends = connect()) {
            relay.requests().hold(true);
            ends.caller.getOutputStream().write(7);
            pass(ends.callee, ends.caller);
            assertThat(ends.callee.getInputStream().available()).isZero();
            relay.requests().hold(false);
            assertThat(ends.callee.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void silenceConcernsOnlyThePresentConnections() throws IOException {
        try (Ends old = connect()) {
            relay.silence();
            old.caller.getOutputStream().write(7);
            try (Ends fresh = connect()) {
                pass(fresh.caller, fresh.callee);
            }
            relay.reset();
            assertThat(old.callee.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aResetEndsBothSidesAndNewConnectionsWork() throws IOException {
        try (Ends old = connect()) {
            pass(old.caller, old.callee);
            relay.reset();
            assertThat(old.caller.getInputStream().read()).isEqualTo(-1);
            assertThat(old.callee.getInputStream().read()).isEqualTo(-1);
        }
        try (Ends fresh = connect()) {
            pass(fresh.caller, fresh.callee);
        }
    }

    @Test
    void aRandomResetDropsItsChunkAndEndsBothSides() throws IOException {
        try (Ends ends = connect()) {
            relay.requests().resets(1_000);
            ends.caller.getOutputStream().write(7);
            assertThat(ends.callee.getInputStream().read()).isEqualTo(-1);
            assertThat(ends.caller.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aServerHasRoutesToTheOthersThatRun() {
        try (PeerNetwork network = new PeerNetwork(0, 3)) {
            network.open(List.of(List.of(11, 12), List.of(21, 22), List.of(31, 32)));
            assertThat(network.routesOf(0, Set.of(1))).matches("31 \\d+\n32 \\d+\n");
            assertThat(network.isBypassed()).isTrue();
        }
    }
}
