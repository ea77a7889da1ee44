package synod.client.tls;

/** A key store, a trust store or another TLS setting cannot be used. The message is for the user. */
public final class TlsConfigurationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message setting, file, problem and solution; must not contain a password */
    public TlsConfigurationException(String message) {
        super(message);
    }
}
