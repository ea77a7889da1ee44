package synod.it.guarantees;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import org.apache.zookeeper.client.HostProvider;

/** Gives ZooKeeper's client all servers in turn, as its own list does, but begins with a chosen one. */
final class HomeFirst implements HostProvider {
    /** The client needs a connect string, although it takes all addresses from this class. */
    static final String CONNECT_STRING = "127.0.0.1";

    private final List<Integer> ports;
    private int next;
    private int tried;
    private int connected;

    HomeFirst(List<Integer> ports, int home) {
        this.ports = ports;
        next = home;
    }

    /** Returns the server of the latest connection. */
    synchronized int server() {
        return connected;
    }

    synchronized void continueWith(int server) {
        next = server;
    }

    @Override
    public int size() {
        return ports.size();
    }

    /** Needs no delay, because the client waits for up to a second before each further attempt. */
    @Override
    public synchronized InetSocketAddress next(long spinDelay) {
        tried = next;
        next = next % ports.size() + 1;
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(tried - 1));
    }

    @Override
    public synchronized void onConnected() {
        connected = tried;
    }

    /** Keeps the list, and lets the client close its connection. */
    @Override
    public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
        return true;
    }
}
