package synod.embedded;

import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;
import synod.kernel.Bytes;
import synod.lockgateway.GrpcGateway;
import synod.replica.log.CloseReason;
import synod.server.gateway.ServiceGateway;
import synod.server.loop.NodeView;

/** A lock port behind relays. It names neither the master nor the other servers, because clients would bypass their relays to reach them. */
final class RelayedGateway implements ServiceGateway {
    private final GrpcGateway gateway = new GrpcGateway();
    private final IntConsumer onOpened;

    /** @param onOpened receives the number of the port */
    RelayedGateway(IntConsumer onOpened) {
        this.onOpened = onOpened;
    }

    @Override
    public int service() {
        return gateway.service();
    }

    @Override
    public int open(ServiceGateway.Settings given, NodeView node) throws IOException {
        int port = gateway.open(
                new ServiceGateway.Settings(
                        given.address(),
                        given.tls(),
                        given.sasl(),
                        given.transport(),
                        given.rules(),
                        given.cell(),
                        () -> null,
                        List::of,
                        given.quota(),
                        given.memory()),
                node);
        onOpened.accept(port);
        return port;
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        gateway.reply(connection, buffer, offset, length);
    }

    @Override
    public void close(long connection, CloseReason reason) {
        gateway.close(connection, reason);
    }

    @Override
    public void close() {
        gateway.close();
    }

    @Override
    public void logIn(long connection, Bytes token) {
        gateway.logIn(connection, token);
    }

    @Override
    public void setReading(long connection, boolean on) {
        gateway.setReading(connection, on);
    }

    @Override
    public void closeAll() {
        gateway.closeAll();
    }

    @Override
    public void flush() {
        gateway.flush();
    }
}
