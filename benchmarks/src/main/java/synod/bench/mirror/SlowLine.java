package synod.bench.mirror;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A TCP proxy on this machine that can limit the bytes from its target. */
final class SlowLine implements AutoCloseable {
    /** The line passes one buffer per pause: about 40 kB per second of load, because a source has load for half of the time. */
    private static final int SLOW_BYTES = 4_096;

    private static final int PAUSE_MILLIS = 200;

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private volatile boolean isSlow;

    SlowLine(int targetPort) throws IOException {
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                client.setTcpNoDelay(true);
                target.setTcpNoDelay(true);
                start(() -> copy(client, target, false));
                start(() -> copy(target, client, true));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    void setSlow(boolean slow) {
        isSlow = slow;
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private static void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException e) {
                        // One side has closed its connection. The mirror connects again.
                    }
                },
                "slow-line");
        thread.setDaemon(true);
        thread.start();
    }

    private void copy(Socket from, Socket to, boolean isLimited) throws IOException, InterruptedException {
        byte[] buffer = new byte[64 << 10];
        try (from;
                to) {
            while (true) {
                boolean waits = isLimited && isSlow;
                int count = from.getInputStream().read(buffer, 0, waits ? SLOW_BYTES : buffer.length);
                if (count < 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
                if (waits) {
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
