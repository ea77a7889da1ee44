package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.transactions.xa.XaEvent;

/** Uses database accounts that may write but not recover, and applies the fixes that the manager reports. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class RecoveryPrivilegesIT {
    private static final String INDICATOR = "synodRecoveryHealthIndicator";

    private final Machines machines;

    /** Also the name of the account and its schema. */
    private final String realm;

    RecoveryPrivilegesIT() throws Exception {
        machines = Machines.get();
        realm = machines.name("shop");
    }

    private MySqlServer mysql() throws Exception {
        MySqlServer server = new MySqlServer(machines);
        Machines.execute(
                server.root(),
                "CREATE DATABASE " + realm,
                "CREATE USER " + realm,
                "GRANT ALL ON " + realm + ".* TO " + realm);
        return server;
    }

    private SynodTransactions manager() throws Exception {
        return SynodTransactions.start(machines.settings(realm).build());
    }

    private AnnotationConfigApplicationContext application(String url, Map<String, Object> more) {
        Map<String, Object> properties = Map.of(
                "synod.transactions.servers",
                machines.servers,
                "synod.transactions.realm",
                realm,
                "spring.datasource.url",
                url);
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("more", more));
        context.register(SpringBootIT.Shop.class);
        context.refresh();
        return context;
    }

    private void applyFix(String administrator, String detail) throws SQLException {
        assertThat(detail).contains("Run: ");
        Machines.execute(administrator, detail.split("Run: ", 2)[1].replace("<account>", realm));
    }

    private static String detail(SynodTransactions transactions, String resource) {
        return Objects.requireNonNull(transactions.recoveryStatus().get(resource))
                .detail();
    }

    /** No transaction runs, so only the scan at startup can find the problem. */
    private void assertDownUntilFixed(String url, String administrator) throws SQLException {
        try (AnnotationConfigApplicationContext context = application(url, Map.of())) {
            HealthIndicator indicator = context.getBean(INDICATOR, HealthIndicator.class);
            Program.await("the first scan", () -> !health(indicator).getStatus().equals(Status.UNKNOWN));
            Health health = health(indicator);
            String detail = detail(context.getBean(SynodTransactions.class), "main");
            assertThat(health.getStatus()).isEqualTo(new Status("FAILING"));
            assertThat(health.getDetails()).containsEntry("unfinishedBranches", "unknown");
            assertThat(StatusAggregator.getDefault().getAggregateStatus(Status.UP, health.getStatus()))
                    .isEqualTo(Status.UP);
            assertThat(StatusAggregator.of("down", "failing", "out-of-service", "up", "unknown")
                            .getAggregateStatus(Status.UP, health.getStatus()))
                    .isEqualTo(health.getStatus());
            assertThat(health.getDetails()).containsEntry("resources", Map.of("main", detail));

            applyFix(administrator, detail);

            Program.await(
                    "a healthy status", () -> health(indicator).getStatus().equals(Status.UP));
        }
    }

    @Test
    void mysqlFinishesTransactionsFromEachStepAfterTheGrant() throws Exception {
        MySqlServer mysql = mysql();
        String url = mysql.url("mysql", realm, realm);
        int steps = StoppingApplication.STEPS.size();
        for (String name : StoppingApplication.RESOURCES) {
            Machines.createAccounts(url, realm + name, steps);
        }
        List<String> command = List.of(StoppingApplication.class.getName(), machines.servers, url, url, realm, "plain");
        try (Program application = Program.java(machines.log("application"), command)) {
            application.awaitOutput("all stopped");
            application.awaitOutput("cannot scan");
            assertThat(application.output()).contains("GRANT XA_RECOVER_ADMIN").doesNotContain("check your data");
        }
        mysql.killAndRestart();

        try (SynodTransactions next = manager()) {
            for (String name : StoppingApplication.RESOURCES) {
                next.dataSource(name, Machines.xa(url));
            }
            assertThat(next.recover()).isFalse();
            assertThat(Machines.column(mysql.root(), "XA RECOVER")).isNotEmpty();
            applyFix(mysql.root(), detail(next, "ledger"));
            Program.await(
                    "recovery",
                    () -> next.recover()
                            && Machines.column(mysql.root(), "XA RECOVER").isEmpty());
        }
        List<String> decided = IntStream.range(StoppingApplication.DECIDED, steps)
                .mapToObj(String::valueOf)
                .toList();
        for (String name : StoppingApplication.RESOURCES) {
            assertThat(Machines.column(url, "SELECT id FROM " + realm + name + " WHERE balance <> 0 ORDER BY id"))
                    .as(name)
                    .isEqualTo(decided);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb"})
    void healthNamesThePrivilegeOfMysql(String driver) throws Exception {
        MySqlServer mysql = mysql();
        assertDownUntilFixed(mysql.url(driver, realm, realm), mysql.root());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_prepared_xacts", "FUNCTION pg_prepared_xact()"})
    void healthNamesThePrivilegeOfPostgres(String revoked) throws Exception {
        Machines.execute(machines.postgres, "CREATE USER " + realm, "CREATE DATABASE " + realm);
        String administrator = machines.postgres.replace("/postgres?", "/" + realm + "?");
        Machines.execute(administrator, "REVOKE ALL ON " + revoked + " FROM PUBLIC");
        assertDownUntilFixed(administrator.replace("user=postgres", "user=" + realm), administrator);
    }

    @Test
    void branchThatH2HidesFromItsUserDoesNotCountAsFinished() throws Exception {
        String database = "jdbc:h2:" + machines.folder.resolve(realm);
        Machines.createAccounts(database, realm, 1);
        Machines.createAccounts(machines.postgres, realm, 1);
        Machines.execute(database, "CREATE USER " + realm + " PASSWORD 'p'", "GRANT ALL ON " + realm + " TO " + realm);
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL(database);
        h2.setUser(realm);
        h2.setPassword("p");
        try (SynodTransactions transactions = manager()) {
            commit(
                    transactions,
                    transactions.dataSource("h2", h2),
                    transactions.dataSource("main", Machines.xa(machines.postgres)));
            assertThat(transactions.recover()).isFalse();
            assertThat(transactions.metrics().count(XaEvent.FINISHED_BY_ABSENCE))
                    .isZero();
            applyFix(database, detail(transactions, "h2"));
            Program.await("recovery", transactions::recover);
        }
        assertThat(Machines.number(database, "SELECT balance FROM " + realm)).isOne();
    }

    @Test
    void branchOfAnotherPostgresRoleIsNotHealthy() throws Exception {
        Machines.createAccounts(machines.postgres, realm, 1);
        Machines.createAccounts(machines.mariadb, realm, 1);
        Machines.execute(machines.postgres, "CREATE USER " + realm);
        Steps.Action neverCommit = step -> {
            if (step.equals("before commit main")) {
                throw new IllegalStateException("the test keeps this branch prepared");
            }
        };
        try (SynodTransactions first = manager()) {
            commit(
                    first,
                    first.dataSource(
                            "main",
                            ResourceKind.POSTGRESQL,
                            Steps.of(Machines.xa(machines.postgres), "main", neverCommit)),
                    first.dataSource("ledger", Machines.xa(machines.mariadb)));
        }
        try (AnnotationConfigApplicationContext context =
                application(machines.postgres.replace("user=postgres", "user=" + realm), Map.of())) {
            HealthIndicator indicator = context.getBean(INDICATOR, HealthIndicator.class);
            assertThat(context.getBean(SynodTransactions.class).recover()).isFalse();
            assertThat(health(indicator).getStatus()).isEqualTo(Status.UNKNOWN);
            assertThat(health(indicator).getDetails()).containsEntry("unfinishedBranches", 1);

            Machines.execute(machines.postgres, "ALTER USER " + realm + " SUPERUSER");
            Program.await(
                    "a healthy status", () -> health(indicator).getStatus().equals(Status.UP));
        }
    }

    private void commit(SynodTransactions transactions, DataSource... databases) throws Exception {
        transactions.begin();
        for (DataSource database : databases) {
            Machines.update(database, "UPDATE " + realm + " SET balance = 1");
        }
        transactions.commit();
    }

    @ParameterizedTest
    @CsvSource({"true, synod-recovery, false, false", "false, db, true, false", "false, synod-recovery, true, true"})
    void indicatorFollowsTheSwitchesOfActuator(String defaults, String name, String value, boolean exists) {
        Map<String, Object> switches =
                Map.of("management.health.defaults.enabled", defaults, "management.health." + name + ".enabled", value);
        try (AnnotationConfigApplicationContext context = application(machines.postgres, switches)) {
            assertThat(context.containsBean(INDICATOR)).isEqualTo(exists);
        }
    }

    private static Health health(HealthIndicator indicator) {
        return Objects.requireNonNull(indicator.health());
    }
}
