package synod.feature.backup;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;

/** Lets a backup wait until this server has all acknowledged writes. For the event loop only. */
record QuorumSync(NodeView node, Sockets sockets) {
    /** Long enough for a failover. */
    private static final int TIMEOUT_SECONDS = 10;

    static final String FAILURE =
            "no quorum has confirmed within " + TIMEOUT_SECONDS + " s that this server has all acknowledged writes";

    /** @param then receives false after the timeout */
    void await(Consumer<Boolean> then) {
        var _ = sockets.loop().schedule(node.backups().sync(then), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
