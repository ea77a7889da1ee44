package synod.verbs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;
import synod.bench.BenchCommand;
import synod.bench.figures.FiguresCommand;
import synod.cli.TeachingVerbs;
import synod.cli.client.Durations;
import synod.sim.storm.StormCommand;

/** Implements {@code synod bench}, which runs the benchmarks. */
@Command(
        name = "bench",
        description = TeachingVerbs.BENCH,
        footer = {"", "Examples:", "  synod bench compare --quick set", "  synod bench storm S7", "  synod bench --help"
        })
final class BenchVerb implements Callable<Integer> {
    @Unmatched
    private List<String> words = new ArrayList<>();

    @Override
    public Integer call() {
        // The benchmarks read their options themselves, and count in seconds.
        for (int i = 1; i < words.size(); i++) {
            if (List.of("--seconds", "--warm-up").contains(words.get(i - 1))
                    && Durations.millis(words.get(i)).isPresent()) {
                words.set(i, new Durations.WholeSeconds().convert(words.get(i)).toString());
            }
        }
        if (!words.isEmpty() && words.get(0).equals("storm")) {
            return StormCommand.run(words.subList(1, words.size()), System.out);
        }
        return BenchCommand.run(words.toArray(new String[0]), System.out, new FiguresCommand());
    }
}
