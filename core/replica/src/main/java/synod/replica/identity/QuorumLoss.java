package synod.replica.identity;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.identity.IdentityFacts.Quorum;
import synod.replica.identity.links.LinkTable;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;

/**
 * Finds out what is left after the loss of a quorum: which servers have which copy, and whether a quorum works out of this server's reach.
 * Servers that have a quorum exchange nothing.
 */
final class QuorumLoss {
    private static final long SECOND = 1_000_000_000L;

    /** A report counts for this time. They follow each other every second. */
    static final long FRESH_NANOS = 5 * SECOND;

    /** A shorter time without a quorum may be a slow failover. */
    private static final long MIN_OUTAGE_MILLIS = 10_000;

    /** A session timeout of hours must not delay a recovery for as long. */
    private static final long MAX_OUTAGE_MILLIS = 120_000;

    /** A consent lapses this long after its wait. An admin who has cancelled the command may have started the old servers again. */
    private static final long CONSENT_MILLIS = 30_000;

    private static final long NEVER = Long.MAX_VALUE;

    private record Received(PeerMessage.CopyReport report, long at) {}

    private final LinkTable links;
    private final long outageMillis;
    private final SortedMap<NodeId, Received> reports = new TreeMap<>();

    /** The last report of each server, also without a link. One that only loses its link again and again makes no progress. */
    private final SortedMap<NodeId, PeerMessage.CopyReport> lastReports = new TreeMap<>();

    private final SortedMap<NodeId, Long> unlinkedAt = new TreeMap<>();

    /** The servers that have got a report since the last sign of a quorum. Each may have shown it to an admin. */
    private final SortedSet<NodeId> previewers = new TreeSet<>();

    private boolean hadQuorum = true;
    private boolean wasForming;
    private long ownQuorumAt;
    private long otherQuorumAt = Long.MIN_VALUE / 2;
    private long reportedAt = Long.MIN_VALUE / 2;

    /** The time of the admin's consent. */
    private long fencedAt = NEVER;

    private long changedAt;

    QuorumLoss(LinkTable links, int maxSessionMillis) {
        this.outageMillis = Math.max(MIN_OUTAGE_MILLIS, Math.min(MAX_OUTAGE_MILLIS, maxSessionMillis));
        this.links = links;
    }

    static boolean hasQuorum(long now, PaxosReplica node) {
        return quorumOf(now, node) == Quorum.WORKING;
    }

    static Quorum quorumOf(long now, PaxosReplica node) {
        if (NewTimeline.awaitsVoters(node)) {
            return Quorum.FORMING;
        }
        return node.hasWorkingLeader(now) ? Quorum.WORKING : Quorum.NONE;
    }

    static PeerMessage.CopyReport reportOf(long now, PaxosReplica node) {
        return new PeerMessage.CopyReport(
                node.log().intactUpTo(),
                node.log().highestSlot(),
                node.ensembleId() != 0,
                node.isVoting(),
                hasQuorum(now, node));
    }

    void review(long now, PaxosReplica node) {
        // A server with a quorum is not reviewed, so it may have had one until just now.
        ownQuorumAt = hadQuorum ? now : ownQuorumAt;
        boolean isForming = node.ensembleId() == 0 || NewTimeline.awaitsVoters(node);
        // The wait for the first voters was no outage, and their reports of that time show no loss.
        ownQuorumAt = wasForming && !isForming ? now : ownQuorumAt;
        wasForming = isForming;
        hadQuorum = hasQuorum(now, node);
        if (hadQuorum) {
            onOwnQuorum();
        }
        if (!hadQuorum && now - Math.max(ownQuorumAt, reportedAt) >= SECOND) {
            reportedAt = now;
            links.forEachLinked((peer, levels) -> {
                previewers.add(peer);
                links.sendNow(peer, reportOf(now, node));
            });
        }
    }

    void onReport(long now, NodeId from, PeerMessage.CopyReport report, PaxosReplica node) {
        if (!report.equals(lastReports.put(from, report))) {
            onProgress(now, from, node);
        }
        reports.put(from, new Received(report, now));
        if (report.hasQuorum()) {
            onOtherQuorum(now);
            onOwnQuorum();
        } else if (hasQuorum(now, node)) {
            links.sendNow(from, reportOf(now, node));
        }
    }

    /** The log of this server has a quorum, so no earlier consent holds any more. */
    void onOwnQuorum() {
        fencedAt = NEVER;
        previewers.clear();
    }

    List<NodeId> previewers() {
        return List.copyOf(previewers);
    }

    void onOtherQuorum(long now) {
        otherQuorumAt = now;
        fencedAt = NEVER;
    }

    /** The return of a voter is progress, also while it loads its data and sends no report. */
    void onLinkUp(long now, NodeId peer, PaxosReplica node) {
        Long lostAt = unlinkedAt.remove(peer);
        if (lostAt == null || now - lostAt >= FRESH_NANOS) {
            onProgress(now, peer, node);
        }
    }

    private void onProgress(long now, NodeId server, PaxosReplica node) {
        changedAt = node.membership().indexOf(server) < 0 ? changedAt : now;
    }

    void onLinkDown(long now, NodeId peer) {
        unlinkedAt.put(peer, now);
        reports.remove(peer);
    }

    /** Returns the recent report of a connected server, or null. */
    PeerMessage.@Nullable CopyReport of(long now, NodeId peer) {
        Received last = reports.get(peer);
        return last == null || now - last.at >= FRESH_NANOS ? null : last.report;
    }

    boolean hasOtherQuorum(long now) {
        return now - otherQuorumAt < FRESH_NANOS;
    }

    /** Returns the time for which this server has had no quorum, at most that since its start. */
    long lostNanos(long now) {
        return hadQuorum ? 0 : now - ownQuorumAt;
    }

    /** Returns the time without a quorum in which no other voter has returned or changed its copy. */
    long stalledNanos(long now) {
        return Math.min(lostNanos(now), now - changedAt);
    }

    /** An admin has confirmed that the servers out of reach do not run. Returns false if an earlier consent still holds. */
    boolean onFenced(long now) {
        long before = fencedAt;
        fencedAt = fencedSince(now);
        return fencedAt != before;
    }

    void endConsent() {
        fencedAt = NEVER;
    }

    private long fencedSince(long now) {
        boolean isCurrent = fencedAt != NEVER && (now - fencedAt) / 1_000_000 < outageMillis + CONSENT_MILLIS;
        return isCurrent ? fencedAt : now;
    }

    /**
     * Returns the time for which a client of the last quorum may still rely on its session and its ephemeral znodes. It counts from the
     * consent, because a machine that was replaced may have served until then, whatever its replacement reports.
     */
    long sessionMillisLeft(long now) {
        long quietNanos = Math.min(lostNanos(now), now - Math.max(otherQuorumAt, fencedSince(now)));
        return Math.max(0, outageMillis - quietNanos / 1_000_000);
    }
}
