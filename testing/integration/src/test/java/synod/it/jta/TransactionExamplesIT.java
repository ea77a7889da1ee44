package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.it.ShownOutput;

/** Runs the commands of {@code docs/develop/transactions.md} that follow a comment for this test. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class TransactionExamplesIT {
    private static final Pattern TESTED = Pattern.compile("<!-- test: (\\w+) -->\\s*```\\n([^`]+)```");

    /** A reader kills the program from another terminal. */
    private static final String RUN_AND_KILL = """
            DerbyTransfer.java run > transfers.txt &
            until grep -qs 'transfer 20' transfers.txt; do kill -0 $!; sleep 1; done
            kill -9 $!
            wait
            """;

    private static String run(String name) throws Exception {
        Machines machines = Machines.get();
        Path folder = Files.createDirectory(machines.folder.resolve(machines.name(name)));
        Files.createSymbolicLink(folder.resolve("examples"), Machines.ROOT.resolve("examples"));
        String script = TESTED.matcher(Files.readString(Machines.ROOT.resolve("docs/develop/transactions.md")))
                .results()
                .filter(block -> block.group(1).equals(name))
                .map(block -> block.group(2).replace("bin/synod", Machines.synodCommand()))
                .map(commands -> commands.replace("DerbyTransfer.java run\n", RUN_AND_KILL))
                .collect(Collectors.joining());
        assertThat(script).isNotEmpty();
        Map<String, String> environment = Map.of(
                "CLASSPATH",
                System.getProperty("java.class.path"),
                "PATH",
                Path.of(Program.JAVA).getParent() + File.pathSeparator + System.getenv("PATH"),
                "JDK_JAVA_OPTIONS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "SYNOD_SERVER",
                machines.servers,
                "POSTGRES",
                machines.postgres,
                "MARIADB",
                machines.mariadb);
        String printed = new Program(folder.resolve("output"), environment, List.of("sh", "-ec", script)).finish();
        ShownOutput.check("develop/transactions.md", name, printed);
        return printed;
    }

    @Test
    void transferSurvivesAKill() throws Exception {
        assertThat(run("transfer"))
                .containsPattern("left -([1-9]\\d*), right \\1, total 0")
                .contains("no transactions");
    }

    @Test
    void springExampleCommitsAndRollsBack() throws Exception {
        assertThat(run("spring")).contains("orders 1, stock 9, attempts 2");
    }

    @Test
    void agroalExampleCommits() throws Exception {
        assertThat(run("agroal")).contains("committed 10 rows in each database");
    }
}
