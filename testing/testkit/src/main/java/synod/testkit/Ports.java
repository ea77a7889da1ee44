package synod.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives out the ports of tests, on the loopback address.
 *
 * <p>A port must stay free until its server starts, and while that server is down. So the ports are below the range that the system
 * uses for outgoing connections, and each is given out once. A process claims a block of them by listening on its last port, which
 * keeps the tests of other modules and builds away.
 */
public final class Ports {
    private static final int FIRST = 12_000;
    private static final int BLOCK = 100;
    private static final int BLOCKS = 190;
    private static final int ROW = 10;

    // Nothing reads this list. It keeps the garbage collector from closing the sockets.
    @SuppressWarnings("ModifiedButNotUsed")
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();

    private static final Queue<Integer> UNUSED = new ArrayDeque<>();

    private Ports() {}

    /** Returns a port on which nothing listens. */
    public static synchronized int free() {
        while (true) {
            if (UNUSED.isEmpty()) {
                int base = rows(0);
                IntStream.range(base, base + BLOCK - 1).forEach(UNUSED::add);
            }
            int port = UNUSED.remove();
            if (isFree(port)) {
                return port;
            }
        }
    }

    /**
     * Returns a multiple of 100, for programs that compute their ports. Ten free ports begin at each distance from it.
     *
     * @param distances multiples of 100, from 0 to 1,000
     */
    public static synchronized int rows(int... distances) {
        // The next process begins elsewhere, because a client that an earlier one has left behind may still call its
        // ports.
        long start = ProcessHandle.current().pid() * 37;
        for (int block = 0; block < BLOCKS; block++) {
            int base = FIRST + BLOCK * Math.floorMod(start + block, BLOCKS);
            if (IntStream.of(distances).allMatch(distance -> isUnclaimed(base + distance))
                    && IntStream.of(distances).allMatch(distance -> claim(base + distance))) {
                return base;
            }
        }
        throw new IllegalStateException("no free ports from " + FIRST + " to " + (FIRST + BLOCK * BLOCKS));
    }

    /** Listens on a free port. The port stays free after the caller has closed the socket. */
    public static ServerSocket listen() throws IOException {
        return listen(free());
    }

    /** Listens on a port that this class has given out. */
    public static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 64, InetAddress.getLoopbackAddress());
    }

    private static boolean isUnclaimed(int base) {
        return isFree(base + BLOCK - 1);
    }

    /** Probes the row only after the claim, because a probe could take a port at the moment when its owner needs it. */
    private static boolean claim(int base) {
        ServerSocket claim = listenIfFree(base + BLOCK - 1);
        if (claim == null) {
            return false;
        }
        CLAIMS.add(claim);
        return IntStream.range(base, base + ROW).allMatch(Ports::isFree);
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = listenIfFree(port)) {
            return probe != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable ServerSocket listenIfFree(int port) {
        try {
            return listen(port);
        } catch (BindException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
