package synod.sim.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.wire.peer.ValueCodec;

/**
 * Record of everything that each voter has durably promised and accepted, and therefore of all chosen values. It checks
 * these rules: a slot has one chosen value; proposals above a chosen ballot have the same value; durable data does not
 * disappear; an answer leaves a node after its record is durable; nodes apply only chosen values.
 */
final class VoteLedger {
    /** A vote: the voter, and the generations that it knew when it voted, including its own. */
    private record Holder(NodeId node, NodeNumbers generations) {}

    /** A value of one slot under one ballot, with all its votes. Votes of old generations are included. */
    private static final class Vote {
        private final Ballot ballot;
        private final Bytes value;
        private final List<Holder> holders = new ArrayList<>(3);

        Vote(Ballot ballot, Bytes value) {
            this.ballot = ballot;
            this.value = value;
        }

        void add(Holder holder) {
            if (!holders.contains(holder)) {
                holders.add(holder);
            }
        }

        /**
         * Returns true if a quorum of votes can be counted together: no voter of the quorum knew a newer generation of
         * another one. Such a quorum stays valid even if its voters lose their disks later.
         */
        boolean isChosen(Voters voters) {
            return holders.size() >= voters.quorum
                    && ballot.compareTo(voters.above) > 0
                    && isChosen(voters, 0, new ArrayList<>());
        }

        private boolean isChosen(Voters voters, int from, List<Holder> counted) {
            if (counted.size() == voters.quorum) {
                return true;
            }
            for (int next = from; next < holders.size(); next++) {
                Holder holder = holders.get(next);
                if (voters.nodes.contains(holder.node)
                        && counted.stream().allMatch(other -> areCurrent(holder, other))) {
                    counted.add(holder);
                    if (isChosen(voters, next + 1, counted)) {
                        return true;
                    }
                    counted.remove(counted.size() - 1);
                }
            }
            return false;
        }

        private static boolean areCurrent(Holder one, Holder other) {
            return !one.node.equals(other.node)
                    && one.generations.of(one.node) >= other.generations.of(one.node)
                    && other.generations.of(other.node) >= one.generations.of(other.node);
        }
    }

    /**
     * The voters that decide about the slots after {@code slot}.
     *
     * @param above ballot under which their membership was chosen. Lower ballots belong to the earlier voters
     */
    record Voters(long slot, Ballot above, Set<NodeId> nodes, int quorum) {}

    private static final class Slot {
        private final List<Vote> votes = new ArrayList<>(2);
        private @Nullable Vote chosen;
    }

    /** The durable data of one node. */
    private static final class Disk {
        private Ballot promised = Ballot.ZERO;

        /** The highest ballot of the accepted and learnt values. After a restart it counts as promised. */
        private Ballot implied = Ballot.ZERO;

        private NodeNumbers generations = NodeNumbers.NONE;
        private long snapshotSlot;
        private final TreeMap<Long, Ballot> accepted = new TreeMap<>();
    }

    /** The voters since each change of the membership, oldest first. */
    private final ArrayList<Voters> voters = new ArrayList<>();

    private final Disk[] disks;
    private final ArrayList<Slot> slots = new ArrayList<>();
    private final Map<Ballot, Integer> leaderships = new TreeMap<>();
    private long chosenUpTo;

    /**
     * @param nodes number of nodes, numbered from 1
     * @param membership the first membership
     */
    VoteLedger(int nodes, Membership membership) {
        this.disks = new Disk[nodes + 1];
        for (int node = 1; node <= nodes; node++) {
            disks[node] = new Disk();
        }
        voters.add(voters(0, Ballot.ZERO, membership));
    }

    private static Voters voters(long slot, Ballot above, Membership membership) {
        Set<NodeId> nodes = membership.voters().stream().map(Member::id).collect(Collectors.toSet());
        return new Voters(slot, above, nodes, nodes.size() / 2 + 1);
    }

    /** Returns the voters that decide about a slot, as far as the memberships before it are chosen. */
    Voters votersOf(long slot) {
        int last = voters.size() - 1;
        while (voters.get(last).slot >= slot) {
            last--;
        }
        return voters.get(last);
    }

    /** Returns the slot of the newest membership, or 0 for the first one. */
    long membershipSlot() {
        return voters.get(voters.size() - 1).slot;
    }

    /** Returns true if a node has accepted a membership that is not chosen yet. */
    boolean hasOpenMembership() {
        return slots.subList((int) chosenUpTo, slots.size()).stream()
                .flatMap(slot -> slot.votes.stream())
                .anyMatch(vote -> decode(vote.value) instanceof Value.Configure);
    }

