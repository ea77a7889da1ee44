package synod.server.security;

/** Rule for the certificate of the connecting side: the key {@code clientAuth}. */
public enum ClientCertificate {
    /** The connecting side must have a valid certificate. */
    NEED,
    /** A certificate is optional, but must be valid. */
    WANT,
    /** The server does not request a certificate. */
    NONE
}
