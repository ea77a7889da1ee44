package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the scripts and lists in {@code .ci}. */
class CiScriptsTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Path CI = ROOT.resolve(".ci");

    /** Commit ids with the turns 1, 2 and 3. */
    private static final List<String> COMMITS = Stream.of("fffffff", "0000001", "0000008")
            .map(id -> id + "a".repeat(33))
            .toList();

    @TempDir
    Path folder;

    private record Outcome(int code, String output) {}

    private static Outcome run(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(CI.resolve(script).toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    private Outcome checkSkips(String report) throws IOException, InterruptedException {
        Path reports = Files.createDirectories(folder.resolve("module/target/failsafe-reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), report);
        return run("check-skips", folder.toString());
    }

    /** Returns the lines of a list without comments, each as its words. */
    private static List<List<String>> entries(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +", -1)))
                .toList();
    }

    private static List<String> testsOfTurns() throws IOException {
        return entries(Files.readString(CI.resolve("turns"))).stream()
                .flatMap(words -> words.stream().skip(1))
                .toList();
    }

    @Test
    void listedSkipsPass() throws Exception {
        assertThat(checkSkips("""
                  <testcase name="works" classname="a.OtherIT" time="0.1"/>
                  <testcase name="firstWrite" classname="a.InstallFiguresIT" time="0.0">
                    <skipped message="System property [synod.measure] does not exist"/>
                  </testcase>
                  <testcase name="timeOfAFrame()[1]" classname="a.PlaygroundIT" time="0.0">
                    <skipped/>
                  </testcase>
                """)).isEqualTo(new Outcome(0, ""));
    }

    @Test
    void otherSkipsFailWithTheirReasons() throws Exception {
        Outcome outcome = checkSkips("""
                  <testcase name="initializationError" classname="a.PlaygroundIT" time="0.0">
                    <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: no Chromium
                ]]></skipped>
                  </testcase>
                  <testcase name="off(int)[2]" classname="a.OtherIT" time="0.0">
                    <skipped message="disabled"/>
                  </testcase>
                """);

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.output())
                .startsWith("skipped: PlaygroundIT#initializationError: no Chromium\nskipped: OtherIT#off: disabled\n");
    }

    @Test
    void missingReportsFail() throws Exception {
        assertThat(run("check-skips", folder.toString())).isEqualTo(new Outcome(1, "There are no reports of tests.\n"));
    }

    @Test
    void eachSlowTestRunsInExactlyOneTurn() throws Exception {
        List<String> running = new ArrayList<>();
        for (int turn = 1; turn <= COMMITS.size(); turn++) {
            String commit = COMMITS.get(turn - 1);
            assertThat(run("turn", commit)).isEqualTo(new Outcome(0, turn + "\n"));
            List<String> excludes =
                    run("turn", "--excludes", commit).output().lines().toList();
            testsOfTurns().stream()
                    .filter(test -> !excludes.contains("**/" + test))
                    .forEach(running::add);
        }

        assertThat(running).isNotEmpty().containsExactlyInAnyOrderElementsOf(testsOfTurns());
    }

    @Test
    void shortCommitIdIsRefused() throws Exception {
        assertThat(run("turn", "0000001").code()).isEqualTo(2);
    }

    @Test
    void eachKindOfTestRunsInEveryTurn() throws IOException {
        assertThat(Files.readString(CI.resolve("turns")).split("\n\n", -1))
                .filteredOn(kind -> !entries(kind).isEmpty())
                .isNotEmpty()
                .allSatisfy(kind -> assertThat(entries(kind))
                        .allMatch(words -> words.size() > 1)
                        .extracting(words -> words.get(0))
                        .containsExactly("1", "2", "3"));
    }

    @Test
    void listsNameTestsThatExist() throws IOException {
        List<String> names = new ArrayList<>(testsOfTurns());
        entries(Files.readString(CI.resolve("allowed-skips"))).forEach(words -> names.add(words.get(0)));
        List<Path> sources = testSources();

        assertThat(names).allSatisfy(name -> {
            String[] parts = name.split("#", -1);
            List<Path> found = sources.stream()
                    .filter(path -> path.endsWith(parts[0] + ".java"))
                    .toList();
            assertThat(found).as(name).hasSize(1);
            if (parts.length > 1) {
                assertThat(Files.readString(found.get(0)).contains("void " + parts[1] + "("))
                        .as(name)
                        .isTrue();
            }
        });
    }

    /** Does not enter the build folders, which other modules change meanwhile. */
    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String group : List.of("libraries", "core", "server", "teaching", "testing")) {
            try (Stream<Path> modules = Files.list(ROOT.resolve(group))) {
                for (Path tests : modules.map(module -> module.resolve("src/test/java"))
                        .filter(Files::exists)
                        .toList()) {
                    try (Stream<Path> files = Files.walk(tests)) {
                        files.forEach(sources::add);
                    }
                }
            }
        }
        return sources;
    }
}
