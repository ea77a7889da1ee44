package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage.SilentSessions;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.session.SessionExpiry;

/**
 * Carries the timers of silent sessions from a leader that hands over to its successor, so that a planned change does not keep the locks
 * of dead clients for another timeout.
 *
 * <p>Each lease that the leader has confirmed ends before its timer. The servers repeat their other reports to the successor.
 */
final class SessionHandover {
    private final NodeId self;
    private final PeerPort peers;
    private final OrderedLog log;
    private final LogApplier applier;
    private final SessionExpiry timers;

    /** By session. */
    private final TreeMap<Long, SilentSessions.Silence> offered = new TreeMap<>();

    private long offeringLeadership;

    SessionHandover(NodeId self, PeerPort peers, OrderedLog log, LogApplier applier, ZooKeeperClients clients) {
        this.self = self;
        this.peers = peers;
        this.log = log;
        this.applier = applier;
        this.timers = clients.sessionTimers();
    }

    /** Sends the silent sessions to the voters, one of which will lead next. */
    void offer() {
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
        }
        offered.clear();
    }
}
