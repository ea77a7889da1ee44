package synod.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.process.RateLimitedLog;

/** Event loop and the type of the sockets that run on it. */
public final class Sockets implements AutoCloseable {
    /** Interface to the operating system's sockets. */
    public enum Kind {
        /** Epoll if its native library loads, otherwise NIO. */
        AUTO,
        /** Linux epoll, through Netty's native library. */
        EPOLL,
        /** Java NIO. */
        NIO
    }

    private final SingleThreadIoEventLoop loop;
    private final boolean isEpoll;
    private final long openedAt = System.nanoTime();

    private Sockets(boolean isEpoll, IoHandlerFactory factory, String name) {
        this.isEpoll = isEpoll;
        // Netty caches buffers faster for threads of this class.
        ThreadFactory threads = work -> new FastThreadLocalThread(work, name);
        // No group: its end would start a global thread of Netty, which outlives the server.
        this.loop = new SingleThreadIoEventLoop(null, threads, factory);
    }

    /**
     * Creates the event loop. Its thread starts with the first task.
     *
     * @throws IllegalStateException if {@code kind} is EPOLL and epoll is not available
     */
    public static Sockets open(Kind kind) {
        return open(kind, "synod-loop");
    }

    /**
     * Creates an event loop whose thread has this name, for sockets that must not wait for the server's own loop.
     *
     * @throws IllegalStateException if {@code kind} is EPOLL and epoll is not available
     */
    public static Sockets open(Kind kind, String name) {
        if (kind == Kind.EPOLL && !Epoll.isAvailable()) {
            throw new IllegalStateException(
                    "synod.net.transport=epoll does not work here: " + Epoll.unavailabilityCause());
        }
        boolean isEpoll = kind != Kind.NIO && Epoll.isAvailable();
        return new Sockets(isEpoll, isEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory(), name);
    }

    /** Returns the event loop. That of the server owns the replica and every socket except those for HTTP. */
    public SingleThreadIoEventLoop loop() {
        return loop;
    }

    /**
     * Repeats a task on the event loop, the first time within one period. All periods count from the same moment, so tasks that are due
     * together wake the thread only once. Any thread may call it.
     */
    public ScheduledFuture<?> every(long period, TimeUnit unit, Runnable task) {
        long nanos = unit.toNanos(period);
        return loop.scheduleAtFixedRate(
                task, nanos - (System.nanoTime() - openedAt) % nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /** Returns true if the sockets use epoll, which supports more options. */
    public boolean isEpoll() {
        return isEpoll;
    }

    /** Returns the type of connections. */
    public Class<? extends SocketChannel> stream() {
        return isEpoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Returns the type of listeners. */
    public Class<? extends ServerChannel> listener() {
        return isEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /**
     * Listens on an address. The future fails if the address is in use.
     *
     * @param backlog the maximum number of connections that wait to be accepted, or -1 for the system's default
     * @param accepted initializes each accepted connection; all connections share this object
     */
    public ChannelFuture listen(HostPort address, int backlog, ChannelHandler accepted) {
        return listen(address, backlog, null, accepted);
    }

    /**
     * Listens on an address, with an additional handler on the listener. The handler sees each connection first and may
     * keep it.
     *
     * @param accepting the additional handler, or null
     */
    public ChannelFuture listen(
            HostPort address, int backlog, @Nullable ChannelHandler accepting, ChannelHandler accepted) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loop)
                .channel(listener())
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(afterProxyCheck(accepted));
        if (accepting != null) {
            bootstrap.handler(accepting);
            bootstrap.option(ChannelOption.RECVBUF_ALLOCATOR, new AcceptPace(System::nanoTime));
        }
        if (backlog > 0) {
            bootstrap.option(ChannelOption.SO_BACKLOG, backlog);
        }
        return bootstrap.bind(resolve(address));
    }

    private static ChannelHandler afterProxyCheck(ChannelHandler accepted) {
        RateLimitedLog lineLimit = ProxyHeader.newLineLimit();
        return new ChannelInitializer<SocketChannel>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                channel.pipeline().addLast(new ProxyHeader(lineLimit), accepted);
            }
        };
    }

    /** Looks up the name and returns the socket address. The address is unresolved if the name is unknown. */
    public static InetSocketAddress resolve(HostPort address) {
        return address.host().isEmpty()
                ? new InetSocketAddress(address.port())
                : new InetSocketAddress(address.host(), address.port());
    }

    /** Returns the reason why a listener could not be opened, for a log line. */
    public static String reason(ChannelFuture bound) {
        Throwable cause = bound.cause();
        if (cause instanceof UnresolvedAddressException) {
            return "this name does not exist";
        }
        return cause == null ? "no reason given" : String.valueOf(cause.getMessage());
    }

    /** Closes a listener or a connection and waits for the end. Not for the event loop. */
    public static void closeAndWait(Channel channel) {
        channel.close().syncUninterruptibly();
    }

    /** Ends the event loop after its waiting tasks, and waits for the end. Not for the event loop. */
    @Override
    public void close() {
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
