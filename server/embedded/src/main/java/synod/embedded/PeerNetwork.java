package synod.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.peer.PeerHello;

/** The network between the servers, and to the lock clients next to them. A partition holds the bytes of open connections until it ends, as TCP does, and refuses new ones. */
final class PeerNetwork {
    private static final int CHUNK_BYTES = 16 << 10;

    private final Set<Integer> running = new HashSet<>();
    private Set<Integer> separated = Set.of();

    /** Separates these servers from the others; none to end the partition. */
    synchronized void separate(Set<Integer> servers) {
        separated = Set.copyOf(servers);
        notifyAll();
    }

    synchronized void onStarted(int server) {
        running.add(server);
    }

    /** No further byte of this server arrives, although its threads have not ended yet. */
    synchronized void onCrashed(int server) {
        running.remove(server);
        notifyAll();
    }

    synchronized boolean areOnOneSide(int one, int other) {
        return separated.contains(one) == separated.contains(other);
    }

    /** Waits for the end of a partition between the places of two servers. Returns false if an end of the connection is down. */
    private synchronized boolean awaitPath(int one, int other, List<Integer> ends) throws InterruptedIOException {
        while (running.containsAll(ends)) {
            if (areOnOneSide(one, other)) {
                return true;
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted during a partition");
            }
        }
        return false;
    }

    /** Returns the traffic of a new connection to this server. */
    Relay.Traffic connectTo(int server) {
        return new Connection(server);
    }

    /** Returns the traffic of a new connection to a server, from a client that is on the side of its neighbour in each partition. */
    Relay.Traffic connectFrom(int neighbour, int server, Relay.Traffic traffic) {
        return new Relay.Traffic() {
            @Override
            public void toServer(InputStream in, OutputStream out) throws IOException {
                if (!areOnOneSide(neighbour, server)) {
                    throw new IOException("the client is on the other side of a partition");
                }
                traffic.toServer(in, acrossPartitions(neighbour, server, out));
            }

            @Override
            public void fromServer(InputStream in, OutputStream out) throws IOException {
                traffic.fromServer(in, acrossPartitions(neighbour, server, out));
            }
        };
    }

    private OutputStream acrossPartitions(int neighbour, int server, OutputStream out) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (!awaitPath(neighbour, server, List.of(server))) {
                    throw new IOException("the server is down");
                }
                out.write(bytes, offset, length);
            }
        };
    }

    private final class Connection implements Relay.Traffic {
        private final int server;

        /** The greeting names the caller. The server sends nothing before it. */
        private volatile int caller;

        Connection(int server) {
            this.server = server;
        }

        @Override
        public void toServer(InputStream in, OutputStream out) throws IOException {
            byte[] hello = in.readNBytes(PeerHello.LENGTH);
            try {
                caller = PeerHello.decode(new ByteReader(Bytes.wrap(hello)))
                        .from()
                        .value();
            } catch (MalformedBytesException e) {
                throw new IOException("the caller is no server", e);
            }
            if (areOnOneSide(caller, server)) {
                out.write(hello);
                copy(in, out);
            }
        }

        @Override
        public void fromServer(InputStream in, OutputStream out) throws IOException {
            copy(in, out);
        }

        private void copy(InputStream in, OutputStream out) throws IOException {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int count = in.read(chunk);
                    count >= 0 && awaitPath(caller, server, List.of(caller, server));
                    count = in.read(chunk)) {
                out.write(chunk, 0, count);
            }
        }
    }
}
