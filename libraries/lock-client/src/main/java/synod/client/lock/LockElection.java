package synod.client.lock;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in the election of a leader. The leader holds an exclusive lock, and its address is the content of the lock's file.
 * Others find it with {@link #leader}, or observe the file with {@link LockClient#observe}.
 */
public final class LockElection implements AutoCloseable {
    /** Learns about the own leadership. The methods are called one after the other. */
    public interface Listener {
        /**
         * This client is the leader now.
         *
         * @param lock has the sequencer and the fence for the requests of the leader
         */
        void onElected(HeldLock lock);

        /** This client must stop to act as the leader. It may become the leader again. */
        void onLost();

        /** This client has left the election before it was elected. By default, all reasons except the end of the session are thrown. */
        default void onFailed(LockServiceException failure) {
            if (!(failure instanceof SessionExpiredException)) {
                throw failure;
            }
        }
    }

    private final LockClient client;
    private final String name;
    private final String address;
    private final Listener listener;
    private final Consumer<LockClient.State> observer = this::onState;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = new Thread(this::run, "synod-lock-election");
    private @Nullable HeldLock lock;
    private boolean isLeader;

    private LockElection(LockClient client, String name, String address, Listener listener) {
        this.client = client;
        this.name = name;
        this.address = address;
        this.listener = listener;
        thread.setDaemon(true);
    }

    /**
     * Takes part in an election until the result is closed, or until the session of the client expires.
     *
     * @param name the path of the lock, such as {@code leaders/billing}
     * @param address the text that others get, usually the host and the port of this process
     */
    public static LockElection join(LockClient client, String name, String address, Listener listener) {
        LockElection election = new LockElection(client, name, address, listener);
        client.listen(election.observer);
        election.thread.start();
        return election;
    }

    /** Returns the address of the leader that was elected last. It may have failed since. Empty if there was none. */
    public static Optional<String> leader(LockClient client, String name) throws InterruptedException {
        return client.read(name).map(FileState::text).filter(text -> !text.isEmpty());
    }

    private void run() {
        try (HeldLock held =
                client.acquire(name, LockOptions.EXCLUSIVE.withFence(), null).orElseThrow()) {
            publish(held);
            try {
                set(held);
                closed.await();
            } finally {
                // The application must stop before the next leader can begin.
                set(null);
            }
        } catch (InterruptedException e) {
            // The application does not take part any longer.
            Thread.currentThread().interrupt();
        } catch (LockServiceException e) {
            listener.onFailed(e);
        } finally {
            client.ignore(observer);
        }
    }

    private void publish(HeldLock held) throws InterruptedException {
        while (true) {
            try (NodeHandle file = client.open(name, OpenMode.EXISTING)) {
                // A late copy of this write must not replace the address of the next leader.
                file.setSequencer(held.sequencer());
                file.write(address.getBytes(StandardCharsets.UTF_8));
                return;
            } catch (LockServiceException e) {
                if (e.reason() != LockServiceException.Reason.UNKNOWN_OUTCOME) {
                    throw e;
                }
            }
        }
    }

    private synchronized void set(@Nullable HeldLock held) {
        lock = held;
        update();
    }

    private void onState(LockClient.State state) {
        update();
    }

    private synchronized void update() {
        HeldLock held = lock;
        boolean isNowLeader = held != null && held.isHeld();
        if (held != null && isNowLeader && !isLeader) {
            isLeader = true;
            listener.onElected(held);
        } else if (!isNowLeader && isLeader) {
            isLeader = false;
            listener.onLost();
        }
    }

    /** Leaves the election. If this client is the leader, the next candidate follows at once. */
    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        if (Thread.holdsLock(this)) {
            // The caller is the listener, and the thread cannot end before it returns.
            return;
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
