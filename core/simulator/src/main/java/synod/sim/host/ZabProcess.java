package synod.sim.host;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.NodeStorage;
import synod.replica.Status;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.zab.ZabPorts;
import synod.replica.zab.ZabReplica;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.service.zookeeper.ClientNote;
import synod.snapshot.SnapshotInfo;
import synod.zab.ZabRule;

/** Process whose node uses ZAB. */
final class ZabProcess extends SimProcess implements ZabPorts {
    /** A connection to another server. */
    private final class Stream implements SimSocket.Receiver {
        final long number;
        final SimSocket socket;

        /** The bytes that the node has not read, and then the end of the connection. */
        final ArrayDeque<Consumer<ZabReplica>> unread = new ArrayDeque<>();

        /** True if the other end is a learner. */
        final boolean isAccepted;

        long writtenBytes;
        long sentBytes;
        boolean isReading = true;

        Stream(long number, SimSocket socket, boolean isAccepted) {
            this.isAccepted = isAccepted;
            this.number = number;
            this.socket = socket;
        }

        @Override
        public void onBytes(Bytes bytes) {
            unread.addLast(zab -> zab.onBytes(number, bytes));
            planRead();
        }

        @Override
        public void onClosed(String reason) {
            unread.addLast(zab -> {
                streams.remove(number);
                zab.onDisconnected(number);
            });
            planRead();
        }

        void planRead() {
            input(node -> {
                while ((isReading || socket.isClosed()) && streams.get(number) == this && !unread.isEmpty()) {
                    unread.removeFirst().accept(zab());
                }
            });
        }
    }

    private final ZabReplicaSettings settings;
    private final SplittableRandom random;
    private final Map<Long, Stream> streams = new TreeMap<>();

    ZabProcess(SimServer server, ServerSetup setup, @Nullable ProtocolSwitch since, ZabReplicaSettings settings) {
        super(server, setup, since);
        this.settings = settings;
        this.random = new SplittableRandom(server.machine.coin());
    }

    @Override
    NodeStorage load(boolean hasNewFiles) {
        ZabStart loader = new ZabStart(settings, since);
        loader.support(server.levels());
        NodeStorage storage = open(loader);
        install(loader.start(storage.opened(), this, drawStart()));
        input(node -> node.onTick(random.nextLong()));
        return storage;
    }

    private ZabReplica zab() {
        return (ZabReplica) running();
    }

    @Override
    void check() {
        zab().checkMemory(server.longestRecordBytes);
    }

    @Override
    public void note(Note note) {
        super.note(note);
        // Each server ends its own local sessions.
        if (note instanceof ClientNote.SessionSilent silent
                && zab().sessions().contains(silent.session())
                && zab().status().role() != Status.Role.LEADER) {
            throw ZabRule.ONE_EXPIRY_AUTHORITY.broken(server + " ends a session: " + note);
        }
    }

    @Override
    public void beginReceivedSnapshot(SnapshotInfo info) {
        server.effect();
        server.owner.count("snapshot");
        files().snapshots.begin(info);
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        throw new IllegalStateException("ZAB sends its state from memory");
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        throw new IllegalStateException("ZAB stores a received state as a snapshot of its own");
    }

    // ---- connections between servers

    private void add(long number, SimSocket socket, boolean isAccepted) {
        Stream stream = new Stream(number, socket, isAccepted);
        streams.put(number, stream);
        socket.listen(stream);
    }

    @Override
    void accept(SimSocket socket) {
        // The node draws the numbers of the connections that it opens from 64 bits too.
        long number = random.nextLong(1, Long.MAX_VALUE);
        input(node -> zab().onAccepted(number));
        add(number, socket, true);
    }

    @Override
    public void connect(NodeId leader, long connection) {
        server.effect();
        add(connection, server.peers.dial(server, leader), false);
    }

    @Override
    public void write(long connection, Bytes bytes) {
        server.effect();
        Stream stream = streams.get(connection);
        if (stream != null) {
            stream.writtenBytes += bytes.length();
            long waiting = stream.writtenBytes - stream.sentBytes;
            if (stream.isAccepted && waiting > settings.memory().socketBytes()) {
                throw new ViolationException(waiting + " bytes wait in a socket of " + server + " for a learner");
            }
            // TCP does not keep the borders of packets.
            int split = random.nextInt(bytes.length() + 1);
            if (split > 0) {
                stream.socket.write(bytes.slice(0, split));
            }
            if (split < bytes.length()) {
                stream.socket.write(bytes.slice(split, bytes.length() - split));
            }
        }
    }

    @Override
    public void confirmSent(long connection) {
        Stream stream = streams.get(connection);
        if (stream != null) {
            long written = stream.writtenBytes;
            after(stream.socket.drainNanos(), () -> {
                stream.sentBytes = Math.max(stream.sentBytes, written);
                input(node -> zab().onSent(connection));
            });
        }
    }

    @Override
    public void setReceiving(long connection, boolean on) {
        Stream stream = streams.get(connection);
        if (stream != null) {
            stream.isReading = on;
            if (on) {
                stream.planRead();
            } else {
                server.owner.count("paused connection");
            }
        }
    }

    @Override
    public void disconnect(long connection) {
        server.effect();
        Stream stream = streams.remove(connection);
        if (stream != null) {
            stream.socket.close("closed by " + server);
        }
    }
}
