package synod.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.bench.system.Contender;

/** The options that choose the systems to measure. */
final class SystemChoice {
    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "SYSTEM",
            description = "Any of apache, baseline, synod, zab (Synod with ZAB) and mixed (one such server among"
                    + " Apache's); the last two need an ensemble (apache,synod; with --baseline also baseline).")
    List<String> ids = new ArrayList<>();

    @Option(names = "--baseline", paramLabel = "DIR", description = "Also measure the build of Synod in this checkout.")
    @Nullable
    Path baseline;

    boolean isDefault() {
        return ids.isEmpty();
    }

    /** @throws IllegalArgumentException if the options contradict each other, or if a system is not built */
    List<Contender> contenders(Path home) {
        List<String> usual = baseline == null ? List.of("apache", "synod") : List.of("apache", "baseline", "synod");
        List<Contender> contenders = new ArrayList<>();
        for (String id : isDefault() ? usual : ids) {
            Contender.Kind kind = Contender.Kind.of(id)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no system \"" + id + "\"; there are " + Contender.Kind.ids()));
            Path root = kind == Contender.Kind.BASELINE ? baseline : home;
            if (root == null) {
                throw new IllegalArgumentException(
                        "the system baseline needs --baseline DIR, the root of its checkout");
            }
            contenders.add(ServerBenchmark.built(kind, root));
        }
        if (baseline != null && contenders.stream().noneMatch(each -> each.kind() == Contender.Kind.BASELINE)) {
            throw new IllegalArgumentException("--baseline has no effect: add baseline to --systems");
        }
        return contenders;
    }
}
