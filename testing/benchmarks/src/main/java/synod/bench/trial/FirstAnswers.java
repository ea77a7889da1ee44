package synod.bench.trial;

import java.io.IOException;
import java.io.Serial;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import synod.bench.load.BlockingClient;
import synod.kernel.Bytes;
import synod.wire.zookeeper.ClientRequest;

/**
 * Times from the start of a server to its first answers.
 *
 * @param readMillis time until the first successful getData
 * @param writeMillis time until the first successful setData, which the client sends after the read
 */
record FirstAnswers(double readMillis, double writeMillis) {
    private static final long POLL_MILLIS = 2;

    /**
     * Repeats the requests until both succeed.
     *
     * @param path path of a znode that existed before the start
     * @param sinceNanos start of the process
     * @param limitNanos maximum time to wait
     */
    static FirstAnswers await(InetSocketAddress server, Bytes path, long sinceNanos, long limitNanos)
            throws IOException, InterruptedException {
        IOException last = new IOException("no attempt");
        while (System.nanoTime() - sinceNanos < limitNanos) {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted while waiting for first answers");
            }
            try (BlockingClient client = BlockingClient.open(server)) {
                expectFound(client.call(new ClientRequest.GetData(path, false)));
                long read = System.nanoTime();
                expectFound(client.setData(path, LargeTree.data(0)));
                long write = System.nanoTime();
                return new FirstAnswers(millis(read - sinceNanos), millis(write - sinceNanos));
            } catch (MissingZnodeException e) {
                throw e;
            } catch (IOException e) {
                // The server does not serve clients yet.
                last = e;
                Thread.sleep(POLL_MILLIS);
            }
        }
        throw new IOException(
                "no answer " + TimeUnit.NANOSECONDS.toSeconds(limitNanos) + " s after its start: " + last.getMessage(),
                last);
    }

    private static void expectFound(int error) throws MissingZnodeException {
        if (error != 0) {
            throw new MissingZnodeException(
                    "the started server answers error " + error + " for a znode that was created before");
        }
    }

    private static double millis(long nanos) {
        return nanos / 1e6;
    }

    /** Thrown if the server has lost the znode. */
    private static final class MissingZnodeException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        MissingZnodeException(String message) {
            super(message);
        }
    }
}
