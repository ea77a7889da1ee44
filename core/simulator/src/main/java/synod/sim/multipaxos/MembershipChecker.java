package synod.sim.multipaxos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Message;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

/**
 * Checks the rules MC1 to MC14 for changes of the membership. It compares the messages and disks of all nodes with the
 * memberships that the {@link VoteLedger} has found to be chosen. MC10 is about progress, which the last phase of a
 * simulation checks.
 */
final class MembershipChecker {
    private record Generation(NodeId voter, long number) {}

    private final VoteLedger ledger;
    private final ChangeMode mode;
    private final Map<Ballot, Set<NodeId>> promises = new TreeMap<>();

    /** Slot of the membership that each ballot has proposed. */
    private final Map<Ballot, Long> proposedMemberships = new TreeMap<>();

    /** The last slot that each node has durably known to be chosen. */
    private final Map<NodeId, Long> stored = new TreeMap<>();

    /** The last slot that each observer has reported as chosen, by disk id. */
    private final Map<Long, Long> learnt = new TreeMap<>();

    /** The disk that has voted with each generation. */
    private final Map<Generation, Integer> disks = new HashMap<>();

    /** The voters that have written down each generation. */
    private final Map<Generation, Set<NodeId>> witnesses = new HashMap<>();

    /** The voters that have named each generation as the newest one. */
    private final Map<Generation, Set<NodeId>> reporters = new HashMap<>();

    MembershipChecker(VoteLedger ledger, ChangeMode mode) {
        this.mode = mode;
        this.ledger = ledger;
    }

    /** Checks a message at the moment when a core produces it. */
    void onSent(LogNode node, NodeId to, Message message) {
        switch (message) {
            case Message.Promise promise -> {
                promises.computeIfAbsent(promise.ballot(), ballot -> new TreeSet<>())
                        .add(node.id);
                onVote(node);
            }
            case Message.Accept accept -> onProposal(node, accept);
            case Message.Accepted vote -> {
                require(!vote.ballot().isBelow(votersOf(node).above()), "MC14", node, "accepts a void proposal");
                onVote(node);
            }
            case Message.HeartbeatAck ack -> learnt.merge(ack.diskId(), ack.chosenUpTo(), Math::max);
            case Message.IdentityReply reply -> {
                Generation generation = new Generation(to, reply.generations().of(to));
                reporters.computeIfAbsent(generation, key -> new TreeSet<>()).add(node.id);
            }
            case Message.GenerationReply reply -> {
                Generation generation = new Generation(to, reply.generation());
                witnesses.computeIfAbsent(generation, key -> new TreeSet<>()).add(node.id);
            }
            case Message.TimeoutNow _ ->
                require(votersOf(node).nodes().contains(to), "MC13", node, "hands over to a node without a vote");
            case Message.Prepare prepare -> {
                Ballot ballot = prepare.ballot();
                require(
                        ballot.isAbove(knownVotersOf(node).above()),
                        "MC14",
                        node,
                        "asks for promises of a void ballot");
            }
            case Message.PreVote _,
                    Message.LeaderVote _,
                    Message.Withdraw _,
                    Message.Withdrawn _,
                    Message.PreVoteReply _,
                    Message.Refused _,
                    Message.Heartbeat _,
                    Message.Chosen _,
                    Message.LearnRequest _,
                    Message.Learned _,
                    Message.BootstrapRequest _,
                    Message.BootstrapReply _,
                    Message.BootstrapDone _,
                    Message.IdentityRequest _,
                    Message.NewGeneration _,
                    Message.MembershipStored _,
                    Message.Written _,
                    Message.EarlyVotesStored _,
                    Message.LineageReport _ -> {}
        }
    }

    private void onProposal(LogNode node, Message.Accept accept) {
        VoteLedger.Voters voters = votersOf(node);
        Ballot ballot = accept.ballot();
        require(knownVotersOf(node).slot() == voters.slot(), "MC1", node, "proposes to the voters of other slots");
        require(voters.nodes().contains(node.id), "MC5", node, "proposes without a vote");
        require(
                count(voters, promises.getOrDefault(ballot, Set.of())) >= voters.quorum(),
                "MC4",
                node,
                "proposes without the promises of its voters");
        require(ballot.isAbove(voters.above()), "MC14", node, "proposes under a void ballot");
        List<Value> values = accept.values();
        for (int i = 0; i < values.size(); i++) {
            long slot = accept.firstSlot() + i;
            require(slot <= proposedMemberships.getOrDefault(ballot, slot), "MC2", node, "proposes above a membership");
            if (values.get(i) instanceof Value.Configure change && change.replacedSlot() == voters.slot()) {
                proposedMemberships.put(ballot, slot);
                onChange(node, voters, change);
            }
        }
    }

