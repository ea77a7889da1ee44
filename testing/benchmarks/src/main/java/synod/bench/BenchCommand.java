package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import synod.bench.load.BareServer;
import synod.bench.load.GeneratorProcess;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;

/** Implements {@code bin/synod bench}. */
@Command(
        name = "bin/synod bench",
        subcommands = {
            CompareCommand.class,
            BenchCommand.Load.class,
            CostCommands.Flow.class,
            CostCommands.Top.class,
            CostCommands.History.class,
            CostCommands.Durability.class,
            LocksCommand.class,
            OverloadCommands.Abuse.class,
            OverloadCommands.Capacity.class,
            ConditionsCommand.class,
            BenchCommand.Bare.class,
            BenchCommand.Generate.class
        },
        footer = {
            "",
            "bin/synod bench storm overloads simulated servers, with and without flow control.",
            "",
            "Examples:",
            "  bin/synod bench compare --help",
            "  bin/synod bench compare --quick set",
            "  bin/synod bench compare --rounds 1 --trials 10 kill terminate stop",
            "  bin/synod bench compare --baseline ../synod-old --rounds 3 set one",
            "  bin/synod bench load servers=127.0.0.1:2181 scenario=mix measure=10000"
        })
public final class BenchCommand {
    private static final int HELP_WIDTH = 120;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Print this help.")
    boolean wantsHelp;

    private BenchCommand() {}

    /**
     * Runs a benchmark.
     *
     * @param args the arguments after {@code bench}
     * @param out receives progress and results
     * @param further subcommands from packages that depend on this one
     * @return 0, 1 if a benchmark failed, or 2 if an argument is wrong
     */
    public static int run(String[] args, PrintStream out, Benchmark... further) {
        CommandLine line = line(further).setOut(new PrintWriter(out, true, StandardCharsets.UTF_8));
        try {
            ParseResult parsed = line.parseArgs(args);
            if (CommandLine.printHelpIfRequested(parsed)) {
                return ExitCode.OK;
            }
            if (!parsed.hasSubcommand()) {
                line.usage(line.getOut());
                return ExitCode.USAGE;
            }
            Benchmark benchmark = (Benchmark) parsed.subcommand().commandSpec().userObject();
            return benchmark.run(out) ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (ParameterException | IllegalArgumentException e) {
            out.println("synod bench: " + e.getMessage());
            return ExitCode.USAGE;
        } catch (IOException e) {
            out.println("synod bench: " + e);
            return ExitCode.SOFTWARE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            out.println("synod bench: interrupted");
            return ExitCode.SOFTWARE;
        }
    }

    private static CommandLine line(Benchmark... further) {
        CommandLine line = new CommandLine(new BenchCommand());
        for (Benchmark benchmark : further) {
            line.addSubcommand(benchmark);
        }
        return line.registerConverter(int.class, BenchCommand::positive)
                .registerConverter(Integer.class, BenchCommand::positive)
                .setExpandAtFiles(false)
                .setUsageHelpWidth(HELP_WIDTH);
    }

    private static int positive(String text) {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new TypeConversionException("'" + text + "' is not a number of at least 1");
        }
        return Integer.parseInt(text);
    }

    @Command(name = "load", description = "Runs the load generator once against running servers.")
    static final class Load implements Benchmark {
        @Parameters(
                paramLabel = "NAME=VALUE",
                description = "servers=HOST:PORT[,...] scenario= keys= connections= payload= warm-up=MILLIS"
                        + " measure=MILLIS pids=PID[,...] device=/sys/dev/block/M:N/stat run=")
        List<String> plan = new ArrayList<>();

        @Override
        public boolean run(PrintStream out) throws IOException {
            out.println(
                    LoadGenerator.run(LoadPlan.parse(String.join(" ", plan))).summary());
            return true;
        }
    }

    /** The process that {@link BareServer} starts. */
    @Command(name = "bare", hidden = true)
    static final class Bare implements Benchmark {
        @Parameters
        Path log = Path.of("");

        @Override
        public boolean run(PrintStream out) throws IOException {
            BareServer.serve(log, System.in, out);
            return true;
        }
    }

    /** The process that {@link GeneratorProcess} starts. */
    @Command(name = "generate", hidden = true)
    static final class Generate implements Benchmark {
        @Override
        public boolean run(PrintStream out) throws IOException {
            GeneratorProcess.serve(System.in, out);
            return true;
        }
    }
}
