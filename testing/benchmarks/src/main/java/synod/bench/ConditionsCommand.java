package synod.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.bench.conditions.Condition;
import synod.bench.conditions.Conditions;
import synod.bench.conditions.ConditionsBench;
import synod.bench.conditions.ConditionsReport;

/** Implements {@code bin/synod bench conditions}. */
@Command(
        name = "conditions",
        description = {
            "Runs each system with slow networks, slow disks and faults; about 18 minutes a round.",
            "Exits with 1 if the last system is worse than the first beyond the noise, or does not finish a row. It needs"
                    + " the C compiler cc."
        })
final class ConditionsCommand extends ServerBenchmark {
    @Parameters(paramLabel = "ROW", description = "The conditions (all).")
    List<String> names = new ArrayList<>();

    @Mixin
    SystemChoice systems = new SystemChoice();

    @Option(names = "--list", description = "Print the rows.")
    boolean isList;

    @Option(names = "--rounds", paramLabel = "N", description = ROUNDS)
    int rounds = 3;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "Run N of the rows that only wait side by side (${DEFAULT-VALUE}).")
    int parallel = 1;

    @Option(names = "--logs", paramLabel = "DIR", description = "Keep the logs of the servers there.")
    @Nullable
    Path logs;

    @Option(names = "--json", description = "Print the result as JSON, and the progress to standard error.")
    boolean isJson;

    ConditionsCommand() {
        super("-Xms128m -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=50");
    }

    @Override
    public boolean run(PrintStream out) throws IOException, InterruptedException {
        List<Condition> rows = Conditions.named(names);
        if (isList) {
            rows.forEach(row -> out.printf("%-19s %s%n", row.id(), row.description()));
            return true;
        }
        ConditionsBench.Settings settings = new ConditionsBench.Settings(
                systems.contenders(directories.home()),
                rounds,
                parallel,
                javaOptions(),
                Files.createDirectories(directories.servers()),
                logs);
        ConditionsReport report = new ConditionsBench(settings, isJson ? System.err : out).run(rows);
        String origin = Report.origin(
                command(), today(), Machine.describe(directories.home(), settings.folder()), settings.javaOptions());
        out.println(isJson ? report.json(origin) : "\n" + origin + "\n" + report.markdown());
        return report.isGood();
    }
}
