package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/** Runs the commands in the tables and blocks of the course and its lessons, and those in the table of the README. */
@Tag("full")
final class CourseIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path COURSE = ROOT.resolve("docs/learn/README.md");
    private static final String IN_TABLE = "\\| `((?:bin|examples)/[^`]+)` \\|";
    private static final String IN_BLOCK = "(?m)^ *((?:bin|examples)/.+)$";
    private static final String EXAMPLE = "examples/course/run ";

    @TempDir
    Path folder;

    private static List<String> found(String pattern, Path page) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(page))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private static Stream<String> commands() throws IOException {
        List<String> commands = new ArrayList<>(found(IN_TABLE, ROOT.resolve("README.md")));
        commands.addAll(found(IN_TABLE, COURSE));
        commands.addAll(found(IN_BLOCK, COURSE));
        commands.addAll(found(IN_TABLE, COURSE.resolveSibling("zh-cn.md")));
        try (Stream<Path> files = Files.list(ROOT.resolve("docs/protocols"))) {
            for (Path lesson : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                commands.addAll(found(IN_BLOCK, lesson));
            }
        }
        return commands.stream().distinct();
    }

    private static boolean isScenario(String command) {
        return command.matches("bin/synod lab \\w.*");
    }

    static Stream<String> scenarios() throws IOException {
        return commands().filter(CourseIT::isScenario);
    }

    static Stream<String> programs() throws IOException {
        return commands().filter(command -> !isScenario(command) && !command.startsWith(EXAMPLE));
    }

    private static List<String> arguments(String command) {
        return List.of(command.replaceFirst("^bin/synod ", "").split(" "));
    }

    private String output(ProcessBuilder command) throws Exception {
        Path output = folder.resolve("output");
        Process process = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private String example(String name) throws Exception {
        ProcessBuilder command =
                new ProcessBuilder(ROOT.resolve(EXAMPLE.strip()).toString(), name);
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("SYNOD_CLASSPATH", System.getProperty("java.class.path"));
        command.environment().put("SYNOD_BASE_PORT", String.valueOf(Ports.rows(0, 100)));
        return output(command);
    }

    /** These many commands run in the process of the test, because a new Java would take longer than each of them. */
    @ParameterizedTest
    @MethodSource("scenarios")
    void aScenarioEndsAsItExpects(String command) {
        Path output = folder.resolve("run.txt");
        String[] words = Stream.concat(arguments(command).stream(), Stream.of("--out", output.toString()))
                .toArray(String[]::new);
        assertThat(Main.line(Verbs.ALL).execute(words)).isZero();
        assertThat(output).content().contains("Expected results");
    }

    @ParameterizedTest
    @MethodSource("programs")
    void aProgramSucceeds(String command) throws Exception {
        List<String> words = JavaCommand.of("-Xmx512m", "synod.cli.Main");
        words.addAll(arguments(command));
        assertThat(output(new ProcessBuilder(words))).isNotBlank();
    }

    @Test
    void theBreakerOpensFallsBackAndCloses() throws Exception {
        String printed = example("CircuitBreaker");
        assertThat(printed)
                .containsSubsequence(
                        "42 LIVE",
                        "killed",
                        "CLOSED -> OPEN",
                        "42 FALLBACK",
                        "nothing sent",
                        "HALF_OPEN -> CLOSED",
                        "42 LIVE");
        ShownOutput.check("protocols/hystrix.md", "circuit-breaker", printed);
    }

    @Test
    void dnsNamesAnotherMasterAfterACrash() throws Exception {
        String printed = example("FindMaster");
        assertThat(printed).containsPattern("(?s)server (\\d), is killed.*new master is server (?!\\1)");
        ShownOutput.check("protocols/chubby.md", "find-master", printed);
    }

    @Test
    void eachSubjectHasATestedCommandAndAClass() throws Exception {
        List<String> subjects = found("(?m)^\\| ([^|]*\\p{IsHan}[^|]*) \\| \\[", COURSE);
        assertThat(found(IN_TABLE, COURSE)).isNotEmpty().hasSameSizeAs(subjects);
        assertThat(found("`(synod\\.[\\w.]+)` \\|", COURSE))
                .hasSameSizeAs(subjects)
                .allSatisfy(type -> assertThat(getClass().getResource("/" + type.replace('.', '/') + ".class"))
                        .isNotNull());
        assertThat(commands().filter(command -> command.startsWith(EXAMPLE)))
                .as("examples, each of which needs a test above")
                .containsExactlyInAnyOrder(EXAMPLE + "CircuitBreaker", EXAMPLE + "FindMaster");
    }
}
