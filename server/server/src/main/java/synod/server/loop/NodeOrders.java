package synod.server.loop;

import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.JournalPort;
import synod.replica.log.ReplyBacklog;
import synod.replica.migration.SwitchPort;
import synod.replica.snapshot.SnapshotPort;
import synod.replica.wire.quorum.ElectionMessage;
import synod.snapshot.SnapshotInfo;

/** Carries out the orders of a node to its disks, its clients and the election port. For the event loop only. */
abstract class NodeOrders implements JournalPort, SnapshotPort, ClientPort, SwitchPort {
    private static final int KEPT_EVENTS = 1024;

    final EventRing ring = new EventRing(KEPT_EVENTS);
    final NodeEvents nodeEvents;

    @Nullable
    Clients clients;

    @Nullable
    JournalThread journal;

    @Nullable
    SnapshotThread snapshots;

    long now = System.nanoTime();
    long wallMillis;

    /** True after a switch of the protocol. The node then only answers its last clients. */
    boolean isRetired;

    private @Nullable ElectionLinks elections;

    NodeOrders(NodeEvents nodeEvents) {
        this.nodeEvents = nodeEvents;
    }

    /** Sets the connections to the election ports. */
    final void connect(ElectionLinks toElections) {
        elections = toElections;
    }

    @Override
    public void sendToElection(NodeId to, ElectionMessage message) {
        ring.record(now, "send", message.getClass(), to.value(), 0);
        if (elections != null) {
            elections.send(to, message);
        }
    }

    @Override
    public void persist(JournalRecord record) {
        ring.record(now, "persist", null, record.kind(), record.slot());
        JournalThread writer = journal;
        if (writer != null) {
            writer.persist(record);
        }
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        ring.record(now, "reply", null, connection, length);
        if (clients != null) {
            clients.reply(connection, buffer, offset, length);
        }
    }

    @Override
    public void close(long connection, CloseReason reason) {
        ring.record(now, "close", reason, connection, 0);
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
    public ReplyBacklog backlog() {
        return clients == null ? ReplyBacklog.NONE : clients.backlog();
    }

    @Override
    public void note(Note note) {
        if (isRetired) {
            return;
        }
        ring.record(now, "note", note.getClass(), 0, 0);
        JournalThread writer = journal;
        nodeEvents.onNote(note, now, wallMillis, writer == null ? 0 : writer.runningFsyncNanos(now));
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        ring.record(now, "begin snapshot", null, info.slot(), info.journalPosition());
        if (journal != null) {
            journal.onSnapshotBegun();
        }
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
        onSnapshotEnded();
        if (snapshots != null) {
            snapshots.abort();
        }
    }

    /** Lets the journal continue, if it waits for the snapshot. */
    final void onSnapshotEnded() {
        if (journal != null) {
            journal.onSnapshotEnded();
        }
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        if (snapshots != null) {
            snapshots.readChunk(forPeer, slot, offset, max);
        }
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        if (snapshots != null) {
            snapshots.storeChunk(slot, offset, bytes);
        }
    }
}