    /** Returns the newest voters. */
    List<Member> voters() {
        return voters.get(voters.size() - 1).nodes.stream()
                .sorted()
                .map(node -> new Member(node, 0))
                .toList();
    }

    /** Returns the number of changes of the membership. */
    int changes() {
        return voters.size() - 1;
    }

    /** Returns the last slot of the chosen prefix. */
    long chosenUpTo() {
        return chosenUpTo;
    }

    /** Reports a durable promise. */
    void promised(int node, Ballot ballot) {
        Disk disk = disks[node];
        if (ballot.compareTo(disk.promised) < 0) {
            throw new LogViolationException(
                    "P1a: n" + node + " recorded a promise of " + ballot + " after " + disk.promised);
        }
        disk.promised = ballot;
    }

    /** Reports that the known generations of a node are durable. */
    void identified(int node, NodeNumbers generations) {
        disks[node].generations = generations;
    }

    /**
     * Reports a durable value.
     *
     * @param isVote false if the node has only learnt the value
     */
    void accepted(int node, long slot, Ballot ballot, Bytes value, boolean isVote) {
        Disk disk = disks[node];
        Ballot before = disk.accepted.put(slot, ballot);
        if (before != null && before.compareTo(ballot) > 0) {
            disk.accepted.put(slot, before);
        }
        disk.implied = higher(disk.implied, ballot);
        Slot at = slot(slot);
        Vote vote = vote(at, ballot, value, node, slot);
        if (isVote) {
            vote.add(new Holder(NodeId.of(node), disk.generations));
        }
        Vote chosen = at.chosen;
        if (chosen == null && vote.isChosen(votersOf(slot))) {
            choose(slot, at, vote);
            advance();
        } else if (chosen != null) {
            requireSame(slot, chosen, vote);
        }
    }

    private static void choose(long slot, Slot at, Vote vote) {
        at.chosen = vote;
        for (Vote other : at.votes) {
            requireSame(slot, vote, other);
        }
    }

    private void advance() {
        while (chosenUpTo < slots.size() && slots.get((int) chosenUpTo).chosen != null) {
            Vote vote = Objects.requireNonNull(slots.get((int) chosenUpTo).chosen);
            chosenUpTo++;
            changeVoters(vote);
        }
    }

    /** MC1 and MC2: the new voters, and only they, decide about the slots after a change of the membership. */
    private void changeVoters(Vote vote) {
        if (!(decode(vote.value) instanceof Value.Configure configure)
                || configure.replacedSlot() != voters.get(voters.size() - 1).slot) {
            return;
        }
        Voters newest = voters(chosenUpTo, vote.ballot, configure.membership());
        voters.add(newest);
        for (long slot = chosenUpTo + 1; slot <= slots.size(); slot++) {
            Slot at = slots.get((int) slot - 1);
            if (at.chosen != null) {
                throw new LogViolationException("MC2: the earlier voters have chosen slot " + slot
                        + " above the membership in slot " + chosenUpTo);
            }
            for (Vote other : at.votes) {
                if (at.chosen == null && other.isChosen(newest)) {
                    choose(slot, at, other);
                }
            }
        }
    }

    private static Value decode(Bytes value) {
        try {
            return ValueCodec.decode(value);
        } catch (MalformedBytesException e) {
            throw new LogViolationException("a chosen value cannot be read: " + e.getMessage());
        }
    }

    /** Reports a durable snapshot. */
    void snapshot(int node, long slot) {
        if (slot > chosenUpTo) {
            throw new LogViolationException(
                    "n" + node + " has a snapshot of slot " + slot + ", chosen is up to " + chosenUpTo);
        }
        disks[node].snapshotSlot = Math.max(disks[node].snapshotSlot, slot);
    }

