package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.session.LeaseTimes;
import synod.service.zookeeper.session.SessionExpiry;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.Xid;

/**
 * Renews the leases of this server's sessions by reports to the leader, and sends clients away while the reports get no answer.
 * {@link LeaseTimes} has the rule. All its times count from the sending of a report, and none of them pauses.
 */
public final class SessionLeases {
    private static final long MILLISECOND = 1_000_000L;

    private final ServerContext server;
    private final LeaseTimes times;
    private final LeasedPort port;
    private final ClientTable clients;
    private final Replies replies;
    private final SessionTouches touches;
    private final SessionExpiry expiry;
    private final Consumer<ClientState> released;

    /** The reports since the last one with which this server has caught up, as far as they are not too old. */
    private final ArrayDeque<Report> open = new ArrayDeque<>();

    /** The sessions for the next report that have no connection. */
    private final Set<Long> refused = new LinkedHashSet<>();

    private Consumer<SessionReport> leader = report -> {
        throw new IllegalStateException("the reports have no way to the leader");
    };

    private long reportedAt;

    /** The state has everything that was chosen before this time. */
    private long caughtUpAt;

    private long expiryResumesAt;

    /** True if output waits for the next report. */
    private boolean isUrgent;

    private boolean isSendingAway;

    /** @param released receives each connection whose output has waited, and may leave now */
    SessionLeases(ServerContext server, Connections connections, SessionExpiry expiry, Consumer<ClientState> released) {
        this.server = server;
        this.times = new LeaseTimes(server.settings.tickNanos());
        this.port = server.leased;
        this.clients = connections.clients();
        this.replies = connections.replies();
        this.touches = connections.touches();
        this.expiry = expiry;
        this.released = released;
        this.reportedAt = server.now;
        this.caughtUpAt = server.now;
        this.expiryResumesAt = server.now;
    }

    /** Sets the way to the leader. */
    public void reportTo(Consumer<SessionReport> receiver) {
        leader = receiver;
    }

    /** Takes the new time. Returns the time that the monotonic clock has missed. */
    long advance() {
        long missedNanos = port.clock.advance(server.now, server.wallMillis);
        if (missedNanos > times.reportNanos()) {
            // Otherwise the watch events of idle clients would wait for their next ping.
            clients.forEachState(connection -> {
                if (connection.session != 0
                        && server.now - connection.heardAt < times.sendingNanos(connection.timeoutMillis)) {
                    touches.add(connection);
                }
            });
            isUrgent = true;
        }
        return missedNanos;
    }

    /** The command that creates or attaches a session is its first report. The lease counts only if that command succeeds. */
    void onJoining(ClientState connection, int timeoutMillis) {
        connection.sendsUntil = port.clock.nanos() + times.sendingNanos(timeoutMillis);
        connection.leasedUntil = server.now + times.leaseNanos(timeoutMillis);
    }

    /**
     * A client with the password of a session was refused, because this server lags. The client may know no better server, so its attempt
     * keeps the session, without a lease. That ends with the bound on the lag: the session must not hold its locks for ever without service.
     */
    void onRefused(long session) {
        if (server.now - caughtUpAt < server.settings.maxAgeNanos()
                && expiry.abandoned().isOwn(session)) {
            expiry.abandoned().onHeard(session, server.state.sessions().attachment(session), server.now);
            refused.add(session);
        }
    }

    /** There is a new leader, or a new link to it. Repeats everything that has no confirmation. */
    public void onLeaderReachable() {
        open.forEach(Report::repeat);
        report();
    }

    /**
     * A quorum elects a leader, or the leader is in a long step. No session expires meanwhile, and no other server would serve better.
     *
     * @param roundTripNanos the time until the next such sign, or an answer, can arrive
     */
    public void onExpiryPaused(long roundTripNanos) {
        expiryResumesAt = Math.max(expiryResumesAt, server.now + Math.min(roundTripNanos, times.graceNanos()));
    }

    /** Returns true if this server is too far behind for any client. */
    public boolean isTooFarBehind() {
        return isTooFarBehindFor(server.settings.maxSessionTimeoutMillis());
    }

    /** After a pause of this server or an election, new reports get a moment first. The port sends nothing unsafe meanwhile. */
    boolean isTooFarBehindFor(int timeoutMillis) {
        return server.now - caughtUpAt >= Math.min(times.sendAwayNanos(timeoutMillis), server.settings.maxAgeNanos())
                && open.size() >= 2
                && server.now - Math.max(open.getFirst().sentAt, expiryResumesAt) >= times.slackNanos();
    }

    void onTick() {
        if (server.now < deadline()) {
            return;
        }
        while (open.size() > 2 && server.now - open.getFirst().sentAt > server.settings.maxAgeNanos()) {
            open.removeFirst().end();
            if (server.isServing()) {
                noteLag();
            }
        }
        sendAway();
        useEndingLeases();
        report();
    }

