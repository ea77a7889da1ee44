package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.FeatureLevel;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.PeerMessage.SilentSessions;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.session.SessionExpiry;

/**
 * Carries the timers of silent sessions from a leader that hands over to its successor, so that a planned change does not keep the locks
 * of dead clients for another timeout.
 *
 * <p>A client can be answered during the change, and that report reaches no leader. So each server tells a new leader all sessions that it
 * has heard lately, and these get a whole timeout.
 */
final class SessionHandover {
    private final NodeId self;
    private final PeerPort peers;
    private final OrderedLog log;
    private final LogApplier applier;
    private final ZooKeeperClients clients;
    private final SessionExpiry timers;

    /** By session. */
    private final TreeMap<Long, SilentSessions.Silence> offered = new TreeMap<>();

    private long offeringLeadership;
    private NodeId lastLeader;

    SessionHandover(NodeId self, PeerPort peers, OrderedLog log, LogApplier applier, ZooKeeperClients clients) {
        this.self = self;
        this.peers = peers;
        this.log = log;
        this.applier = applier;
        this.clients = clients;
        this.timers = clients.sessionTimers();
        this.lastLeader = self;
    }

    /** Sends the silent sessions to the voters, one of which will lead next. */
    void offer() {
        // Servers of older releases do not repeat their reports.
        if (applier.featureLevel() < FeatureLevel.THIRD) {
            return;
        }
        List<SilentSessions.Silence> entries = new ArrayList<>();
        timers.eachSilent((session, attachment, silentMillis) -> {
            if (entries.size() < SilentSessions.MAX_ENTRIES) {
                entries.add(new SilentSessions.Silence(session, attachment, silentMillis));
            }
        });
        for (Member voter : log.membership().voters()) {
            if (!entries.isEmpty() && !voter.id().equals(self)) {
                peers.send(voter.id(), new SilentSessions(applier.leadership(), entries));
            }
        }
    }

    void onOffered(SilentSessions silent) {
        offered.clear();
        offeringLeadership = silent.leadership();
        silent.entries().forEach(entry -> offered.put(entry.session(), entry));
    }

    /** Notes a report, which can arrive before this server has won its election. */
    void onTouched(long[] sessions) {
        for (int i = 0; i < sessions.length && !offered.isEmpty(); i++) {
            offered.remove(sessions[i]);
        }
    }

    /** Continues the offered timers, after this server has started its own. */
    void onElected() {
        // A leader in between may have heard the clients.
        if (!offered.isEmpty() && applier.leadership() == offeringLeadership + 1) {
            offered.values()
                    .forEach(each -> timers.continueSilence(each.session(), each.attachment(), each.silentMillis()));
            clients.onTouched(timers.abandoned().recentlyHeard());
        }
        offered.clear();
        lastLeader = self;
    }

    /** Notes that another server leads. */
    void onLeader(NodeId leader) {
        if (!leader.equals(lastLeader)) {
            lastLeader = leader;
            long[] heard = timers.abandoned().recentlyHeard();
            if (heard.length > 0) {
                peers.send(leader, new PeerMessage.Touches(heard));
            }
        }
    }
}
