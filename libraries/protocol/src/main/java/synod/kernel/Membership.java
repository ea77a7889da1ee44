package synod.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Voters and observers of an ensemble, and the quorums. The membership is a value in the log.
 *
 * @param voters the members that promise, accept and lead, in ascending order; a position in this list is the index in
 *     {@code quorums}
 * @param observers the members that only learn, in ascending order
 * @param quorums quorums for exactly this number of voters
 * @param addresses the addresses of the members, as text for {@code synod.replica.members.list.ServerList}; no protocol reads them
 */
public record Membership(List<Member> voters, List<NodeId> observers, Quorums quorums, Bytes addresses) {
    /** Maximum number of observers. */
    public static final int MAX_OBSERVERS = 255;

    /** Maximum length of the addresses in bytes. */
    public static final int MAX_ADDRESSES = 1 << 17;

    /**
     * @throws IllegalArgumentException if a node occurs twice or in the wrong order, or if {@code quorums} is for
     *     another number of voters
     */
    public Membership {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
        Quorums.checkedVoters(voters.size());
        if (quorums.voters() != voters.size()) {
            throw new IllegalArgumentException(
                    "the quorums are for " + quorums.voters() + " voters, but there are " + voters.size());
        }
        for (int i = 1; i < voters.size(); i++) {
            if (voters.get(i - 1).id().compareTo(voters.get(i).id()) >= 0) {
                throw new IllegalArgumentException("voters must be in ascending order, each once: " + voters);
            }
        }
        if (addresses.length() > MAX_ADDRESSES) {
            throw new IllegalArgumentException(
                    "the addresses of the members are longer than " + MAX_ADDRESSES + " bytes");
        }
        if (observers.size() > MAX_OBSERVERS) {
            throw new IllegalArgumentException(
                    "there are " + observers.size() + " observers, but the maximum is " + MAX_OBSERVERS);
        }
        for (int i = 0; i < observers.size(); i++) {
            if (i > 0 && observers.get(i - 1).compareTo(observers.get(i)) >= 0) {
                throw new IllegalArgumentException("observers must be in ascending order, each once: " + observers);
            }
            for (Member voter : voters) {
                if (voter.id().equals(observers.get(i))) {
                    throw new IllegalArgumentException(voter.id() + " is both a voter and an observer");
                }
            }
        }
    }

    /** Creates a membership without addresses. */
    public Membership(List<Member> voters, List<NodeId> observers, Quorums quorums) {
        this(voters, observers, quorums, Bytes.EMPTY);
    }

    /**
     * Returns voters with equal priority and majority quorums, without observers. The numbers must be in ascending
     * order.
     */
    public static Membership ofVoters(int... numbers) {
        List<Member> voters = new ArrayList<>();
        for (int number : numbers) {
            voters.add(new Member(NodeId.of(number), 0));
        }
        return new Membership(voters, List.of(), new MajorityQuorums(numbers.length));
    }

    /** Returns the index of a voter, or -1 for any other node. */
    public int indexOf(NodeId node) {
        for (int i = 0; i < voters.size(); i++) {
            if (voters.get(i).id().equals(node)) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the priority of a voter, and 0 for any other node. */
    public int priorityOf(NodeId node) {
        int index = indexOf(node);
        return index < 0 ? 0 : voters.get(index).priority();
    }

    /** Returns true if the node is a voter or an observer. */
    public boolean contains(NodeId node) {
        return indexOf(node) >= 0 || observers.contains(node);
    }

    /** Returns true for one voter without observers, such as a standalone server. */
    public boolean hasOneMember() {
        return voters.size() == 1 && observers.isEmpty();
    }

    /** Returns true if some voters are a quorum of both phases. */
    public boolean isQuorum(Predicate<NodeId> isCounted) {
        long set = 0;
        for (int i = 0; i < voters.size(); i++) {
            set |= isCounted.test(voters.get(i).id()) ? 1L << i : 0;
        }
        return quorums.isAcceptQuorum(set) && quorums.isPrepareQuorum(set);
    }

    /** Returns the voters, followed by the observers. */
    public List<NodeId> all() {
        List<NodeId> all = new ArrayList<>();
        voters.forEach(voter -> all.add(voter.id()));
        all.addAll(observers);
        return all;
    }

    /** Returns the voters for an operator: {@code 1, 2, 3}, followed by the groups and weights if there are any. */
    public String votersText() {
        return votersText(voters.stream().map(Member::id).toList(), quorums);
    }

    /** Returns {@link #votersText()} for voters that have no membership. */
    public static String votersText(List<NodeId> voters, Quorums quorums) {
        String numbers =
                voters.stream().map(voter -> Integer.toString(voter.value())).collect(Collectors.joining(", "));
        if (quorums instanceof MajorityQuorums) {
            return numbers;
        }
        if (quorums instanceof HierarchicalQuorums its) {
            return numbers + " (in groups " + its.groups() + " with weights " + its.weights() + ")";
        }
        return numbers + " (" + quorums + ")";
    }
}
