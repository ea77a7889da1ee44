package synod.server.loop;

import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.catchup.JournalRead;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.replica.loop.Turns;
import synod.replica.migration.ProtocolEnd;
import synod.replica.paxos.Ports;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.zab.ZabPorts;
import synod.server.disk.JournalThread;
import synod.server.disk.SnapshotThread;
import synod.server.loop.notes.CatchUpCounts;
import synod.server.loop.notes.ProposalTimes;
import synod.server.peers.ElectionLinks;
import synod.server.peers.PeerLinks;
import synod.server.peers.QuorumLinks;
import synod.server.process.EventRing;
import synod.service.mirror.tasks.MirrorPort;
import synod.snapshot.SnapshotInfo;

/**
 * Carries out the orders of a node to its disks, its clients and the other servers, and records them for the file of the last
 * events. An order to a part that is not connected has no effect. For the event loop only.
 */
final class NodeOrders implements Ports, ZabPorts {
    private static final int KEPT_EVENTS = 1024;

    private final EventRing ring = new EventRing(KEPT_EVENTS);
    private final NodeEvents events;
    private final Turns<?> turns;
    private final CatchUpCounts catchUps;
    private final Supplier<@Nullable MirrorPort> mirrors;
    private final Consumer<Note> listener;
    private @Nullable ServiceClients clients;
    private @Nullable JournalThread journal;
    private @Nullable SnapshotThread snapshots;
    private @Nullable PeerLinks peers;
    private @Nullable QuorumLinks quorum;
    private @Nullable ElectionLinks elections;

    /**
     * @param mirrors the source of the port that each new node gets for its mirrors
     * @param listener a further receiver of all notes
     */
    NodeOrders(NodeEvents events, Turns<?> turns, Supplier<@Nullable MirrorPort> mirrors, Consumer<Note> listener) {
        this.mirrors = mirrors;
        this.listener = listener;
        this.turns = turns;
        this.events = events;
        this.catchUps = events.stats().catchUps();
    }

    void connect(ServiceClients toClients) {
        clients = toClients;
    }

    void connect(PeerLinks toPeers) {
        peers = toPeers;
    }

    void connect(QuorumLinks toQuorum) {
        quorum = toQuorum;
    }

    void connect(ElectionLinks toElections) {
        elections = toElections;
    }

    /** Takes the disks of a new node. */
    void begin(JournalThread newJournal, SnapshotThread newSnapshots) {
        journal = newJournal;
        snapshots = newSnapshots;
    }

    /** Takes the disks from the node, for good. */
    void retire() {
        journal = null;
        snapshots = null;
    }

    @Nullable
    JournalThread journal() {
        return journal;
    }

    /** Records an input or an order, for the file of the last events. */
    void record(String kind, @Nullable Object what, long first, long second) {
        ring.record(turns.now(), kind, what, first, second);
    }

    /** Returns the content of the file of the last events. */
    byte[] lastEvents() {
        return ring.dump(System.nanoTime());
    }

    void flushClients() {
        if (clients != null) {
            clients.flush();
        }
    }

    void closeClients() {
        if (clients != null) {
            clients.closeAll();
        }
    }

    @Override
    public ClientPort clientsOf(int service) {
        return clients == null ? this : clients.port(service, this::note);
    }

    @Override
    public @Nullable MirrorPort mirrors() {
        return mirrors.get();
    }

    @Override
    public ProposalTimes proposalMeter() {
        return events.stats().proposals();
    }

    @Override
    public void markWrongState(long slot) {
        if (snapshots != null) {
            snapshots.markWrongState(slot);
        }
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        record("reopen", null, discardSnapshots ? 1 : 0, 0);
        turns.reopen(discardSnapshots);
    }

    @Override
    public void leave(ProtocolEnd end) {
        record("leave", end.change().to(), end.change().zxid(), 0);
        turns.leave(end);
    }

    @Override
    public void sendToElection(NodeId to, ElectionMessage message) {
        record("send", message.getClass(), to.value(), 0);
        if (elections != null) {
            elections.send(to, message);
        }
    }

    @Override
    public void persist(JournalRecord record) {
        record("persist", null, record.kind(), record.slot());
        JournalThread writer = journal;
        if (writer != null) {
            writer.persist(record);
        }
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        record("reply", null, connection, length);
        turns.onReply();
        if (clients != null) {
            clients.reply(connection, buffer, offset, length);
        }
    }

