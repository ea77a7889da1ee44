package synod.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * Relay between a server that connects and a server that accepts. Each direction can block all bytes, as a network does
 * that loses every packet. The relay can also delay bytes and reset connections at random.
 */
public final class Link implements AutoCloseable {
    private static final int CHUNK = 16 * 1024;
    private static final int QUEUED_CHUNKS = 1024;
    private static final int CONNECT_MILLIS = 1_000;

    private final ServerSocket listener;
    private final int target;
    private final Direction outward = new Direction();
    private final Direction backward = new Direction();
    private final List<Socket> sockets = new ArrayList<>();
    private volatile long delayMillis;
    private volatile int resetsPerThousand;
    private volatile boolean isClosed;

    /** One direction of the link. It forwards or holds bytes. */
    static final class Direction {
        private boolean isHeld;

        synchronized void hold(boolean on) {
            isHeld = on;
            notifyAll();
        }

        synchronized void awaitOpen() throws InterruptedException {
            while (isHeld) {
                wait();
            }
        }
    }

    private static final class Chunk {
        final long dueNanos;
        final byte[] bytes;

        Chunk(long dueNanos, byte[] bytes) {
            this.dueNanos = dueNanos;
            this.bytes = bytes;
        }
    }

    /** @param target the port of the accepting server */
    public Link(int target) {
        this.target = target;
        try {
            this.listener = Ports.listen();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start("accept", this::accept);
    }

    /** Returns the port of the relay. The connecting server uses it in place of the real port. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Holds or releases the bytes of the connecting side, and the ends of its connections. */
    public void holdRequests(boolean on) {
        outward.hold(on);
    }

    /** Holds or releases the bytes of the accepting side, and the ends of its connections. */
    public void holdReplies(boolean on) {
        backward.hold(on);
    }

    /** Returns the direction from the connecting to the accepting server. */
    Direction outward() {
        return outward;
    }

    Direction backward() {
        return backward;
    }

    void delay(long millis) {
        delayMillis = millis;
    }

    /** Sets the number of chunks, out of 1,000, that reset their connection instead of arriving. */
    void resets(int perThousand) {
        resetsPerThousand = perThousand;
    }

    private void start(String what, Runnable work) {
        Thread thread = new Thread(work, "link-" + target + "-" + what);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        long number = 0;
        while (!isClosed) {
            try {
                Socket dialling = listener.accept();
                Socket accepting = new Socket();
                keep(dialling, accepting);
                try {
                    accepting.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target), CONNECT_MILLIS);
                } catch (IOException refused) {
                    // The accepting server is down. Close the connection, as the system would do without a relay.
                    end(dialling, accepting);
                    continue;
                }
                dialling.setTcpNoDelay(true);
                accepting.setTcpNoDelay(true);
                relay(dialling, accepting, outward, 2 * number);
                relay(accepting, dialling, backward, 2 * number + 1);
                number++;
            } catch (IOException e) {
                if (!isClosed) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private synchronized void keep(Socket one, Socket other) {
        sockets.removeIf(Socket::isClosed);
        sockets.add(one);
        sockets.add(other);
    }

    private void relay(Socket from, Socket to, Direction direction, long seed) {
        BlockingQueue<Chunk> queue = new ArrayBlockingQueue<>(QUEUED_CHUNKS);
        start("read", () -> read(from, queue));
        start("write", () -> write(from, to, queue, direction, new SplittableRandom(seed)));
    }

    private void read(Socket from, BlockingQueue<Chunk> queue) {
        byte[] buffer = new byte[CHUNK];
        try {
            for (int count = receive(from, buffer); count >= 0; count = receive(from, buffer)) {
                queue.put(new Chunk(System.nanoTime() + delayMillis * 1_000_000L, Arrays.copyOf(buffer, count)));
            }
            queue.put(new Chunk(System.nanoTime(), new byte[0]));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static int receive(Socket from, byte[] buffer) {
        try {
            return from.getInputStream().read(buffer);
        } catch (IOException e) {
            // A reset travels like any other end, so it cannot pass a direction that is held.
            return -1;
        }
    }

    private void write(
            Socket from, Socket to, BlockingQueue<Chunk> queue, Direction direction, SplittableRandom random) {
        try {
            OutputStream out = to.getOutputStream();
            while (true) {
                Chunk chunk = queue.take();
                // This delay is the fault itself, not a wait for a condition.
                Waiting.until(chunk.dueNanos);
                direction.awaitOpen();
                boolean isReset = resetsPerThousand > 0 && random.nextInt(1_000) < resetsPerThousand;
                if (chunk.bytes.length == 0 || isReset) {
                    end(from, to);
                    return;
                }
                out.write(chunk.bytes);
                out.flush();
            }
        } catch (IOException e) {
            end(from, to);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void end(Socket one, Socket other) {
        try {
            one.close();
            other.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        outward.hold(false);
        backward.hold(false);
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        synchronized (this) {
            for (Socket socket : sockets) {
                end(socket, socket);
            }
        }
    }
}
