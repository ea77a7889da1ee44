package synod.bench.mirror;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** A TCP proxy on this machine that can limit the bytes from its target. */
final class SlowLine implements AutoCloseable {
    private static final int PAUSE_MILLIS = 200;

    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private volatile int bytesPerPause;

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

    /** Limits the line to a rate; 0 ends the limit. */
    void limit(int bytesPerSecond) {
        bytesPerPause = bytesPerSecond * PAUSE_MILLIS / 1_000;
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
                int allowed = isLimited ? bytesPerPause : 0;
                boolean waits = allowed > 0;
                int count = from.getInputStream().read(buffer, 0, waits ? allowed : buffer.length);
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
