package synod.service.zookeeper.commands;

import synod.kernel.FeatureLevel;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.AbandonedSessions;
import synod.service.zookeeper.session.SessionExpiry;

/** The duties of a leader's ZooKeeper service: it ends silent sessions and removes expired znodes, by commands. */
public final class LeaderDuties {
    private final ZooKeeperState state;
    private final CommandLog log;
    private final ClientPort port;
    private final SessionExpiry sessions;
    private final ZnodeExpiry znodes;
    private final Abandonment abandonment = new Abandonment();
    private boolean wasFollowed;
    private long term;

    public LeaderDuties(ZooKeeperSettings settings, ZooKeeperState state, CommandLog log, ClientPort port, long now) {
        this.state = state;
        this.log = log;
        this.port = port;
        this.sessions = new SessionExpiry(state.sessions(), settings.tickNanos());
        this.znodes = new ZnodeExpiry(settings.expiry(), state.tree(), now);
    }

    public SessionExpiry sessions() {
        return sessions;
    }

    public void onElected(long now) {
        sessions.onElected(now);
        znodes.onElected(now);
    }

    public void onSteppedDown() {
        sessions.onSteppedDown();
        znodes.onSteppedDown();
    }

    public void onTick(long now, long wallMillis, boolean isFollowed) {
        if (term != SessionClosing.termOf(log.turn())) {
            term = SessionClosing.termOf(log.turn());
            // The new term has made these commands void, and their sessions have no timers any more.
            sessions.eachEnding(session -> expire(session, state.sessions().attachment(session)));
        }
        sessions.onTick(now, isFollowed, this::expireSilent);
        wasFollowed = isFollowed;
        if (isFollowed) {
            znodes.onTick(now, wallMillis, (path, mzxid, pzxid) -> {
                if (!state.shipping().isClosed(path)) {
                    RequestWriter.removeLapsed(log.begin(), path, mzxid, pzxid);
                    log.submit(0);
                }
            });
        }
    }

    /** Ends the sessions that were last attached to this server and that no leader has lived long enough to end. */
    public void endAbandonedSessions(long now, boolean isLeaderWorking) {
        sessions.abandoned()
                .onTick(now, isLeaderWorking, log.turn().featureLevel() >= FeatureLevel.SEVENTH, abandonment);
    }

    private void expireSilent(long session, long attachment, long silentMillis) {
        port.note(new ClientNote.SessionSilent(
                session,
                state.sessions().timeoutMillis(session),
                silentMillis,
                state.sessions().isRevoked(session),
                state.sessions().isZooKeeper()));
        expire(session, attachment);
    }

    /** Submits the end of a session. It has no effect if the leader or the attachment of the session changes first. */
    public void expire(long session, long attachment) {
        RequestWriter.expireSession(log.begin(), SessionClosing.termOf(log.turn()), session, attachment);
        log.submit(0);
    }

    public long deadline(long now) {
        // Without a quorum a tick removes no znode. The tick for the next heartbeat notices that it is back.
        long znodesDue = wasFollowed ? znodes.deadline(now) : Long.MAX_VALUE;
        return state.shipping().isReadOnly() ? Long.MAX_VALUE : Math.min(sessions.deadline(), znodesDue);
    }

    private final class Abandonment implements AbandonedSessions.Commands {
        @Override
        public void mark(long session) {
            RequestWriter.markSilent(log.begin(), session, state.sessions().attachment(session));
            log.submit(0);
        }

        @Override
        public void expire(long session, long silentMillis) {
            expireSilent(session, state.sessions().attachment(session), silentMillis);
        }

        @Override
        public void expireAgain(long session) {
            LeaderDuties.this.expire(session, state.sessions().attachment(session));
        }
    }
}
