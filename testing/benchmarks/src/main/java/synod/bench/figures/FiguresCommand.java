package synod.bench.figures;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.bench.BenchCommand;
import synod.bench.Machine;
import synod.bench.Options;
import synod.bench.system.Contender;

/** Implements {@code bin/synod bench figures}. */
public final class FiguresCommand {
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final int WRONG_USAGE = 2;

    private FiguresCommand() {}

    /**
     * Measures the missing figures, and writes the pages.
     *
     * @param words the arguments after {@code figures}
     * @return 0, 1 if a step has no result, or 2 if an argument or a page is wrong
     */
    public static int run(List<String> words, PrintStream out) {
        if (words.contains("--help") || words.contains("-h")) {
            return BenchCommand.run(new String[] {"--help"}, out);
        }
        try {
            return run(
                    Options.parse(
                            words,
                            Set.of("--results", "--baseline", "--dir", "--home"),
                            Set.of("--quick", "--write-only")),
                    out);
        } catch (IllegalArgumentException e) {
            out.println("synod bench: " + e.getMessage());
            return WRONG_USAGE;
        } catch (IOException e) {
            out.println("synod bench: " + e);
            return FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println("synod bench: interrupted");
            return FAILED;
        }
    }

    private static int run(Options options, PrintStream out) throws IOException, InterruptedException {
        List<Section> sections = Section.named(options.words());
        Path home = BenchCommand.home(options);
        Path results =
                home.resolve(options.text("--results", "target/figures" + (options.has("--quick") ? "-quick" : "")));
        SavedRun saved =
                options.has("--write-only") ? SavedRun.open(results) : measure(options, sections, home, results, out);
        // The figures of a trial must never reach the documentation.
        Path root = saved.origin().isQuick() ? results : home;
        FigurePages pages = FigurePages.fill(home, new FigureTables(saved.origin(), saved.read()));
        pages.writeTo(root);
        out.println("Written below " + root + ": " + String.join(", ", pages.names()));
        List<String> missing = saved.missing(sections).stream().map(Step::name).toList();
        if (!missing.isEmpty()) {
            out.println("synod bench: no result of " + String.join(", ", missing) + "; a further run on commit "
                    + saved.origin().commit() + " measures only these");
        }
        return missing.isEmpty() ? OK : FAILED;
    }

    private static SavedRun measure(Options options, List<Section> sections, Path home, Path results, PrintStream out)
            throws IOException, InterruptedException {
        boolean isQuick = options.has("--quick");
        Path folder = Files.createDirectories(home.resolve(options.text("--dir", "target/bench")));
        Measurements measurements = new Measurements(home, baseline(options), folder, isQuick, out);
        measurements.systems().forEach(Contender::checkBuilt);
        Machine machine = Machine.describe(home, folder);
        RunOrigin origin = RunOrigin.of(machine, isQuick);
        // A missing mark must show before the measurements.
        FigurePages.fill(home, new FigureTables(origin, Map.of()));
        if (!isQuick && !machine.isCommitted()) {
            throw new IllegalArgumentException("the figures name their commit, so commit the changed sources first");
        }
        SavedRun saved = SavedRun.begin(results, origin);
        out.println("This run is " + origin.lines() + ", and saves its results in " + results + ".");
        new FiguresRun(
                        saved,
                        measurements,
                        FiguresCommand::limit,
                        FiguresCommand::endServers,
                        FiguresCommand::isExiting,
                        out)
                .measure(sections);
        return saved;
    }

    private static @Nullable Contender baseline(Options options) {
        if (!options.has("--baseline")) {
            return null;
        }
        Path root = Path.of(options.text("--baseline", "")).toAbsolutePath().normalize();
        Contender baseline = new Contender(Contender.Kind.BASELINE, root);
        baseline.checkBuilt();
        return baseline;
    }

    private static Duration limit(Step step) {
        return Duration.ofSeconds(2L * step.section().seconds).plusMinutes(4);
    }

    /** A hook of its own could run later than those that end the servers. */
    private static boolean isExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    private static void endServers() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }
}