    private void onChange(LogNode node, VoteLedger.Voters voters, Value.Configure change) {
        require(isStored(voters), "MC3", node, "proposes a membership while the last change is open");
        int ready = 0;
        for (Member voter : change.membership().voters()) {
            long diskId = change.diskIds().of(voter.id());
            boolean hasCaughtUp = diskId != 0 && learnt.getOrDefault(diskId, 0L) > voters.slot();
            ready += voters.nodes().contains(voter.id()) || hasCaughtUp ? 1 : 0;
        }
        int all = change.membership().voters().size();
        require(
                ready >= (mode == ChangeMode.PROPOSE ? all : all / 2 + 1),
                "MC8",
                node,
                "proposes a voter that is behind");
    }

    private void onVote(LogNode node) {
        Generation generation = new Generation(
                node.id, node.core().status().identity().generations().of(node.id));
        int first = disks.computeIfAbsent(generation, key -> node.diskNumber());
        require(first == node.diskNumber(), "MC9", node, "votes with the generation of another disk");
    }

    /** Checks that enough voters know the previous generation. Otherwise a later disk could choose a lower one than this. */
    void onRecovering(LogNode node, long generation) {
        if (generation > 0) {
            Generation previous = new Generation(node.id, generation - 1);
            Set<NodeId> informed = new TreeSet<>(reporters.getOrDefault(previous, Set.of()));
            informed.addAll(witnesses.getOrDefault(previous, Set.of()));
            VoteLedger.Voters voters = knownVotersOf(node);
            require(
                    2 * count(voters, informed) > voters.nodes().size() - 1,
                    "MC9",
                    node,
                    "goes beyond a generation that too few voters know");
        }
    }

    /** Checks that more than half of the other newest voters know the generation of a recovered voter. */
    void onRecovered(LogNode node, long generation) {
        VoteLedger.Voters voters = knownVotersOf(node);
        long informed = count(voters, witnesses.getOrDefault(new Generation(node.id, generation), Set.of()));
        require(2 * informed > voters.nodes().size() - 1, "MC9", node, "has recovered with earlier voters");
    }

    /** Reports that a node has all slots up to this one on its disk, and the fact that they are chosen. */
    void onStored(LogNode node, long slot) {
        stored.merge(node.id, slot, Math::max);
    }

    /** Checks a leader's report that the membership in this slot no longer needs the earlier voters. */
    void onComplete(LogNode node, long slot) {
        require(isStored(ledger.votersOf(slot + 1)), "MC7", node, "reports a change as complete too early");
    }

    /** Checks a node between two turns. */
    void check(LogNode node) {
        VoteLedger.Voters voters = votersOf(node);
        ChosenMembership delivered = node.core().status().chosenMembership();
        long slot = delivered == null ? 0 : delivered.slot();
        require(slot >= voters.slot(), "MC11", node, "has lost a membership");
        require(slot <= voters.slot(), "MC12", node, "uses a membership that has replaced an outdated one");
        require(
                !node.isLeaseValid() || node.core().status().ballot().isAbove(voters.above()),
                "MC6",
                node,
                "has a lease of earlier voters");
    }

    /** Returns the voters of the next slot that the node has not delivered. */
    private VoteLedger.Voters votersOf(LogNode node) {
        return ledger.votersOf(node.state().slot() + 1);
    }

    /** Returns the voters of the membership that the node has recorded. */
    private VoteLedger.Voters knownVotersOf(LogNode node) {
        ChosenMembership known = node.core().status().identity().membership();
        return ledger.votersOf(known == null ? 1 : known.slot() + 1);
    }

    private boolean isStored(VoteLedger.Voters voters) {
        return voters.nodes().stream()
                        .filter(voter -> stored.getOrDefault(voter, 0L) >= voters.slot())
                        .count()
                >= voters.quorum();
    }

    private static long count(VoteLedger.Voters voters, Set<NodeId> nodes) {
        return nodes.stream().filter(voters.nodes()::contains).count();
    }

    private static void require(boolean condition, String rule, LogNode node, String violation) {
        if (!condition) {
            throw new LogViolationException(rule + ": n" + node.number + " " + violation + ", after slot "
                    + node.state().slot());
        }
    }
}
