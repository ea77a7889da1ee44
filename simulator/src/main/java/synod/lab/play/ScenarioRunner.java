package synod.lab.play;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.lab.play.ProtocolRun.Expectation;
import synod.lab.play.ProtocolRun.Flight;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace;
import synod.lab.trace.Trace.Check;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;

/** Executes the lines of a scenario. */
public final class ScenarioRunner {
    static final long MILLISECOND = 1_000_000L;

    /** Default duration of a message, in milliseconds. */
    static final long LATENCY_MILLIS = 5;

    /** Reserved words, which cannot be names of processes. */
    static final TreeSet<String> WORDS =
            new TreeSet<>(List.of("all", "from", "to", "until", "no", "nothing", "broken", "outcome", "by", "sent"));

    private static final Pattern TIME = Pattern.compile("(\\d{1,6})(ms|s)");

    /** Maximum number of steps in one line. A picture with more would be unreadable. */
    private static final int MAX_STEPS = 2000;

    private final Scenario scenario;
    private final boolean isLenient;
    private final long seed;
    private final Recorder recorder;
    private final ProtocolRun run;

    /** Side of the partition for each process; empty while there is no partition. */
    private List<Integer> sides = List.of();

    /**
     * Creates the processes of a scenario.
     *
     * @param seed determines the duration of messages and the random numbers; with 0 all messages take equally long
     * @param isLenient true to skip lines that do not apply to this protocol
     */
    ScenarioRunner(Scenario scenario, long seed, boolean isLenient) {
        this.scenario = scenario;
        this.isLenient = isLenient;
        this.seed = seed;
        this.recorder = new Recorder(scenario.nodes());
        this.run = switch (scenario.protocol()) {
            case PAXOS -> new PaxosRun(scenario, recorder, seed);
            case MULTI_PAXOS -> new MultiPaxosRun(scenario, recorder, seed);
            case ZAB -> new ZabRun(scenario, recorder, seed);
            case CHUBBY -> new ChubbyRun(scenario, recorder, seed);
            case SHIPPING -> new ShippingRun(scenario, recorder, seed);
            default -> CommitRun.of(scenario, recorder, seed);
        };
    }

    /**
     * Plays a scenario with its own protocol.
     *
     * @param seed determines the duration of messages and the random numbers; with 0 all messages take equally long
     * @throws ScenarioException if the scenario has an error
     */
    public static Trace play(Scenario scenario, long seed) {
        return new ScenarioRunner(scenario, seed, false).run();
    }

    /**
     * Plays a scenario with another protocol. Skips messages and actions that this protocol does not have, but checks all
     * expectations.
     */
    public static Trace playAs(PlayableProtocol protocol, Scenario scenario, long seed) {
        return new ScenarioRunner(scenario.with(protocol), seed, protocol != scenario.protocol()).run();
    }

    private Trace run() {
        for (Line line : scenario.lines()) {
            execute(line);
        }
        return recorder.trace(scenario.title(), scenario.protocol().title(), seed, scenario.about(), run.verdicts());
    }

    /** Returns the processes and their network. */
    ProtocolRun protocolRun() {
        return run;
    }

    /** Executes one line. */
    void execute(Line line) {
        switch (line.verb()) {
            case "deliver" -> deliver(line, false);
            case "duplicate" -> deliver(line, true);
            case "drop" -> drop(line);
            case "crash" -> eachNode(line, "crashes", run::crash);
            case "restart" -> eachNode(line, "restarts", run::restart);
            case "lose-disk" -> eachNode(line, "loses its disk", node -> run.loseDisk(line, node));
            case "pause" -> eachNode(line, "pauses", run::pause);
            case "resume" -> eachNode(line, "resumes", run::resume);
            case "timer" -> eachNode(line, "reaches its timeout", this::timer);
            case "partition" -> partition(line);
            case "heal" -> step("the partition ends", this::heal);
            case "run" -> run(line);
            case "note" -> step(text(line), () -> note(line));
            case "hide" -> hide(line);
            case "show" -> step(text(line), () -> show(line));
            case "expect" -> expect(line);
            default -> other(line);
        }
    }

