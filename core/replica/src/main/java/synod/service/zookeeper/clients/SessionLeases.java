package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.session.LeaseTimes;
import synod.service.zookeeper.session.SessionExpiry;

/**
 * Renews the leases of this server's sessions by reports to the leader, and sends clients away while the reports get no answer.
 * {@link LeaseTimes} has the rule. All its times count from the sending of a report, and none of them pauses.
 */
public final class SessionLeases {
    private static final long MILLISECOND = 1_000_000L;

    /** A server that has been behind for this long no longer keeps the sessions of the clients that it refuses. */
    private static final long MAX_LAG_NANOS = 300_000 * MILLISECOND;

    private final ServerContext server;
    private final LeaseTimes times;
    private final LeasedPort port;
    private final ClientTable clients;
    private final SessionTouches touches;
    private final Keepalives keepalives;
    private final SessionExpiry expiry;
    private final Consumer<ClientState> released;

    /** The reports since the last one with which this server has caught up, as far as they are not too old. */
    private final ArrayDeque<Report> open = new ArrayDeque<>();

    private final RefusedClients refused;

    private Consumer<SessionReport> leader = report -> {
        throw new IllegalStateException("the reports have no way to the leader");
    };

    private long reportedAt;

    /** The last search for clients to send away. */
    private long checkedAt;

    /** The state has everything that was chosen before this time. */
    private long caughtUpAt;

    /** False while {@link #caughtUpAt} is only the start of this node. */
    private boolean hasCaughtUp;

    /** The sending of the last report that was confirmed. */
    private long confirmedAt;

    private long progressAt;
    private long expiryResumesAt;

    /** True if output waits for the next report. */
    private boolean isUrgent;

    private boolean isSendingAway;

    /** The time that the confirmation of the next report may take; 0 unless that report is routine and due now. */
    private long routineNanos;

    /** The time that the last confirmation has taken. */
    private long confirmationNanos;

    /** @param released receives each connection whose output has waited, and may leave now */
    SessionLeases(ServerContext server, Connections connections, SessionExpiry expiry, Consumer<ClientState> released) {
        this.server = server;
        this.times = new LeaseTimes(server.settings.tickNanos());
        this.port = server.leased;
        this.clients = connections.clients();
        this.refused = new RefusedClients(server.state.sessions(), expiry.abandoned());
        this.touches = connections.touches();
        this.keepalives = new Keepalives(server, connections);
        this.expiry = expiry;
        this.released = released;
        this.reportedAt = server.now;
        this.checkedAt = server.now;
        this.caughtUpAt = server.now;
        this.confirmedAt = server.now;
        this.progressAt = server.now;
        this.expiryResumesAt = server.now;
    }

    /** Sets the way to the leader. */
    public void reportTo(Consumer<SessionReport> receiver) {
        leader = receiver;
    }

    /** Takes the new time. Returns the time that the monotonic clock has missed. */
    long advance() {
        long missedNanos = port.advance(server.now, server.wallMillis);
        isUrgent |= missedNanos > times.reportNanos();
        return missedNanos;
    }

    /** The command that creates or attaches a session is its first report. The lease counts only if that command succeeds. */
    void onJoining(ClientState connection, int timeoutMillis) {
        connection.sendsUntil = port.clock.nanos() + times.sendingNanos(timeoutMillis);
        connection.leasedUntil = server.now + times.leaseNanos(timeoutMillis);
    }

    void onJoined(long session) {
        refused.onConnected(session, server.now);
    }

    /**
     * A client with the password of a session was refused, because this server lags. Its attempt keeps the session while this server is
     * catching up. That has a limit: the session must not hold its locks for ever without service.
     */
    void onRefused(long session, long seenZxid) {
        long maxAgeNanos = server.settings.maxAgeNanos();
        if (server.now - caughtUpAt
                < (server.now - progressAt < maxAgeNanos ? Math.max(maxAgeNanos, MAX_LAG_NANOS) : maxAgeNanos)) {
            refused.onAttempt(session, seenZxid, server.now);
        }
    }

    /**
     * A session has connected to another server, in a protocol that does not order connect requests. The connection here stays open,
     * because the other request may be the older one.
     */
    public void onMoved(long session) {
        // This news lags like the log. The leader has sent it before its answer to the oldest open report.
        refused.onConnected(session, open.isEmpty() ? server.now : open.getFirst().sentAt);
        ClientState connection = clients.ofSession(session);
        if (connection != null) {
            connection.hasMoved = true;
        }
    }

