package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.session.LeaseTimes;
import synod.service.zookeeper.session.Sessions;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestHeader;
import synod.wire.zookeeper.Xid;

/**
 * Answers a reconnect whose attachment waits for a disk, because its client would give up first (decision 0085). Until the log has
 * attached the session, only this class renews the lease of the connection, and only pings before the first request get a reply.
 */
final class EarlyAnswers {
    /** Sends the reply to the connect request of a connection. */
    @FunctionalInterface
    interface Greeting {
        void send(ClientState connection, long session);
    }

    /** Most attachments take less, and then cost no message of their own. */
    private static final long PATIENCE_NANOS = 100_000_000L;

    private final ServerContext server;
    private final Replies replies;
    private final Authentication authentication;
    private final LeaseTimes times;
    private final Greeting greeting;

    /** The reconnects that are still within their patience, oldest first. */
    private final ArrayDeque<Reconnect> recent = new ArrayDeque<>();

    EarlyAnswers(ServerContext server, Connections connections, Greeting greeting) {
        this.server = server;
        this.replies = connections.replies();
        this.authentication = connections.authentication();
        this.times = new LeaseTimes(server.settings.tickNanos());
        this.greeting = greeting;
    }

    /** A client has shown the password of a session, and the attachment is submitted. */
    void onAttaching(ClientState connection, long session, int timeoutMillis) {
        if (server.log.turn().featureLevel() >= FeatureLevel.SEVENTH) {
            Reconnect reconnect = new Reconnect(connection, session, timeoutMillis);
            connection.reconnect = reconnect;
            recent.addLast(reconnect);
        }
    }

    void onTick() {
        while (server.now >= deadline()) {
            recent.removeFirst().ask();
        }
    }

    /** Forgets the reconnects that are over, so that they cause no tick. */
    void endOfBatch() {
        while (!recent.isEmpty() && !recent.getFirst().isWaiting()) {
            recent.removeFirst();
        }
    }

    long deadline() {
        return recent.isEmpty() ? Long.MAX_VALUE : recent.getFirst().askedAt + PATIENCE_NANOS;
    }

    /** Answers a ping of a connection that waits for its attachment. Returns false for a frame that must wait too. */
    boolean answersPing(ClientState connection, Bytes frame) throws MalformedBytesException {
        Reconnect reconnect = connection.reconnect;
        if (reconnect == null
                || !connection.takesEarlyPings()
                || !authentication.isProvedEnough(connection)
                || RequestHeader.decode(frame).type() != OpCode.PING) {
            return false;
        }
        connection.heardAt = server.now;
        connection.pings.onPing(server.now);
        ReplyEncoder.done(replies.to(connection), Xid.PING, server.state.zxid());
        if (server.now - reconnect.askedAt >= times.reportNanos()) {
            reconnect.ask();
        }
        return true;
    }

    /** The wait of one connection for its attachment. */
    final class Reconnect {
        private final ClientState connection;
        private final long session;
        private final int timeoutMillis;

        /** The attachment that this one replaces. */
        private final long attachment;

        /** The time of the last question to the leader; before the first one, that of the connect request. */
        private long askedAt = server.now;

        private Reconnect(ClientState connection, long session, int timeoutMillis) {
            this.connection = connection;
            this.session = session;
            this.timeoutMillis = timeoutMillis;
            this.attachment = server.state.sessions().attachment(session);
        }

        private boolean isWaiting() {
            return !connection.gone && connection.reconnect != null;
        }

        private void ask() {
            long sentAt = server.now;
            long sendsUntil = server.leased.clock.nanos() + times.sendingNanos(timeoutMillis);
            askedAt = sentAt;
            if (isUseful(sendsUntil)) {
                server.log.awaitRenewal(
                        session, attachment, () -> isUseful(sendsUntil), () -> onRenewed(sentAt, sendsUntil));
            }
        }

        private boolean isUseful(long sendsUntil) {
            return isWaiting() && sendsUntil - server.leased.clock.nanos() > 0 && isSureToLast();
        }

        /** The leader's timer counts with the logged timeout, and the way back to ZAB changes the password with the attachment. */
        private boolean isSureToLast() {
            Sessions sessions = server.state.sessions();
            return sessions.timeoutMillis(session) == timeoutMillis
                    && !sessions.isRevoked(session)
                    && !sessions.isSilent(session)
                    && !server.state.isReturning();
        }

        /** The leader has restarted the timer, and this server has applied everything that was chosen before the question. */
        private void onRenewed(long sentAt, long sendsUntil) {
            if (!isUseful(sendsUntil)) {
                return;
            }
            connection.leasedUntil = sentAt + times.leaseNanos(timeoutMillis);
            connection.sendsUntil = sendsUntil;
            if (connection.isUnattached) {
                server.leased.release(connection);
            } else {
                greeting.send(connection, session);
            }
        }
    }
}