    private void other(Line line) {
        boolean[] isKnown = {false};
        step(line.text(), () -> isKnown[0] = run.act(line));
        if (!isKnown[0] && !isLenient) {
            throw line.wrong(
                    "\"" + line.verb() + "\" is unknown here: expected deliver, duplicate, drop, crash, restart,"
                            + " lose-disk, pause, resume, timer, run, partition, heal, note, hide, show, expect,"
                            + " or an action of "
                            + scenario.protocol().word());
        }
    }

    /** Runs an action and records it as one step. */
    private void step(String caption, Runnable action) {
        recorder.begin(run.now(), caption);
        action.run();
        loseAcrossPartition();
        run.check();
        recorder.end(run.views());
    }

    private void note(Line line) {
        recorder.event(Kind.NOTE, -1, "note", text(line), Tone.PLAIN);
    }

    private void hide(Line line) {
        if (!line.rest().isEmpty()) {
            throw line.wrong("expected nothing after \"hide\"");
        }
        recorder.hideSteps();
    }

    private void show(Line line) {
        recorder.event(Kind.NOTE, -1, "note", "Not drawn: " + text(line), Tone.PLAIN);
        recorder.showSteps();
    }

    private static String text(Line line) {
        if (line.rest().isEmpty()) {
            throw line.wrong("expected a text after \"" + line.verb() + "\"");
        }
        return String.join(" ", line.rest());
    }

    // ---- processes

    private interface OnNode {
        void apply(int node);
    }

    private void eachNode(Line line, String event, OnNode action) {
        if (line.rest().isEmpty()) {
            throw line.wrong("expected the name of a process after \"" + line.verb() + "\"");
        }
        for (String name : line.rest()) {
            int node = run.node(line, name);
            step(name + " " + event, () -> action.apply(node));
        }
    }

    private void timer(int node) {
        long deadline = run.deadline(node);
        if (run.isUp(node) && !run.isPaused(node) && deadline < Long.MAX_VALUE) {
            run.moveTo(deadline);
            fire(node);
        }
    }

    private void fire(int node) {
        recorder.event(Kind.TIMER, node, "timer", "its deadline came", Tone.PLAIN);
        run.fire(node, run.coin());
    }

    // ---- messages

    /** Filter for the messages of a line. */
    private record Choice(int max, @Nullable String kind, List<Integer> from, List<Integer> to) {
        boolean has(Flight flight) {
            return (kind == null || kind.equals(flight.name()))
                    && (from.isEmpty() || from.contains(flight.from()))
                    && (to.isEmpty() || to.contains(flight.to()));
        }
    }

    /** Parses {@code [N] KIND|all [from A B] [to C D]}. Returns null if this protocol has no such messages. */
    private @Nullable Choice choice(Line line) {
        List<String> words = line.rest();
        int at = 0;
        int max = MAX_STEPS;
        if (at < words.size() && words.get(at).matches("\\d{1,4}")) {
            max = Integer.parseInt(words.get(at));
            at++;
        }
        if (at == words.size()) {
            throw line.wrong("expected \"all\" or one of " + String.join(", ", run.kinds()));
        }
        String kind = words.get(at);
        at++;
        if (!kind.equals("all") && !run.kinds().contains(kind)) {
            if (isLenient) {
                return null;
            }
            throw line.wrong(
                    "expected \"all\" or one of " + String.join(", ", run.kinds()) + ", found \"" + kind + "\"");
        }
        List<Integer> from = new ArrayList<>();
        List<Integer> to = new ArrayList<>();
        List<Integer> into = null;
        for (String word : words.subList(at, words.size())) {
            if (word.equals("from") || word.equals("to")) {
                into = word.equals("from") ? from : to;
            } else if (into == null) {
                throw line.wrong("expected \"from\" or \"to\", found \"" + word + "\"");
            } else {
                into.add(run.node(line, word));
            }
        }
        return new Choice(max, kind.equals("all") ? null : kind, from, to);
    }

