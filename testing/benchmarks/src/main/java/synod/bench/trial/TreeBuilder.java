package synod.bench.trial;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.bench.load.LoadConnection;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;

/** Creates a large tree over several connections, with one thread and many outstanding requests. */
final class TreeBuilder implements AutoCloseable {
    private static final int CONNECTIONS = 8;
    private static final int OUTSTANDING = 64;
    private static final int OUTSTANDING_MULTIS = 2;
    private static final int CREATES_PER_MULTI = 250;
    private static final int FRAME_BYTES = 512;
    private static final long STALL_MILLIS = 60_000;

    /** Part of the tree that one connection creates. The parents are divided evenly among the connections. */
    private static final class Part {
        final LoadConnection connection;
        int parent;
        int child = -1;

        Part(LoadConnection connection) {
            this.connection = connection;
            this.parent = connection.number;
        }
    }

    private final LargeTree tree;
    private final int perRequest;
    private final int outstanding;
    private final List<Part> parts = new ArrayList<>();
    private final Selector selector;
    private long unanswered;

    private TreeBuilder(LargeTree tree, int perRequest, int outstanding) throws IOException {
        this.tree = tree;
        this.perRequest = perRequest;
        this.outstanding = outstanding;
        this.selector = Selector.open();
    }

    /**
     * Creates the tree, with one request for each znode.
     *
     * @throws IOException if the server refuses a request, closes a connection, or does not answer for a minute
     */
    static void build(InetSocketAddress server, LargeTree tree) throws IOException {
        build(server, tree, 1, OUTSTANDING);
    }

    /** Creates the tree with large multis. This is faster than {@link #build}, but the server takes fewer snapshots. */
    static void buildWithMultis(InetSocketAddress server, LargeTree tree) throws IOException {
        build(server, tree, CREATES_PER_MULTI, OUTSTANDING_MULTIS);
    }

    private static void build(InetSocketAddress server, LargeTree tree, int perRequest, int outstanding)
            throws IOException {
        try (TreeBuilder builder = new TreeBuilder(tree, perRequest, outstanding)) {
            builder.connect(server);
            builder.run();
            builder.leave();
        }
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Part part : parts) {
            part.connection.close();
        }
    }

    private void connect(InetSocketAddress server) throws IOException {
        for (int i = 0; i < CONNECTIONS; i++) {
            parts.add(new Part(LoadConnection.open(i, outstanding, perRequest * FRAME_BYTES, server)));
        }
        LoadConnection first = parts.get(0).connection;
        first.create(LargeTree.ROOT, Bytes.EMPTY);
        int error = first.exchange();
        if (error != 0) {
            throw new IOException("the root of the tree was refused with error " + error);
        }
        for (Part part : parts) {
            part.connection.channel().configureBlocking(false);
            part.connection.channel().register(selector, SelectionKey.OP_READ, part);
        }
    }

    private void run() throws IOException {
        for (Part part : parts) {
            for (int i = 0; i < outstanding; i++) {
                issue(part);
            }
            flush(part);
        }
        while (unanswered > 0) {
            if (selector.select(STALL_MILLIS) == 0) {
                throw Thread.interrupted()
                        ? new InterruptedIOException("interrupted while building the tree")
                        : new IOException("no answer to " + unanswered + " creates within " + STALL_MILLIS + " ms");
            }
            for (SelectionKey key : selector.selectedKeys()) {
                Part part = (Part) key.attachment();
                if (key.isReadable()) {
                    part.connection.read((connection, latencyNanos) -> {
                        unanswered--;
                        issue(part);
                    });
                }
                flush(part);
            }
            selector.selectedKeys().clear();
        }
    }

    /** Sends the next request of this part, if any. */
    private void issue(Part part) {
        if (part.parent >= tree.parents()) {
            return;
        }
        LoadConnection connection = part.connection;
        List<Request.Create> creates = new ArrayList<>();
        while (creates.size() < perRequest && part.parent < tree.parents()) {
            creates.add(next(part));
        }
        if (perRequest == 1) {
            connection.create(
                    creates.get(0).path(), Objects.requireNonNull(creates.get(0).data()));
        } else {
            connection.createAll(creates);
        }
        connection.sent(System.nanoTime());
        unanswered++;
    }

    private Request.Create next(Part part) {
        int number = part.parent * LargeTree.CHILDREN + part.child;
        Bytes path = part.child < 0 ? LargeTree.parent(part.parent) : LargeTree.path(number);
        Bytes data = part.child < 0 ? Bytes.EMPTY : LargeTree.data(number);
        part.child++;
        if (part.child == LargeTree.CHILDREN || part.parent * LargeTree.CHILDREN + part.child >= tree.znodes()) {
            part.child = -1;
            part.parent += CONNECTIONS;
        }
        return new Request.Create(path, data, Acl.OPEN, CreateMode.PERSISTENT, false);
    }

    private void flush(Part part) throws IOException {
        SelectionKey key = part.connection.channel().keyFor(selector);
        int interest = part.connection.flush() ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
        if (key != null && key.interestOps() != interest) {
            key.interestOps(interest);
        }
    }

    private void leave() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.cancel();
        }
        selector.selectNow();
        for (Part part : parts) {
            part.connection.channel().configureBlocking(true);
            part.connection.closeSession();
            int error = part.connection.exchange();
            if (error != 0) {
                throw new IOException("closing a session was answered with error " + error);
            }
        }
    }
}