    /** This server has received more of the log, or of a snapshot. */
    public void onProgress() {
        progressAt = server.now;
    }

    /** There is a new leader, or a new link to it. Repeats everything that has no confirmation. */
    public void onLeaderReachable() {
        open.forEach(Report::repeat);
        refused.renewEarly(server.now);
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

    /**
     * This server is awake for a heartbeat. If the next report is due before the next heartbeat, it leaves now, and is confirmed by that
     * one. The delay uses a part of the slack, so short ticks, slow links and a server that lags get a round for each report instead.
     *
     * @return true if a report has become due
     */
    public boolean onHeartbeat(long intervalNanos) {
        long allowedNanos = 2 * intervalNanos;
        boolean isRoutine = server.now + intervalNanos * 5 / 4 >= reportedAt + times.reportNanos()
                && allowedNanos <= times.slackNanos() - times.reportNanos()
                && confirmationNanos < allowedNanos
                && open.isEmpty();
        routineNanos = isRoutine ? allowedNanos : 0;
        return isRoutine;
    }

    /** Returns true if the state has been confirmed as recent at least once since the start of this node. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** Returns the time since the state last had all chosen writes; before {@link #hasCaughtUp}, since the start of this node. */
    public long ageNanos(long freshNow) {
        return freshNow - caughtUpAt;
    }

    /** Returns true if {@link #ageNanos} is within the staleness bound, also if the machine was suspended meanwhile. */
    public boolean isWithinBound(long freshNow) {
        return ageNanos(freshNow) < server.settings.maxAgeNanos() && (!hasCaughtUp || port.isRecent());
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
        if (server.now < reportDeadline()) {
            if (server.now >= checkDeadline()) {
                sendAway();
            }
            return;
        }
        while (open.size() > 2 && server.now - open.getFirst().sentAt > server.settings.maxAgeNanos()) {
            open.removeFirst().end();
            if (server.isServing()) {
                noteLag();
            }
        }
        if (isTooFarBehindForSome()) {
            // If the leader lags behind its quorum, no server takes these clients, so their silence is not their fault.
            expiry.postpone(server.now - reportedAt, this::isTooFarBehindFor);
        }
        sendAway();
        if (!open.isEmpty() && server.now - open.getFirst().sentAt >= times.graceNanos()) {
            keepalives.useEndingLeases(2 * times.reportNanos());
        }
        report();
    }

    private void sendAway() {
        checkedAt = server.now;
        if (isTooFarBehindForSome() && clients.closeIf(this::mustLeave, CloseReason.NOT_SERVING)) {
            noteLag();
        }
    }

    private boolean isTooFarBehindForSome() {
        return isTooFarBehindFor(server.settings.minSessionTimeoutMillis());
    }

    /** An idle client may stay until the state is too old, as long as this server makes progress and the leader confirms its reports. */
    private boolean mustLeave(ClientState connection) {
        boolean isIdle = connection.outstanding() == 0;
        long since = isIdle ? Math.max(caughtUpAt, Math.min(confirmedAt, progressAt)) : caughtUpAt;
        boolean mayStay = server.now - since < times.sendAwayNanos(connection.timeoutMillis) && server.now < tooOldAt();
        return connection.session != 0
                && !connection.isReadOnly
                && isTooFarBehindFor(connection.timeoutMillis)
                && !mayStay;
    }

    /**
     * Returns the time at which the state is too old to keep any client. The port holds back all output from the maximum age on. Clients
     * stay a moment longer, because a routine report has spent a part of that age on waiting for a heartbeat.
     */
    private long tooOldAt() {
        return caughtUpAt + server.settings.maxAgeNanos() + times.reportNanos() / 2;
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
        List<ClientState> heard = touches.take(expiry.abandoned());
        boolean mayWait = routineNanos > 0 && !isUrgent && maySendFor(heard, routineNanos);
        isUrgent = false;
        routineNanos = 0;
        Report report = new Report(heard, refused.takeDue(server.now), mayWait);
        open.addLast(report);
        leader.accept(report);
    }

    /** Returns true if no output to these connections has to wait for a new lease within a time. */
    private boolean maySendFor(List<ClientState> connections, long nanos) {
        long until = port.clock.nanos() + nanos;
        return connections.stream().allMatch(connection -> connection.gone || connection.sendsUntil - until > 0);
    }

    /** Asks for the leases that the output of this batch waits for. */
    void endOfBatch() {
        port.takePostponing().forEach(touches::addUnheard);
        for (ClientState connection : port.takeBlocked()) {
            if (port.hasOverflowed(connection)) {
                clients.close(connection, CloseReason.LEASE_ENDED);
            } else if (!connection.gone && !connection.isLocal && !connection.isReported && !connection.isUnattached) {
                isUrgent |= connection.touched
                        || (connection.sendsUntil - port.clock.nanos() <= 0 && renewsForOutput(connection));
            }
        }
    }

    /** A reply renews the lease that it waits for. A watch event does so only while nothing suggests that its client is dead. */
    private boolean renewsForOutput(ClientState connection) {
        if (connection.hasUnsentReply || connection.awaitsRoom) {
            return touches.onWaiting(connection);
        }
        if (connection.pings.isOverdue(server.now)
                || server.now >= Math.min(silentAt(connection), connection.leasedUntil)) {
            return false;
        }
        return touches.addUnheard(connection);
    }

    /** Output that renews the lease must not keep the session of a silent client for ever, so it stops at this time. */
    private long silentAt(ClientState connection) {
        return connection.heardAt + times.silenceNanos(connection.timeoutMillis);
    }

    long deadline() {
        return Math.min(reportDeadline(), checkDeadline());
    }

    /** Frequent checks let each client stay as long as its timeout allows, so an outage that ends just in time disconnects nobody. */
    private long checkDeadline() {
        long firstAt = caughtUpAt + times.sendAwayNanos(server.settings.minSessionTimeoutMillis());
        return checkedAt >= tooOldAt() ? Long.MAX_VALUE : Math.max(firstAt, checkedAt + times.checkNanos());
    }

    long reportDeadline() {
        boolean isFree = open.isEmpty() || open.getLast().isConfirmed || open.getLast().mayWait;
        return routineNanos > 0 || (isUrgent && isFree) ? server.now : reportedAt + times.reportNanos();
    }

    private final class Report implements SessionReport {
        final long sentAt = server.now;
        private final long sentByPortClock = port.clock.nanos();
        private final List<ClientState> connections;
        private final long[] unconnected;
        private final long outdatedAfterNanos;
        final boolean mayWait;
        boolean isConfirmed;
        private boolean isRepeated;
        private boolean isOpen = true;

        Report(List<ClientState> connections, long[] unconnected, boolean mayWait) {
            this.mayWait = mayWait;
            this.unconnected = unconnected;
            this.connections = connections;
            this.outdatedAfterNanos = connections.stream()
                    // These clients stay while this server catches up, so they would interrupt that again and again.
                    .filter(connection -> !connection.isReadOnly)
                    .mapToLong(connection -> times.leaseNanos(connection.timeoutMillis))
                    .min()
                    .orElse(Long.MAX_VALUE);
            connections.forEach(connection -> connection.isReported = true);
        }

        @Override
        public long[] sessions() {
            return connections.stream()
                    .mapToLong(connection -> connection.session)
                    .toArray();
        }

        @Override
        public long[] refusedSessions() {
            return unconnected;
        }

        @Override
        public boolean mayWait() {
            return mayWait;
        }

        @Override
        public boolean isOutdated(long minAgeNanos) {
            return server.now - sentAt >= Math.max(minAgeNanos, outdatedAfterNanos)
                    && server.now - expiryResumesAt >= times.graceNanos();
        }

        @Override
        public long ageNanos() {
            return server.now - sentAt;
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
            confirmedAt = Math.max(confirmedAt, sentAt);
            confirmationNanos = server.now - sentAt;
            connections.forEach(this::renew);
            connections.clear();
            // A link keeps the order, so the earlier reports without an answer are lost.
            open.stream().takeWhile(earlier -> earlier != this).forEach(Report::repeat);
            port.release().forEach(released);
        }

        private void renew(ClientState connection) {
            connection.isReported = false;
            if (connection.isUnattached) {
                // The last server of the session can end it despite this report.
                return;
            }
            long until = sentAt + times.leaseNanos(connection.timeoutMillis);
            if (server.now >= connection.leasedUntil && !connection.isReadOnly) {
                // The leader may have decided to end the session before this report arrived. Only an attachment revokes
                // that.
                clients.close(connection, CloseReason.LEASE_ENDED);
            } else if (until >= connection.leasedUntil) {
                connection.leasedUntil = until;
                connection.sendsUntil = sentByPortClock
                        + Math.min(times.sendingNanos(connection.timeoutMillis), silentAt(connection) - sentAt);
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
            hasCaughtUp = true;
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
