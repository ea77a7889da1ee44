package synod.kernel;

/**
 * Name or IP address, and a port. Each new connection looks up the name again, because its IP address can change.
 *
 * @param host a name, or an IP address without brackets; empty for all addresses of this machine
 * @param port 0 to 65535; 0 lets the operating system choose
 */
public record HostPort(String host, int port) {
    /** @throws IllegalArgumentException if the port is outside its range */
    public HostPort {
        if (port < 0 || port > 0xffff) {
            throw new IllegalArgumentException("a port must be 0 to 65535, not " + port);
        }
    }

    @Override
    public String toString() {
        String shown = host.isEmpty() ? "0.0.0.0" : host.indexOf(':') >= 0 ? "[" + host + "]" : host;
        return shown + ":" + port;
    }
}
