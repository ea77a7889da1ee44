package synod.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FiguresRunTest {
    private static final List<Section> SECTIONS = List.of(Section.LAGGARD, Section.IDLE);

    @TempDir
    Path folder;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final PrintStream progress = new PrintStream(out, true, StandardCharsets.UTF_8);

    private SavedRun begin(String commit, String machine, boolean isQuick) throws IOException {
        return SavedRun.begin(folder, new RunOrigin(commit, "3.10.0", machine, "Java 17", isQuick));
    }

    private SavedRun begin() throws IOException {
        return begin("abc", "Abacus", false);
    }

    private void measure(FiguresRun.Meter meter) throws Exception {
        new FiguresRun(begin(), meter, step -> Duration.ofHours(1), () -> {}, () -> false, progress).measure(SECTIONS);
    }

    private static Samples samples(Step step) {
        Samples samples = new Samples();
        samples.add("gap, s", Samples.SYNOD, step.round() == 3 ? Double.POSITIVE_INFINITY : step.round() / 8.0);
        return samples;
    }

    @Test
    void failedStepsLoseNoOthersAndAloneAreRepeated() throws Exception {
        measure(step -> switch (step.name()) {
            case "laggard-1" -> throw new IOException("no server");
            case "laggard-2" -> throw new IllegalStateException("a bug");
            default -> samples(step);
        });
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("FAILED", "no server", "a bug");

        List<String> repeated = new ArrayList<>();
        measure(step -> {
            repeated.add(step.name());
            return samples(step);
        });
        assertThat(repeated).containsExactly("laggard-1", "laggard-2");
        assertThat(begin().read())
                .hasEntrySatisfying(
                        Section.LAGGARD,
                        read -> assertThat(read.values("gap, s", Samples.SYNOD))
                                .containsExactly(0.125, 0.25, Double.POSITIVE_INFINITY));
    }

    @Test
    void stepThatHangsLosesItsServersAndTheRunContinues() throws Exception {
        Semaphore serversEnded = new Semaphore(0);
        FiguresRun.Meter meter = step -> {
            if (step.round() == 2) {
                serversEnded.acquireUninterruptibly();
            }
            return samples(step);
        };
        new FiguresRun(
                        begin(),
                        meter,
                        step -> step.round() == 2 ? Duration.ZERO : Duration.ofHours(1),
                        serversEnded::release,
                        () -> false,
                        progress)
                .measure(SECTIONS);
        assertThat(begin().missing(SECTIONS)).containsExactly(new Step(Section.LAGGARD, 2));
    }

    @Test
    void stepWhoseServersASignalHasEndedIsNotSaved() throws IOException {
        AtomicBoolean isExiting = new AtomicBoolean();
        FiguresRun.Meter meter = step -> {
            isExiting.set(step.round() == 2);
            return samples(step);
        };
        FiguresRun run =
                new FiguresRun(begin(), meter, step -> Duration.ofHours(1), () -> {}, isExiting::get, progress);
        assertThatThrownBy(() -> run.measure(SECTIONS)).isInstanceOf(InterruptedException.class);
        assertThat(begin().missing(SECTIONS))
                .extracting(Step::name)
                .containsExactly("laggard-2", "laggard-3", "idle-1");
    }

    @Test
    void mixesNoCommitsMachinesOrTrials() throws IOException {
        begin();
        assertThatThrownBy(() -> begin("def", "Abacus", false)).hasMessageContaining("has the results of [abc,");
        assertThatThrownBy(() -> begin("abc", "Slide rule", false)).hasMessageContaining("Slide rule");
        assertThatThrownBy(() -> begin("abc", "Abacus", true)).hasMessageContaining("quick");
    }
}
