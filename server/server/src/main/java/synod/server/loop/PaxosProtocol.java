package synod.server.loop;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Services;
import synod.replica.log.Durability;
import synod.replica.log.ServerStart;
import synod.replica.members.MemberSettings;
import synod.replica.migration.WayBack;
import synod.replica.paxos.ReplicaStart;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.disk.JournalThread;
import synod.server.disk.MachineBoot;
import synod.server.disk.SnapshotThread;
import synod.server.net.Sockets;
import synod.server.peers.ElectionLinks;
import synod.server.peers.PeerLinks;
import synod.server.peers.PeerNames;
import synod.server.peers.PeerSettings;
import synod.server.peers.ServerLinks;
import synod.server.peers.StartHistory;
import synod.server.process.Background;
import synod.server.process.FatalExit;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionSecrets;

/** Node that uses Multi-Paxos. */
final class PaxosProtocol implements NodeProtocol {
    private final NodeSettings settings;
    private final ReplicaLoop loop;
    private final FatalExit fatalExit;
    private final @Nullable PeerLinks peers;
    private final @Nullable StartHistory starts;

    /** Not null while the ensemble may return to ZAB. Late servers learn of a switch at the election port. */
    private @Nullable ElectionLinks elections;

    private @Nullable WayBack wayBack;
    private boolean knowsSwitch;
    private boolean hasNewFiles;

    /** The services of the last {@link #open}. */
    private volatile @Nullable Services services;

    /** The data of the last {@link #open}, for the next {@link #install}. */
    private volatile @Nullable ReplicaStart start;

    PaxosProtocol(
            Sockets sockets,
            NodeSettings settings,
            NodeLoop.Context process,
            Background background,
            PeerNames names,
            Supplier<@Nullable String> serverLines,
            @Nullable ProtocolSwitch since) {
        this.settings = settings;
        this.loop = new ReplicaLoop(process);
        this.fatalExit = process.fatalExit();
        PeerSettings links = settings.peers();
        if (links == null) {
            this.peers = null;
            this.starts = null;
            return;
        }
        this.starts = new StartHistory(
                settings.journalFolder().toAbsolutePath().resolveSibling("starts"),
                settings.environment().wallMillis().getAsLong(),
                () -> loop.featureLevel() >= FeatureLevel.FIFTH && loop.isServing() && !loop.isReadOnly(),
                background,
                fatalExit);
        this.peers = new PeerLinks(
                sockets,
                links,
                settings.replica().membership(),
                loop::ensembleId,
                loop::featureLevel,
                loop,
                background,
                names,
                starts);
        peers.readServerLinesFrom(serverLines);
        loop.connect(
                peers,
                new RivalWatch(
                        settings, peers, fatalExit, () -> services != null && services.isUnwritten(), loop::hold));
        knowsSwitch = since != null;
        ZabNodeSettings zab = settings.zab();
        if (zab != null && since != null) {
            elections = new ElectionLinks(sockets, zab.links(), loop, names);
            loop.orders().connect(elections);
            wayBack = zab.replica().wayBack(since, loop.orders());
        }
    }

    @Override
    public NodeLoop<?> loop() {
        return loop;
    }

    @Override
    public ServerProtocol kind() {
        return ServerProtocol.PAXOS;
    }

    @Override
    public NodeSettings settings() {
        return settings;
    }

    @Override
    public void connect(MirrorInputs.Host mirrors) {
        loop.connect(mirrors);
    }

    @Override
    public @Nullable ServerLinks links() {
        return peers;
    }

    @Override
    public boolean knowsSwitch() {
        return knowsSwitch;
    }

    @Override
    public void expectNewFiles() {
        hasNewFiles = true;
    }

    @Override
    public ReplicaFiles open(
            MemberSettings lines,
            JournalSettings journal,
            Predicate<Path> keeper,
            Consumer<ZooKeeperState> whenLoaded) {
        Services empty =
                settings.environment().services().apply(settings.replica().zookeeper());
        services = empty;
        ReplicaStart loader = new ReplicaStart(
                settings.replica().withMembers(lines), empty, HeapGuard.of(settings, fatalExit), whenLoaded);
        if (knowsSwitch) {
            loader.afterSwitch();
        }
        if (wayBack != null) {
            loader.allow(wayBack);
        }
        if (hasNewFiles) {
            hasNewFiles = false;
            loader.skipFirstWait();
        }
        ReplicaFiles files = ReplicaFiles.open(settings, journal, keeper, loader);
        try {
            MachineBoot boot = new MachineBoot(settings.journalFolder());
            Durability.Mode mode = settings.durability();
            loader.use(new Durability(mode, boot.number(mode, files.journal().lastPosition())));
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
        start = loader;
        return files;
    }

    @Override
    public void install(ReplicaFiles files, JournalThread journal, SnapshotThread snapshots) {
        ReplicaStart loader = start;
        if (loader == null) {
            throw new IllegalStateException("the files are not open");
        }
        start = null;
        loop.install(
                (now, wallMillis, coin) -> loader.start(
                        files.opened(),
                        loop.orders(),
                        new ServerStart(settings.replica().self(), now, wallMillis, coin, newKey())),
                files.journal().lastPosition(),
                journal,
                snapshots);
    }

    @Override
    public void startLinks() throws IOException {
        if (peers != null) {
            peers.start();
        }
        if (elections != null) {
            elections.start();
        }
    }

    @Override
    public void stopLinks() {
        if (peers != null) {
            peers.stop();
        }
        if (elections != null) {
            elections.stop();
        }
    }

    @Override
    public void setMembers(SortedMap<NodeId, HostPort> others) {
        if (peers != null) {
            peers.setMembers(others);
        }
    }

    @Override
    public void reviewPeers() {
        loop.reviewRivals();
        if (starts != null) {
            starts.review();
        }
    }

    @Override
    public @Nullable Rivalry rivalry() {
        return loop.rivalry();
    }

    @Override
    public List<NodeId> linked() {
        List<NodeId> linked = new ArrayList<>();
        if (peers != null) {
            peers.forEachLinked((peer, supported) -> linked.add(peer));
        }
        return linked;
    }

    @Override
    public List<NodeId> missing() {
        return peers == null ? List.of() : List.copyOf(peers.missing());
    }

    /** Does not use the coins of the event loop, because other servers and clients see some of them. */
    private static Bytes newKey() {
        byte[] key = new byte[SessionSecrets.KEY_SIZE];
        new SecureRandom().nextBytes(key);
        return Bytes.wrap(key);
    }
}
