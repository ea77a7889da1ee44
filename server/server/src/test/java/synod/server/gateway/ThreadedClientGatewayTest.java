package synod.server.gateway;

import org.junit.jupiter.api.Tag;
import synod.server.net.IoThreads;

/** Runs the tests of the gateway with I/O threads that take part in every read and write. */
@Tag("full")
final class ThreadedClientGatewayTest extends ClientGatewayTest {
    @Override
    void prepare(ClientGateway unstarted) {
        unstarted.use(new IoThreads(2, 1));
    }
}
