package synod.service.zookeeper.clients;

import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.Xid;

/** Sends unsolicited replies to pings, if the operator knows that all clients accept them. ZooKeeper has no such frames. */
record Keepalives(ServerContext server, Connections connections) {
    /** Keeps a waiting client from timing out. The frame has no zxid, because some clients would take it for that of their last reply. */
    void send(ClientState connection) {
        if (server.settings.protocol().hasKeepalives() && connection.state == ClientState.State.OPEN) {
            ReplyEncoder.done(connections.replies().to(connection), Xid.PING, 0);
        }
    }

    /** Uses the leases that end within this time. Their waiting clients then stay for as long as their sessions are sure to last. */
    void useEndingLeases(long nanos) {
        if (server.settings.protocol().hasKeepalives()) {
            connections
                    .clients()
                    .matching(connection -> {
                        long leftNanos = connection.sendsUntil - server.leased.clock.nanos();
                        return connection.outstanding() > 0 && leftNanos > 0 && leftNanos <= nanos;
                    })
                    .forEach(this::send);
        }
    }
}
