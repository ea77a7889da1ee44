package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.lab.play.Moment.LogCell;
import synod.lab.play.Moment.Move;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Recorder;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Kind;
import synod.lab.trace.Trace.Tone;
import synod.lab.trace.Trace.Verdict;

/**
 * Processes of one protocol. A {@link ScenarioRunner} controls their network, disks and clocks. Processes have the numbers 0 to
 * n - 1 here and in the trace, and the numbers 1 to n in the cores.
 */
abstract class ProtocolRun {
    private static final Pattern NODE = Pattern.compile("\\bn(\\d+)\\b(?!=)");
    private static final Pattern TRANSACTION = Pattern.compile("\\bn\\d+\\.\\d+#\\d+");

    /** Message of a violation: the id of the rule, its sentence in parentheses, and the details. */
    private static final Pattern VIOLATION = Pattern.compile("(?:rule )?(\\S+) [^(]*\\(.*?\\) (.*)", Pattern.DOTALL);

    /**
     * Message in transit.
     *
     * @param number the number of the message, from 1
     * @param name the kind of message
     * @param isShown true if the picture shows it
     * @param dueNanos the time of its arrival, unless the scenario changes it
     */
    record Flight(long number, int from, int to, String name, String text, Tone tone, boolean isShown, long dueNanos) {
        /** Name of all messages of a replicated log that a protocol on top of it does not draw. */
        static final String UNNAMED = "other";

        /** Returns the words for this message in a sentence. */
        String phrase() {
            return name.equals(UNNAMED) ? "a replication message" : name;
        }
    }

    /** Expectation of a scenario, with a description of the actual result. */
    record Expectation(BooleanSupplier isTrue, java.util.function.Supplier<String> found) {}

    /** Behaviour of a disk. */
    enum DiskMode {
        /** An fsync takes no time. */
        NORMAL,
        /** An fsync takes {@link #SLOW_FSYNC_MILLIS}, and the process does nothing else meanwhile. */
        SLOW,
        /** An fsync reports success, but a crash loses the records. */
        LYING;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        static @Nullable DiskMode of(String word) {
            for (DiskMode mode : values()) {
                if (mode.word().equals(word)) {
                    return mode;
                }
            }
            return null;
        }
    }

    private static final long SLOW_FSYNC_MILLIS = 100;

    private final TreeMap<Integer, DiskMode> disks = new TreeMap<>();

    /** End of the running fsync of each slow disk. */
    private final TreeMap<Integer, Long> fsyncEnds = new TreeMap<>();

    /** Number of really durable records on each lying disk. */
    private final TreeMap<Integer, Integer> reallyDurable = new TreeMap<>();

    /** Last message for each pair of receiver and sender. Its due time is the time of its arrival. */
    private final TreeMap<Integer, Flight> arrivals = new TreeMap<>();

    final Recorder recorder;
    final List<String> names;
    private final SplittableRandom random;
    private final long seed;
    private final TreeMap<String, String> broken = new TreeMap<>();
    private final TreeMap<Long, Flight> flights = new TreeMap<>();
    private long now;

