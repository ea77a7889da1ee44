package synod.service.zookeeper;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Identity;

/**
 * The result of one step of a SASL login.
 *
 * @param outcome the state of the login
 * @param token for the client; null for none
 * @param proved the identities that the client has proved; empty unless the login is complete
 */
public record SaslStep(Outcome outcome, @Nullable Bytes token, List<Identity> proved) {
    /** The state of a login. */
    public enum Outcome {
        /** The client must send another token. */
        GOES_ON,
        /** The client has logged in. */
        DONE,
        /** The credentials are wrong, or the client uses another mechanism. */
        FAILED
    }

    /** The login has failed. */
    public static final SaslStep FAILED = new SaslStep(Outcome.FAILED, null, List.of());

    public SaslStep {
        proved = List.copyOf(proved);
    }

    /** Returns a step after which the client must send another token. */
    public static SaslStep goesOn(@Nullable Bytes token) {
        return new SaslStep(Outcome.GOES_ON, token, List.of());
    }

    /** Returns the last step of a successful login. */
    public static SaslStep done(@Nullable Bytes token, List<Identity> proved) {
        return new SaslStep(Outcome.DONE, token, proved);
    }
}
