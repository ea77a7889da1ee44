package synod.lockgateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.server.net.PortQuota;
import synod.server.net.PortQuota.Limit;
import synod.server.net.ProxyHeader;
import synod.server.process.RateLimitedLog;

/**
 * The connections of the lock port, and the limits for their number and their memory. As a handler of the listener, it sees each
 * connection before gRPC does.
 *
 * <p>Calls and long replies that do not fit are refused, and clients repeat them. Incomplete requests and unread replies cannot be
 * refused. If they fill their memory, the connection that has most of them is closed.
 */
// Ignore these futures: a connection that fails to close is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class GrpcConnections extends ChannelInboundHandlerAdapter {
    /** A connection has room for a KeepAlive or a few short calls, and for their streams. */
    private static final int OWN_BYTES = 4 << 10;

    /** The longest call must fit into the half that one connection gets. */
    private static final long MIN_BYTES = 5L * GrpcGateway.MAX_MESSAGE_BYTES;

    /** A connection that keeps its buffers for this long must give way to others. */
    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final PortQuota quota;
    private final boolean hasTls;
    private final Executor loop;
    private final int maxOfAddress;
    private final SharedBytes calls;
    private final SharedBytes buffers;
    private final long maxTransitBytes;

    /** The long replies on their way from the event loop of the server to the thread of gRPC. They are in the heap. */
    private final AtomicLong transitBytes = new AtomicLong();

    private final AtomicBoolean isCheckPlanned = new AtomicBoolean();

    // Only the thread of gRPC uses these tables. A client can use one port for connections to two addresses of this
    // machine.
    private final Map<Ends, GrpcConnection> byEnds = new HashMap<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private final RateLimitedLog proxyLines = ProxyHeader.newLineLimit();

    private record Ends(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    /** @param loop the thread of gRPC */
    GrpcConnections(PortQuota quota, boolean hasTls, MemoryBudget memory, Executor loop) {
        this.quota = quota;
        this.hasTls = hasTls;
        this.loop = loop;
        this.maxOfAddress = Math.max(2, quota.maxConnections(hasTls) * 3 / 4);
        // The master has the last quarter of this share.
        long quarter = memory.bytes(MemoryShare.LOCK_CALLS) / 4;
        this.calls = new SharedBytes(Math.max(MIN_BYTES, 2 * quarter), OWN_BYTES);
        this.maxTransitBytes = quarter;
        // The HTTP ports have the other two thirds.
        this.buffers = new SharedBytes(Math.max(MIN_BYTES, memory.bytes(MemoryShare.PORT_BUFFERS) / 3), OWN_BYTES);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel channel = (Channel) message;
        if (channel.remoteAddress() instanceof InetSocketAddress remote
                && admits(channel, remote.getAddress().getHostAddress())) {
            context.fireChannelRead(channel);
        } else {
            // The channel has no event loop yet.
            channel.unsafe().closeForcibly();
        }
    }

    private boolean admits(Channel channel, String address) {
        if (counts.getOrDefault(address, 0) >= maxOfAddress) {
            quota.report(
                    Limit.ADDRESS,
                    "refused a connection from " + address + ": this address has " + maxOfAddress
                            + ", three quarters of the port. The limit follows ulimit -n and -Xmx");
            return false;
        }
        if (!quota.admits(address, hasTls)) {
            return false;
        }
        GrpcConnection connection = new GrpcConnection(channel, address, calls, buffers);
        Ends ends = new Ends(channel.localAddress(), channel.remoteAddress());
        counts.merge(address, 1, Integer::sum);
        byEnds.put(ends, connection);
        channel.pipeline().addLast(new ProxyHeader(proxyLines), connection);
        channel.closeFuture().addListener(closed -> {
            byEnds.remove(ends, connection);
            counts.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            connection.calls.close();
            connection.buffers.close();
            quota.onClosed(hasTls);
        });
        return true;
    }

    /** Returns a connection; null if it has ended. For the thread of gRPC only. */
    @Nullable
    GrpcConnection find(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        return byEnds.get(new Ends(local, remote));
    }

    /**
     * Counts a call. Returns false if the caller must refuse it.
     *
     * @param isUrgent true if the call keeps a session or frees something, so that other calls may depend on it
     */
    boolean admitsCall(GrpcConnection connection, long bytes, boolean isUrgent) {
        boolean fits = connection.calls.take(bytes, isUrgent);
        if (!fits) {
            quota.report(
                    Limit.REQUESTS,
                    "refused a call from " + connection.address + ": waiting calls use " + calls.used() + " of "
                            + calls.maxBytes() + " bytes, and one connection gets half of them. Raise -Xmx");
        }
        return fits;
    }

    /** Counts a long reply until {@link #onReplyPassed}. Returns false if the caller must refuse its call. */
    boolean admitsReply(GrpcConnection connection, int bytes) {
        long transit = transitBytes.get();
        if ((transit == 0 || transit + bytes <= maxTransitBytes) && connection.buffers.take(bytes, false)) {
            transitBytes.addAndGet(bytes);
            return true;
        }
        quota.report(
                Limit.REQUESTS,
                "refused a read from " + connection.address + ": too many replies wait for their clients ("
                        + buffers.used() + " of " + buffers.maxBytes() + " bytes). Raise -Xmx");
        planCheck();
        return false;
    }

    /** The lock service has refused a call because one of its own limits is reached. */
    void onRefused(GrpcConnection connection, String reason) {
        quota.report(Limit.REQUESTS, "refused a call from " + connection.address + ": " + reason);
    }

    /** A long reply is now in its stream, which counts it. */
    void onReplyPassed(GrpcConnection connection, int bytes) {
        transitBytes.addAndGet(-bytes);
        connection.buffers.add(-bytes);
    }

    /** Counts a change in the buffers of a stream. */
    void addBuffers(GrpcConnection connection, long bytes) {
        connection.buffers.add(bytes);
        if (bytes > 0 && buffers.used() > buffers.maxBytes()) {
            planCheck();
        }
    }

    /** The check is a task of its own, because gRPC does not expect the end of a connection in the middle of its work. */
    private void planCheck() {
        if (isCheckPlanned.compareAndSet(false, true)) {
            loop.execute(() -> {
                isCheckPlanned.set(false);
                closeLargestIfFull();
            });
        }
    }

    private void closeLargestIfFull() {
        SharedBytes.Account largest = buffers.largest();
        long used = buffers.used();
        if (largest == null
                || used <= (largest.sharingNanos() < PATIENCE_NANOS ? buffers.maxBytes() : buffers.maxBytes() / 2)) {
            return;
        }
        GrpcConnection connection = largest.connection;
        quota.report(
                Limit.BUFFERS,
                "closed a connection from " + connection.address
                        + ": it has most of the open streams, incomplete requests and unread replies, which use "
                        + used + " of " + buffers.maxBytes() + " bytes. Raise -Xmx if the client is only slow");
        // From the first handler, because gRPC would wait for the streams.
        connection.channel.pipeline().context(connection).close();
        // gRPC ends the streams in a later task. Only then is it known whether this was enough.
        planCheck();
    }
}