    private void deliver(Line line, boolean again) {
        Choice choice = choice(line);
        if (choice == null) {
            return;
        }
        int delivered = 0;
        for (Flight next = next(choice); next != null && delivered < choice.max; next = next(choice)) {
            Flight flight = next;
            if (again && run.isOrdered(flight)) {
                throw line.wrong(flight.name() + " belongs to a connection, which makes no copies");
            }
            run.moveTo(flight.dueNanos());
            arrive(flight, again);
            delivered++;
            if (again) {
                return;
            }
            if (delivered == MAX_STEPS) {
                throw line.wrong("this line does not end: stopped after " + MAX_STEPS + " messages");
            }
        }
        if (delivered == 0 && !isLenient) {
            throw line.wrong("no such message; in transit: " + inTransit());
        }
    }

    private String inTransit() {
        List<String> found = new ArrayList<>();
        for (Flight flight : run.inTransit()) {
            found.add(flight.name() + " from " + run.names.get(flight.from()) + " to " + run.names.get(flight.to())
                    + (run.isWaiting(flight) ? " (behind an earlier message)" : ""));
        }
        return found.isEmpty() ? "none" : String.join(", ", found);
    }

    private void arrive(Flight flight, boolean again) {
        step(
                run.isUp(flight.to())
                        ? run.names.get(flight.to()) + " receives " + flight.name() + " from "
                                + run.names.get(flight.from())
                        : flight.name() + " to " + run.names.get(flight.to()) + " is lost",
                () -> {
                    if (run.isUp(flight.to())) {
                        run.deliver(flight, again);
                    } else {
                        run.lose(flight);
                        run.gone(flight, "the receiver is down");
                    }
                });
    }

    /** Returns the next matching message that can arrive, or null. */
    private @Nullable Flight next(Choice choice) {
        return run.inTransit().stream()
                .filter(flight -> choice.has(flight) && !run.isPaused(flight.to()) && !run.isWaiting(flight))
                .min(Comparator.comparingLong(Flight::dueNanos).thenComparingLong(Flight::number))
                .orElse(null);
    }

    private void drop(Line line) {
        Choice choice = choice(line);
        if (choice == null) {
            return;
        }
        List<Flight> lost =
                run.inTransit().stream().filter(choice::has).limit(choice.max).toList();
        if (lost.isEmpty() && !isLenient) {
            throw line.wrong("no such message; in transit: " + inTransit());
        }
        for (Flight flight : lost) {
            step(flight.name() + " to " + run.names.get(flight.to()) + " is lost", () -> {
                run.lose(flight);
                run.gone(flight, "lost");
            });
        }
    }

    // ---- the network

    private void partition(Line line) {
        List<Integer> cut = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        run.names.forEach(name -> cut.add(-1));
        String[] parts = String.join(" ", line.rest()).split("\\|", -1);
        for (int side = 0; side < parts.length; side++) {
            List<String> members = List.of(parts[side].strip().split("\\s+"));
            for (String name : members) {
                if (name.isEmpty()) {
                    throw line.wrong("expected the names of a side, as in \"partition A B | C\"");
                }
                int node = run.node(line, name);
                if (cut.get(node) >= 0) {
                    throw line.wrong(name + " is on two sides");
                }
                cut.set(node, side);
            }
            texts.add(String.join(" ", members));
        }
        List<String> rest = new ArrayList<>();
        for (int node = 0; node < cut.size(); node++) {
            if (cut.get(node) < 0) {
                cut.set(node, parts.length);
                rest.add(run.names.get(node));
            }
        }
        if (!rest.isEmpty()) {
            texts.add(String.join(" ", rest));
        }
        if (texts.size() < 2) {
            throw line.wrong("expected at least two sides, as in \"partition A B | C\"");
        }
        step("the network is divided: " + String.join(" | ", texts), () -> {
            sides = List.copyOf(cut);
            recorder.event(Kind.PARTITIONED, -1, "partition", String.join(" | ", texts), Tone.PLAIN);
        });
    }

    private void heal() {
        sides = List.of();
        recorder.event(Kind.HEALED, -1, "partition ends", "", Tone.PLAIN);
    }

