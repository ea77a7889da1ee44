package synod.server.loop;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Node;
import synod.replica.log.ServerStart;
import synod.replica.members.MemberSettings;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabReplicaSettings;
import synod.replica.zab.ZabStart;
import synod.server.disk.JournalThread;
import synod.server.disk.SnapshotThread;
import synod.server.net.Sockets;
import synod.server.peers.ElectionLinks;
import synod.server.peers.PeerGuard;
import synod.server.peers.PeerNames;
import synod.server.peers.QuorumLinks;
import synod.server.peers.ServerLinks;
import synod.service.zookeeper.commands.ZooKeeperState;

/** Node that uses ZAB, the protocol of Apache ZooKeeper. */
final class ZabProtocol implements NodeProtocol, ServerLinks {
    private final NodeSettings settings;
    private final ZabLoop loop;
    private final ZabReplicaSettings replica;
    private final @Nullable ProtocolSwitch since;
    private final ElectionLinks elections;
    private final QuorumLinks quorum;

    /** The data of the last {@link #open}, for the next {@link #install}. */
    private volatile @Nullable ZabStart start;

    ZabProtocol(
            Sockets sockets,
            NodeSettings settings,
            ZabNodeSettings zab,
            NodeLoop.Context process,
            PeerNames names,
            @Nullable ProtocolSwitch since) {
        this.loop = new ZabLoop(process, zab.links().own());
        this.settings = settings;
        this.replica = zab.replica();
        this.since = since;
        this.elections = new ElectionLinks(sockets, zab.links(), loop, names);
        this.quorum = new QuorumLinks(
                sockets, zab.links(), loop, names, new PeerGuard(zab.links().security(), loop::memberHosts));
        loop.orders().connect(quorum);
        loop.orders().connect(elections);
    }

    @Override
    public NodeLoop<?> loop() {
        return loop;
    }

    @Override
    public ServerProtocol kind() {
        return ServerProtocol.ZAB;
    }

    @Override
    public NodeSettings settings() {
        return settings;
    }

    @Override
    public ServerLinks links() {
        return this;
    }

    @Override
    public ReplicaFiles open(MemberSettings lines, JournalSettings journal, Consumer<ZooKeeperState> whenLoaded) {
        ZabStart loader = new ZabStart(replica, since);
        ReplicaFiles files = ReplicaFiles.open(settings, journal, loader);
        start = loader;
        return files;
    }

    @Override
    public void install(ReplicaFiles files, JournalThread journal, SnapshotThread snapshots) {
        ZabStart loader = start;
        if (loader == null) {
            throw new IllegalStateException("the files are not open");
        }
        start = null;
        loop.install(
                (now, wallMillis, coin) -> loader.start(
                        files.opened(), loop.orders(), new ServerStart(replica.self(), now, wallMillis, coin)),
                files.journal().lastPosition(),
                journal,
                snapshots);
    }

    @Override
    public void startLinks() throws IOException {
        quorum.start();
        elections.start();
    }

    @Override
    public void stopLinks() {
        elections.stop();
        quorum.stop();
    }

    @Override
    public void flush() {
        quorum.flush();
    }

    @Override
    public void closeAll() {
        quorum.closeAll();
        elections.closeAll();
    }

    @Override
    public List<Health.Peer> askProgress(Health health) {
        List<Health.Peer> peers = new ArrayList<>();
        for (NodeId member : otherMembers()) {
            boolean isInSync = elections.askInSync(member);
            if (elections.linked().contains(member)) {
                PeerState state = isInSync ? PeerState.REPLICATING : PeerState.FROM_JOURNAL;
                peers.add(new Health.Peer(member, state, isInSync, isInSync, 0, 0));
            }
        }
        return peers;
    }

    @Override
    public List<NodeId> linked() {
        return elections.linked();
    }

    @Override
    public List<NodeId> missing() {
        List<NodeId> missing = otherMembers();
        missing.removeAll(elections.linked());
        return missing;
    }

    private List<NodeId> otherMembers() {
        Node node = loop.current();
        List<NodeId> others = (node == null ? replica.membership() : node.membership()).all();
        others.remove(replica.self());
        return others;
    }
}
