package synod.bench.trial;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import synod.bench.load.LoadConnection;
import synod.kernel.Bytes;
import synod.tree.ErrorCode;

/** Clients of all servers that write continuously, with one thread. */
final class Writers implements AutoCloseable {
    /** One entry for each client of a server. */
    private static final List<WritingClient.Pace> PACES =
            List.of(WritingClient.Pace.AFTER_ANSWERS, WritingClient.Pace.AFTER_ANSWERS, WritingClient.Pace.PIPELINED);

    /** Stands for no server. */
    static final int NONE = -1;

    private static final long TURN_MILLIS = 1;
    private static final int FRAME_BYTES = 512;

    private final Selector selector;
    private final List<WritingClient> writers = new ArrayList<>();
    private final Successes successes = new Successes();

    private Writers(Selector selector) {
        this.selector = selector;
    }

    /**
     * Creates a znode for each client, and divides the clients evenly among the servers.
     *
     * @param servers addresses of running servers
     */
    static Writers open(List<InetSocketAddress> servers) throws IOException {
        Writers writers = new Writers(Selector.open());
        try (LoadConnection first = LoadConnection.open(0, 1, FRAME_BYTES, servers.get(0))) {
            for (int i = 0; i < PACES.size() * servers.size(); i++) {
                Bytes path = Bytes.wrap(("/writer" + i).getBytes(StandardCharsets.US_ASCII));
                first.create(path, LargeTree.data(0));
                int error = first.exchange();
                if (error != 0 && error != ErrorCode.NODE_EXISTS.code()) {
                    throw new IOException("a writer's znode was refused with error " + error);
                }
                writers.writers.add(new WritingClient(
                        writers.selector,
                        servers,
                        i % servers.size(),
                        path,
                        PACES.get(i / servers.size()),
                        writers.successes));
            }
            first.closeSession();
            first.exchange();
            return writers;
        } catch (IOException | RuntimeException e) {
            writers.close();
            throw e;
        }
    }

    /** Runs the clients until this moment. */
    void runUntil(long nanos) throws IOException {
        while (System.nanoTime() - nanos < 0) {
            for (WritingClient writer : writers) {
                writer.onTime(System.nanoTime());
            }
            selector.select(TURN_MILLIS);
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted while writing");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                ((WritingClient) key.attachment()).onReady(key);
            }
            selector.selectedKeys().clear();
        }
    }

    Successes successes() {
        return successes;
    }

    /**
     * Returns the longest time that one client waited for a successful write. A wait begins when the client sends a write or
     * loses its connection, and ends with its next success; one that still lasts counts up to now.
     *
     * @param from waits that ended before do not count, and of the others only the part after it
     * @param to waits that began later do not count
     * @param silent place of a server whose clients count only when it answers them, or {@link #NONE}
     */
    long longestWait(long from, long to, int silent) {
        long now = System.nanoTime();
        long longest = successes.longestWait(from, to);
        for (WritingClient writer : writers) {
            OptionalLong since = writer.waitingSince();
            if (since.isPresent() && !writer.isOpenTo(silent)) {
                longest = Math.max(longest, Successes.wait(since.getAsLong(), now, from, to));
            }
        }
        return longest;
    }

    /** Returns true if no client has waited for longer than that; clients of the silent server do not count. */
    boolean areServed(long withinNanos, int silent) {
        long now = System.nanoTime();
        return writers.stream()
                .filter(each -> !each.isOpenTo(silent))
                .allMatch(each -> now - each.waitingSince().orElse(now) <= withinNanos);
    }

    /** Returns the number of expired sessions. */
    int expired() {
        return writers.stream().mapToInt(WritingClient::expired).sum();
    }

    @Override
    public void close() throws IOException {
        for (WritingClient writer : writers) {
            writer.close();
        }
        selector.close();
    }
}