    @Override
    public void close(long connection, CloseReason reason) {
        record("close", reason, connection, 0);
        if (clients != null) {
            clients.close(connection, reason);
        }
    }

    @Override
    public void logIn(long connection, Bytes token) {
        if (clients != null) {
            clients.logIn(connection, token);
        }
    }

    @Override
    public void setReading(long connection, boolean on) {
        if (clients != null) {
            clients.setReading(connection, on);
        }
    }

    @Override
    public void resumeSending(long connection) {
        if (clients != null) {
            clients.resumeSending(connection);
        }
    }

    @Override
    public ReplyBacklog backlog() {
        return clients == null ? ReplyBacklog.NONE : clients.backlog();
    }

    @Override
    public void note(Note note) {
        if (turns.isRetired()) {
            return;
        }
        record("note", note.getClass(), 0, 0);
        JournalThread writer = journal;
        long now = turns.now();
        events.onNote(note, now, turns.wallMillis(), writer == null ? 0 : writer.runningFsyncNanos(now));
        listener.accept(note);
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        turns.onSnapshotBegun();
        beginFile(info);
    }

    @Override
    public void beginReceivedSnapshot(SnapshotInfo info) {
        beginFile(info);
    }

    private void beginFile(SnapshotInfo info) {
        record("begin snapshot", null, info.slot(), info.journalPosition());
        if (snapshots != null) {
            snapshots.begin(info);
        }
    }

    @Override
    public void writeSnapshot(Bytes block) {
        if (snapshots != null) {
            snapshots.write(block);
        }
    }

    @Override
    public void commitSnapshot() {
        if (snapshots != null) {
            snapshots.commit();
        }
    }

    @Override
    public void abortSnapshot() {
        turns.onSnapshotEnded();
        if (snapshots != null) {
            snapshots.abort();
        }
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        if (snapshots != null) {
            snapshots.readChunk(forPeer, slot, offset, max);
        }
    }

    @Override
    public void readJournal(NodeId reader, JournalRead read) {
        if (snapshots != null) {
            snapshots.readJournal(reader, read);
        }
    }

    @Override
    public void releaseFiles(NodeId reader) {
        if (snapshots != null) {
            snapshots.releaseFiles(reader);
        }
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        if (snapshots != null) {
            snapshots.storeChunk(slot, offset, total, bytes);
        }
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        record("send", kind(message), to.value(), 0);
        if (peers != null) {
            catchUps.onSent(to, message);
            events.stats().proposals().onMessageTo(message);
            peers.table().send(to, message);
        }
    }

    @Override
    public void flushPeers() {
        if (peers != null) {
            peers.flush();
        }
    }

    @Override
    public void flushReplies() {
        turns.flushReplies();
    }

    /** Sends the replies that are ready, before the end of the turn. */
    void flushRepliesNow() {
        if (clients != null) {
            clients.flushReplies();
        }
    }

    @Override
    public void relink(NodeId peer) {
        record("relink", peer, 0, 0);
        if (peers != null) {
            peers.table().renew(peer);
        }
    }

    @Override
    public void expect(SortedMap<NodeId, HostPort> joining) {
        if (peers != null) {
            peers.table().expect(joining);
        }
    }

    @Override
    public boolean isPlaced(NodeId peer) {
        return peers != null && peers.table().isPlaced(peer);
    }

    /** Returns only the class of a message, because the ring would keep its data in memory. */
    static Class<?> kind(PeerMessage message) {
        return message instanceof PeerMessage.Paxos paxos ? paxos.message().getClass() : message.getClass();
    }

    @Override
    public void connect(NodeId leader, long connection) {
        record("connect", leader, connection, 0);
        if (quorum != null) {
            quorum.connect(leader, connection);
        }
    }

    @Override
    public void write(long connection, Bytes bytes) {
        record("write", null, bytes.length(), 0);
        if (quorum != null) {
            quorum.write(connection, bytes);
        }
    }

    @Override
    public void confirmSent(long connection) {
        if (quorum != null) {
            quorum.confirmSent(connection);
        }
    }

    @Override
    public void setReceiving(long connection, boolean on) {
        record(on ? "resume" : "pause", null, connection, 0);
        if (quorum != null) {
            quorum.setReceiving(connection, on);
        }
    }

    @Override
    public void disconnect(long connection) {
        record("disconnect", null, connection, 0);
        if (quorum != null) {
            quorum.disconnect(connection);
        }
    }
}
