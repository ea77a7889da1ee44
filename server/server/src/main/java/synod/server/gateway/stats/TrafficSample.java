package synod.server.gateway.stats;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * One sampled request or watch event.
 *
 * @param address the IP address of the client
 * @param login the identity that the client has proved, without the hash of a password; null for none
 * @param path the path as the client sent it, or an ancestor of a long path; empty for none
 * @param bytes the length of the request and its reply, or of the event
 * @param weight the number of requests for which the sample stands; it was taken with the probability 1 / weight
 */
public record TrafficSample(
        Kind kind, Bytes address, @Nullable String login, long session, Bytes path, int bytes, int weight) {
    /** Kinds of samples. */
    public enum Kind {
        /** A request that is neither of the following. */
        READ,
        /** A request that changes znodes. */
        WRITE,
        /** A request that sets a watch. */
        WATCH,
        /** An event of a watch. */
        EVENT
    }
}
