package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.testkit.Ports;

/** Builds {@code examples/spring-boot}, runs its tests, and kills it in the middle of commits. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class ShopExampleIT {
    private static final Pattern OWN_LIBRARY =
            Pattern.compile(".*/libraries/(jta|client|protocol|resilience)/target/.*");

    /** A session with this setting waits after each prepare and commit, for a standby that does not exist. */
    private static final String STALLS =
            "--spring.datasource.hikari.data-source-properties.options=" + "-c synchronous_commit=on";

    private static final String STALLED = " FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE '%s%%'";

    private static List<String> ownLibraries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> OWN_LIBRARY.matcher(entry).matches())
                .toList();
    }

    /** Returns a copy of the example. It gets the libraries of this build by their paths, because no repository has them. */
    private static Path copy(Machines machines) throws Exception {
        Path folder = machines.folder.resolve(machines.name("shop"));
        Path example = Machines.ROOT.resolve("examples/spring-boot");
        Files.createDirectory(folder);
        machines.run("cp", "-r", example.resolve("src").toString(), folder.toString());
        Files.writeString(
                folder.resolve("pom.xml"),
                Files.readString(example.resolve("pom.xml"))
                        .replaceFirst("(?s)<dependency>\\s*<groupId>synod<.*?</dependency>", ""));
        return folder;
    }

    private static Map<String, String> environment(Machines machines) {
        return Map.of(
                "POSTGRES", machines.postgres,
                "MARIADB", machines.mariadb,
                "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    }

    private static String maven(Machines machines, Path folder, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("mvn", "-B"));
        command.addAll(List.of(arguments));
        return new Program(folder.resolve("maven.log"), environment(machines), command).finish();
    }

    @Test
    void testsPassWithoutAndWithSynod() throws Exception {
        Machines machines = Machines.get();
        Path folder = copy(machines);
        String libraries = "-Dmaven.test.additionalClasspath=" + String.join(",", ownLibraries());
        for (String servers : List.of("", machines.servers)) {
            assertThat(maven(machines, folder, libraries, "-Dsynod.transactions.servers=" + servers, "test"))
                    .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0");
        }
    }

    @Test
    void orderHappensOnceThroughKillsBetweenPrepareAndCommit() throws Exception {
        Machines machines = Machines.get();
        Path folder = copy(machines);
        maven(
                machines,
                folder,
                "compile",
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                "-DincludeScope=runtime");
        Machines.execute(machines.postgres, "DROP TABLE IF EXISTS purchase");
        Machines.execute(machines.mariadb, "DROP TABLE IF EXISTS reservation");
        BrokerService broker = new BrokerService();
        broker.setDataDirectoryFile(folder.resolve("broker").toFile());
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        String url = "tcp://127.0.0.1:" + Ports.free();
        broker.addConnector(url);
        broker.start();
        try {
            Shop shop = new Shop(machines, folder, broker, url, machines.name("shop"));
            // The first run creates the tables, which a stalling session could not.
            shop.finish(1, "1");
            shop.killAfterPrepare("2", false);
            shop.finish(2);
            shop.killAfterPrepare("3", true);
            shop.finish(3);
        } finally {
            broker.stop();
        }
    }

    private record Shop(Machines machines, Path folder, BrokerService broker, String url, String realm) {
        Program start(String... arguments) throws Exception {
            List<String> classPath = new ArrayList<>(List.of("target/classes", "target/dependency/*"));
            classPath.addAll(ownLibraries());
            List<String> command = new ArrayList<>(List.of(
                    Program.JAVA,
                    "-cp",
                    String.join(File.pathSeparator, classPath),
                    "shop.Shop",
                    "--synod.transactions.servers=" + machines.servers,
                    "--synod.transactions.realm=" + realm,
                    "--spring.activemq.broker-url=" + url));
            command.addAll(List.of(arguments));
            return new Program(folder.resolve(machines.name("shop") + ".log"), environment(machines), command);
        }

        void awaitStall(String statement) {
            Program.await(
                    statement,
                    () -> Machines.number(machines.postgres, "SELECT count(*)" + STALLED.formatted(statement)) > 0);
        }

        void endStall(String function, String statement) throws Exception {
            Machines.column(machines.postgres, "SELECT " + function + "(pid)" + STALLED.formatted(statement));
        }

        /** Leaves prepared branches behind, without a decision or with the decision to commit. */
        void killAfterPrepare(String order, boolean isDecided) throws Exception {
            try (Program shop = start(STALLS, order)) {
                Program.await("the prepared branches", () -> {
                    assertThat(shop.isAlive()).as(shop.output()).isTrue();
                    return machines.prepared() == 2;
                });
                awaitStall("PREPARE TRANSACTION");
                if (isDecided) {
                    // MariaDB cannot commit now, and PostgreSQL keeps the application in its commit.
                    machines.kill("mariadb");
                    endStall("pg_cancel_backend", "PREPARE TRANSACTION");
                    awaitStall("COMMIT PREPARED");
                }
            }
            endStall("pg_terminate_backend", "");
            machines.startAll();
            assertThat(machines.prepared()).isEqualTo(isDecided ? 1 : 2);
            assertThat(Machines.column(machines.mariadb, "SELECT number FROM reservation"))
                    .doesNotContain(order);
        }

        long dequeued(String queue) throws Exception {
            return broker.getDestination(new ActiveMQQueue(queue))
                    .getDestinationStatistics()
                    .getDequeues()
                    .getCount();
        }

        long waiting(String queue) throws Exception {
            return broker.getDestination(new ActiveMQQueue(queue))
                    .getDestinationStatistics()
                    .getMessages()
                    .getCount();
        }

        /** Starts a new process with a new name, and checks that each order has all its effects once. */
        void finish(int orders, String... arguments) throws Exception {
            List<String> all = Stream.iterate(1, next -> next + 1)
                    .limit(orders)
                    .map(String::valueOf)
                    .toList();
            try (Program shop = start(arguments)) {
                Program.await("order " + orders, () -> {
                    assertThat(shop.isAlive()).as(shop.output()).isTrue();
                    return dequeued("confirmations") >= orders
                            && waiting("orders") + waiting("confirmations") == 0
                            && machines.prepared() == 0
                            && broker.getBroker().getPreparedTransactions(broker.getAdminConnectionContext()).length
                                    == 0;
                });
            }
            assertThat(dequeued("confirmations")).isEqualTo(orders);
            assertThat(Machines.column(machines.postgres, "SELECT number FROM purchase ORDER BY number"))
                    .isEqualTo(all);
            assertThat(Machines.column(machines.mariadb, "SELECT number FROM reservation ORDER BY number"))
                    .isEqualTo(all);
        }
    }
}
