package synod.sim.paxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.paxos.Durable;
import synod.paxos.Event;
import synod.paxos.Message;
import synod.paxos.PaxosProcess;
import synod.paxos.PaxosRoles;
import synod.sim.Effect;
import synod.sim.EffectList;
import synod.sim.paxos.PaxosFacts.Fact;

/**
 * Transition table of one process. States are numbered in the order of their discovery. The real core computes the result
 * of an event in a state once, and the table stores it.
 *
 * <p>A core cannot be copied. So a state is stored as the journal from which the core was restored, and the events since
 * then. The table creates the core again when it needs it.
 */
final class ProcessTable {
    /** Possible result of an event. There are several, because the process may crash after each effect. */
    static final class StepResult {
        private final int next;
        private final int[] facts;
        private final boolean isCrash;

        private StepResult(int next, int[] facts, boolean isCrash) {
            this.next = next;
            this.facts = facts;
            this.isCrash = isCrash;
        }

        /** Returns the number of the next state. */
        int next() {
            return next;
        }

        /** Returns the facts that became true. Callers must not change the array. */
        int[] facts() {
            return facts;
        }

        /** Returns true if the process crashed during the event and restarted. */
        boolean isCrash() {
            return isCrash;
        }
    }

    private record State(List<Durable> journal, List<Event> since) {}

    private final NodeId self;
    private final PaxosRoles members;
    private final PaxosFacts facts;
    private final Predicate<Message> isOfInterest;
    private final boolean mayCrash;
    private final List<State> states = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final Map<Long, List<StepResult>> steps = new HashMap<>();

    /**
     * @param isOfInterest selects the messages that become facts; the others are lost
     * @param mayCrash true if the process may crash during an event
     */
    ProcessTable(NodeId self, PaxosRoles members, PaxosFacts facts, Predicate<Message> isOfInterest, boolean mayCrash) {
        this.self = self;
        this.members = members;
        this.facts = facts;
        this.isOfInterest = isOfInterest;
        this.mayCrash = mayCrash;
    }

    NodeId self() {
        return self;
    }

    int initial() {
        return numbered(new State(List.of(), List.of()));
    }

    /** Returns the possible results of receiving a sent message. */
    List<StepResult> onMessage(int state, int fact) {
        return steps.computeIfAbsent(((long) state << 32) | fact, key -> {
            Fact.Sent sent = (Fact.Sent) facts.fact(fact);
            return run(state, new Event.Received(sent.from(), sent.message()));
        });
    }

    /** Returns the possible results when the deadline passes; none if there is no deadline. */
    List<StepResult> onTick(int state) {
        return steps.computeIfAbsent(((long) state << 32) | 0xffff_ffffL, key -> run(state, new Event.Tick(0)));
    }

    /** Returns the possible results when a client proposes a value. */
    List<StepResult> onPropose(int state, Bytes value) {
        return steps.computeIfAbsent(((long) state << 32) | 0xffff_fffeL, key -> run(state, new Event.Propose(value)));
    }

    /** Returns the result of a crash between two events. */
    List<StepResult> onCrash(int state) {
        return steps.computeIfAbsent(((long) state << 32) | 0xffff_fffdL, key -> {
            State before = states.get(state);
            State after = new State(journalAfter(before, List.of()), List.of());
            return List.of(new StepResult(numbered(after), new int[0], true));
        });
    }

    private List<StepResult> run(int number, Event event) {
        State state = states.get(number);
        PaxosProcess process = create(state, null);
        EffectList<Message, Durable, Bytes> out = new EffectList<>();
        long now = event instanceof Event.Tick ? process.deadline() : 0;
        if (now == Long.MAX_VALUE) {
            return List.of();
        }
        process.step(now, event, out);
        List<Effect<Message, Durable, Bytes>> effects = out.effects();

        List<Event> since = new ArrayList<>(state.since);
        since.add(event);
        List<StepResult> results = new ArrayList<>();
        results.add(new StepResult(numbered(new State(state.journal, since)), factsOf(event, effects), false));
        for (int done = 1; mayCrash && done <= effects.size(); done++) {
            // All effects before the crash are durable or sent. A crash with fewer durable records equals an earlier
            // crash.
            List<Effect<Message, Durable, Bytes>> before = effects.subList(0, done);
            StepResult crash = new StepResult(
                    numbered(new State(journalAfter(state, before), List.of())), factsOf(event, before), true);
            boolean isNew = results.stream()
                    .noneMatch(other -> other.next == crash.next && Arrays.equals(other.facts, crash.facts));
            if (isNew) {
                results.add(crash);
            }
        }
        return List.copyOf(results);
    }

    /** Creates the process in a state. Adds the records that it persists on the way to {@code journal}. */
    private PaxosProcess create(State state, @Nullable List<Durable> journal) {
        PaxosProcess process = PaxosProcess.restore(self, members, state.journal, 0);
        for (Event event : state.since) {
            EffectList<Message, Durable, Bytes> out = new EffectList<>();
            process.step(event instanceof Event.Tick ? process.deadline() : 0, event, out);
            if (journal != null) {
                journal.addAll(persisted(out.effects()));
            }
        }
        return process;
    }

    /** Returns the newest record of each kind. The process ignores older records. */
    private List<Durable> journalAfter(State state, List<Effect<Message, Durable, Bytes>> effects) {
        List<Durable> all = new ArrayList<>(state.journal);
        create(state, all);
        all.addAll(persisted(effects));
        Map<Class<?>, Durable> newest = new LinkedHashMap<>();
        for (Durable record : all) {
            newest.put(record.getClass(), record);
        }
        return List.copyOf(newest.values());
    }

    private static List<Durable> persisted(List<Effect<Message, Durable, Bytes>> effects) {
        List<Durable> records = new ArrayList<>();
        for (Effect<Message, Durable, Bytes> effect : effects) {
            if (effect instanceof Effect.Persist<Message, Durable, Bytes> persist) {
                records.add(persist.record());
            }
        }
        return records;
    }

    private int numbered(State state) {
        String fingerprint = Fingerprint.of(create(state, null));
        Integer known = numbers.putIfAbsent(fingerprint, states.size());
        if (known != null) {
            return known;
        }
        states.add(state);
        return states.size() - 1;
    }

    private int[] factsOf(Event event, List<Effect<Message, Durable, Bytes>> effects) {
        List<Fact> news = new ArrayList<>();
        if (event instanceof Event.Propose propose) {
            news.add(new Fact.Requested(self, propose.value()));
        }
        for (Effect<Message, Durable, Bytes> effect : effects) {
            if (effect instanceof Effect.Send<Message, Durable, Bytes> send && isOfInterest.test(send.message())) {
                news.add(new Fact.Sent(self, send.to(), send.message()));
            } else if (effect instanceof Effect.Deliver<Message, Durable, Bytes> deliver) {
                news.add(new Fact.Learnt(self, deliver.value()));
            } else if (effect instanceof Effect.Persist<Message, Durable, Bytes> persist
                    && persist.record() instanceof Durable.AcceptorState state) {
                news.add(new Fact.Promised(self, state.promised()));
                if (state.accepted() != null) {
                    news.add(new Fact.Voted(
                            self, state.accepted().ballot(), state.accepted().value()));
                }
            }
        }
        return news.stream().mapToInt(facts::number).sorted().distinct().toArray();
    }
}
