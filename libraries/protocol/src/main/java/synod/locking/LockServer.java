package synod.locking;

/**
 * A lock port.
 *
 * @param name {@code host:port}, with the host name that its certificate must have
 * @param address one numeric address of that host
 */
public record LockServer(String name, String address, int port) {
    boolean isAt(LockServer other) {
        return address.equals(other.address) && port == other.port;
    }
}
