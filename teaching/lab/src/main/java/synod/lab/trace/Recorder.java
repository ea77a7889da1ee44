package synod.lab.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.lab.trace.Trace.Check;
import synod.lab.trace.Trace.Event;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Step;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;

/** Records the steps and events of a run. It omits steps without visible events. */
public final class Recorder {
    private static final List<Tone> BALLOTS =
            List.of(Tone.BALLOT_1, Tone.BALLOT_2, Tone.BALLOT_3, Tone.BALLOT_4, Tone.BALLOT_5);

    private final List<String> nodes;
    private final List<Step> steps = new ArrayList<>();
    private final List<Check> checks = new ArrayList<>();
    private final Map<String, Tone> ballots = new TreeMap<>();
    private final Map<String, Integer> hidden = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();
    private long nanos;
    private String caption = "";
    private @Nullable HiddenSteps hiddenSteps;

    /** @param nodes the names of the processes */
    public Recorder(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** Returns the names of the processes. */
    public List<String> nodes() {
        return nodes;
    }

    /** Begins a step. */
    public void begin(long atNanos, String newCaption) {
        nanos = atNanos;
        caption = newCaption;
        events.clear();
    }

    /** Adds an event to the current step. If a process repeats a note in the same step, the note is recorded once. */
    public void event(Kind kind, int node, int other, long message, String name, String text, Tone tone) {
        Event event = new Event(kind, node, other, message, name, text, tone);
        boolean isRepeated = kind == Kind.NOTE
                && events.stream()
                        .anyMatch(earlier -> earlier.kind() == kind
                                && earlier.node() == node
                                && earlier.name().equals(name));
        if (!isRepeated) {
            events.add(event);
        }
    }

    /** Adds an event of one process. */
    public void event(Kind kind, int node, String name, String text, Tone tone) {
        event(kind, node, -1, 0, name, text, tone);
    }

    /**
     * Ends the step, with the new state of each process. Omits the step if it only has timers without an effect.
     *
     * @return the step, or null if it is omitted
     */
    public @Nullable Step end(Supplier<List<List<String>>> states) {
        Step step = null;
        if (hiddenSteps != null) {
            events.forEach(hiddenSteps::add);
        } else if (events.stream().anyMatch(event -> event.kind() != Kind.TIMER)) {
            step = new Step(nanos, caption, events, states.get());
            steps.add(step);
        }
        events.clear();
        return step;
    }

    /** Returns true between {@link #hideSteps} and {@link #showSteps}. */
    public boolean isHiding() {
        return hiddenSteps != null;
    }

    /** Omits all steps until {@link #showSteps}. */
    public void hideSteps() {
        if (hiddenSteps == null) {
            hiddenSteps = new HiddenSteps();
        }
    }

    /** Records steps again, and adds a summary of the omitted ones to the current step. */
    public void showSteps() {
        if (hiddenSteps != null) {
            events.addAll(hiddenSteps.events());
            hiddenSteps = null;
        }
    }

    /** Returns the colour of a ballot. The same ballot always has the same colour. */
    public Tone ballot(String ballot) {
        Tone known = ballots.get(ballot);
        if (known == null) {
            known = BALLOTS.get(ballots.size() % BALLOTS.size());
            ballots.put(ballot, known);
        }
        return known;
    }

    /** Counts a message that is not drawn. */
    public void hide(String name) {
        hidden.merge(name, 1, Integer::sum);
    }

    /** Adds the result of an expectation. */
    public void check(Check check) {
        checks.add(check);
    }

    /** Returns the finished run. */
    public Trace trace(String title, String protocol, long seed, List<String> about, List<Verdict> verdicts) {
        List<String> remarks = new ArrayList<>();
        hidden.forEach((name, times) ->
                remarks.add("Not drawn: " + times + " " + name + (times == 1 ? " message." : " messages.")));
        return new Trace(title, protocol, seed, about, nodes, steps, verdicts, checks, remarks);
    }
}