    ProtocolRun(Recorder recorder, long seed) {
        this.recorder = recorder;
        this.names = recorder.nodes();
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    // ---- actions of a scenario

    /** Delivers a message. If {@code again}, the original stays in transit. */
    abstract void deliver(Flight flight, boolean again);

    /** Loses a message. */
    abstract void lose(Flight flight);

    /** Returns true if a message belongs to a connection, which keeps the order and makes no copies. */
    boolean isOrdered(Flight flight) {
        return false;
    }

    /** Returns true if a message waits for an earlier one of its connection. */
    boolean isWaiting(Flight flight) {
        return false;
    }

    abstract boolean isUp(int node);

    abstract boolean isPaused(int node);

    abstract void crash(int node);

    abstract void restart(int node);

    /** Stops a process and clears its disk. */
    abstract void loseDisk(Line line, int node);

    abstract void pause(int node);

    abstract void resume(int node);

    /** Returns the time at which the timer of a process expires, or {@link Long#MAX_VALUE}. */
    abstract long deadline(int node);

    /** Lets the timer of a process expire. */
    abstract void fire(int node, long coin);

    /** Sets all clocks to {@link #now}. */
    abstract void setClocks();

    /** Returns the kinds of messages of this protocol. */
    abstract List<String> kinds();

    /** Returns the kinds that a word of a scenario means; none if it is unknown. */
    List<String> kindsNamed(String word) {
        return kinds().contains(word) ? List.of(word) : List.of();
    }

    /** Executes an action that only some protocols have. Returns false if this protocol does not have it. */
    abstract boolean act(Line line);

    /** Parses an expectation. Returns null if this protocol does not have it. */
    abstract @Nullable Expectation expectation(Line line, List<String> words);

    /** Returns the state of a process, in lines of text. */
    abstract List<String> view(int node);

    /** Returns the rules that apply, without the violations, which {@link #verdicts} adds. */
    abstract List<Verdict> rules();

    /** Checks the rules that concern several processes. */
    void check() {}

    /** Returns the number of records that the process believes to be durable. */
    abstract int journalSize(int node);

    /** Removes all but the first records from the disk of a process that is down. */
    abstract void cutJournal(int node, int size);

    /** Completes the fsync that {@link #startsSlowFsync} has delayed, and continues the process. */
    abstract void completeFsync(int node);

    // ---- the playground

    /** Returns the role of a process, in one word. */
    String role(int node) {
        return "server";
    }

    /** Returns the state of a running process in at most three lines of about 18 characters. */
    List<String> summary(int node) {
        return view(node);
    }

    /** Returns the actions of this protocol that are possible at a running process. */
    abstract List<Move> requests(int node);

    /** Returns the log of a process in any state, or null if the run shows no logs. */
    @Nullable
    List<LogCell> logOf(int node) {
        return null;
    }

    /** Returns the summary of a process that is down. */
    List<String> onDisk(int node) {
        return journalSize(node) == 0 ? List.of() : List.of("memory is lost,", "disk is kept");
    }

    /** Returns the actions of this protocol that concern a process in any state. */
    List<Move> reports(int node) {
        return List.of();
    }

    /** Returns sentences about the whole system. */
    List<String> facts() {
        return List.of();
    }

    boolean hasDisk(int node) {
        return true;
    }

    /** Returns true if {@link #cutJournal} can remove records. */
    boolean canLie() {
        return true;
    }

    /** Returns false for a message that its real transport never repeats. */
    boolean allowsCopy(Flight flight) {
        return true;
    }

    /** Returns the move that fires the timer of a process, if one is set. */
    final List<Move> timeout(int node) {
        return deadline(node) == Long.MAX_VALUE || isSyncing(node)
                ? List.of()
                : List.of(new Move("Time out now", "timer " + names.get(node)));
    }

    final @Nullable Flight lastArrival(int receiver, int sender) {
        return arrivals.get(receiver * names.size() + sender);
    }

    // ---- disks

    final DiskMode disk(int node) {
        return disks.getOrDefault(node, DiskMode.NORMAL);
    }

    final void setDisk(int node, DiskMode mode) {
        disks.put(node, mode);
        if (mode == DiskMode.LYING) {
            reallyDurable.putIfAbsent(node, journalSize(node));
        } else {
            reallyDurable.remove(node);
        }
        String effect = switch (mode) {
            case NORMAL -> "";
            case SLOW -> "each fsync takes " + SLOW_FSYNC_MILLIS + " ms";
            case LYING -> "a crash will lose all that it stores from now on";
        };
        recorder.event(Kind.NOTE, node, mode.word() + " disk", effect, Tone.PLAIN);
    }

    /** Returns true if the process must now wait for its disk. */
    final boolean startsSlowFsync(int node) {
        if (disk(node) != DiskMode.SLOW) {
            return false;
        }
        fsyncEnds.put(node, now + SLOW_FSYNC_MILLIS * ScenarioRunner.MILLISECOND);
        recorder.event(Kind.NOTE, node, "waits for its disk", "", Tone.PLAIN);
        return true;
    }

    final boolean isSyncing(int node) {
        return fsyncEnds.containsKey(node);
    }

    final void endSlowFsync(int node) {
        fsyncEnds.remove(node);
        completeFsync(node);
    }

    /** Returns the time at which the fsync of a process ends, or else its {@link #deadline}. */
    final long due(int node) {
        Long end = fsyncEnds.get(node);
        return end == null ? deadline(node) : end;
    }

    /** Crashes a process together with the cache of its disk. */
    final void losePower(int node) {
        crash(node);
        Integer durable = reallyDurable.get(node);
        int lost = durable == null ? 0 : journalSize(node) - durable;
        if (lost > 0) {
            cutJournal(node, journalSize(node) - lost);
            String text = "the lying disk had not stored " + (lost == 1 ? "it" : "them");
            recorder.event(Kind.NOTE, node, "loses " + lost + (lost == 1 ? " record" : " records"), text, Tone.ABORTED);
        }
    }

    /** Records the crash of a process. */
    final void hasCrashed(int node) {
        fsyncEnds.remove(node);
        arrivals.keySet().removeIf(pair -> pair / names.size() == node);
        recorder.event(Kind.CRASHED, node, "crash", "", Tone.PLAIN);
    }

    /** Records that a disk is new and empty. */
    final void hasLostDisk(int node) {
        disks.remove(node);
        reallyDurable.remove(node);
        recorder.event(Kind.DISK_LOST, node, "disk lost", "", Tone.PLAIN);
    }

    // ---- time and messages

    final long now() {
        return now;
    }

    /** Advances the time. Ignores times in the past. */
    final void moveTo(long nanos) {
        now = Math.max(now, nanos);
        setClocks();
    }

    final long coin() {
        return random.nextLong();
    }

    /** Returns the duration of the next message. */
    private long latency() {
        long usual = ScenarioRunner.LATENCY_MILLIS * ScenarioRunner.MILLISECOND;
        return seed == 0 ? usual : usual / 2 + random.nextLong(usual);
    }

    final List<Flight> inTransit() {
        return new ArrayList<>(flights.values());
    }

    final void sent(long number, int from, int to, String name, String text, Tone tone, boolean isShown) {
        flights.put(number, new Flight(number, from, to, name, text, tone, isShown, now + latency()));
        if (isShown) {
            recorder.event(Kind.SENT, from, to, number, name, text, tone);
        } else {
            recorder.hide(name);
        }
    }

    final void arrived(Flight flight, boolean again) {
        if (!again) {
            flights.remove(flight.number);
        }
        arrivals.put(
                flight.to * names.size() + flight.from,
                new Flight(
                        flight.number,
                        flight.from,
                        flight.to,
                        flight.name,
                        flight.text,
                        flight.tone,
                        flight.isShown,
                        now));
        tell(again ? Kind.DUPLICATED : Kind.DELIVERED, flight, flight.text);
    }

    final void gone(Flight flight, String why) {
        flights.remove(flight.number);
        tell(Kind.DROPPED, flight, why);
    }

    private void tell(Kind kind, Flight flight, String text) {
        if (flight.isShown) {
            recorder.event(kind, flight.to, flight.from, flight.number, flight.name, text, flight.tone);
        }
    }

    /** Replaces the numbers of processes by their names. */
    final String named(String text) {
        String rest = TRANSACTION.matcher(text).replaceAll("T");
        Matcher found = NODE.matcher(rest);
        StringBuilder out = new StringBuilder();
        int copied = 0;
        while (found.find()) {
            int number = Integer.parseInt(found.group(1));
            out.append(rest, copied, found.start());
            out.append(number >= 1 && number <= names.size() ? names.get(number - 1) : found.group());
            copied = found.end();
        }
        return out.append(rest.substring(copied)).toString();
    }

    static NodeId id(int node) {
        return NodeId.of(node + 1);
    }

    static int index(NodeId id) {
        return id.value() - 1;
    }

    final int node(Line line, String name) {
        int node = names.indexOf(name);
        if (node < 0) {
            throw line.wrong("expected one of " + String.join(", ", names) + ", found \"" + name + "\"");
        }
        return node;
    }

    // ---- rules

    /** Runs a step of a process. If the process finds a broken rule, it stops. */
    final void guarded(int node, Runnable step) {
        try {
            step.run();
        } catch (InvariantViolationException violation) {
            String message = named(String.valueOf(violation.getMessage()));
            Matcher parts = VIOLATION.matcher(message);
            if (!parts.matches()) {
                throw violation;
            }
            broken(parts.group(1), parts.group(2));
            if (endsProcess(violation) && isUp(node)) {
                recorder.event(Kind.NOTE, node, "stops", "it found a broken rule", Tone.PLAIN);
                crash(node);
            }
        }
    }

    /** Returns true if the process itself found the violation, not an independent checker. */
    abstract boolean endsProcess(InvariantViolationException violation);

    final void broken(String id, String how) {
        if (broken.putIfAbsent(id, how) == null) {
            recorder.event(Kind.RULE_BROKEN, -1, id, how, Tone.PLAIN);
        }
    }

    final boolean isBroken(String id) {
        return broken.containsKey(id);
    }

    final List<String> brokenRules() {
        return List.copyOf(broken.keySet());
    }

    final List<Verdict> verdicts() {
        List<Verdict> verdicts = new ArrayList<>();
        for (Verdict verdict : rules()) {
            String how = broken.get(verdict.id());
            verdicts.add(how == null ? verdict : new Verdict(verdict.id(), verdict.sentence(), Finding.BROKEN, how));
        }
        return verdicts;
    }

    final List<List<String>> views() {
        List<List<String>> views = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            List<String> lines = new ArrayList<>();
            for (String line : isUp(node) ? view(node) : List.of("down")) {
                lines.add(named(line));
            }
            views.add(lines);
        }
        return views;
    }
}
