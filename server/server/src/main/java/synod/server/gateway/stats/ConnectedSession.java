package synod.server.gateway.stats;

import synod.kernel.Bytes;

/**
 * A session whose client is connected to this server.
 *
 * @param connection the number of its connection
 * @param connectedMillis the start of the connection, in milliseconds since 1970
 * @param answeredNanos the time of the last reply, also to a ping, in monotonic nanoseconds; 0 if it is unknown
 * @param outstanding the number of requests in process
 */
public record ConnectedSession(
        long id,
        long connection,
        Bytes address,
        int port,
        int timeoutMillis,
        long connectedMillis,
        long answeredNanos,
        int outstanding) {}
