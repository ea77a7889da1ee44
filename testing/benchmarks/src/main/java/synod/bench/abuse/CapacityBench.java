package synod.bench.abuse;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import synod.bench.system.Contender;
import synod.bench.system.ProcessUsage;
import synod.bench.system.RunningEnsemble;

/**
 * Implements {@code bin/synod bench capacity}. For each row, one client fills a new standalone server of each system until it refuses
 * or fails.
 *
 * @param folder the parent of the servers' folders
 */
public record CapacityBench(List<Row> rows, List<String> javaOptions, Path folder) {
    /** A thing that fills the heap. */
    public enum Row {
        SMALL("znodes of 100 bytes", 100),
        MEDIUM("znodes of 1,000 bytes", 1_000),
        LARGE("znodes of 20,000 bytes", 20_000),
        WATCHES("watches of one client, paths of 60 bytes", 60);

        private final String title;
        private final int bytes;

        Row(String title, int bytes) {
            this.title = title;
            this.bytes = bytes;
        }

        private String id() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * Returns the rows with these names; all rows if there is no name.
         *
         * @throws IllegalArgumentException if a name is unknown
         */
        public static List<Row> named(List<String> ids) {
            List<String> known = Arrays.stream(values()).map(Row::id).toList();
            for (String id : ids) {
                if (!known.contains(id)) {
                    throw new IllegalArgumentException("no row \"" + id + "\"; there are " + String.join(", ", known));
                }
            }
            return Arrays.stream(values())
                    .filter(row -> ids.isEmpty() || ids.contains(row.id()))
                    .toList();
        }
    }

    /** @param residentBytes the highest sample of the server's resident memory */
    public record Result(int count, boolean isRefused, long residentBytes) {}

    /** Runs all rows, and prints a table. Returns false if a server of this build of Synod has failed instead of refusing. */
    public boolean compare(List<Contender> systems, PrintStream out) throws IOException, InterruptedException {
        StringBuilder table =
                new StringBuilder(header(systems.stream().map(Contender::title).toList()));
        boolean isGood = true;
        for (Row row : rows) {
            List<Result> results = new ArrayList<>();
            for (Contender system : systems) {
                Result result = run(system, row, out);
                out.printf(
                        Locale.ROOT,
                        "%s, %s: %s after %,d, with %d MiB resident%n",
                        system.title(),
                        row.title,
                        result.isRefused ? "refused" : "failed",
                        result.count,
                        result.residentBytes >> 20);
                isGood &= result.isRefused || !system.isSynod() || system.kind() == Contender.Kind.BASELINE;
                results.add(result);
            }
            table.append(line(row, results));
        }
        out.println();
        out.print(table);
        return isGood;
    }

    /** Fills a new server of one system. */
    public Result run(Contender system, Row row, PrintStream out) throws IOException, InterruptedException {
        AtomicLong resident = new AtomicLong();
        try (RunningEnsemble server = RunningEnsemble.start(system, 1, folder, javaOptions, List.of());
                Filler filler = new Filler(() -> resident.accumulateAndGet(residentBytes(server), Math::max))) {
            filler.connect(server.address(0));
            Filler.Outcome outcome = row == Row.WATCHES ? filler.watches(row.bytes) : filler.znodes(row.bytes);
            if (!outcome.isRefused()) {
                // A server that has only been too slow would get too low a figure.
                boolean isOutOfMemory = Files.readString(server.log(0)).contains("OutOfMemoryError");
                out.println(system.title() + (isOutOfMemory ? " has run out of memory" : " has stopped answering"));
            }
            return new Result(outcome.count(), outcome.isRefused(), resident.get());
        }
    }

    private static long residentBytes(RunningEnsemble server) {
        try {
            return ProcessUsage.residentBytes(server.pid(0));
        } catch (UncheckedIOException | IllegalArgumentException e) {
            // The process has ended since its last reply, and the earlier samples remain.
            return 0;
        }
    }

    static String header(List<String> titles) {
        List<String> cells = new ArrayList<>(titles);
        if (titles.size() > 1) {
            cells.add("Ratio");
        }
        titles.forEach(title -> cells.add(title + ", resident MiB"));
        return "| | " + String.join(" | ", cells) + " |\n| --- |" + " ---: |".repeat(cells.size()) + "\n";
    }

    /** The ratio compares the last system with the first. */
    static String line(Row row, List<Result> results) {
        StringJoiner line = new StringJoiner(" | ", "| ", " |\n").add(row.title);
        results.forEach(result -> line.add(String.format(Locale.ROOT, "%,d", result.count)));
        if (results.size() > 1) {
            double ratio = (double) results.get(results.size() - 1).count / results.get(0).count;
            line.add(String.format(Locale.ROOT, "%.2f", ratio));
        }
        results.forEach(result -> line.add(Long.toString(result.residentBytes >> 20)));
        return line.toString();
    }
}
