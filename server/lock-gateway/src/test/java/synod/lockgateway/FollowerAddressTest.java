package synod.lockgateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.kernel.HostPort;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.OpenSessionRequest;

/** A client needs the address of only one server. */
@Timeout(120)
@Tag("full")
final class FollowerAddressTest {
    @Test
    void clientFindsMasterThatFollowerNames(@TempDir Path folder) throws Exception {
        try (SingleServer master = new SingleServer(folder, 0, null)) {
            InetAddress host = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            Server follower = NettyServerBuilder.forAddress(new InetSocketAddress(host, 0))
                    .addService(new LocksGrpc.LocksImplBase() {
                        @Override
                        public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionReply> reply) {
                            reply.onError(Refusals.notMaster(new HostPort("127.0.0.1", master.port())));
                        }
                    })
                    .build()
                    .start();
            try (LockClient client = LockClient.connect(LockClientSettings.of("127.0.0.1:" + follower.getPort()));
                    HeldLock lock = client.acquire("job");
                    LockClient other = master.connect()) {
                assertThat(lock.isHeld()).isTrue();
                assertThat(other.tryAcquire("job", Duration.ZERO)).isEmpty();
            } finally {
                follower.shutdownNow();
            }
        }
    }
}
