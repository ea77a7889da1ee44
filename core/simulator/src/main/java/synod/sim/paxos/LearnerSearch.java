package synod.sim.paxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.kernel.NodeId;
import synod.paxos.Message;
import synod.paxos.PaxosRoles;
import synod.sim.paxos.PaxosFacts.Fact;
import synod.sim.paxos.ProcessTable.StepResult;

/**
 * Exhaustive search of a learner's behaviour. For a set of durable votes, it tries every order in which the acceptors can
 * announce them. Announcements may be lost or repeated.
 */
final class LearnerSearch {
    private final NodeId self;
    private final PaxosFacts facts = new PaxosFacts();
    private final ProcessTable learner;
    private final Map<Set<Integer>, List<Fact>> known = new HashMap<>();

    LearnerSearch(NodeId self, PaxosRoles members) {
        this.self = self;
        this.learner = new ProcessTable(self, members, facts, message -> false, false);
    }

    /** Returns all values that a learner can deliver if acceptors announce some of the votes in {@code relevant}. */
    List<Fact> possibleValues(List<Fact> relevant) {
        Set<Integer> announcements = new HashSet<>();
        for (Fact fact : relevant) {
            if (fact instanceof Fact.Voted vote) {
                Message accepted = new Message.Accepted(vote.ballot(), vote.value());
                announcements.add(facts.number(new Fact.Sent(vote.acceptor(), self, accepted)));
            }
        }
        return known.computeIfAbsent(announcements, this::search);
    }

    private List<Fact> search(Set<Integer> announcements) {
        Set<Integer> learnt = new HashSet<>();
        Set<Integer> seen = new HashSet<>(List.of(learner.initial()));
        Deque<Integer> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            int state = open.remove();
            for (int announcement : announcements) {
                for (StepResult result : learner.onMessage(state, announcement)) {
                    for (int fact : result.facts()) {
                        learnt.add(fact);
                    }
                    if (seen.add(result.next())) {
                        open.add(result.next());
                    }
                }
            }
        }
        List<Fact> facts = new ArrayList<>();
        for (int fact : learnt) {
            facts.add(this.facts.fact(fact));
        }
        return facts;
    }
}
