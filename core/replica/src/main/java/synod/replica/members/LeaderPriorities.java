package synod.replica.members;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.Health;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ChangeMode;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.members.PriorityRule.Condition;
import synod.replica.members.PriorityRule.Step;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.PriorityMessage;

/**
 * Keeps the leadership with the voters that an operator prefers. Each server offers the priority in its configuration. The leader gathers
 * the facts for the {@link PriorityRule}, and carries out its steps. While all priorities are 0, no server sends anything.
 *
 * <p>The log has only a copy of the priorities, which orders candidates and successors. So they return by themselves after a recovery, a
 * restore, or a switch to ZAB and back.
 */
public final class LeaderPriorities {
    private static final long SECOND = 1_000_000_000L;

    /** Peers cause a tick at least every second, so the reviews need no timer of their own. */
    private static final long REVIEW_NANOS = SECOND * 9 / 10;

    private static final long VALID_NANOS = 4 * SECOND;

    /** A link is slow if a round trip takes longer than this, and twice as long as to another voter. */
    private static final long SLOW_LINK_NANOS = SECOND / 2;

    private static final class Peer {
        PriorityMessage.Offer offer = new PriorityMessage.Offer(0, false, false);
        long offeredAt = Long.MIN_VALUE / 2;

        /** The sending of the last answered ping, its round trip, and the longest one since the last review. */
        long pingedAt = Long.MIN_VALUE / 2;

        long lastTripNanos;
        long longestTripNanos;

        boolean hasOffer(long now) {
            return now - offeredAt < VALID_NANOS;
        }

        boolean answers(long now) {
            return now - pingedAt < VALID_NANOS;
        }
    }

    private final NodeId self;
    private final PrioritySettings settings;
    private final PeerPort port;
    private final OrderedLog log;
    private final MemberChanges members;
    private final Consumer<Note> notes;
    private final PriorityRule rule;
    private final TreeMap<NodeId, Peer> peers = new TreeMap<>();
    private long reviewAt = Long.MIN_VALUE;
    private boolean isInUse;

    LeaderPriorities(
            NodeId self,
            PrioritySettings settings,
            PeerPort port,
            OrderedLog log,
            MemberChanges members,
            Consumer<Note> notes) {
        this.self = self;
        this.settings = settings;
        this.port = port;
        this.log = log;
        this.members = members;
        this.notes = notes;
        this.rule = new PriorityRule(self, settings.steadyNanos());
    }

    /** Returns the priority in the configuration of a server, as far as this one knows. */
    public int configured(long now, NodeId server) {
        if (server.equals(self)) {
            return settings.priority();
        }
        Peer peer = peers.get(server);
        int offered = peer == null || !isInUse ? 0 : peer.offer.priority();
        return peer != null && peer.hasOffer(now)
                ? offered
                : Math.max(offered, log.membership().priorityOf(server));
    }

    /** Returns true if the leader stays although another voter has a higher priority, because an operator has chosen it. */
    public boolean isLeaderKept(long now) {
        NodeId leader = log.leader();
        Peer peer = leader == null ? null : peers.get(leader);
        return self.equals(leader) ? rule.isKept() : peer != null && peer.hasOffer(now) && peer.offer.isKeptLeader();
    }

    /** Returns true if this server leads, and finds the disk or the link of a voter too slow for a leader. */
    public boolean isSlow(NodeId voter) {
        return log.isLeading() && rule.isSlow(voter);
    }

    /**
     * Carries out an operator's transfer, if this server leads.
     *
     * @param to the next leader; null for the best one
     */
    public void transfer(long now, @Nullable NodeId to) {
        if (isInUse && log.isLeading()) {
            followLeader(now);
            if (self.equals(to)) {
                rule.keep();
                return;
            }
            rule.onOperatorTransfer(now);
            // It is on the same link as the request to take over, so it arrives first.
            // If the transfer fails, another voter may win the election. Nobody has chosen that one.
            log.membership().voters().stream()
                    .map(Member::id)
                    .filter(voter -> to == null || voter.equals(to))
                    .forEach(voter -> send(voter, new PriorityMessage.Chosen()));
        }
        log.transfer(now, to);
    }

    /** Takes a message of another server. */
    public void onMessage(long now, NodeId from, PriorityMessage message) {
        if (!log.membership().contains(from)) {
            return;
        }
        followLeader(now);
        Peer peer = of(from);
        switch (message) {
            case PriorityMessage.Offer offer -> {
                peer.offer = offer;
                peer.offeredAt = now;
            }
            case PriorityMessage.Ping(long sentNanos) -> send(from, new PriorityMessage.Pong(sentNanos));
            case PriorityMessage.Pong(long sentNanos) -> {
                peer.pingedAt = sentNanos;
                peer.lastTripNanos = now - sentNanos;
                peer.longestTripNanos = Math.max(peer.longestTripNanos, peer.lastTripNanos);
            }
            case PriorityMessage.Preferred(NodeId successor) -> rule.onPreferred(successor);
            case PriorityMessage.Chosen() -> rule.onOperatorTransfer(now);
        }
    }