    private void sendAway() {
        if (!isTooFarBehindFor(server.settings.minSessionTimeoutMillis())) {
            return;
        }
        // If the leader lags behind its quorum, no server takes these clients, so their silence is not their fault.
        expiry.postpone(server.now - reportedAt, this::isTooFarBehindFor);
        boolean hasClosed = clients.closeIf(
                connection -> connection.session != 0
                        && !connection.isReadOnly
                        && isTooFarBehindFor(connection.timeoutMillis),
                CloseReason.NOT_SERVING);
        if (hasClosed) {
            noteLag();
        }
    }

    /** While the leader is silent, a waiting client gets a last sign of life. Its patience then lasts as long as its session. */
    private void useEndingLeases() {
        if (open.isEmpty() || server.now - open.getFirst().sentAt < times.graceNanos()) {
            return;
        }
        clients.matching(connection -> {
                    long leftNanos = connection.sendsUntil - port.clock.nanos();
                    return connection.state == ClientState.State.OPEN
                            && connection.outstanding() > 0
                            && leftNanos > 0
                            && leftNanos <= 2 * times.reportNanos();
                })
                .forEach(connection -> ReplyEncoder.done(replies.to(connection), Xid.PING, 0));
    }

    /** Tells the operator why clients are closed or refused, once until this server has caught up. */
    public void noteLag() {
        if (!isSendingAway) {
            isSendingAway = true;
            port.note(new LagNote(server.now - caughtUpAt));
        }
    }

    private void report() {
        reportedAt = server.now;
        isUrgent = false;
        Report report = new Report(touches.take(expiry.abandoned()), List.copyOf(refused));
        refused.clear();
        open.addLast(report);
        leader.accept(report);
    }

    /** A reply renews the lease that it waits for. A watch event usually does not, because its client may be dead. */
    void endOfBatch() {
        for (ClientState connection : port.takePostponing()) {
            if (!connection.gone && touches.hasPostponedPing(connection)) {
                touches.add(connection);
            }
        }
        for (ClientState connection : port.takeBlocked()) {
            if (port.hasOverflowed(connection)) {
                clients.close(connection, CloseReason.LEASE_ENDED);
            } else if (!connection.gone && !connection.isLocal && !connection.isReported) {
                boolean isSilentForUs =
                        connection.hasUnsentReply || connection.awaitsRoom || touches.hasPostponedPing(connection);
                isUrgent |= connection.touched
                        || (isSilentForUs
                                && connection.sendsUntil - port.clock.nanos() <= 0
                                && touches.onWaiting(connection));
            }
        }
    }

    long deadline() {
        boolean isFree = open.isEmpty() || open.getLast().isConfirmed;
        return isUrgent && isFree ? server.now : reportedAt + times.reportNanos();
    }

    private final class Report implements SessionReport {
        final long sentAt = server.now;
        private final long sentByPortClock = port.clock.nanos();
        private final List<ClientState> connections;
        private final List<Long> unconnected;
        boolean isConfirmed;
        private boolean isRepeated;
        private boolean isOpen = true;

        Report(List<ClientState> connections, List<Long> unconnected) {
            this.unconnected = unconnected;
            this.connections = connections;
            connections.forEach(connection -> connection.isReported = true);
        }

        @Override
        public long[] sessions() {
            return Stream.concat(connections.stream().map(connection -> connection.session), unconnected.stream())
                    .mapToLong(Long::longValue)
                    .toArray();
        }

        @Override
        public boolean isOpen() {
            return isOpen;
        }

        @Override
        public void onConfirmed() {
            if (!isOpen || isConfirmed) {
                return;
            }
            isConfirmed = true;
            connections.forEach(this::renew);
            connections.clear();
            // A link keeps the order, so the earlier reports without an answer are lost.
            open.stream().takeWhile(earlier -> earlier != this).forEach(Report::repeat);
            port.release().forEach(released);
        }

        private void renew(ClientState connection) {
            connection.isReported = false;
            long until = sentAt + times.leaseNanos(connection.timeoutMillis);
            if (server.now >= connection.leasedUntil && !connection.isReadOnly) {
                // The leader may have decided to end the session before this report arrived. Only an attachment revokes
                // that.
                clients.close(connection, CloseReason.LEASE_ENDED);
            } else if (until >= connection.leasedUntil) {
                connection.leasedUntil = until;
                connection.sendsUntil = sentByPortClock + times.sendingNanos(connection.timeoutMillis);
            }
        }

        @Override
        public void onCaughtUp() {
            if (!isOpen) {
                return;
            }
            while (isOpen) {
                open.removeFirst().end();
            }
            caughtUpAt = sentAt;
            port.setRecentUntil(sentByPortClock + server.settings.maxAgeNanos());
            if (isSendingAway && server.now - sentAt < server.settings.minSessionTimeoutMillis() * MILLISECOND / 3) {
                isSendingAway = false;
                port.note(new LagNote(0));
            }
            port.release().forEach(released);
        }

        void end() {
            isOpen = false;
            repeat();
        }

        void repeat() {
            for (int i = 0; !isRepeated && i < connections.size(); i++) {
                ClientState connection = connections.get(i);
                if (!connection.gone && !connection.isReadOnly) {
                    touches.add(connection);
                    isUrgent = true;
                }
            }
            isRepeated = true;
        }
    }
}
