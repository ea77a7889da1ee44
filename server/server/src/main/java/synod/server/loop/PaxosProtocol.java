package synod.server.loop;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Services;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.links.StartHistory;
import synod.replica.log.Durability;
import synod.replica.log.ServerStart;
import synod.replica.members.MemberSettings;
import synod.replica.migration.WayBack;
import synod.replica.paxos.ReplicaStart;
import synod.replica.wire.peer.PeerMessage;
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
import synod.server.peers.StartFiles;
import synod.server.process.Background;
import synod.server.process.FatalExit;
import synod.server.process.LoopScheduler;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionSecrets;

/** Node that uses Multi-Paxos. */
final class PaxosProtocol implements NodeProtocol {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final NodeSettings settings;
    private final ReplicaLoop loop;
    private final FatalExit fatalExit;
    private final @Nullable PeerLinks peers;
    private @Nullable ServerIdentity identity;

    /** Not null while the ensemble may return to ZAB. Late servers learn of a switch at the election port. */
    private @Nullable ElectionLinks elections;

    private @Nullable WayBack wayBack;
    private boolean knowsSwitch;
    private boolean hasNewFiles;

    /** Completes when this start is on the disk, with the time of one fsync. */
    private CompletableFuture<Long> startRecorded = CompletableFuture.completedFuture(0L);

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
        this.loop =
                new ReplicaLoop(process, () -> Objects.requireNonNull(services).use());
        this.fatalExit = process.fatalExit();
        PeerSettings links = settings.peers();
        if (links == null) {
            this.peers = null;

            return;
        }
        StartFiles starts =
                new StartFiles(settings.journalFolder().toAbsolutePath().resolveSibling("starts"), background);
        this.peers = new PeerLinks(sockets, links, background, names, (network, linkLoop) -> {
            identity = new ServerIdentity(
                    settings.replica(),
                    owner -> recordStart(new StartHistory(starts, owner, new SecureRandom()::nextLong)),
                    network,
                    linkLoop,
                    loop,
                    new LoopScheduler(sockets.loop(), log, loop::fail),
                    process.supervisor());
            return identity.links();
        });
        peers.readServerLinesFrom(serverLines);
        loop.connect(peers, Objects.requireNonNull(identity));
        knowsSwitch = since != null;
        ZabNodeSettings zab = settings.zab();
        if (zab != null && since != null) {
            elections = new ElectionLinks(sockets, zab.links(), loop, names);
            loop.orders().connect(elections);
            wayBack = zab.replica().wayBack(since, loop.orders());
        }
    }

    /** Its two fsyncs run beside the loading of the data. */
    private StartHistory recordStart(StartHistory history) {
        long wallMillis = settings.environment().wallMillis().getAsLong();
        startRecorded = CompletableFuture.supplyAsync(
                () -> {
                    long began = System.nanoTime();
                    history.withNewStart(wallMillis);
                    return (System.nanoTime() - began) / 2;
                },
                task -> Thread.ofPlatform().name("synod-start").daemon().start(task));
        return history;
    }

    /** Sets the source of the ports that the peers learn. Call it before {@link #startLinks}. */
    void announce(Supplier<PeerMessage.@Nullable Ports> ports) {
        if (peers != null) {
            peers.announce(ports);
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
    public ReplicaFiles open(MemberSettings lines, JournalSettings journal, Consumer<ZooKeeperState> whenLoaded) {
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
        ReplicaFiles files;
        try {
            files = ReplicaFiles.open(settings, journal, loader);
        } finally {
            // After a refusal of the data, the folder may be moved.
            loader.expectFsync(startRecorded.join());
        }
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
        // The start may have failed before the loading, and the folder is released next.
        startRecorded.join();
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
            peers.table().setMembers(others);
        }
    }

    @Override
    public @Nullable ServerIdentity identity() {
        return identity;
    }

    @Override
    public List<NodeId> linked() {
        List<NodeId> linked = new ArrayList<>();
        if (peers != null) {
            peers.table().forEachLinked((peer, supported) -> linked.add(peer));
        }
        return linked;
    }

    @Override
    public List<NodeId> missing() {
        return peers == null ? List.of() : List.copyOf(peers.table().missing());
    }

    /** Does not use the coins of the event loop, because other servers and clients see some of them. */
    private static Bytes newKey() {
        byte[] key = new byte[SessionSecrets.KEY_SIZE];
        new SecureRandom().nextBytes(key);
        return Bytes.wrap(key);
    }
}
