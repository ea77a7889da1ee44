package synod.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.server.net.PortQuota;
import synod.server.net.PortQuota.Limit;
import synod.server.process.RateLimitedLog;
import synod.server.security.Tls;
import synod.service.mirror.tasks.MirrorMessage;

/**
 * The connections of one HTTP port, and the limits that they share. For the thread of the HTTP server only.
 *
 * <p>Commands and lasting connections together can take only a part of the port. All other connections wait for their clients, so a
 * new connection replaces the oldest of them. Therefore a health check gets its answer, also from the address that fills the port.
 */
// Ignore these futures: a connection that fails to close is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnections {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;
    private static final int MAX_COMMANDS = 48;

    /** The usual write buffer of a connection. Shorter answers need no budget, so health and errors always pass. */
    static final int SHORT_ANSWER_BYTES = 64 << 10;

    private final PortQuota quota;
    private final boolean hasTls;
    private final RateLimitedLog lines = new RateLimitedLog(LOG_INTERVAL_NANOS);

    /** The connections that a new one may replace, with their addresses. The oldest comes first. */
    private final Map<Channel, String> replaceable = new LinkedHashMap<>();

    private final Set<Channel> lasting = new LinkedHashSet<>();
    private final AddressBudget commandPlaces;
    private final AddressBudget lastingPlaces;
    private final AddressBudget bodies;
    private final AddressBudget answers;
    private final long maxStreamBytes;

    /** @param maxBodyBytes the maximum length of one body, and of the data of a znode */
    HttpConnections(PortQuota quota, boolean hasTls, MemoryBudget memory, int maxBodyBytes) {
        this.quota = quota;
        this.hasTls = hasTls;
        int all = quota.maxConnections(hasTls);
        int commands = Math.min(MAX_COMMANDS, all * 3 / 8);
        int streams = all - commands - Math.min(MAX_COMMANDS / 3, all / 4);
        this.commandPlaces = new AddressBudget(commands, commands * 2 / 3);
        this.lastingPlaces = new AddressBudget(streams, streams * 3 / 4);
        long bodyBytes = Math.max(memory.bytes(MemoryShare.HTTP) / 4, maxBodyBytes);
        this.bodies = new AddressBudget(2 * bodyBytes, bodyBytes);
        // Answers and streams have a third of the share each, and the lock port has the rest.
        long third = memory.bytes(MemoryShare.PORT_BUFFERS) / 3;
        // JSON needs up to two bytes for each byte of a znode.
        long longest = 2L * maxBodyBytes + SHORT_ANSWER_BYTES;
        this.answers = new AddressBudget(Math.max(third, longest), Math.max(third * 2 / 3, longest));
        // Otherwise a mirror could never get past the longest message.
        this.maxStreamBytes = Math.max(third, Math.max(longest, MirrorMessage.MAX_BYTES));
    }

    static String address(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : "";
    }

    /** Counts a new connection. Returns false if the caller must close it. */
    boolean admits(Channel channel) {
        if (!quota.hasRoom(hasTls) && !replaceable.isEmpty()) {
            closeOldestOfBusiestAddress();
        }
        String address = address(channel);
        if (!quota.admits(address, hasTls)) {
            return false;
        }
        replaceable.put(channel, address);
        channel.closeFuture().addListener(closed -> {
            if (replaceable.remove(channel) != null) {
                quota.onClosed(hasTls);
            }
        });
        return true;
    }

    private void closeOldestOfBusiestAddress() {
        Map<String, Integer> counts = new HashMap<>();
        replaceable.values().forEach(address -> counts.merge(address, 1, Integer::sum));
        // Among equal candidates, max returns the first.
        Map.Entry<Channel, String> oldest = Collections.max(
                replaceable.entrySet(), Comparator.comparing(entry -> counts.getOrDefault(entry.getValue(), 0)));
        Channel channel = oldest.getKey();
        quota.report(
                Limit.CONNECTIONS,
                "closed an idle connection from " + oldest.getValue() + " for a new one: the port has room for "
                        + quota.maxConnections(hasTls) + ", see ulimit -n and -Xmx");
        replaceable.remove(channel);
        quota.onClosed(hasTls);
        // From the first handler, so that TLS does not wait for a client that does not read its farewell.
        channel.pipeline().firstContext().close();
    }

    /** Keeps new connections from replacing this one. */
    private void protect(Channel channel) {
        if (replaceable.remove(channel) != null) {
            channel.closeFuture().addListener(closed -> quota.onClosed(hasTls));
        }
    }

    /** Counts a command. Returns false if there are too many. Otherwise the caller must call {@link #endCommand}. */
    boolean beginCommand(Channel channel, String address) {
        if (!commandPlaces.take(address, 1)) {
            quota.report(
                    Limit.REQUESTS,
                    "refused a request from " + address + ": too many are in process (" + commandPlaces
                            + "). The limit follows ulimit -n and -Xmx, up to " + MAX_COMMANDS);
            return false;
        }
        protect(channel);
        return true;
    }

    void endCommand(String address) {
        commandPlaces.giveBack(address, 1);
    }

    /** Counts the connection of a command as a lasting one. Returns false if there are too many. */
    boolean mayLast(Channel channel, String address) {
        if (!lastingPlaces.take(address, 1)) {
            quota.report(
                    Limit.ADDRESS,
                    "refused a stream to " + address + ": too many are open (" + lastingPlaces
                            + "). The limit follows ulimit -n and -Xmx");
            return false;
        }
        lasting.add(channel);
        channel.closeFuture().addListener(closed -> {
            lasting.remove(channel);
            lastingPlaces.giveBack(address, 1);
        });
        channel.pipeline().addFirst(new UnsentCheck());
        return true;
    }

    /** Returns the budget for the bodies of requests, in bytes. */
    AddressBudget bodies() {
        return bodies;
    }

    /** Returns the budget for the long answers that clients have not read yet, in bytes. */
    AddressBudget answers() {
        return answers;
    }

    void report(Limit limit, String text) {
        quota.report(limit, text);
    }

    /** Logs the error that ends a connection. Clients can cause any number of them. */
    void onFailure(String address, Throwable cause) {
        if (lines.allows(cause.getClass().getName(), System.nanoTime()) < 0) {
            return;
        }
        if (Tls.isTlsFailure(cause)) {
            log.info("TLS handshake at the {} port failed: {}", quota.portName(), Tls.reason(cause));
        } else if (cause instanceof IOException || cause instanceof DecoderException) {
            log.info("closed an HTTP connection from {}: {}", address, Tls.reason(cause));
        } else {
            log.warn("closed an HTTP connection after an unexpected error", cause);
        }
    }

    /** Closes the lasting connections with the most unsent bytes, until the others fit their limit. */
    private void limitUnsent() {
        while (lasting.stream().mapToLong(Channel::bytesBeforeWritable).sum() > maxStreamBytes) {
            Channel slowest = Collections.max(lasting, Comparator.comparingLong(Channel::bytesBeforeWritable));
            quota.report(
                    Limit.BUFFERS,
                    "closed a stream to " + address(slowest) + " that has not read " + slowest.bytesBeforeWritable()
                            + " bytes: all streams may have " + maxStreamBytes + ". Raise -Xmx if it is only slow");
            lasting.remove(slowest);
            slowest.pipeline().firstContext().close();
        }
    }

    private final class UnsentCheck extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {
            context.flush();
            if (!context.channel().isWritable()) {
                limitUnsent();
            }
        }
    }
}
