package synod.sim.host;

import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.HeapWatch;
import synod.replica.NodeStorage;
import synod.replica.ReplicaSettings;
import synod.replica.catchup.JournalRead;
import synod.replica.log.Durability;
import synod.replica.migration.SwitchPort;
import synod.replica.migration.WayBack;
import synod.replica.paxos.Ports;
import synod.replica.paxos.ReplicaStart;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.service.mirror.tasks.MirrorPort;

/** Process whose node uses Multi-Paxos. */
final class PaxosProcess extends SimProcess implements Ports {
    private static final int LARGEST_CHUNK = 700;

    private final @Nullable Function<SwitchPort, WayBack> wayBack;

    /** @param wayBack null if this server cannot return to ZAB */
    PaxosProcess(
            SimServer server,
            ServerSetup setup,
            @Nullable ProtocolSwitch since,
            @Nullable Function<SwitchPort, WayBack> wayBack) {
        super(server, setup, since);
        this.wayBack = wayBack;
    }

    @Override
    NodeStorage load(boolean hasNewFiles) {
        ReplicaSettings settings =
                since == null ? setup.replica() : setup.replica().after(since);
        ReplicaStart loader = new ReplicaStart(
                settings, setup.services(), HeapWatch.NONE, state -> server.owner.onLoaded(server, state));
        if (since != null) {
            loader.afterSwitch();
        }
        if (wayBack != null) {
            loader.allow(wayBack.apply(this));
        }
        if (hasNewFiles) {
            loader.skipFirstWait();
        }
        Durability durability = new Durability(server.owner.durability(server), server.boot);
        loader.use(durability);
        loader.expectFsync(server.machine.firstFsyncNanos());
        NodeStorage storage = open(loader);
        files().writesAhead = durability.allowsEarlyVotes();
        install(loader.start(storage.opened(), this, drawStart()));
        return storage;
    }

    @Override
    void accept(SimSocket socket) {
        socket.close("the server does not use ZAB");
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        server.effect();
        server.owner.onSend(server, message);
        server.peers.send(server, to, message);
    }

    @Override
    public void relink(NodeId peer) {
        server.effect();
        server.owner.count("link renewed");
        server.peers.relink(server, peer);
    }

    @Override
    public void expect(SortedMap<NodeId, HostPort> joining) {
        server.peers.expect(joining);
    }

    @Override
    public boolean isPlaced(NodeId peer) {
        return server.peers.isPlaced(peer);
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        server.effect();
        files().snapshots.readChunk(forPeer, slot, offset, Math.min(max, LARGEST_CHUNK));
    }

    @Override
    public void readJournal(NodeId reader, JournalRead read) {
        server.effect();
        server.owner.count(reader.equals(server.id) ? "journal read after a start" : "journal read for a peer");
        files().snapshots.readJournal(reader, read);
    }

    @Override
    public void releaseFiles(NodeId reader) {
        server.effect();
        files().snapshots.releaseFiles(reader);
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        server.effect();
        files().snapshots.storeChunk(slot, offset, total, bytes);
    }

    @Override
    public @Nullable MirrorPort mirrors() {
        return server.owner.mirrors(server);
    }
}
