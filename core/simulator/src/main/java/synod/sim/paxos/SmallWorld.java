package synod.sim.paxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.paxos.LearnerPolicy;
import synod.paxos.Message;
import synod.paxos.PaxosRoles;
import synod.paxos.PaxosRule;
import synod.sim.paxos.PaxosFacts.Fact;
import synod.sim.paxos.ProcessTable.StepResult;

/**
 * Exhaustive breadth-first search of single-decree Paxos. A state consists of the state of each process and the set of
 * facts. The next states are the results of every sent message that can arrive, every deadline that can pass, and every
 * value that a client can propose. With crashes, there is also one for each effect after which a process can crash.
 *
 * <p>Each proposer gets a value once. After a crash it proposes nothing, so the other proposer must finish its round.
 * Because the search is breadth-first, the trace of a violated rule is one of the shortest.
 */
public final class SmallWorld {
    /**
     * Limits of a search.
     *
     * @param acceptors number of acceptors, 1 to 5
     * @param firstRounds highest round that the first proposer may start
     * @param secondRounds highest round that the second proposer may start
     * @param refusals true if refusals can arrive; false if all are lost, which gives fewer states
     * @param crashes true if processes can crash during and between events, any number of times
     * @param stateLimit maximum number of states; the search stops there
     */
    public record Bound(
            int acceptors, int firstRounds, int secondRounds, boolean refusals, boolean crashes, int stateLimit) {}

    /**
     * Result of a search.
     *
     * @param states number of states found
     * @param steps number of transitions between them
     * @param learnt number of different sets of votes from which a learner can learn a value
     * @param isComplete true if the search has found all states within the limits
     * @param broken the violated rule, or null
     * @param trace the steps that lead to the violation, one line each
     */
    public record Result(
            int states,
            long steps,
            int learnt,
            boolean isComplete,
            @Nullable PaxosRule broken,
            List<String> trace) {}

    private static final NodeId FIRST = NodeId.of(8);
    private static final NodeId SECOND = NodeId.of(9);
    private static final NodeId LEARNER = NodeId.of(10);
    private static final int FACT_WORDS = 4;
    private static final int STATE_BITS = 16;

    /** Cause of a step: the deadline has passed. Causes from 0 on are the numbers of received messages. */
    private static final int TICK = -1;

    /** Cause of a step: a client proposes a value. */
    private static final int PROPOSE = -2;

    /** Cause of a step: a crash between two events. */
    static final int CRASH = -3;

    private final Bound bound;
    private final PaxosFacts facts = new PaxosFacts();
    private final List<ProcessTable> processes = new ArrayList<>();
    private final int[] processOf = new int[LEARNER.value() + 1];
    private final int processWords;
    private final StateSet states;
    private final LearnerSearch learners;
    private final StateSet judged = new StateSet(FACT_WORDS);
    private final long[] relevantFacts = new long[FACT_WORDS];
    private int classified;

    /** For each state, the state from which it was found. Only the trace uses it. */
    private int[] parents = new int[1 << 16];

    /** For each state, the step by which it was found, as {@link #encodedStep} encodes it. */
    private int[] foundBy = new int[1 << 16];

    private int last;
    private int learnt;
    private long steps;
    private int from;
    private @Nullable PaxosRule broken;

    private SmallWorld(Bound bound) {
        this.bound = bound;
        List<NodeId> proposers = List.of(FIRST, SECOND);
        List<NodeId> learners = List.of(FIRST, SECOND, LEARNER);
        List<NodeId> acceptors = new ArrayList<>();
        for (int i = 1; i <= bound.acceptors; i++) {
            acceptors.add(NodeId.of(i));
        }
        PaxosRoles members = new PaxosRoles(proposers, acceptors, learners, new LearnerPolicy.Everyone(), 100);
        for (NodeId acceptor : acceptors) {
            add(new ProcessTable(acceptor, members, facts, this::isOfInterest, bound.crashes));
        }
        for (NodeId proposer : proposers) {
            add(new ProcessTable(proposer, members, facts, this::isOfInterest, bound.crashes));
        }
        this.learners = new LearnerSearch(LEARNER, members);
        this.processWords = (processes.size() * STATE_BITS + 63) / 64;
        this.states = new StateSet(processWords + FACT_WORDS);
    }

