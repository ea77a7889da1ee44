package synod.server.peers;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** The names that one machine resolves. */
final class FakeNameServer implements PeerNames.Resolver {
    /** The behaviour of each lookup. */
    enum State {
        WORKS,
        KNOWS_NO_NAME,
        FAILS,
        /** Until the thread is interrupted. */
        HANGS
    }

    final Map<String, String> records = new ConcurrentHashMap<>();
    volatile State state = State.WORKS;

    @Override
    public InetAddress[] addressesOf(String host) throws UnknownHostException {
        State now = state;
        String address = now == State.WORKS ? records.get(host) : null;
        if (address != null) {
            return InetAddress.getAllByName(address);
        }
        if (now == State.HANGS) {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        boolean isFailure = now == State.FAILS || now == State.HANGS;
        throw new UnknownHostException(
                host + (isFailure ? ": Temporary failure in name resolution" : ": Name or service not known"));
    }
}
