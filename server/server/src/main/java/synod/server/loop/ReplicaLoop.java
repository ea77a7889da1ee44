package synod.server.loop;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.server.loop.notes.CatchUpCounts;
import synod.server.peers.PeerEvents;
import synod.server.peers.PeerLinks;
import synod.service.mirror.tasks.MirrorPort;

/** Event loop of a node that uses Multi-Paxos. It adds the messages between the servers. */
final class ReplicaLoop extends NodeLoop<PaxosReplica> implements PeerEvents {
    private final CatchUpCounts catchUps;
    private @Nullable PeerLinks peers;
    private @Nullable RivalWatch rivals;
    private MirrorInputs.@Nullable Host mirrors;
    private long runs;

    ReplicaLoop(Context process) {
        super(process);
        this.catchUps = process.events().stats().catchUps();
    }

    /** Sets the connections to other servers. Call it before all other methods. */
    void connect(PeerLinks toPeers, RivalWatch watch) {
        rivals = watch;
        peers = toPeers;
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
    void onInstalled() {
        PeerLinks links = peers;
        if (links != null) {
            // A request of the last replica has ended with it.
            links.expect(new TreeMap<>());
            links.forEachLinked(this::onLinkUp);
        }
        PaxosReplica node = current();
        if (rivals != null && node != null) {
            rivals.onInstalled(System.nanoTime(), node);
        }
    }

    void hold(boolean isHeld) {
        take("hold", isHeld ? 1 : 0, node -> node.hold(isHeld));
    }

    /** See {@link RivalWatch#review}. */
    void reviewRivals() {
        RivalWatch watch = rivals;
        PaxosReplica node = current();
        if (watch != null && node != null) {
            watch.review(System.nanoTime(), node);
        }
    }

    @Nullable
    Rivalry rivalry() {
        return rivals == null ? null : rivals.rivalry();
    }

    @Override
    public void onDialFailed(NodeId peer) {
        if (rivals != null) {
            rivals.onDialFailed(peer);
        }
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {
        if (rivals != null) {
            rivals.onLinkUp(peer);
        }
        catchUps.forget(peer);
        take("link up", peer.value(), node -> node.onLinkUp(peer, supported));
    }

    @Override
    public boolean isJoining(NodeId server) {
        PaxosReplica node = current();
        return node != null
                && node.membership().contains(server)
                && node.lineOf(server) == null
                && (admitsGuests() || node.members().openChange(System.nanoTime()) != null);
    }

    @Override
    public boolean isLeftover(NodeId server) {
        PaxosReplica node = current();
        return node != null && node.members().isLeftover(System.nanoTime(), server);
    }

    @Override
    public boolean votes() {
        PaxosReplica node = current();
        return node != null && node.isVoting();
    }

    @Override
    public boolean admitsGuests() {
        PaxosReplica node = current();
        return node != null && node.members().settings().isLenient();
    }

    @Override
    public void onAnswer(NodeId peer, long ensembleId, boolean isKnown) {
        if (rivals != null) {
            rivals.onAnswer(System.nanoTime(), peer, ensembleId, isKnown);
        }
        if (ensembleId() == 0) {
            take("answered", peer.value(), node -> node.onAnswered(peer));
        }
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
