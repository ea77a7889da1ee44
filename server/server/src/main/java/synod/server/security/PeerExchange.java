package synod.server.security;

import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** One side of a SASL login between two servers. One thread at a time may use it, but not the event loop: it can block. */
public interface PeerExchange {
    /**
     * Evaluates a token of the other side, and returns the answer. The side that dials begins with an empty token.
     *
     * @throws SaslException if the login has failed
     */
    Bytes evaluate(Bytes token) throws SaslException;

    /** Returns true if the other side has proved its identity. */
    boolean isComplete();

    /** Returns the principal of the other side if it contains the host of no server line; otherwise null. */
    default @Nullable String stranger() {
        return null;
    }

    /** Reports that the other side has refused the login. */
    default void onRefused() {}
}
