package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.read.ListAppender;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.feature.audit.AuditLogger;

/** The places of the server's lines with an operator's configuration of Logback. */
final class LogRoutesTest {
    private static final String ROOT = "<root level='INFO'><appender-ref ref='file'/></root>";

    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> fallback = new ListAppender<>();

    @TempDir
    private Path folder;

    private void configure(String loggers) throws JoranException {
        context.setMDCAdapter(new LogbackMDCAdapter());
        read(loggers, "%logger %msg%n");
    }

    private void read(String loggers, String pattern) throws JoranException {
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(context);
        reader.doConfigure(new ByteArrayInputStream(
                """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>%s</file><encoder><pattern>%s</pattern></encoder>
                  </appender>
                  %s
                </configuration>
                """.formatted(folder.resolve("log"), pattern, loggers).getBytes(StandardCharsets.UTF_8)));
    }

    private boolean complete(String loggers) throws JoranException {
        configure(loggers);
        fallback.start();
        return new LogRoutes(context).complete(() -> fallback);
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(folder.resolve("log"));
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<logger name='synod' level='DEBUG'/>" + ROOT,
                "<logger name='org.apache.zookeeper' level='DEBUG'/>" + ROOT,
                "<logger name='org.apache.zookeeper'><appender-ref ref='file'/></logger>",
                "<logger name='org.apache.zookeeper.server' level='DEBUG' additivity='false'>"
                        + "<appender-ref ref='file'/></logger>" + ROOT,
                "<logger name='synod' level='DEBUG'/><logger name='org.apache.zookeeper' level='OFF'/>" + ROOT,
                "<logger name='synod' level='DEBUG'><appender-ref ref='file'/></logger>",
                "<logger name='synod' level='DEBUG' additivity='false'><appender-ref ref='file'/></logger>" + ROOT
            })
    void settingsOfSynodReachAllPartsWithoutTheirOwn(String loggers) throws Exception {
        assertThat(complete(loggers + "<logger name='disk' level='WARN'/>")).isTrue();
        for (String name : List.of("synod", "peers", "disk", "admin")) {
            context.getLogger(name).debug("detail");
        }

        assertThat(lines()).containsExactly("synod detail", "peers detail", "admin detail");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<root level='INFO'><appender-ref ref='misspelled'/></root>",
                "<logger name='org.apache.zookeeper.ClientCnxn'><appender-ref ref='file'/></logger>",
                "<logger name='synod' additivity='false'/>" + ROOT
            })
    void serverWithoutAnOutputGetsOne(String loggers) throws Exception {
        assertThat(complete(loggers)).isFalse();
        context.getLogger("synod").info("one");
        context.getLogger("peers").info("two");
        context.getLogger("peers").debug("detail");

        assertThat(fallback.list).extracting(ILoggingEvent::getMessage).containsExactly("one", "two");
    }

    @Test
    void packagesOfZooKeeperSetTheLevelsOfTheirParts() throws Exception {
        complete("<logger name='org.apache.zookeeper' level='WARN'/>"
                + "<logger name='org.apache.zookeeper.server.quorum' level='DEBUG'/>" + ROOT);
        List.of("synod", "peers", "disk")
                .forEach(name -> context.getLogger(name).info("line"));

        assertThat(lines()).containsExactly("peers line");
    }

    @Test
    void everyThreadLogsWithTheIdAlsoAfterAReload() throws Exception {
        configure(ROOT);
        Logs.separate(context);
        Logs.identify(context, "3");
        context.reset();
        read(ROOT, "[myid:%X{myid}] %msg%n");
        Thread.ofPlatform().start(() -> context.getLogger("peers").info("line")).join();
        context.stop();

        assertThat(lines()).containsExactly("[myid:3] line");
    }

    @Test
    void fileThatCannotBeOpenedIsNoOutput() throws Exception {
        Files.createDirectory(folder.resolve("log"));

        assertThat(complete(ROOT)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "true, <logger name='" + AuditLogger.NAME + "' additivity='false'><appender-ref ref='file'/></logger>",
                "true, <logger name='org.apache.zookeeper.audit' level='INFO'/>",
                "false, <logger name='org.apache.zookeeper' level='WARN'/>",
                "false, <logger name='" + AuditLogger.NAME + "' level='INFO' additivity='false'/>",
                "false, <logger name='synod' level='INFO'/>"
            })
    void auditLoggerIsOnOnlyIfItIsNamedAndLosesNoLines(boolean isOn, String loggers) throws Exception {
        complete(loggers + ROOT);

        assertThat(context.getLogger(AuditLogger.NAME).isInfoEnabled()).isEqualTo(isOn);
    }

    @Test
    void auditLinesPassTheQueueThatLosesLines() throws Exception {
        configure("<logger name='org.apache.zookeeper.audit' level='INFO'/>" + ROOT);
        fallback.start();
        context.getLogger(AuditLogger.NAME).addAppender(fallback);
        Logs.separate(context);
        for (int i = 1; i <= 100; i++) {
            context.getLogger(AuditLogger.NAME).info("line");
            assertThat(fallback.list).hasSize(i);
        }
    }

    @Test
    void everyLoggerOfTheServerIsBelowSynodOrListed() throws IOException {
        Set<String> names = new TreeSet<>();
        Pattern call = Pattern.compile("LoggerFactory\\s*\\.getLogger\\(\"([^\"]+)\"\\)");
        for (String sources : List.of("src/main/java", "../lock-gateway/src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    call.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group(1)));
                }
            }
        }

        assertThat(names)
                .filteredOn(name -> !name.matches("synod(\\..*)?|io\\..*"))
                .containsExactlyElementsOf(LogRoutes.PARTS);
    }
}