    private void followLeader(long now) {
        NodeId leader = log.leader();
        if (leader != null) {
            rule.onLeader(now, leader);
        }
    }

    /**
     * Does what is due.
     *
     * @param isReady true if this server serves clients, and is not about to stop
     * @param hasBadDisk tests whether the disk of a voter is slow or almost full
     */
    public void onTick(long now, int featureLevel, boolean isReady, Predicate<NodeId> hasBadDisk) {
        followLeader(now);
        if (now < reviewAt || settings.steadyNanos() == 0 || featureLevel < FeatureLevel.SEVENTH) {
            return;
        }
        reviewAt = now + REVIEW_NANOS;
        Membership current = log.membership();
        isInUse = settings.priority() > 0
                || current.voters().stream().anyMatch(voter -> voter.priority() > 0)
                || peers.values().stream().anyMatch(peer -> peer.hasOffer(now) && peer.offer.priority() > 0);
        if (!isInUse) {
            return;
        }
        PriorityMessage offer = new PriorityMessage.Offer(settings.priority(), isReady, rule.isKept());
        current.all().forEach(member -> send(member, offer));
        if (log.isLeading() && isReady && current.voters().size() > 1) {
            review(now, current, hasBadDisk);
        }
        peers.values().forEach(peer -> peer.longestTripNanos = peer.answers(now) ? peer.lastTripNanos : 0);
    }

    private void review(long now, Membership current, Predicate<NodeId> hasBadDisk) {
        Health health = log.health(now);
        List<PriorityRule.Voter> voters = current.voters().stream()
                .map(voter -> new PriorityRule.Voter(
                        voter.id(),
                        voter.priority(),
                        configured(now, voter.id()),
                        hasBadDisk.test(voter.id()) ? Condition.SLOW : condition(now, voter.id(), health)))
                .toList();
        for (Member voter : current.voters()) {
            // A server that is starting answers late, which says nothing about its link.
            if (of(voter.id()).offer.isReady() && of(voter.id()).hasOffer(now)) {
                send(voter.id(), new PriorityMessage.Ping(now));
            }
        }
        Step step = rule.review(now, voters);
        if (members.openChange(now) == null && log.membershipSlot() == log.newestMembershipSlot()) {
            take(now, step);
        }
    }

    private Condition condition(long now, NodeId voter, Health health) {
        if (voter.equals(self)) {
            return Condition.FIT;
        }
        Peer peer = of(voter);
        Health.Peer state = health.of(voter);
        if (state == null || !peer.hasOffer(now) || !peer.offer.isReady()) {
            return Condition.ABSENT;
        }
        if (state.state().hasBadDisk() || hasSlowLink(now, voter)) {
            return Condition.SLOW;
        }
        return state.countsForQuorum() && peer.answers(now) && hearsQuorum(voter) ? Condition.FIT : Condition.ABSENT;
    }

    /** If all round trips are long, the cause is this leader, and another one can only be better. */
    private boolean hasSlowLink(long now, NodeId voter) {
        long nanos = of(voter).longestTripNanos;
        long shortest = peers.entrySet().stream()
                .filter(other ->
                        !other.getKey().equals(voter) && other.getValue().answers(now))
                .mapToLong(other -> other.getValue().longestTripNanos)
                .min()
                .orElse(0);
        return nanos > SLOW_LINK_NANOS && nanos > 2 * shortest;
    }

    private boolean hearsQuorum(NodeId voter) {
        MemberChanges.Report report = members.reportOf(voter);
        Health.Report health = report == null ? null : report.progress().health();
        return health != null
                && log.membership()
                        .isQuorum(other -> other.equals(voter) || health.heard().contains(other));
    }

    private void take(long now, Step step) {
        switch (step) {
            case Step.Store(List<Member> voters) -> {
                Membership current = log.deliveredMembership();
                // The list of servers keeps its version, so clients and edited files see no change.
                Membership next = new Membership(
                        voters,
                        current.observers(),
                        current.quorums(),
                        members.servers().unchangedAddresses(members.version()));
                if (log.changeMembership(now, next, ChangeMode.PROPOSE) == null) {
                    notes.accept(new MembersNote.PrioritiesChanged(voters));
                }
            }
            case Step.HandOver(NodeId successor) -> {
                rule.onPreferred(successor);
                toVoters(new PriorityMessage.Preferred(successor));
                notes.accept(new MembersNote.VoterPreferred(successor));
                log.transfer(now, successor);
            }
            case Step.Stay() -> {}
        }
    }

    private void toVoters(PriorityMessage message) {
        log.membership().voters().forEach(voter -> send(voter.id(), message));
    }

    private void send(NodeId to, PriorityMessage message) {
        if (!to.equals(self)) {
            port.send(to, new PeerMessage.Priority(message));
        }
    }

    private Peer of(NodeId server) {
        return peers.computeIfAbsent(server, _ -> new Peer());
    }
}
