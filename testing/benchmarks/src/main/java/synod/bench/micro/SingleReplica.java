package synod.bench.micro;

import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.replica.NodeStorage;
import synod.replica.ReplicaSettings;
import synod.replica.catchup.JournalRead;
import synod.replica.log.CloseReason;
import synod.replica.paxos.PaxosReplica;
import synod.replica.paxos.Ports;
import synod.replica.paxos.ReplicaStart;
import synod.replica.snapshot.SnapshotTransfers;
import synod.replica.wire.peer.PeerMessage;
import synod.snapshot.SnapshotInfo;
import synod.tree.Identity;

/** Single replica with a disk in memory, without sockets and threads. Its clock advances by a millisecond per turn. */
final class SingleReplica implements Ports {
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final int TICK_MILLIS = 2_000;
    private static final long TURN_NANOS = 1_000_000L;
    private static final int MAX_TURNS = 10_000;

    private final SplittableRandom coins = new SplittableRandom(1);
    private final ArrayDeque<Runnable> inputs = new ArrayDeque<>();
    private final NodeStorage storage;
    private final PaxosReplica replica;
    private long now = TURN_NANOS;
    private long repliedBytes;
    private boolean isClosed;

    /** @param isFlowOn true for flow control */
    SingleReplica(boolean isFlowOn) {
        NodeId self = NodeId.of(1);
        ReplicaSettings settings = ReplicaSettings.defaults(self, Membership.ofVoters(self.value()), TICK_MILLIS);
        ReplicaStart loader = new ReplicaStart(settings.withFlow(settings.flow().with(isFlowOn)));
        storage = NodeStorage.open(
                new MemoryDisk(),
                new MemoryDisk(),
                new JournalSettings(SEGMENT_BYTES, 1 << 20, SEGMENT_BYTES / 2, 1),
                loader);
        replica = loader.start(storage.opened(), this, now, 1, coins.nextLong());
        for (int i = 0; !replica.status().serving(); i++) {
            require(i < MAX_TURNS, "the replica does not start to serve clients");
            turn();
        }
    }

    /** Connects a client with the identities of its certificate. */
    void connect(long connection, List<Identity> proved) {
        replica.onClientConnected(connection, Bytes.EMPTY, proved);
    }

    /** Ends the connection of a client. */
    void disconnect(long connection) {
        replica.onClientGone(connection);
    }

    /** Sends a request, without its length field. */
    void frame(long connection, Bytes frame) {
        replica.onClientFrame(connection, frame);
    }

    /** Processes and answers all requests, with one fsync. */
    void turn() {
        now += TURN_NANOS;
        replica.advance(now, now / TURN_NANOS);
        for (int i = inputs.size(); i > 0; i--) {
            inputs.removeFirst().run();
        }
        if (replica.deadline() <= now) {
            replica.onTick(coins.nextLong());
        }
        replica.endOfBatch(now);
        storage.journal().fsync();
        replica.onDurable(storage.journal().syncedPosition());
        replica.endOfBatch(now);
        replica.endOfTurn(now);
    }

    /** Returns the number of bytes in all replies. */
    long repliedBytes() {
        require(!isClosed, "a client's connection was closed");
        return repliedBytes;
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    @Override
    public void persist(JournalRecord record) {
        storage.journal().append(record);
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        throw new IllegalStateException("there are no peers");
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        repliedBytes += length;
    }

    @Override
    public void close(long connection, CloseReason reason) {
        isClosed = true;
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw new IllegalStateException("no client logs in");
    }

    @Override
    public void setReading(long connection, boolean on) {
        // A benchmark sends a limited number of requests.
    }

    @Override
    public void note(Note note) {
        // No operator reads the notes.
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        storage.snapshots().begin(info);
    }

    @Override
    public void writeSnapshot(Bytes block) {
        storage.snapshots().write(block);
        inputs.add(replica::onSnapshotBlockWritten);
    }

    @Override
    public void commitSnapshot() {
        long slot = storage.snapshots().commit();
        storage.journal().fsync();
        storage.journal().trimBelow(storage.snapshots().trimmableBelow());
        inputs.add(() -> replica.onSnapshotSaved(slot));
    }

    @Override
    public void abortSnapshot() {
        storage.snapshots().abort();
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        SnapshotTransfers.Chunk chunk = storage.snapshots().read(slot, offset, max);
        inputs.add(() -> replica.onSnapshotChunkRead(forPeer, chunk.slot(), offset, chunk.total(), chunk.bytes()));
    }

    @Override
    public void readJournal(NodeId reader, JournalRead read) {
        List<Entry> entries = storage.snapshots().peerFiles().read(reader, read);
        inputs.add(() -> replica.onJournalRead(reader, read.firstSlot(), entries));
    }

    @Override
    public void releaseFiles(NodeId reader) {
        storage.snapshots().peerFiles().release(reader);
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        throw new IllegalStateException("there are no peers");
    }

    @Override
    public void relink(NodeId peer) {
        throw new IllegalStateException("there are no peers");
    }

    @Override
    public void markWrongState(long slot) {
        throw new IllegalStateException("a single replica compares no states");
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        throw new IllegalStateException("the replica restarted");
    }
}
