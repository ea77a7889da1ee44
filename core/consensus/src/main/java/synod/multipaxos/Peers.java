package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;

/** The {@link Progress} of all peers, and the questions that concern several of them. A leader also has a record for its own votes. */
final class Peers {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final DeliveryMarks delivered;
    private final TreeMap<NodeId, Progress> all = new TreeMap<>();

    Peers(MembershipIndex members, PaxosSettings settings, DeliveryMarks delivered) {
        this.members = members;
        this.settings = settings;
        this.delivered = delivered;
    }

    Progress of(NodeId peer) {
        Progress known = all.get(peer);
        if (known == null) {
            known = new Progress(peer, settings, delivered);
            all.put(peer, known);
        }
        return known;
    }

    /** Forgets the last leadership. The next one proposes the slots after {@code lastSlot}. */
    void reset(long now, long lastSlot) {
        members.voters().forEach(this::of);
        members.others().forEach(this::of);
        all.values().forEach(peer -> peer.reset(now, lastSlot));
    }

    void onPause(long nanos) {
        all.values().forEach(peer -> peer.onPause(nanos));
    }

    /** Returns the mask of the voters that meet a condition. */
    long voters(Predicate<Progress> condition) {
        List<NodeId> voters = members.voters();
        long set = 0;
        for (int i = 0; i < voters.size(); i++) {
            set |= condition.test(of(voters.get(i))) ? 1L << i : 0;
        }
        return set;
    }

    /** Returns true if this node and the voters that meet a condition are an accept quorum. */
    boolean isQuorumWithSelf(Predicate<Progress> condition) {
        return members.quorums().isAcceptQuorum(members.bit(members.self()) | voters(condition));
    }

    /** Returns the round trip in which an accept quorum answers. Jitter delays an answer by at most as much. */
    long quorumRoundTripNanos() {
        long shortest = Long.MAX_VALUE;
        for (NodeId voter : members.voters()) {
            long nanos = of(voter).roundTripNanos();
            if (nanos < shortest
                    && isQuorumWithSelf(other -> other.roundTripNanos() > 0 && other.roundTripNanos() <= nanos)) {
                shortest = nanos;
            }
        }
        return shortest == Long.MAX_VALUE ? 0 : shortest;
    }

    /** Returns true if another member has answered a heartbeat within the last election timeout. A voter must have voted in it. */
    boolean isAnswering(long now, NodeId member) {
        return members.isVoter(member)
                ? of(member).hasJustVoted(now)
                : of(member).hasJustAnswered(now);
    }

    /**
     * Returns the most suitable next leader among those voters of a membership that meet a condition, or null. It must answer heartbeats
     * and be able to write; then the priority decides, then the number of known slots.
     */
    @Nullable
    NodeId bestSuccessor(long now, Membership membership, Predicate<Progress> condition) {
        Member best = null;
        for (Member voter : membership.voters()) {
            Progress progress = of(voter.id());
            boolean isFit = isAnswering(now, voter.id()) && progress.canWrite() && condition.test(progress);
            best = isFit && (best == null || isBetter(now, voter, best)) ? voter : best;
        }
        return best == null ? null : best.id();
    }

    private boolean isBetter(long now, Member voter, Member than) {
        int order = Integer.compare(priority(now, voter), priority(now, than));
        return order != 0 ? order > 0 : of(voter.id()).learnt() > of(than.id()).learnt();
    }

    /** A transfer stops all writes until the successor has caught up, so the priority of a voter that is behind does not count. */
    private int priority(long now, Member voter) {
        return of(voter.id()).state(now, members.self()) == PeerState.REPLICATING ? voter.priority() : 0;
    }

    /**
     * Returns the health of the ensemble.
     *
     * @param own the state of this node
     * @param isInSync see {@link Health#isInSync}
     */
    Health health(
            long now, PeerState own, boolean isInSync, boolean isVoting, @Nullable NodeId leader, long earlySlots) {
        List<Health.Peer> known = new ArrayList<>();
        List<NodeId> heard = new ArrayList<>();
        List<NodeId> fit = new ArrayList<>();
        if (isVoting && isInSync) {
            fit.add(members.self());
        }
        for (Progress peer : all.values()) {
            if (peer.isDown() || peer.peer().equals(members.self())) {
                continue;
            }
            Health.Peer health = peer.health(now, members.self());
            known.add(health);
            if (peer.isHeard(now)) {
                heard.add(peer.peer());
            }
            if (health.countsForQuorum() && members.isVoter(peer.peer())) {
                fit.add(peer.peer());
            }
        }
        boolean isStopped = leader != null && areWritesStopped(now, own, leader);
        return new Health(
                new Health.Report(own, heard), isInSync, known, failuresTolerated(fit), isStopped, earlySlots);
    }

    /** Returns the last slot that a peer with contact has reported as chosen. */
    long highestLearnt(long now) {
        return all.values().stream()
                .filter(peer -> peer.isHeard(now))
                .mapToLong(Progress::learnt)
                .max()
                .orElse(0);
    }

    /**
     * Returns true if disks keep the leader from a quorum. Their voters still answer heartbeats, so the leader stays. A follower takes its
     * word for who is there, because a broken link between two followers stops no write.
     */
    private boolean areWritesStopped(long now, PeerState own, NodeId leader) {
        NodeId self = members.self();
        long unable = voters(voter ->
                voter.peer().equals(self) ? own == PeerState.UNABLE_TO_WRITE : voter.isHeard(now) && !voter.canWrite());
        long present = members.bit(leader)
                | voters(voter ->
                        leader.equals(self) ? voter.isHeard(now) : of(leader).hears(voter.peer()));
        return unable != 0 && !members.quorums().isAcceptQuorum(present & ~unable);
    }

    /**
     * Returns the largest number such that, after any that many failures, one of these voters is still in contact with a majority. The
     * links among the followers count, because the leader may be the one that fails.
     */
    private int failuresTolerated(List<NodeId> fit) {
        long[] reach = fit.stream()
                .mapToLong(voter ->
                        fit.stream().filter(other -> areInContact(voter, other)).count())
                .sorted()
                .toArray();
        int majority = members.voters().size() / 2 + 1;
        int failures = 0;
        // One of the best connected voters survives, and each failure takes at most one voter out of its reach.
        while (failures + 2 <= reach.length && reach[reach.length - failures - 2] >= majority + failures + 1) {
            failures++;
        }
        return failures;
    }

    private boolean areInContact(NodeId one, NodeId other) {
        return one.equals(other) || (of(one).hears(other) && of(other).hears(one));
    }

    @Override
    public String toString() {
        return all.values().toString();
    }
}
