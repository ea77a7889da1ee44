package synod.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.it.cluster.Clients;
import synod.server.json.JsonReader;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers with an operator's own {@code logback.xml}. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
@ExtendWith(ClusterLogs.class)
class LogConfigurationIT {
    private static final String WITH_AUDIT_FILE = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%msg%n</pattern></encoder>
              </appender>
              <appender name="audit" class="ch.qos.logback.core.FileAppender">
                <file>audit.log</file>
                <encoder><pattern>%level %msg%n</pattern></encoder>
              </appender>
              <logger name="org.apache.zookeeper.audit.Slf4jAuditLogger" additivity="false"><appender-ref ref="audit"/></logger>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private static Path configuration(Cluster cluster) {
        return cluster.servers().get(0).folder().resolveSibling("logback.xml");
    }

    @ParameterizedTest
    @EnumSource(names = {"APACHE", "SYNOD"})
    void auditLinesReachTheFileOfZooKeepersLogger(Product product) throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(product, 1), List.of())) {
            ServerProcess server = cluster.servers().get(0);
            server.addJavaOptions(List.of("-Dzookeeper.audit.enable=true"));
            Files.writeString(configuration(cluster), WITH_AUDIT_FILE);
            cluster.startAndWait();
            try (ZooKeeper client = Clients.connect(server.address())) {
                client.create("/{}", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                assertThatThrownBy(() -> client.delete("/missing", -1)).isInstanceOf(KeeperException.class);
            }
            Path audit = server.folder().resolve("audit.log");
            await("the last line").until(() -> Files.readString(audit).contains("result=failure\n"));

            assertThat(Files.readString(audit).replaceAll("0x\\w+", "ID").lines())
                    .containsSubsequence(
                            "INFO session=ID\tuser=127.0.0.1\tip=127.0.0.1\toperation=create\tznode=/{}"
                                    + "\tznode_type=persistent\tresult=success",
                            "ERROR session=ID\tuser=127.0.0.1\tip=127.0.0.1\toperation=delete\tznode=/missing"
                                    + "\tresult=failure");
            assertThat(server.countInLog("operation=create")).isZero();
        }
    }

    @Test
    void configurationOfTheManualGivesOnlyJson() throws Exception {
        String page = Files.readString(Path.of("../../docs/operate/monitoring.md"));
        String xml = page.substring(page.indexOf("### JSON logs")).split("```(xml)?", 3)[1];
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of("audit.enable=true"))) {
            ServerProcess server = cluster.servers().get(0);
            Files.writeString(configuration(cluster), xml);
            cluster.startAndWait();
            try (ZooKeeper client = Clients.connect(server.address())) {
                client.create("/a\"b\\c", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            await("the audit line").until(() -> server.countInLog("operation=create") == 1);
            server.stop();

            assertThat(server.logTail(1_000).lines().map(JsonReader::parse))
                    .allSatisfy(line -> assertThat(line).containsKeys("timestamp", "level", "loggerName"))
                    .map(line -> String.valueOf(line.get("formattedMessage")))
                    .anyMatch(text -> text.contains("znode=/a\"b"))
                    .anyMatch(text -> text.startsWith("ready: serving clients"))
                    .anyMatch(text -> text.contains("received SIGTERM"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<configuration/>", "<configuration><root", "no file", "wrong path"})
    void uselessFileDoesNotSilenceTheServer(String content) throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of())) {
            ServerProcess server = cluster.servers().get(0);
            Files.writeString(configuration(cluster), content);
            if (content.equals("no file")) {
                Files.delete(configuration(cluster));
            } else if (content.equals("wrong path")) {
                // Java reads this variable after the command line.
                server.environment("_JAVA_OPTIONS", "-Dlogback.configurationFile=missing.xml");
            }
            cluster.startAndWait();
            await("the line with ready").until(() -> server.countInLog("ready: serving clients") == 1);

            assertThat(server.countInLog("WARN  synod: logging to standard output"))
                    .isOne();
            assertThat(server.countInLog(" DEBUG ")).isZero();
        }
    }
}
