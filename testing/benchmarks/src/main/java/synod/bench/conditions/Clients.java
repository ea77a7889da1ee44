package synod.bench.conditions;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** The sessions and threads of one row. Closing it ends each of their waits. */
final class Clients implements AutoCloseable {
    /** The work of one thread. */
    interface Activity {
        void run() throws InterruptedException;
    }

    private final List<InetSocketAddress> servers;
    private final List<ProbeSession> sessions = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private boolean isClosed;

    Clients(List<InetSocketAddress> servers) {
        this.servers = servers;
    }

    /** Returns a client that connects with its first request. */
    synchronized ProbeSession session(int server, int timeoutMillis) throws InterruptedException {
        requireOpen();
        ProbeSession session = new ProbeSession(servers, server, timeoutMillis);
        sessions.add(session);
        return session;
    }

    synchronized Thread start(Activity activity) throws InterruptedException {
        requireOpen();
        Thread thread = new Thread(
                () -> {
                    try {
                        activity.run();
                    } catch (InterruptedException e) {
                        // The row has ended.
                        Thread.currentThread().interrupt();
                    }
                },
                "client");
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
        return thread;
    }

    /** Runs the activities at the same time, and waits for all of them. */
    void runAll(List<Activity> activities) throws InterruptedException {
        List<Thread> started = new ArrayList<>();
        for (Activity activity : activities) {
            started.add(start(activity));
        }
        for (Thread thread : started) {
            thread.join();
        }
        requireOpen();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        threads.forEach(Thread::interrupt);
        sessions.forEach(ProbeSession::close);
    }

    private synchronized void requireOpen() throws InterruptedException {
        if (isClosed) {
            throw new InterruptedException("the row has ended");
        }
    }
}