    /**
     * Returns true for messages that the search delivers. Messages of learners change no vote and no ballot, so {@link
     * LearnerSearch} covers them separately. A proposer that never learns of its success only does more.
     */
    private boolean isOfInterest(Message message) {
        return message instanceof Message.Prepare
                || message instanceof Message.Promise
                || message instanceof Message.Accept
                || (bound.refusals && message instanceof Message.Refused);
    }

    private void add(ProcessTable process) {
        processOf[process.self().value()] = processes.size();
        processes.add(process);
    }

    /** Searches all states within {@code bound}, or stops at the first violated rule. */
    public static Result search(Bound bound) {
        return new SmallWorld(bound).run();
    }

    private Result run() {
        long[] state = new long[processWords + FACT_WORDS];
        for (int process = 0; process < processes.size(); process++) {
            put(state, process, processes.get(process).initial());
        }
        found(state, -1, encodedStep(0, PROPOSE, false));
        for (from = 0; from < states.count() && broken == null && states.count() < bound.stateLimit; from++) {
            states.read(from, state);
            expand(state);
        }
        boolean isComplete = broken == null && from == states.count();
        return new Result(states.count(), steps, learnt, isComplete, broken, isComplete ? List.of() : trace());
    }

    private void expand(long[] state) {
        for (int process = 0; process < processes.size(); process++) {
            ProcessTable table = processes.get(process);
            int at = get(state, process);
            take(state, process, table.onTick(at), TICK);
            if (bound.crashes) {
                take(state, process, table.onCrash(at), CRASH);
            }
            if (process >= bound.acceptors) {
                byte name = (byte) (table.self().equals(FIRST) ? 0x0a : 0x0b);
                Bytes value = Bytes.wrap(new byte[] {name});
                boolean isRequested = has(state, facts.number(new Fact.Requested(table.self(), value)));
                if (!isRequested) {
                    take(state, process, table.onPropose(at, value), PROPOSE);
                }
            }
        }
        for (int word = 0; word < FACT_WORDS; word++) {
            for (long bits = state[processWords + word]; bits != 0; bits &= bits - 1) {
                int fact = word * 64 + Long.numberOfTrailingZeros(bits);
                if (facts.fact(fact) instanceof Fact.Sent sent) {
                    int process = processOf[sent.to().value()];
                    take(state, process, processes.get(process).onMessage(get(state, process), fact), fact);
                }
            }
        }
    }

    private void take(long[] state, int process, List<StepResult> results, int cause) {
        for (StepResult result : results) {
            if (broken != null || isBeyondBound(result)) {
                continue;
            }
            steps++;
            long[] next = state.clone();
            put(next, process, result.next());
            for (int fact : result.facts()) {
                set(next, fact);
            }
            if (cause >= 0 && !result.isCrash()) {
                broken = judgeAnswer(state, ((Fact.Sent) facts.fact(cause)), result);
            }
            removeUselessMessages(next);
            if (!Arrays.equals(state, next) || broken != null) {
                found(next, from, encodedStep(process, cause, result.isCrash()));
            }
        }
    }

    /**
     * Removes messages that can have no effect any more: prepare requests below the acceptor's promise, and promises for old
     * rounds of a proposer. Promises and rounds never decrease, not even in a crash, so the messages stay without effect.
     */
    private void removeUselessMessages(long[] state) {
        for (int word = 0; word < FACT_WORDS; word++) {
            for (long bits = state[processWords + word]; bits != 0; bits &= bits - 1) {
                int fact = word * 64 + Long.numberOfTrailingZeros(bits);
                if (facts.fact(fact) instanceof Fact.Sent sent
                        && (sent.message() instanceof Message.Prepare || sent.message() instanceof Message.Promise)) {
                    int process = processOf[sent.to().value()];
                    int at = get(state, process);
                    StepResult result =
                            processes.get(process).onMessage(at, fact).get(0);
                    if (result.next() == at && hasAll(state, result.facts())) {
                        state[processWords + word] &= ~(1L << fact);
                    }
                }
            }
        }
    }

    private boolean hasAll(long[] state, int[] all) {
        for (int fact : all) {
            if (!has(state, fact)) {
                return false;
            }
        }
        return true;
    }

    private boolean isBeyondBound(StepResult result) {
        for (int fact : result.facts()) {
            if (facts.fact(fact) instanceof Fact.Sent sent && sent.message() instanceof Message.Prepare prepare) {
                int limit = sent.from().equals(FIRST) ? bound.firstRounds : bound.secondRounds;
                if (prepare.ballot().round() > limit) {
                    return true;
                }
            }
        }
        return false;
    }

