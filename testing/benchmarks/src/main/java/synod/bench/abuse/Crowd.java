package synod.bench.abuse;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import synod.bench.load.BlockingClient;

/** The greedy clients of one kind during one phase. {@link #stop} ends all their threads and connections. */
final class Crowd {
    private static final int SESSION_MILLIS = 30_000;
    private static final long RETRY_MILLIS = 200;

    /** The work of one client. It begins again if it returns, or if it loses its connection. */
    interface Work {
        /** @param random the same sequence for the same seed */
        void run(Client client, Random random) throws IOException, InterruptedException;
    }

    /** The ports of the servers. */
    record Ports(List<InetSocketAddress> client, List<InetSocketAddress> http, List<InetSocketAddress> lock) {}

    /** One thread with its connections. */
    final class Client {
        private final List<BlockingClient> connections = new ArrayList<>();

        /** Opens a connection that sends nothing yet. */
        BlockingClient connect(InetSocketAddress port) throws IOException {
            BlockingClient connection = BlockingClient.withExactErrors();
            synchronized (this) {
                if (isOver()) {
                    throw new IOException("the phase is over");
                }
                connections.add(connection);
            }
            connection.connect(from, port, SESSION_MILLIS);
            return connection;
        }

        /** Opens a session at the server that this crowd prefers. */
        BlockingClient session() throws IOException {
            return session(SESSION_MILLIS);
        }

        BlockingClient session(int timeoutMillis) throws IOException {
            BlockingClient connection = connect(server);
            connection.openSession(timeoutMillis);
            return connection;
        }

        private synchronized void disconnect() {
            for (BlockingClient connection : connections) {
                try {
                    connection.close();
                } catch (IOException e) {
                    failures.increment();
                }
            }
            connections.clear();
        }
    }

    private final InetAddress from;
    private final Ports ports;
    private final InetSocketAddress server;
    private final Random seeds;
    private final CountDownLatch end = new CountDownLatch(1);
    private final List<Client> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final LongAdder done = new LongAdder();
    private final LongAdder failures = new LongAdder();

    Crowd(InetAddress from, Ports ports, long seed) {
        this.from = from;
        this.ports = ports;
        this.seeds = new Random(seed);
        // One server gets the whole crowd, which is harder for it than a third.
        this.server = ports.client().get(seeds.nextInt(ports.client().size()));
    }

    Ports ports() {
        return ports;
    }

    /** Starts clients that do the same work. */
    void start(int count, Work work) {
        for (int i = 0; i < count; i++) {
            Client client = new Client();
            Random random = new Random(seeds.nextLong());
            Thread thread = new Thread(() -> repeat(client, random, work), "greedy-" + from.getHostAddress());
            thread.setDaemon(true);
            clients.add(client);
            threads.add(thread);
            thread.start();
        }
    }

    private void repeat(Client client, Random random, Work work) {
        try {
            do {
                try {
                    work.run(client, random);
                } catch (IOException e) {
                    failures.add(isOver() ? 0 : 1);
                } finally {
                    client.disconnect();
                }
            } while (pause(RETRY_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean isOver() {
        return end.getCount() == 0;
    }

    /** Waits for some time. Returns false at once when the phase is over. */
    boolean pause(long millis) throws InterruptedException {
        return !end.await(millis, TimeUnit.MILLISECONDS);
    }

    /** Counts requests that were answered, or connections that were opened. */
    void count(int operations) {
        done.add(operations);
    }

    /** Ends the phase. Returns a summary, which shows that the clients have reached the servers. */
    String stop() throws InterruptedException {
        end.countDown();
        clients.forEach(Client::disconnect);
        for (Thread thread : threads) {
            thread.join();
        }
        return done.sum() + " done, " + failures.sum() + " cut off";
    }
}
