package synod.bench.abuse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import synod.bench.load.BlockingClient;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Adds znodes or watches to a server until it refuses one, or fails. The watches stay until this object is closed. */
final class Filler implements AutoCloseable {
    private static final String PARENT = "/full";
    private static final int SILENCE_MILLIS = 40_000;
    private static final int MULTI_BYTES = 2_000;
    private static final int MAX_BATCH = 500;
    private static final int BATCH_BYTES = 200_000;

    /**
     * @param count the requests that have succeeded
     * @param isRefused true if the server has answered the next one with QuotaExceeded, false if it has stopped answering
     */
    record Outcome(int count, boolean isRefused) {}

    private final BlockingClient connection = BlockingClient.withExactErrors();

    /** Runs after each batch of replies. */
    private final Runnable observer;

    Filler(Runnable observer) {
        this.observer = observer;
    }

    void connect(InetSocketAddress server) throws IOException {
        connection.connect(BlockingClient.loopback(1), server, SILENCE_MILLIS);
        connection.openSession(SILENCE_MILLIS);
    }

    /** Creates children of one znode, with names of eight bytes. Small ones go in multis, which saves most of the time. */
    Outcome znodes(int valueBytes) throws IOException {
        require(connection.call(Requests.create(PARENT, 0, CreateMode.PERSISTENT)), ErrorCode.OK);
        int parts = Math.max(1, MULTI_BYTES / valueBytes);
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        Outcome multis = fill(parts * valueBytes, ErrorCode.OK, i -> {
            List<Request> creates = new ArrayList<>();
            for (int part = 0; part < parts; part++) {
                Bytes path = Paths.of(PARENT + "/" + name(i * parts + part));
                creates.add(new Request.Create(path, value, Acl.OPEN, CreateMode.PERSISTENT, false));
            }
            return new ClientRequest.Write(parts == 1 ? creates.get(0) : new Request.Multi(creates));
        });
        return new Outcome(multis.count * parts, multis.isRefused);
    }

    /** Watches missing znodes. */
    Outcome watches(int pathBytes) {
        String prefix = "/" + "w".repeat(pathBytes - 1 - name(0).length());
        return fill(pathBytes, ErrorCode.NO_NODE, i -> new ClientRequest.Exists(Paths.of(prefix + name(i)), true));
    }

    private static String name(int number) {
        return Integer.toHexString(0x1000_0000 + number);
    }

    private Outcome fill(int bytes, ErrorCode success, IntFunction<ClientRequest> requests) {
        int batch = Math.max(1, Math.min(MAX_BATCH, BATCH_BYTES / bytes));
        int count = 0;
        try {
            while (true) {
                for (int i = 0; i < batch; i++) {
                    connection.add(requests.apply(count + i));
                }
                connection.flush();
                for (int i = 0; i < batch; i++) {
                    int error = connection.receiveNext();
                    if (error == ErrorCode.QUOTA_EXCEEDED.code()) {
                        return new Outcome(count, true);
                    }
                    require(error, success);
                    count++;
                }
                observer.run();
            }
        } catch (IOException e) {
            // This is how a server without a limit ends.
            return new Outcome(count, false);
        }
    }

    private static void require(int error, ErrorCode expected) {
        if (error != expected.code()) {
            throw new IllegalStateException("cannot fill the server: error " + error);
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
