package synod.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds free ports on the loopback address. They are below the range that the system uses for outgoing connections, so
 * that a restarted server finds its port free.
 */
public final class Ports {
    private static final int COUNT = 4_000;
    private static final int FIRST = 12_000 + COUNT * (TestProcess.NUMBER % 5);

    /** Starts at a position that depends on the process id, so that parallel test runs use different ports. */
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 97 % COUNT));

    private Ports() {}

    public static int free() {
        for (int tries = 0; tries < COUNT; tries++) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return probe.getLocalPort();
            } catch (IOException e) {
                // Another process uses this port. Try the next one.
            }
        }
        throw new IllegalStateException("no free port from " + FIRST + " to " + (FIRST + COUNT - 1));
    }
}
