package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.Servers;
import synod.feature.migration.LiveServer;
import synod.feature.migration.ServerReplacement;
import synod.server.Features;

/** Tests which ensembles {@code synod migrate} accepts, and the order of its steps. */
class MigrationPlanTest {
    private static final String MEMBERS = "server.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2\nserver.260=d:1:2:observer\n";
    private static final String APACHE = "3.9.5-abc, built on a day";

    private static LiveServer server(int id, String role, String version) {
        return new LiveServer(new Servers.Address("h" + id, 2181), id, role, version, 5, Map.of("watch_count", 0L));
    }

    private static List<LiveServer> servers(String leaderVersion) {
        return List.of(
                server(1, "leader", leaderVersion),
                server(2, "follower", APACHE),
                server(3, "follower", "3.9.5-synod-1.0"),
                server(4, "observer", APACHE));
    }

    @Test
    void observersGoFirstAndTheLeaderLast() {
        MigrationPlan plan = new MigrationPlan(
                servers(APACHE),
                MEMBERS,
                List.of(),
                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.steps(false)).extracting(plan::numberOf).containsExactly(260, 2, 1);
        assertThat(plan.steps(true)).extracting(plan::numberOf).containsExactly(3);
        assertThat(plan.warnings()).singleElement().asString().contains("no other voter may fail");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4.14-abc", "3.11.0-abc", ""})
    void otherReleasesAreRefused(String version) {
        assertThat(new MigrationPlan(
                                servers(version),
                                MEMBERS,
                                List.of(),
                                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id))
                        .problems())
                .singleElement()
                .asString()
                .contains("only 3.5 to 3.10", "synod mirror add", "synod snapshot import");
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.4-beta-abc, 1, 0",
        "3.5.5-abc, 0, 1",
        "3.6.4--abc, 0, 1",
        "3.7.2-abc, 0, 1",
        "3.8.0-11+deb12u2, 0, 1",
        "3.8.1.7.2.18.0-641, 0, 1",
        "3.8.5-abc, 0, 0",
        "3.9.1-abc, 0, 1",
        "3.9.2-abc, 0, 0",
        "3.10.0-abc, 0, 0"
    })
    void stableReleasesSinceThreeFiveAreAccepted(String version, int problems, int warnings) {
        MigrationPlan plan = new MigrationPlan(servers(version), MEMBERS, List.of(), (config, id) -> List.of());

        assertThat(plan.problems()).hasSize(problems);
        assertThat(plan.warnings())
                .filteredOn(line -> line.contains("can lose data"))
                .hasSize(warnings);
    }

    @Test
    void releaseThatLosesDataGetsAWarning() {
        MigrationPlan plan = new MigrationPlan(
                servers("3.9.3-abc"),
                MEMBERS,
                List.of(),
                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.warnings()).anyMatch(line -> line.contains("3.9.3, whose leaders can lose data"));
    }

    @Test
    void everyMemberMustBeNamed() {
        assertThat(new MigrationPlan(
                                servers(APACHE).subList(0, 3),
                                MEMBERS,
                                List.of(),
                                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id))
                        .problems())
                .singleElement()
                .asString()
                .contains("260 on d");
    }

    @Test
    void saslBetweenServersIsNoObstacle(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("zoo.cfg"),
                "clientPort=2181\ndataDir=" + folder + "\n" + MEMBERS + "quorum.auth.enableSasl=true\n"
                        + "quorum.auth.learnerRequireSasl=true\nquorum.auth.serverRequireSasl=true\n");

        assertThat(new MigrationPlan(
                                servers(APACHE),
                                MEMBERS,
                                List.of(file),
                                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id))
                        .problems())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "observerMasterPort=2191, observers connect to the leader",
        "authProvider.1=com.example.Ldap, Remove this key",
        "oraclePath=o, add a third voter"
    })
    void unsupportedFeatureIsNamedWithTheNextStep(String line, String advice, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("zoo.cfg"), "clientPort=2181\ndataDir=" + folder + "\n" + MEMBERS + line);

        assertThat(new MigrationPlan(
                                servers(APACHE),
                                MEMBERS,
                                List.of(file),
                                (config, id) -> ServerReplacement.check(Features.ALL.parser(), config, id))
                        .problems())
                .singleElement()
                .asString()
                .contains(advice);
    }
}
