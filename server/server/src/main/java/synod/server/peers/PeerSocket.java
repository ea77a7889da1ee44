package synod.server.peers;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.SocketChannel;
import synod.server.net.Sockets;

/** Socket options of a connection at the peer port. */
final class PeerSocket {
    private static final int DEAD_PEER_MILLIS = 5_000;

    private PeerSocket() {}

    static void configure(SocketChannel channel, Sockets sockets, PeerReads reads) {
        channel.config().setTcpNoDelay(true);
        channel.config().setKeepAlive(true);
        channel.config().setOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT);
        channel.config().setRecvByteBufAllocator(reads);
        if (sockets.isEpoll()) {
            // Without this option, a write to a machine that has lost power or network fails only after many minutes.
            channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, DEAD_PEER_MILLIS);
        }
    }
}
