package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Trace.Step;

/**
 * Run that a person extends move by move. The run is a scenario at all times: each move adds a line. To go back, the class cuts
 * the scenario and plays it again.
 */
public final class LiveRun {
    /** Maximum number of moments, which limits the memory and the time to go back. */
    public static final int MAX_MOMENTS = 3_000;

    /** Maximum number of steps, including those that are not drawn. */
    private static final int MAX_STEPS = 100_000;

    /** {@link #step} ends after this many steps that are not drawn. Five servers need two seconds for as many heartbeats. */
    private static final int QUIET_STEPS = 400;

    private static final int WHOLE_LINE = Integer.MAX_VALUE;

    /** A moment with its place in the scenario: the index of a line, and the number of finished steps of that line. */
    private record Place(Moment moment, int line, int steps) {}

    private final Scenario header;
    private final long seed;
    private final List<Line> conditions = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private final List<Place> places = new ArrayList<>();
    private ScenarioRunner runner;
    private int stepsOfLine;
    private int stepsInAll;

    /**
     * Plays a scenario, and keeps all its moments.
     *
     * @param conditions expectations without the word {@code expect}; each moment has their results
     * @throws ScenarioException if the scenario or a condition has an error
     */
    public LiveRun(Scenario scenario, long seed, List<String> conditions) {
        this.header = scenario;
        this.seed = seed;
        conditions.forEach(condition -> this.conditions.add(line(0, condition)));
        this.runner = new ScenarioRunner(scenario, seed, false);
        keep(emptyStep("the run begins"), WHOLE_LINE);
        runner.observe(this::stepped);
        scenario.lines().forEach(this::execute);
        if (runner.isHiding()) {
            // Further moves would not be drawn.
            backTo(size() - 1);
        }
    }

    private static Line line(int number, String text) {
        return new Line(number, List.of(text.strip().split(" ", -1)));
    }

    /** Returns the number of moments; at least 1. */
    public int size() {
        return places.size();
    }

    /** Returns a moment. The first one has the index 0. */
    public Moment moment(int index) {
        return places.get(index).moment();
    }

    /**
     * Continues the run with one line.
     *
     * @throws ScenarioException if the line cannot be played; the run is then as before
     */
    public void move(String text) {
        atomically(() -> execute(line(0, text)));
    }

    /**
     * Lets messages arrive and timers expire until a step is drawn.
     *
     * @return false if nothing is due, or only heartbeats for a long time
     */
    public boolean step() {
        int before = size();
        atomically(this::advance);
        return size() > before && !moment(size() - 1).step().events().isEmpty();
    }

    private void advance() {
        if (!runner.isAnythingDue()) {
            return;
        }
        int before = size();
        boolean continuesLine = !lines.isEmpty()
                && lines.get(lines.size() - 1).verb().equals("step")
                && !moment(before - 1).step().events().isEmpty()
                && stepsOfLine + QUIET_STEPS < ScenarioRunner.MAX_STEPS;
        if (!continuesLine) {
            lines.add(line(0, "step"));
            stepsOfLine = 0;
        }
        for (int steps = 0; steps < QUIET_STEPS && size() == before && runner.isAnythingDue(); steps++) {
            runner.stepOnce();
        }
        lines.set(lines.size() - 1, line(0, "step " + stepsOfLine));
        endLine();
    }

    private void atomically(Runnable change) {
        int before = size();
        try {
            change.run();
        } catch (RuntimeException e) {
            backTo(before - 1);
            throw e;
        }
    }

    /** Forgets all moments after this one. */
    public void backTo(int index) {
        List<Line> kept = linesUpTo(index);
        places.subList(index + 1, size()).clear();
        lines.clear();
        lines.addAll(kept);
        stepsInAll = 0;
        runner = new ScenarioRunner(header, seed, false);
        runner.observe(step -> count());
        for (Line line : kept) {
            stepsOfLine = 0;
            runner.execute(line);
        }
        runner.observe(this::stepped);
    }

    /** Returns the text of a scenario that ends with this moment. */
    public String source(int index) {
        StringBuilder text = new StringBuilder();
        text.append("title ").append(header.title()).append('\n');
        text.append("protocol ").append(header.protocol().word()).append('\n');
        text.append("nodes ").append(String.join(" ", header.nodes())).append('\n');
        header.settings().forEach(line -> text.append(line.text()).append('\n'));
        text.append('\n');
        linesUpTo(index).forEach(line -> text.append(line.text()).append('\n'));
        return text.toString();
    }

    private List<Line> linesUpTo(int index) {
        Place place = places.get(index);
        List<Line> kept = new ArrayList<>(lines.subList(0, place.line() + 1));
        if (place.steps() != WHOLE_LINE) {
            kept.set(place.line(), firstSteps(kept.get(place.line()), place.steps()));
        }
        return kept;
    }

    /** Returns a line that has only the first steps of another one. */
    private static Line firstSteps(Line line, int steps) {
        List<String> rest = line.rest();
        return switch (line.verb()) {
            case "run", "step" -> line(0, "step " + steps);
            case "deliver", "drop" -> {
                List<String> filter = rest.subList(MessageChoice.isCount(rest.get(0)) ? 1 : 0, rest.size());
                yield line(0, line.verb() + " " + steps + " " + String.join(" ", filter));
            }
            case "crash", "restart", "lose-disk", "pause", "resume", "timer" ->
                new Line(0, line.words().subList(0, steps + 1));
            default -> line;
        };
    }

    private void execute(Line line) {
        lines.add(line);
        stepsOfLine = 0;
        runner.execute(line);
        endLine();
    }

    /** Makes sure that the last moment shows the state after the whole line. */
    private void endLine() {
        Place last = places.get(size() - 1);
        int line = lines.size() - 1;
        boolean isCurrent = last.moment().step().nanos() == runner.protocolRun().now()
                && stepsOfLine == (last.line() == line ? last.steps() : 0);
        if (runner.isHiding() || (isCurrent && last.line() != line)) {
            return;
        }
        if (!isCurrent) {
            keep(emptyStep("time passes"), WHOLE_LINE);
        } else if (!lines.get(line).verb().equals("step")) {
            places.set(size() - 1, new Place(last.moment(), line, WHOLE_LINE));
        }
    }

    private void count() {
        stepsOfLine++;
        stepsInAll++;
    }

    private void stepped(@Nullable Step step) {
        count();
        if (stepsInAll > MAX_STEPS) {
            throw new ScenarioException(0, "the run is too long: go back or start again");
        }
        if (step != null) {
            // The line "timer" moves the time within its step.
            keep(new Step(runner.protocolRun().now(), step.caption(), step.events(), step.states()), stepsOfLine);
        }
    }

    private Step emptyStep(String caption) {
        ProtocolRun run = runner.protocolRun();
        return new Step(run.now(), caption, List.of(), run.views());
    }

    private void keep(Step step, int steps) {
        if (size() == MAX_MOMENTS) {
            throw new ScenarioException(0, "the run is too long: go back or start again");
        }
        places.add(new Place(new MomentReader(runner).read(step, conditions), lines.size() - 1, steps));
    }
}
