package synod.lab.play;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.lab.play.Scenario.Line;
import synod.paxos.PaxosRule;
import synod.paxos.Proposal;

/** Wrong protocol on the way to Paxos (<i>Paxos Made Simple</i>, section 2.2). Each one lacks a rule of the next. */
enum PaxosDraft {
    /** An acceptor passes over the first value that it hears, and waits for a rival. */
    WITHOUT_P1,
    /** An acceptor accepts the first proposal, and no other. */
    ONE_VOTE,
    /** An acceptor accepts every proposal. */
    WITHOUT_P2,
    /** An acceptor accepts every proposal with a higher ballot. */
    WITHOUT_P2A,
    /** An acceptor never changes its value, but a proposer may still propose any. */
    WITHOUT_P2B,
    /** A proposer asks for accepted values, but trusts the first answer. */
    WITHOUT_P2C,
    /** A proposer asks a majority, but the acceptors promise nothing. */
    WITHOUT_PROMISE;

    static PaxosDraft of(Line line) {
        List<String> words = Stream.of(values())
                .map(draft -> draft.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        int place = words.indexOf(String.join(" ", line.rest()));
        if (place < 0) {
            throw line.wrong("expected one of " + String.join(", ", words));
        }
        return values()[place];
    }

    boolean hasFirstPhase() {
        return this == WITHOUT_P2C || this == WITHOUT_PROMISE;
    }

    /**
     * Returns true if an acceptor accepts a proposal.
     *
     * @param accepted its last accepted proposal
     * @param first the first proposal that it has received since its start
     */
    boolean accepts(Proposal proposal, @Nullable Proposal accepted, Proposal first) {
        if (accepted == null) {
            return this != WITHOUT_P1 || !proposal.value().equals(first.value());
        }
        boolean isCurrent = !proposal.ballot().isBelow(accepted.ballot());
        return switch (this) {
            case WITHOUT_P1, ONE_VOTE -> proposal.equals(accepted);
            case WITHOUT_P2 -> true;
            case WITHOUT_P2A, WITHOUT_P2C, WITHOUT_PROMISE -> isCurrent;
            case WITHOUT_P2B -> isCurrent && proposal.value().equals(accepted.value());
        };
    }

    /** Returns false for a rule that the derivation introduces later, so that a run reports only rules that its reader knows. */
    boolean knows(PaxosRule rule) {
        return (rule != PaxosRule.P2A || compareTo(WITHOUT_P2A) >= 0)
                && (rule != PaxosRule.P2B || compareTo(WITHOUT_P2B) >= 0)
                && (rule != PaxosRule.P2C || compareTo(WITHOUT_P2C) >= 0);
    }
}
