package synod.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP relay to a loopback port. Each direction has a {@link Lane}, which can delay, limit or hold its bytes. */
public final class Relay implements AutoCloseable {
    private static final int CHUNK_BYTES = 16 << 10;

    /** The maximum of bytes on their way in one direction, like the send buffer of Linux. */
    private static final int WINDOW_BYTES = 4 << 20;

    /** Keeps the kernel from hiding megabytes in front of a thin link. */
    private static final int RECEIVE_BUFFER_BYTES = 128 << 10;

    private static final int ATTEMPT_MILLIS = 20;

    /** No bytes mean the end of the stream. */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares chunks.
    private record Chunk(byte[] bytes, long arrivalNanos) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final int attempts;
    private final Lane forth;
    private final Lane back;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicInteger accepted = new AtomicInteger();

    /** Opens a relay with lanes of its own. While the target is down, it closes new connections at once. */
    public Relay(int targetPort) {
        this(Ports.free(), targetPort, 1, new Lane(new Random(0)), new Lane(new Random(1)));
    }

    /** @param attempts the number of attempts to reach the target for each connection */
    Relay(int port, int targetPort, int attempts, Lane forth, Lane back) {
        this.target = new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort);
        this.attempts = attempts;
        this.forth = forth;
        this.back = back;
        try {
            listener = new ServerSocket();
            listener.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException e) {
            throw new UncheckedIOException("a relay cannot listen", e);
        }
        Thread thread = new Thread(this::accept, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the direction to the target. */
    public Lane requests() {
        return forth;
    }

    /** Returns the direction from the target. */
    public Lane replies() {
        return back;
    }

    /** Returns the port that callers use in place of the target. */
    public int port() {
        return listener.getLocalPort();
    }

    int targetPort() {
        return target.getPort();
    }

    /** Returns the number of connections since the start. */
    int accepted() {
        return accepted.get();
    }

    /** Keeps the present connections open, and discards their bytes and their ends. New connections work. */
    void silence() {
        connections.forEach(each -> each.isSilent = true);
    }

    /** Closes the present connections. New connections work. */
    void reset() {
        connections.forEach(Connection::close);
    }

    @Override
    public void close() {
        discard(listener);
        reset();
    }

    private static void discard(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close a socket", e);
        }
    }

    private void accept() {
        try {
            while (true) {
                Connection connection = new Connection(listener.accept());
                connections.add(connection);
                accepted.incrementAndGet();
                connection.start(connection::open);
                if (listener.isClosed()) {
                    connection.close();
                }
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new IllegalStateException("a relay cannot accept connections", e);
            }
        }
    }

    private static void sleepUntil(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    }

    private final class Connection {
        private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
        private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
        private final AtomicInteger openDirections = new AtomicInteger(2);
        private final Socket caller;
        private volatile boolean isSilent;
        private boolean isClosed;

        Connection(Socket caller) {
            this.caller = caller;
            sockets.add(caller);
        }

        void open() throws IOException, InterruptedException {
            // The handshake of TCP takes a round trip before the first byte leaves.
            TimeUnit.NANOSECONDS.sleep(forth.roundTripNanos());
            forth.awaitOpen();
            Socket callee = dial();
            for (Socket socket : List.of(caller, callee)) {
                socket.setTcpNoDelay(true);
            }
            carry(caller, callee, forth);
            carry(callee, caller, back);
        }

        private Socket dial() throws IOException, InterruptedException {
            for (int attempt = 1; ; attempt++) {
                Socket socket = newSocket();
                try {
                    socket.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
                    socket.connect(target);
                    return socket;
                } catch (ConnectException e) {
                    if (attempt == attempts) {
                        throw e;
                    }
                    Thread.sleep(ATTEMPT_MILLIS);
                }
            }
        }

        private synchronized Socket newSocket() throws IOException {
            if (isClosed) {
                throw new IOException("the connection is closed");
            }
            Socket socket = new Socket();
            sockets.add(socket);
            return socket;
        }

        private void carry(Socket from, Socket to, Lane lane) {
            BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
            Semaphore window = new Semaphore(WINDOW_BYTES);
            start(() -> {
                byte[] buffer = new byte[CHUNK_BYTES];
                int count;
                do {
                    count = read(from, buffer);
                    window.acquire(count);
                    Lane.Passage passage = lane.send(System.nanoTime(), count);
                    chunks.add(new Chunk(Arrays.copyOf(buffer, count), passage.arrivalNanos()));
                    // Reading a little ahead keeps a late wake-up from costing bandwidth.
                    sleepUntil(passage.sentNanos() - TimeUnit.MILLISECONDS.toNanos(5));
                } while (count > 0);
            });
            start(() -> {
                Chunk chunk;
                do {
                    chunk = chunks.take();
                    sleepUntil(chunk.arrivalNanos);
                    lane.awaitOpen();
                    if (lane.drawsReset()) {
                        close();
                        return;
                    }
                    if (!isSilent) {
                        deliver(chunk, to);
                    }
                    window.release(chunk.bytes.length);
                } while (chunk.bytes.length > 0);
            });
        }

        /** Returns 0 at the end of the stream. */
        private int read(Socket from, byte[] buffer) {
            try {
                return Math.max(0, from.getInputStream().read(buffer));
            } catch (IOException e) {
                // A reset travels over the link like any other end.
                return 0;
            }
        }

        private void deliver(Chunk chunk, Socket to) {
            try {
                if (chunk.bytes.length > 0) {
                    to.getOutputStream().write(chunk.bytes);
                } else {
                    to.shutdownOutput();
                }
            } catch (IOException e) {
                // The receiver has closed its socket. The other direction reports that, after its delay.
            }
            if (chunk.bytes.length == 0 && openDirections.decrementAndGet() == 0) {
                close();
            }
        }

        synchronized void start(Work work) {
            if (isClosed) {
                return;
            }
            Thread thread = new Thread(
                    () -> {
                        try {
                            work.run();
                        } catch (IOException | InterruptedException e) {
                            // The target does not listen, or the relay has ended the connection.
                            close();
                        }
                    },
                    "relay");
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }

        synchronized void close() {
            isClosed = true;
            connections.remove(this);
            threads.forEach(Thread::interrupt);
            sockets.forEach(Relay::discard);
        }
    }
}
