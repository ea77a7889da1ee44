package synod.server.gateway;

/**
 * Ports on which a gateway listens.
 *
 * @param plain the port without TLS, or {@link #NONE}
 * @param secure the port with TLS only, or {@link #NONE}
 */
public record OpenPorts(int plain, int secure) {
    /** Value for a port that is not open. */
    public static final int NONE = -1;
}