    /** Loses all messages between the sides of a partition. */
    private void loseAcrossPartition() {
        if (sides.isEmpty()) {
            return;
        }
        for (Flight flight : run.inTransit()) {
            if (!sides.get(flight.from()).equals(sides.get(flight.to()))) {
                run.lose(flight);
                run.gone(flight, "partition");
            }
        }
    }

    // ---- time

    private void run(Line line) {
        List<String> words = line.rest();
        long until = run.now() + nanos(line, words.isEmpty() ? "" : words.get(0));
        Expectation end = null;
        if (words.size() > 1) {
            if (!words.get(1).equals("until") || words.size() == 2) {
                throw line.wrong("expected \"until\" and a condition, found \"" + words.get(1) + "\"");
            }
            end = expectation(line, words.subList(2, words.size()));
        }
        int steps = 0;
        while (end == null || !end.isTrue().getAsBoolean()) {
            Flight flight = next(new Choice(1, null, List.of(), List.of()));
            int timer = nextTimer();
            long due = flight == null ? Long.MAX_VALUE : flight.dueNanos();
            long deadline = timer < 0 ? Long.MAX_VALUE : Math.max(run.deadline(timer), run.now());
            if (Math.min(due, deadline) > until) {
                run.moveTo(until);
                return;
            }
            steps++;
            if (steps > MAX_STEPS) {
                throw line.wrong("more than " + MAX_STEPS + " steps in this time: use a shorter time");
            }
            if (flight != null && due <= deadline) {
                run.moveTo(due);
                arrive(flight, false);
            } else {
                run.moveTo(deadline);
                step(run.names.get(timer) + "'s timer expires", () -> fire(timer));
            }
        }
    }

    private int nextTimer() {
        int first = -1;
        for (int node = 0; node < run.names.size(); node++) {
            boolean runs = run.isUp(node) && !run.isPaused(node);
            if (runs && run.deadline(node) < (first < 0 ? Long.MAX_VALUE : run.deadline(first))) {
                first = node;
            }
        }
        return first;
    }

    private static long nanos(Line line, String word) {
        Matcher found = TIME.matcher(word);
        if (!found.matches()) {
            throw line.wrong("expected a time as 300ms or 2s, found \"" + word + "\"");
        }
        return Long.parseLong(found.group(1)) * (found.group(2).equals("s") ? 1000 : 1) * MILLISECOND;
    }

    // ---- expectations

    private void expect(Line line) {
        Expectation expectation = expectation(line, line.rest());
        boolean isTrue = expectation.isTrue().getAsBoolean();
        recorder.check(new Check(
                line.number(),
                String.join(" ", line.rest()),
                isTrue,
                run.named(expectation.found().get())));
    }

    private Expectation expectation(Line line, List<String> words) {
        Expectation common = common(words);
        Expectation found = common == null ? run.expectation(line, words) : common;
        if (found == null) {
            if (isLenient) {
                return new Expectation(
                        () -> false,
                        () -> "not defined for " + scenario.protocol().word());
            }
            throw line.wrong("\"" + String.join(" ", words) + "\" is not a valid expectation for "
                    + scenario.protocol().word());
        }
        return found;
    }

    /** Parses {@code nothing broken}, {@code broken ID} and {@code NODE down}. Returns null for all others. */
    private @Nullable Expectation common(List<String> words) {
        if (words.size() != 2) {
            return null;
        }
        if (words.equals(List.of("nothing", "broken"))) {
            return new Expectation(() -> run.brokenRules().isEmpty(), () -> "broken: " + run.brokenRules());
        }
        if (words.get(0).equals("broken")) {
            String id = words.get(1).toUpperCase(Locale.ROOT);
            return new Expectation(
                    () -> run.brokenRules().stream().anyMatch(rule -> rule.equalsIgnoreCase(id)),
                    () -> "broken: " + run.brokenRules());
        }
        int node = run.names.indexOf(words.get(0));
        if (node >= 0 && words.get(1).equals("down")) {
            return new Expectation(() -> !run.isUp(node), () -> run.isUp(node) ? "up" : "down");
        }
        return null;
    }
}
