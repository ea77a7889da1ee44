package synod.server.config;

/** Thrown if the operator must change the configuration before the server can start. */
public final class ConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message the problem, its place and the next step, as one sentence */
    public ConfigurationException(String message) {
        super(message);
    }
}
