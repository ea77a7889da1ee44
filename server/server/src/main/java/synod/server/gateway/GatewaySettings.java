package synod.server.gateway;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.replica.port.ThrottleSettings;

/**
 * Settings of the port for clients.
 *
 * @param address the address for clients without TLS; null for none
 * @param backlog the maximum number of connections that wait to be accepted, or -1 for the system's default
 * @param maxConnectionsPerAddress the maximum number of connections from one remote address; 0 for no limit
 * @param maxConnections the maximum number of connections; 0 for no limit
 * @param maxFrameBytes the maximum length of a request without its length prefix; at least 128
 * @param maxOutstandingBytes the memory for requests, from their first byte to their reply; see {@code RequestMemory}
 * @param highWaterBytes the number of unsent bytes from which the requests of a connection wait
 * @param handshakeTimeoutMillis the maximum time that a connection stays open without a session
 * @param isKeepAlive true to enable TCP keep-alive
 * @param whitelist the four-letter commands that are answered; {@code *} for all
 * @param throttle the limits for clients that together send too many requests
 */
public record GatewaySettings(
        @Nullable HostPort address,
        int backlog,
        int maxConnectionsPerAddress,
        int maxConnections,
        int maxFrameBytes,
        long maxOutstandingBytes,
        int highWaterBytes,
        long handshakeTimeoutMillis,
        boolean isKeepAlive,
        List<String> whitelist,
        ThrottleSettings throttle) {
    /** ZooKeeper's default for {@code jute.maxbuffer}. */
    public static final int DEFAULT_FRAME_BYTES = 0xfffff;

    /** A multi read runs in one turn of the event loop, so a larger heap does not allow a longer one. */
    private static final int MAX_BATCH_BYTES = 16 << 20;

    /** @throws IllegalArgumentException if a value is outside its range */
    public GatewaySettings {
        check(backlog == -1 || backlog > 0, "clientPortListenBacklog must be -1 or positive", backlog);
        check(maxConnectionsPerAddress >= 0, "maxClientCnxns must be 0 or positive", maxConnectionsPerAddress);
        check(maxConnections >= 0, "maxCnxns must be 0 or positive", maxConnections);
        check(maxFrameBytes >= 128, "jute.maxbuffer must be at least 128", maxFrameBytes);
        check(maxOutstandingBytes >= 1, "the bytes in process must be positive", maxOutstandingBytes);
        check(highWaterBytes >= 1024, "the write buffer mark must be at least 1024", highWaterBytes);
        check(handshakeTimeoutMillis > 0, "nio.sessionlessCnxnTimeout must be positive", handshakeTimeoutMillis);
        whitelist = List.copyOf(whitelist);
    }

    /** Creates settings without a throttle. */
    public GatewaySettings(
            @Nullable HostPort address,
            int backlog,
            int maxConnectionsPerAddress,
            int maxConnections,
            int maxFrameBytes,
            long maxOutstandingBytes,
            int highWaterBytes,
            long handshakeTimeoutMillis,
            boolean isKeepAlive,
            List<String> whitelist) {
        this(
                address,
                backlog,
                maxConnectionsPerAddress,
                maxConnections,
                maxFrameBytes,
                maxOutstandingBytes,
                highWaterBytes,
                handshakeTimeoutMillis,
                isKeepAlive,
                whitelist,
                ThrottleSettings.none());
    }

    /** Returns ZooKeeper's defaults with an address, for the default heap. */
    public static GatewaySettings defaults(HostPort address) {
        return defaults(address, MemoryBudget.DEFAULT);
    }

    /** Returns ZooKeeper's defaults with an address. */
    public static GatewaySettings defaults(HostPort address, MemoryBudget memory) {
        return new GatewaySettings(
                address,
                -1,
                60,
                0,
                DEFAULT_FRAME_BYTES,
                outstandingBytes(memory),
                1 << 20,
                10_000,
                false,
                List.of("srvr", "sess"));
    }

    /** Returns {@code maxOutstandingBytes} for a budget. Very many connections can use twice as much, and the log has copies. */
    public static long outstandingBytes(MemoryBudget memory) {
        return memory.bytes(MemoryShare.REQUESTS) / 3;
    }

    /**
     * Returns the maximum length of a frame from a client of ClickHouse Keeper. That client packs all reads of a batch into one multi
     * read, which it sends to ZooKeeper one by one.
     */
    public int maxBatchBytes() {
        return (int) Math.max(maxFrameBytes, Math.min(MAX_BATCH_BYTES, 2 * maxOutstandingBytes));
    }

    /** Returns the length at which a list in the answer to a four-letter command is cut. The answer is copied several times. */
    public long maxAnswerBytes() {
        return maxOutstandingBytes / 2;
    }

    /** Returns the last line of a list that was cut. */
    public String cutAnswerLine() {
        return "The list ends here, at the limit of " + (maxAnswerBytes() >> 10) + " KiB, which follows from -Xmx";
    }

    /** Returns true if the four-letter command may be answered. {@code srvr} is always allowed. */
    public boolean allows(String word) {
        return "srvr".equals(word) || whitelist.contains("*") || whitelist.contains(word);
    }

    private static void check(boolean holds, String rule, long value) {
        if (!holds) {
            throw new IllegalArgumentException(rule + ", not " + value);
        }
    }
}
