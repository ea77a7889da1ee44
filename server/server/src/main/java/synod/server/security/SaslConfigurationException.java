package synod.server.security;

import org.jspecify.annotations.Nullable;
import synod.server.process.OutageException;

/** Thrown if a SASL setting, or the file that it names, cannot be used. */
public final class SaslConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the key or file, the problem and the next step; never a password */
    public SaslConfigurationException(String message) {
        super(message);
    }

    /** @param outage null if the problem cannot pass by itself */
    SaslConfigurationException(String message, @Nullable OutageException outage) {
        super(message, outage);
    }
}
