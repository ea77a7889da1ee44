package synod.bench.figures;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.BenchDirectories;
import synod.bench.Benchmark;
import synod.bench.Machine;
import synod.bench.system.Contender;

/** Implements {@code bin/synod bench figures}, which measures the missing figures and writes the pages. */
@Command(
        name = "figures",
        description = {
            "Measures the figures of the README and of the page Benchmarks, and writes them there; about 100 minutes.",
            "It saves each round, and measures only the missing ones. Exits with 1 if a round has no result. It needs the"
                    + " C compiler cc."
        })
public final class FiguresCommand implements Benchmark {
    @Parameters(
            paramLabel = "SECTION",
            description = {
                "speed, faults, capacity, distance, everyday, quota, laggard, durability, idle, history, sizes, millions (needs"
                        + " 24 GiB of memory), overwrite (all).",
                "everyday is a light load, and quota the same with half a core for each server, which needs the right to"
                        + " create cgroups. These two, distance, idle and the last three can be renewed without the others."
            })
    List<String> names = new ArrayList<>();

    @Mixin
    BenchDirectories directories = new BenchDirectories();

    @Option(names = "--baseline", paramLabel = "DIR", description = "Also measure this checkout in everyday and quota.")
    @Nullable
    Path baseline;

    @Option(
            names = "--results",
            paramLabel = "DIR",
            description = "Saved rounds of one commit and machine (target/figures; quick target/figures-quick).")
    @Nullable
    String savedIn;

    @Option(names = "--write-only", description = "Write the pages from the saved rounds, also on a later commit.")
    boolean isWriteOnly;

    @Option(names = "--quick", description = "Try the command with the smallest sizes. The pages go to --results.")
    boolean isQuick;

    @Override
    public boolean run(PrintStream out) throws IOException, InterruptedException {
        List<Section> sections = Section.named(names);
        Path home = directories.home();
        Path results = home.resolve(Objects.requireNonNullElse(savedIn, "target/figures" + (isQuick ? "-quick" : "")));
        SavedRun saved = isWriteOnly ? SavedRun.open(results) : measure(sections, home, results, out);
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
        return missing.isEmpty();
    }

    private SavedRun measure(List<Section> sections, Path home, Path results, PrintStream out)
            throws IOException, InterruptedException {
        Path folder = Files.createDirectories(directories.servers());
        Measurements measurements = new Measurements(home, builtBaseline(), folder, isQuick, out);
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

    private @Nullable Contender builtBaseline() {
        if (baseline == null) {
            return null;
        }
        Contender contender =
                new Contender(Contender.Kind.BASELINE, baseline.toAbsolutePath().normalize());
        contender.checkBuilt();
        return contender;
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
