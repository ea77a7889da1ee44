package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the scripts and lists in {@code .ci}. */
class CiScriptsTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Path CI = ROOT.resolve(".ci");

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

    private Outcome checkReports(String report) throws IOException, InterruptedException {
        Path reports = Files.createDirectories(folder.resolve("module/target/failsafe-reports"));
        Files.writeString(reports.resolve("TEST-a.xml"), report);
        return run("check-reports", folder.toString());
    }

    /** Returns the lines of a list without comments, each as its words. */
    private static List<List<String>> entries(String text) {
        return text.lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +", -1)))
                .toList();
    }

    @Test
    void listedSkipsPass() throws Exception {
        assertThat(checkReports("""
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
        Outcome outcome = checkReports("""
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
        assertThat(run("check-reports", folder.toString()))
                .isEqualTo(new Outcome(1, "There are no reports of tests.\n"));
    }

    @Test
    void failedTestsAreNamed() throws Exception {
        assertThat(checkReports("""
                <testcase name="one" classname="a.OtherIT" time="0.1">
                  <failure message="no" type="java.lang.AssertionError"/>
                </testcase>
                <testcase name="two" classname="a.OtherIT" time="0.1">
                  <error type="java.io.IOException"/>
                </testcase>
                """)).isEqualTo(new Outcome(1, "failed: OtherIT#one\nfailed: OtherIT#two\n"));
    }

    @Test
    void timesNamesUntaggedClassesAboveTheirShareAndPasses() throws Exception {
        Path script = Files.createDirectory(folder.resolve(".ci")).resolve("times");
        Files.copy(CI.resolve("times"), script, StandardCopyOption.COPY_ATTRIBUTES);
        Path times = Files.createDirectories(folder.resolve("core/replica/target/class-times"));
        Files.writeString(times.resolve("a.WaitingTest"), "30.00 0.50 untagged\n");
        Files.writeString(times.resolve("a.TaggedTest"), "20.00 20.00 tagged\n");
        assertThat(run(script.toString()).output())
                .contains("50.0    20.5  replica")
                .doesNotContain("share");

        Files.writeString(times.resolve("a.SlowTest"), "9.00 11.00 untagged\n");
        Outcome outcome = run(script.toString());

        assertThat(outcome.code()).isZero();
        assertThat(outcome.output()
                        .lines()
                        .dropWhile(line -> !line.contains("above its share"))
                        .skip(1))
                .containsExactly("    9.0    11.0  a.SlowTest");
    }

    /** Returns the classes and methods of the gate or of a part, with the folders of their packages. */
    private static List<String> selected(String list) throws IOException, InterruptedException {
        Outcome outcome = run("select", list);
        assertThat(outcome.code()).as(outcome.output()).isZero();
        return entries(outcome.output()).stream().map(words -> words.get(1)).toList();
    }

    @Test
    void eachTestClassIsInExactlyOnePartOfTheSoak() throws Exception {
        List<String> running = new ArrayList<>();
        for (String part : run("soak", "--list").output().lines().toList()) {
            running.addAll(selected(part));
        }
        List<String> tagged = new ArrayList<>();
        for (Path source : testSources()) {
            if (isTagged(source) && !source.toString().endsWith("TestCase.java")) {
                tagged.add(source.toString().replaceAll(".*/src/test/java/|\\.java$", ""));
            }
        }
        assertThat(tagged).isNotEmpty();
        assertThat(running).doesNotHaveDuplicates().containsAll(tagged);
    }

    private static boolean isTagged(Path source) throws IOException {
        return source.toString().endsWith(".java") && Files.readString(source).contains("@Tag(\"");
    }

    @Test
    void releaseRefusesATagOfAnotherVersionBeforeItBuilds() throws Exception {
        Outcome outcome = run("release", "v0.0.0");
        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.output()).matches("the tag is v0.0.0, but pom.xml has the version \\d\\S+\n");
    }

    @Test
    void soakRefusesAnUnknownPartBeforeItRunsAnything() throws Exception {
        assertThat(run("soak", "nothing")).isEqualTo(new Outcome(2, ".ci/parts has no part nothing\n"));
    }

    @Test
    void soakContinuesAfterFailuresAndEndsWithASummary() throws Exception {
        Path scripts = Files.createDirectory(folder.resolve(".ci"));
        try (Stream<Path> files = Files.list(CI)) {
            for (Path file : files.toList()) {
                Files.copy(file, scripts.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Path sources = Files.createDirectories(folder.resolve("a/b/src/test/java"));
        for (String name : List.of("RedIT", "CrashIT", "UnlistedIT")) {
            Files.createFile(sources.resolve(name + ".java"));
        }
        Files.writeString(scripts.resolve("parts"), "red RedIT\ncrash CrashIT\nrest *\n");
        Files.writeString(scripts.resolve("install"), "#!/bin/sh\n");
        Files.writeString(scripts.resolve("run-tests"), """
                #!/bin/sh
                read module class
                mkdir -p $module/target/failsafe-reports
                [ $class != RedIT ] || echo 'new seeds: failed: bin/synod sim durability --seed 9'
                exec >$module/target/failsafe-reports/TEST-$class.xml
                printf '<testcase name="works" classname="%s">\\n' $class
                [ $class != RedIT ] || echo '<failure/>'
                [ $class != CrashIT ]
                """);

        Outcome outcome = run(scripts.resolve("soak").toString(), "--seed", "7");

        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.output())
                .containsSubsequence(
                        "Summary:",
                        "red: FAILED",
                        "failed: RedIT#works",
                        "    failed: bin/synod sim durability --seed 9",
                        ".ci/soak --seed 7 red",
                        "crash: FAILED",
                        "the build failed",
                        "rest: passed");
    }

    @Test
    void listsNameTestsThatExist() throws Exception {
        List<String> names = new ArrayList<>(selected("gate"));
        names.removeIf(name -> !name.contains("#"));
        entries(Files.readString(CI.resolve("allowed-skips"))).forEach(words -> names.add(words.get(0)));
        List<Path> sources = testSources();

        assertThat(names).allSatisfy(name -> {
            String[] parts = name.split("[#$]", -1);
            List<Path> found = sources.stream()
                    .filter(path -> path.endsWith(parts[0] + ".java"))
                    .toList();
            assertThat(found).as(name).hasSize(1);
            if (parts.length > 1) {
                // A nested class can inherit its tests from a library.
                String declaration = name.contains("$") ? "class " + parts[1] + " " : "void " + parts[1] + "(";
                assertThat(Files.readString(found.get(0)).contains(declaration))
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