    private void found(long[] state, int parent, int step) {
        int number = states.count();
        if (!states.add(state) && broken == null) {
            return;
        }
        if (number == parents.length) {
            parents = Arrays.copyOf(parents, number * 2);
            foundBy = Arrays.copyOf(foundBy, number * 2);
        }
        parents[number] = parent;
        foundBy[number] = step;
        last = number;
        if (broken == null) {
            broken = judge(state);
        }
    }

    /** Checks P1a, which applies to one step: only the answer to an accept request can violate it. */
    private @Nullable PaxosRule judgeAnswer(long[] state, Fact.Sent sent, StepResult result) {
        if (!(sent.message() instanceof Message.Accept accept)) {
            return null;
        }
        List<Fact> news = Arrays.stream(result.facts()).mapToObj(facts::fact).toList();
        return DecreeChecker.brokenBy(sent.to(), accept, holding(state, false), news);
    }

    /** Checks the other rules, which apply to states. They depend on few facts, so most states need no new check. */
    private @Nullable PaxosRule judge(long[] state) {
        List<Fact> relevant = holding(state, true);
        long[] mask = Arrays.copyOfRange(state, processWords, state.length);
        for (int word = 0; word < FACT_WORDS; word++) {
            mask[word] &= relevantFacts[word];
        }
        if (!judged.add(mask)) {
            return null;
        }
        List<Fact> known = learners.possibleValues(relevant);
        learnt += known.isEmpty() ? 0 : 1;
        relevant.addAll(known);
        return new DecreeChecker(bound.acceptors, relevant).broken();
    }

    private List<Fact> holding(long[] state, boolean relevantOnly) {
        for (; classified < facts.count(); classified++) {
            if (classified >= FACT_WORDS * 64) {
                throw new IllegalStateException("more than " + FACT_WORDS * 64 + " facts: choose a smaller bound");
            }
            if (DecreeChecker.isRelevant(facts.fact(classified))) {
                relevantFacts[classified >> 6] |= 1L << classified;
            }
        }
        List<Fact> holding = new ArrayList<>();
        for (int word = 0; word < FACT_WORDS; word++) {
            long bits = state[processWords + word] & (relevantOnly ? relevantFacts[word] : -1);
            for (; bits != 0; bits &= bits - 1) {
                holding.add(facts.fact(word * 64 + Long.numberOfTrailingZeros(bits)));
            }
        }
        return holding;
    }

    private static int encodedStep(int process, int cause, boolean isCrash) {
        return (cause - CRASH) << 9 | process << 1 | (isCrash ? 1 : 0);
    }

    private List<String> trace() {
        List<String> lines = new ArrayList<>();
        for (int number = last; parents[number] >= 0; number = parents[number]) {
            int cause = (foundBy[number] >> 9) + CRASH;
            NodeId self = processes.get(foundBy[number] >> 1 & 0xff).self();
            lines.add(0, self + stepText(facts, cause, (foundBy[number] & 1) == 1));
        }
        return lines;
    }

    static String stepText(PaxosFacts facts, int cause, boolean isCrash) {
        if (cause == CRASH) {
            return " crashes between two events";
        }
        String what = cause == TICK
                ? "deadline"
                : cause == PROPOSE ? "value of a client" : facts.fact(cause).toString();
        return " handles " + what + (isCrash ? " and crashes" : "");
    }

    private boolean has(long[] state, int fact) {
        return (state[processWords + (fact >> 6)] >> fact & 1) == 1;
    }

    private void set(long[] state, int fact) {
        if (fact >= FACT_WORDS * 64) {
            throw new IllegalStateException("more than " + FACT_WORDS * 64 + " facts: choose a smaller bound");
        }
        state[processWords + (fact >> 6)] |= 1L << fact;
    }

    private static int get(long[] state, int process) {
        int bit = process * STATE_BITS;
        return (int) (state[bit >> 6] >>> (bit & 63)) & ((1 << STATE_BITS) - 1);
    }

    private static void put(long[] state, int process, int number) {
        if (number >= 1 << STATE_BITS) {
            throw new IllegalStateException(
                    "more than " + (1 << STATE_BITS) + " states of one process: choose a smaller bound");
        }
        int bit = process * STATE_BITS;
        long mask = ((1L << STATE_BITS) - 1) << (bit & 63);
        state[bit >> 6] = (state[bit >> 6] & ~mask) | (long) number << (bit & 63);
    }
}
