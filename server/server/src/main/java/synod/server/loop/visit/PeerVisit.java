package synod.server.loop.visit;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataPaths;
import synod.server.loop.settings.NodeConfiguration;
import synod.server.net.Sockets;
import synod.server.peers.PeerEvents;
import synod.server.peers.PeerLinks;
import synod.server.peers.PeerNames;
import synod.server.peers.PeerSecurity;
import synod.server.peers.StartHistory;
import synod.server.process.Background;
import synod.server.process.HostEnvironment;

/**
 * Connections to the other servers for a question before the start. The others check the login and the address as for the member itself.
 * There is no node, so nothing votes and no file changes.
 */
public abstract class PeerVisit implements PeerEvents {
    private final CountDownLatch answered = new CountDownLatch(1);
    private volatile @Nullable PeerLinks links;
    private volatile @Nullable StartHistory starts;

    /**
     * Returns true as soon as a subclass has called {@link #succeed}, or false after a time.
     *
     * @param ensembleId servers of other ensembles get no link; 0 for a link to any server
     */
    protected final boolean visit(
            ServerConfiguration configuration,
            Ensemble ensemble,
            PeerSecurity security,
            HostEnvironment environment,
            long ensembleId,
            Duration patience)
            throws IOException {
        StartHistory history =
                StartHistory.withoutStart(DataPaths.of(configuration).starts());
        starts = history;
        Sockets sockets = Sockets.open(configuration.transport());
        Background background = new Background();
        PeerNames names = new PeerNames(sockets.loop());
        PeerLinks peers = new PeerLinks(
                sockets,
                NodeConfiguration.peers(ensemble, security, configuration.memory(), environment),
                ensemble.list().membership(),
                () -> ensembleId,
                () -> 0,
                this,
                background,
                names,
                history);
        links = peers;
        try {
            peers.start();
            return answered.await(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            peers.stop();
            names.close();
            background.closeAndWait();
            sockets.close();
        }
    }

    protected final void succeed() {
        answered.countDown();
    }

    /** Returns true if the data of this server knows a later start of a peer than its present one. For the event loop only. */
    final boolean isBehind(NodeId peer) {
        StartHistory history = starts;
        return history != null && history.isBehind(peer);
    }

    /** Sends a message to each connected server. For the event loop only. */
    final void sendToAll(PeerMessage message) {
        PeerLinks peers = links;
        if (peers != null) {
            peers.forEachLinked((peer, supported) -> peers.send(peer, message));
            peers.flush();
        }
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {}

    @Override
    public void onLinkDown(NodeId peer) {}

    @Override
    public void onPeerBytes(NodeId from) {}

    @Override
    public void onPeerMessage(NodeId from, PeerMessage message) {}
}
