package synod.server.loop;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.Entry;
import synod.replica.Services;
import synod.replica.identity.ServerIdentity;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.server.loop.notes.CatchUpCounts;
import synod.server.peers.PeerLinks;
import synod.service.mirror.tasks.MirrorPort;

/** Event loop of a node that uses Multi-Paxos. It adds the messages between the servers. */
final class ReplicaLoop extends NodeLoop<PaxosReplica> implements ServerIdentity.Host {
    private final CatchUpCounts catchUps;
    private final Supplier<Services.Use> use;
    private @Nullable ServerIdentity identity;
    private MirrorInputs.@Nullable Host mirrors;
    private long runs;

    ReplicaLoop(Context process, Supplier<Services.Use> use) {
        super(process);
        this.use = use;
        this.catchUps = process.events().stats().catchUps();
    }

    /** Sets the connections to other servers. Call it before all other methods. */
    void connect(PeerLinks toPeers, ServerIdentity owner) {
        identity = owner;
        orders().connect(toPeers);
    }

    /** Sets the host of mirrors. Call it before the first replica is installed. */
    void connect(MirrorInputs.Host host) {
        mirrors = host;
    }

    @Override
    @Nullable
    MirrorPort openMirrors() {
        MirrorInputs.Host host = mirrors;
        if (host == null) {
            return null;
        }
        long run = ++runs;
        return host.open(input -> onLoop("mirror", run, node -> {
            if (run == runs) {
                input.accept(node);
            }
        }));
    }

    @Override
    @Nullable
    ServerIdentity identity() {
        return identity;
    }

    @Override
    void onInstalled() {
        PaxosReplica node = current();
        if (identity != null && node != null) {
            identity.onInstalled(node);
        }
    }

    @Override
    void onNote(Note note) {
        if (identity != null) {
            identity.onNote(note);
        }
    }

    @Override
    public @Nullable PaxosReplica replica() {
        return current();
    }

    @Override
    public void input(String kind, Consumer<PaxosReplica> input) {
        take(kind, 0, input);
    }

    @Override
    public Services.Use use() {
        return use.get();
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {

        catchUps.forget(peer);
        take("link up", peer.value(), node -> node.onLinkUp(peer, supported));
    }

    @Override
    public void onLinkDown(NodeId peer) {
        catchUps.forget(peer);
        take("link down", peer.value(), node -> node.onLinkDown(peer));
    }

    @Override
    public void onPeerMessage(NodeId from, PeerMessage message) {
        PaxosReplica node = node();
        if (node == null) {
            return;
        }
        orders().record("received", NodeOrders.kind(message), from.value(), 0);
        orders().proposalMeter().onMessageFrom(from, message);
        try {
            node.onPeerMessage(from, message);
        } catch (Throwable e) {
            fail(e);
        }
    }

    @Override
    public void onPeerBytes(NodeId from) {
        take("receiving", from.value(), node -> node.onPeerBytes(from));
    }

    @Override
    void stop() {
        take("stop", 0, PaxosReplica::onStop);
        super.stop();
    }

    @Override
    public void onChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        onLoop("chunk read", slot, node -> node.onSnapshotChunkRead(forPeer, slot, offset, total, bytes));
    }

    @Override
    public void onJournalRead(NodeId reader, long firstSlot, List<Entry> entries) {
        onLoop("journal read", firstSlot, node -> node.onJournalRead(reader, firstSlot, entries));
    }

    @Override
    public void onChunkStored(long slot, long nextOffset, boolean isComplete) {
        onLoop("chunk stored", slot, node -> node.onSnapshotChunkStored(slot, nextOffset, isComplete));
    }
}
