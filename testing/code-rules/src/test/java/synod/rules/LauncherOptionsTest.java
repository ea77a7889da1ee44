package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.LINUX;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code bin/synod} checks the options of the real Java. The release has no jars, so a start ends at the main class. */
@EnabledOnOs(LINUX)
@Tag("full")
class LauncherOptionsTest {
    private static final String STARTED = "ClassNotFoundException: synod.";

    @TempDir
    Path home;

    private String javaHome = System.getProperty("java.home");

    private record Outcome(int code, String output) {}

    @BeforeEach
    void writeRelease() throws IOException {
        for (String folder : List.of("bin", "lib", "logs", "other logs")) {
            Files.createDirectory(home.resolve(folder));
        }
        Files.writeString(home.resolve("good"), """
                # The operator's options
                "-Dtext=a \\"b c\\" #d" -Xss1m # -Xss1
                "-Dlong=one \\
                    two"
                '-Xlog:gc:other logs/gc.log:time:filecount=5'\r
                --add-opens java.base/java.lang=ALL-UNNAMED
                -Dopen=it's a café
                """, StandardCharsets.ISO_8859_1);
        Files.writeString(home.resolve("bad"), "\"-XX:+UseConcMarkSweepGC\"");
        Files.writeString(home.resolve("loop"), "@loop");
        Files.copy(Path.of("..", "..", "bin", "synod"), home.resolve("bin/synod"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    private Outcome run(String verb, String variable, String options) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(("sh bin/synod " + verb).split(" ", -1)).directory(home.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", javaHome);
        builder.environment().put("SYNOD_CACHE", "");
        builder.environment().put("SYNOD_CLASSPATH", "probe");
        builder.environment().put(variable, options);
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    /** With the mark, the training would record its temporary folder as the data directory of the service. */
    @Test
    void onlyTheServerGetsTheDataMarkOfTheService() throws Exception {
        Files.createDirectory(home.resolve("archives"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Path java = Files.writeString(home.resolve("bin/java"), """
                #!/bin/sh
                case $* in
                    *TrainingRun*) echo "training: $SYNOD_DATA_MARK" >>runs ;;
                    *server.Main*) echo "server: $SYNOD_DATA_MARK" >>runs ;;
                esac
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
        ProcessBuilder builder = new ProcessBuilder("sh", "bin/synod", "server").directory(home.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", home.toString());
        builder.environment().put("SYNOD_DATA_MARK", "mark");

        assertThat(builder.start().waitFor()).isZero();

        assertThat(Files.readAllLines(home.resolve("runs"))).containsExactly("training: ", "server: mark");
    }

    @ParameterizedTest
    @CsvSource({"server, 0007", "ensemble, 0007", "status, 0002"})
    void filesOfAServersJavaGiveNoRightsToOthers(String verb, String umask) throws Exception {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25\"\n");
        Path java = Files.writeString(home.resolve("bin/java"), "#!/bin/sh\numask >umask\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        ProcessBuilder builder =
                new ProcessBuilder("sh", "-c", "umask 002; sh bin/synod " + verb).directory(home.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("JAVA_HOME", home.toString());
        builder.environment().put("SYNOD_CACHE", "");

        assertThat(builder.start().waitFor()).isZero();

        assertThat(home.resolve("umask")).hasContent(umask);
    }

    @ParameterizedTest
    @CsvSource({
        "server, SYNOD_OPTS, -Xmx4gb, -Xmx4gb",
        "server, JAVA_TOOL_OPTIONS, -XX:+UseConcMarkSweepGC, options in JAVA_TOOL_OPTIONS:",
        "server, SYNOD_OPTS, -XX:GCPauseIntervalMillis=10, MaxGCPauseMillis",
        "server, SYNOD_OPTS, -Xlog:nothing:file=logs/gc.log, nothing",
        "server, SYNOD_OPTS, -Xlog:gc*:file=missing/gc.log:time, cannot write its log",
        "server, SYNOD_OPTS, -Xloggc:missing/gc.log, cannot write its log",
        "server, SYNOD_OPTS, -javaagent:missing.jar=9404, cannot read the agent",
        "server, SYNOD_OPTS, -Xlog:gc:logs, cannot write its log",
        "server, SYNOD_OPTS, -Xlog:gc:logs/gc.log:tme, tme",
        "server, SYNOD_OPTS, -Xlog:gc:logs/gc.log:time:filesize=10MB, filesize",
        "server, SYNOD_OPTS, -Xmx4gb @good, -Xmx4gb",
        "server, SYNOD_OPTS, @bad, UseConcMarkSweepGC",
        "server, SYNOD_OPTS, @missing, options in missing",
        "server, SYNOD_OPTS, @loop, options in loop",
        "server, SYNOD_OPTS, \"-Xmx1g\", Quotes have no effect",
        "ensemble, SYNOD_OPTS, -Xms200m -Xmx100m, heap size",
        "get, JDK_JAVA_OPTIONS, --nothing, --nothing",
        "get, _JAVA_OPTIONS, -Xss1, options in _JAVA_OPTIONS:"
    })
    void rejectedOptionGivesCodeTwo(String verb, String variable, String options, String cause) throws Exception {
        Outcome outcome = run(verb, variable, options);

        assertThat(outcome.code()).as(outcome.output()).isEqualTo(2);
        assertThat(outcome.output()).startsWith("synod: ").contains(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "SYNOD_OPTS, @good",
        "SYNOD_OPTS, -Xlog:gc:file=\"logs/gc.log\" -Xloggc:logs/12:00.log",
        "JAVA_TOOL_OPTIONS, -Dchild=\"-Xmx1g -javaagent:missing.jar -Dx=1\"",
        "SYNOD_OPTS, -Xmx64m -XX:+UseSerialGC",
        "SYNOD_OPTS, -XX:GCPauseIntervalMillis=100",
        "SYNOD_OPTS, -Xlog:disable -Xlog:gc::time -Xlog::stderr",
        "JAVA_TOOL_OPTIONS, -XX:OnOutOfMemoryError=\"kill -9 %p\"",
        "JAVA_TOOL_OPTIONS, -Xloggc:\"other logs/gc.log\"",
        "JDK_JAVA_OPTIONS, \"-Xloggc:other logs/gc.log\""
    })
    void acceptedOptionStarts(String variable, String options) throws Exception {
        assertThat(run("server", variable, options).output()).contains(STARTED).doesNotContain("synod: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Dkey=half hidden", "-Dkey='half hidden'", "-Dkey=\"a -hidden b\"", "\"-Dkey=a -hidden\""})
    void refusalDoesNotRepeatTheRestOfAPassword(String options) throws Exception {
        assertThat(run("server", "SYNOD_OPTS", options).output())
                .contains("a word is not an option")
                .doesNotContain("hidden");
    }

    /** The shim of a version manager has no release file next to it. */
    @ParameterizedTest
    @CsvSource({"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void versionOfAWrappedJavaIsFoundNextToOptions(String variable) throws Exception {
        Path java = Files.writeString(
                home.resolve("bin/java"),
                "#!/bin/sh\nexec '" + System.getProperty("java.home") + "/bin/java' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        javaHome = home.toString();

        assertThat(run("server", variable, "-Xss1m").output()).contains(STARTED);
    }

    @ParameterizedTest
    @CsvSource({"SYNOD_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void optionsForTheSettingsCheckDoNotApplyToItsOwnJava(String variable) throws Exception {
        assertThat(run("upgrade check --config zoo.cfg", variable, "-Xlog:gc:logs/gc.log")
                        .output())
                .contains(STARTED);

        assertThat(home.resolve("logs")).isEmptyDirectory();
    }

    @Test
    void checkRotatesNoLog() throws Exception {
        assertThat(run("server", "SYNOD_OPTS", "-Xlog:gc:logs/gc.log").output()).contains(STARTED);

        assertThat(home.resolve("logs").toFile().list()).containsExactly("gc.log");
    }

    @ParameterizedTest
    @CsvSource({"JVMFLAGS", "SERVER_JVMFLAGS", "ZK_SERVER_HEAP", "JMXPORT"})
    void variableOfZooKeeperCausesAWarningWithoutItsValue(String variable) throws Exception {
        assertThat(run("server", variable, "-Dpassword=hidden").output())
                .contains("synod: ignoring " + variable, STARTED)
                .doesNotContain("hidden");
    }

    /** The main class sets nothing, so it sees the DNS cache that an agent would have initialised. */
    @ParameterizedTest
    @CsvSource({
        "SYNOD_OPTS, -Xmx64m, 5 0 true",
        "SYNOD_OPTS, @good, 5 0 true",
        "SYNOD_OPTS, -Dsun.net.inetaddr.ttl=7, 7 0 true",
        "JAVA_TOOL_OPTIONS, -Djava.security.properties=own, 8 3 true",
        "JDK_JAVA_OPTIONS, @names-own, 8 3 true"
    })
    void javaHasTheSettingsBeforeMainUnlessTheUserHasOthers(String variable, String options, String expected)
            throws Exception {
        Files.copy(Path.of("..", "..", "bin", "dns.security"), home.resolve("bin/dns.security"));
        Files.writeString(home.resolve("own"), "networkaddress.cache.ttl=8\nnetworkaddress.cache.negative.ttl=3");
        Files.writeString(home.resolve("names-own"), "-Djava.security.properties=own");
        Path source = Files.writeString(home.resolve("Main.java"), """
                package synod.server;
                import static java.security.Security.getProperty;
                class Main {
                    public static void main(String[] args) {
                        String ttl = getProperty("networkaddress.cache.ttl");
                        throw new Error((ttl == null ? System.getProperty("sun.net.inetaddr.ttl") : ttl)
                                + " " + getProperty("networkaddress.cache.negative.ttl")
                                + " " + System.getProperty("jdk.tls.rejectClientInitiatedRenegotiation"));
                    }
                }
                """);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                home.toString(),
                                "-d",
                                home.resolve("probe").toString(),
                                source.toString()))
                .isZero();

        assertThat(run("server", variable, options).output()).contains("Error: " + expected);
    }
}
