package synod.sim.storm;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Implements {@code bin/synod bench storm}. */
public final class StormCommand {
    private static final String USAGE = """
            Usage: bin/synod bench storm [--pictures DIR] [--seeds N] [SCENARIO...]

            Overloads simulated servers, once without and once with flow control, and compares the results. The servers run
            the code of real servers in simulated time, so the results are the same on every machine. All scenarios
            together take about two minutes.

              --pictures DIR    write a chart of each scenario into this directory
              --seeds N         the number of seeds of S12 (20)

            Scenarios:
            """;

    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;

    private StormCommand() {}

    /**
     * Runs scenarios and prints their figures.
     *
     * @param words the arguments after {@code storm}
     * @return 0; 1 if the servers did not keep their promises with flow control; 2 if an argument is wrong
     */
    public static int run(List<String> words, PrintStream out) {
        List<StormScenario> scenarios = new ArrayList<>();
        Path pictures = null;
        int seeds = RandomStorm.SEEDS;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.equals("--help") || word.equals("-h")) {
                help(out);
                return OK;
            }
            String value = i + 1 < words.size() ? words.get(i + 1) : "";
            if (word.equals("--pictures") && !value.isEmpty()) {
                pictures = Path.of(words.get(++i));
                continue;
            }
            if (word.equals("--seeds") && value.matches("[1-9][0-9]{0,6}")) {
                seeds = Integer.parseInt(words.get(++i));
                continue;
            }
            if (word.startsWith("-")) {
                out.println("synod bench storm: wrong option \"" + word
                        + "\"; there are --pictures DIR, --seeds N with N from 1, and --help");
                return WRONG_USAGE;
            }
            if (StormScenario.of(word).isEmpty()) {
                out.println("synod bench storm: no scenario \"" + word + "\"; there are " + StormScenario.names());
                return WRONG_USAGE;
            }
            StormScenario.of(word).ifPresent(scenarios::add);
        }
        return compare(scenarios.isEmpty() ? List.of(StormScenario.values()) : scenarios, seeds, pictures, out);
    }

    private static int compare(List<StormScenario> scenarios, int seeds, @Nullable Path pictures, PrintStream out) {
        boolean isGood = true;
        for (StormScenario scenario : scenarios) {
            boolean isRandom = scenario == StormScenario.S12;
            StormOutcome without = isRandom ? RandomStorm.run(false, seeds) : scenario.run(false);
            StormOutcome with = isRandom ? RandomStorm.run(true, seeds) : scenario.run(true);
            isGood &= with.isGood();
            print(scenario, without, with, out);
            if (pictures != null) {
                try {
                    write(scenario, without, with, pictures);
                } catch (IOException e) {
                    out.println("synod bench storm: cannot write the picture: " + e);
                    return FAILED;
                }
            }
        }
        return isGood ? OK : FAILED;
    }

    private static void help(PrintStream out) {
        out.print(USAGE);
        for (StormScenario scenario : StormScenario.values()) {
            out.printf(Locale.ROOT, "  %-4s %s%n", scenario, scenario.title());
        }
        out.println();
        out.println("Example: bin/synod bench storm S7");
    }

    private static void print(StormScenario scenario, StormOutcome without, StormOutcome with, PrintStream out) {
        out.println(scenario + ": " + scenario.title());
        out.printf(Locale.ROOT, "  %-48s %14s %14s%n", "flow control", "off", "on");
        for (int i = 0; i < with.figures().size(); i++) {
            StormOutcome.Figure on = with.figures().get(i);
            StormOutcome.Figure off = without.figures().get(i);
            out.printf(Locale.ROOT, "  %-48s %14s %14s%n", on.name(), text(off), text(on));
        }
        out.printf(Locale.ROOT, "  %-48s %14s %14s%n", "promises kept", word(without), word(with));
        with.missedGoals().forEach(goal -> out.println("  goal missed with flow control: " + goal));
        out.println();
    }

    private static String word(StormOutcome outcome) {
        if (!outcome.isGood()) {
            return "no";
        }
        return outcome.missedGoals().isEmpty() ? "yes" : "not all";
    }

    private static String text(StormOutcome.Figure figure) {
        String format = figure.value() < 100 && figure.value() != Math.rint(figure.value()) ? "%,.1f %s" : "%,.0f %s";
        return String.format(Locale.ROOT, format, figure.value(), figure.unit()).strip();
    }

    private static void write(StormScenario scenario, StormOutcome without, StormOutcome with, Path folder)
            throws IOException {
        Files.createDirectories(folder);
        String name = "storm-" + scenario.name().toLowerCase(Locale.ROOT) + ".svg";
        Files.writeString(folder.resolve(name), StormChart.draw(scenario.title(), without, with));
    }
}
