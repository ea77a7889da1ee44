package synod.server.loop;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.members.ServerLine;
import synod.members.ServerList;
import synod.replica.zab.ZabPorts;
import synod.replica.zab.ZabReplica;
import synod.zab.ZabNote;

/** Event loop of a node that uses ZAB. It adds the connections between the servers. */
final class ZabLoop extends NodeLoop<ZabReplica> implements ZabPorts, ZabEvents {

    private final ServerLine own;
    private @Nullable QuorumLinks quorum;

    ZabLoop(Context process, ServerLine own) {
        super(process);
        this.own = own;
    }

    @Override
    public void note(Note note) {
        super.note(note);
        if (note instanceof ZabNote.MembersActivated activated
                && own.hasOtherPortsIn(ServerList.of(activated.members().membership()))) {
            ZabLog.onOtherPorts();
        }
    }

    /** Sets the connections to other servers. Call it before all other methods. */
    void connect(QuorumLinks toQuorum) {

        quorum = toQuorum;
    }

    @Override
    public void onQuorumAccepted(long connection) {
        take("accepted", connection, node -> node.onAccepted(connection));
    }

    @Override
    public void onQuorumBytes(long connection, Bytes bytes) {
        take("received", bytes.length(), node -> node.onBytes(connection, bytes));
    }

    @Override
    public void onQuorumSent(long connection) {
        // Start a new turn: the report arrives during the flush at the end of a turn, and other sockets must be read in
        // between.
        onLoop("sent", connection, node -> node.onSent(connection));
    }

    @Override
    public void confirmSent(long connection) {
        if (quorum != null) {
            quorum.confirmSent(connection);
        }
    }

    @Override
    public void setReceiving(long connection, boolean on) {
        record(on ? "resume" : "pause", null, connection);
        if (quorum != null) {
            quorum.setReceiving(connection, on);
        }
    }

    @Override
    public void onQuorumClosed(long connection) {
        take("disconnected", connection, node -> node.onDisconnected(connection));
    }

    @Override
    public void connect(NodeId leader, long connection) {
        record("connect", leader, connection);
        if (quorum != null) {
            quorum.connect(leader, connection);
        }
    }

    @Override
    public void write(long connection, Bytes bytes) {
        record("write", null, bytes.length());
        if (quorum != null) {
            quorum.write(connection, bytes);
        }
    }

    @Override
    public void disconnect(long connection) {
        record("disconnect", null, connection);
        if (quorum != null) {
            quorum.disconnect(connection);
        }
    }

    @Override
    public void onChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        throw new IllegalStateException("servers with ZAB do not fetch snapshot files");
    }

    @Override
    public void onChunkStored(long slot, long nextOffset, boolean isComplete) {
        throw new IllegalStateException("servers with ZAB do not fetch snapshot files");
    }
}
