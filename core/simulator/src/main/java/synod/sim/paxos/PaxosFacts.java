package synod.sim.paxos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.paxos.Message;

/**
 * Numbered facts about a run. A fact stays true once it is true, for example that a message was sent. A sent message may
 * arrive at any time, any number of times, or never. So a set of facts is a complete model of a network that loses, repeats
 * and reorders messages.
 */
public final class PaxosFacts {
    /** Fact about a run. */
    public sealed interface Fact {
        /** A message was sent. */
        record Sent(NodeId from, NodeId to, Message message) implements Fact {}

        /** An acceptor's promise is durable. The acceptor may not have sent it yet. */
        record Promised(NodeId acceptor, Ballot ballot) implements Fact {}

        /** An acceptor's vote is durable. The acceptor may not have sent it yet. */
        record Voted(NodeId acceptor, Ballot ballot, Bytes value) implements Fact {}

        /** A client of {@code proposer} asked for {@code value}. */
        record Requested(NodeId proposer, Bytes value) implements Fact {}

        /** A learner delivered {@code value}. */
        record Learnt(NodeId learner, Bytes value) implements Fact {}
    }

    private final Map<Fact, Integer> numbers = new HashMap<>();
    private final List<Fact> facts = new ArrayList<>();

    /** Returns the number of a fact. A new fact gets the next number. */
    int number(Fact fact) {
        Integer known = numbers.putIfAbsent(fact, facts.size());
        if (known != null) {
            return known;
        }
        facts.add(fact);
        return facts.size() - 1;
    }

    Fact fact(int number) {
        return facts.get(number);
    }

    int count() {
        return facts.size();
    }
}
