package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.server.net.Sockets;
import synod.testkit.Ports;

/** Item 106: dead addresses of a name do not prevent the connection. */
@Timeout(120)
final class AllAddressesTest {
    private static final InetSocketAddress REFUSING = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private static Optional<Throwable> connect(InetSocketAddress... addresses) {
        try (Sockets sockets = Sockets.open(Sockets.Kind.AUTO)) {
            Bootstrap bootstrap = new Bootstrap()
                    .group(sockets.loop())
                    .channel(sockets.stream())
                    // Only the last address may have this timeout, which means none.
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
                    .handler(new ChannelInitializer<SocketChannel>() {
                        @Override
                        protected void initChannel(SocketChannel channel) {
                            channel.config().setTcpNoDelay(true);
                        }
                    });
            CompletableFuture<Optional<Throwable>> result = new CompletableFuture<>();
            AllAddresses.connect(
                    bootstrap, List.of(addresses), failure -> result.complete(Optional.ofNullable(failure)));
            return result.join();
        }
    }

    @Test
    void silentAndRefusingAddressesAreSkipped() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket silent = Ports.listen();
                ServerSocket live = Ports.listen()) {
            fillQueue(silent, waiting);
            assertThat(connect((InetSocketAddress) silent.getLocalSocketAddress(), REFUSING, (InetSocketAddress)
                            live.getLocalSocketAddress()))
                    .isEmpty();
            live.accept().close();
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    /** The system drops further attempts if the queue of a listener is full. */
    private static void fillQueue(ServerSocket listener, List<Socket> waiting) throws IOException {
        while (true) {
            Socket socket = new Socket();
            waiting.add(socket);
            try {
                socket.connect(listener.getLocalSocketAddress(), 200);
            } catch (SocketTimeoutException e) {
                return;
            }
        }
    }

    @Test
    void callerLearnsTheFailure() {
        assertThat(connect(REFUSING, REFUSING)).containsInstanceOf(IOException.class);
        assertThat(connect()).containsInstanceOf(UnknownHostException.class);
    }
}
