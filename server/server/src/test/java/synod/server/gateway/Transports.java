package synod.server.gateway;

import io.netty.channel.epoll.Epoll;
import java.util.stream.Stream;
import synod.server.net.Sockets;

/** The kinds of sockets that this machine has. */
final class Transports {
    private Transports() {}

    static Stream<Sockets.Kind> available() {
        return Stream.of(Sockets.Kind.values()).filter(kind -> kind != Sockets.Kind.EPOLL || Epoll.isAvailable());
    }
}