    private static Ballot higher(Ballot one, Ballot other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private Slot slot(long slot) {
        while (slots.size() < slot) {
            slots.add(new Slot());
        }
        return slots.get((int) slot - 1);
    }

    private static Vote vote(Slot at, Ballot ballot, Bytes value, int node, long slot) {
        for (Vote vote : at.votes) {
            if (vote.ballot.equals(ballot)) {
                if (!vote.value.equals(value)) {
                    throw new LogViolationException("BALLOT: slot " + slot + " has two values under " + ballot + ": "
                            + vote.value + " and, at n" + node + ", " + value);
                }
                return vote;
            }
        }
        Vote vote = new Vote(ballot, value);
        at.votes.add(vote);
        return vote;
    }

    /** S2 and P2a: proposals above a chosen ballot have the chosen value. */
    private static void requireSame(long slot, Vote chosen, Vote other) {
        if (other.ballot.compareTo(chosen.ballot) >= 0 && !other.value.equals(chosen.value)) {
            throw new LogViolationException("P2a: slot " + slot + " has " + chosen.value + " chosen under "
                    + chosen.ballot + ", and " + other.value + " accepted under " + other.ballot);
        }
    }

    // Messages.

    /** DURABLE: checks a promise that leaves a node. */
    void onPromiseSent(int node, Ballot ballot) {
        Ballot durable = higher(disks[node].promised, disks[node].implied);
        if (durable.compareTo(ballot) < 0) {
            throw new LogViolationException("DURABLE: n" + node + " sends its promise of " + ballot
                    + ", but the durable promise is " + durable);
        }
    }

    /** DURABLE: checks votes that leave a node. */
    void onAcceptedSent(int node, Ballot ballot, long first, long last) {
        Disk disk = disks[node];
        for (long slot = Math.max(first, disk.snapshotSlot + 1); slot <= last; slot++) {
            Ballot durable = disk.accepted.get(slot);
            boolean isKnownChosen = slot <= chosenUpTo;
            if (durable == null ? !isKnownChosen : durable.compareTo(ballot) < 0 && !isKnownChosen) {
                throw new LogViolationException("DURABLE: n" + node + " confirms slot " + slot + " under " + ballot
                        + ", but the durable ballot is " + durable);
            }
            if (ballot.equals(durable)) {
                countVote(node, slot, ballot);
            }
        }
    }

    /** Counts a value that the node had learnt before it became a voter. */
    private void countVote(int node, long slot, Ballot ballot) {
        Slot at = slot(slot);
        for (Vote vote : at.votes) {
            if (vote.ballot.equals(ballot)) {
                vote.add(new Holder(NodeId.of(node), disks[node].generations));
                if (at.chosen == null && vote.isChosen(votersOf(slot))) {
                    choose(slot, at, vote);
                    advance();
                }
            }
        }
    }

    // State and leadership.

    /** S3: checks that a node has applied only chosen slots. */
    void applied(int node, long slot) {
        if (slot > chosenUpTo) {
            throw new LogViolationException(
                    "S3: n" + node + " has applied slot " + slot + ", chosen is up to " + chosenUpTo);
        }
    }

    /** BALLOT: checks that a new leader uses its own, new ballot. */
    void elected(int node, Ballot ballot) {
        if (ballot.node() != node) {
            throw new LogViolationException(
                    "BALLOT: n" + node + " leads under the ballot " + ballot + " of another node");
        }
        Integer before = leaderships.put(ballot, node);
        if (before != null) {
            throw new LogViolationException("BALLOT: n" + node + " leads under " + ballot + " for the second time");
        }
    }

    // Restarts.

    /**
     * DURABLE: compares the data that a node finds after a restart with its durable data, unless a fault has damaged
     * the disk.
     */
    void restored(int node, Restored found, boolean isDamaged) {
        Disk disk = disks[node];
        if (!isDamaged) {
            if (found.promised.compareTo(disk.promised) < 0) {
                throw new LogViolationException("DURABLE: n" + node + " had promised " + disk.promised
                        + " and restarts with " + found.promised);
            }
            for (Map.Entry<Long, Ballot> entry :
                    disk.accepted.tailMap(found.snapshotSlot, false).entrySet()) {
                Ballot now = found.accepted.get(entry.getKey());
                if (now == null || now.compareTo(entry.getValue()) < 0) {
                    throw new LogViolationException("DURABLE: n" + node + " had accepted slot " + entry.getKey()
                            + " under " + entry.getValue() + " and restarts with " + now);
                }
            }
        }
        disk.promised = found.promised;
        disk.implied = found.implied();
        disk.generations = found.generations;
        disk.snapshotSlot = found.snapshotSlot;
        disk.accepted.clear();
        disk.accepted.putAll(found.accepted);
    }

    /** The data that a node found on its disk. */
    static final class Restored {
        private Ballot promised = Ballot.ZERO;
        private NodeNumbers generations = NodeNumbers.NONE;
        private final long snapshotSlot;
        private final TreeMap<Long, Ballot> accepted = new TreeMap<>();

        /** @param snapshotSlot slot of the newest intact snapshot, or 0 */
        Restored(long snapshotSlot) {
            this.snapshotSlot = snapshotSlot;
        }

        /** Reports a promise. */
        void promised(Ballot ballot) {
            promised = higher(promised, ballot);
        }

        /** Reports the known generations. */
        void identified(NodeNumbers numbers) {
            generations = numbers;
        }

        /** Reports a vote, which implies a promise. */
        void accepted(long slot, Ballot ballot) {
            accepted.merge(slot, ballot, VoteLedger::higher);
        }

        private Ballot implied() {
            return accepted.values().stream().reduce(Ballot.ZERO, VoteLedger::higher);
        }
    }
}
