package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.apache.derby.jdbc.EmbeddedXADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.registry.Fingerprint;
import synod.transactions.xa.XaEvent;

/** Rule J4 with real drivers: staging and production share a realm, and a database moves. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class SecondDeploymentIT {
    /** Ends a commit as the death of its process does. */
    private static final class HaltError extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final Machines machines = Machines.get();
    private final String realm = machines.name("shop");
    private final List<SynodTransactions> managers = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger("synod.jta");
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            log.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    SecondDeploymentIT() throws Exception {
        System.setProperty("derby.system.home", machines.folder.toString());
        logger.addHandler(handler);
    }

    @AfterEach
    void stop() {
        logger.removeHandler(handler);
        managers.forEach(SynodTransactions::close);
    }

    private SynodTransactions manager() throws Exception {
        managers.add(SynodTransactions.start(
                machines.settings(realm).parallelCalls(0).build()));
        return managers.getLast();
    }

    private SynodTransactions manager(XADataSource left, XADataSource right) throws Exception {
        SynodTransactions manager = manager();
        manager.dataSource("left", left);
        manager.dataSource("right", right);
        return manager;
    }

    private XADataSource derby(String name) throws SQLException {
        Machines.createAccounts("jdbc:derby:memory:" + realm + name + ";create=true", realm, 1);
        EmbeddedXADataSource derby = new EmbeddedXADataSource();
        derby.setDatabaseName("memory:" + realm + name);
        return derby;
    }

    private long balance(String url) throws SQLException {
        return Machines.number(url, "SELECT balance FROM " + realm);
    }

    /** Transfers one unit, and halts when the left database has committed. */
    private void halt(SynodTransactions owner, DataSource left, XADataSource right) throws Exception {
        DataSource halting = owner.dataSource("right", ResourceKind.of(right), Steps.of(right, "right", step -> {
            if (step.equals("before commit right")) {
                throw new HaltError();
            }
        }));
        owner.begin();
        Machines.update(left, "UPDATE " + realm + " SET balance = balance - 1");
        Machines.update(halting, "UPDATE " + realm + " SET balance = balance + 1");
        assertThatThrownBy(owner::commit).isInstanceOf(HaltError.class);
        owner.close();
    }

    private void assertFinishesNothing(SynodTransactions stranger) throws Exception {
        assertThat(stranger.recover()).isFalse();
        assertThat(stranger.metrics().count(XaEvent.RESOURCE_MISMATCH)).isPositive();
        assertThat(stranger.metrics().damaged()).isPositive();
        assertThat(machines.entries(realm)).hasSize(1);
    }

    private void awaitEnd(SynodTransactions manager) {
        Program.await(
                "recovery", () -> manager.recover() && machines.entries(realm).isEmpty());
    }

    @Test
    void idleDeploymentLeavesTheTransactionToItsOwner() throws Exception {
        XADataSource left = derby("left");
        XADataSource right = derby("right");
        SynodTransactions staging = manager(derby("stagingLeft"), derby("stagingRight"));
        SynodTransactions owner = manager();
        halt(owner, owner.dataSource("left", left), right);
        assertFinishesNothing(staging);
        awaitEnd(manager(left, right));
        assertThat(balance("jdbc:derby:memory:" + realm + "left")).isEqualTo(-1);
        assertThat(balance("jdbc:derby:memory:" + realm + "right")).isOne();
    }

    @Test
    void databaseWithANewUrlNeedsTheOperatorButNewOptionsDoNot() throws Exception {
        Machines.createAccounts(machines.postgres, realm, 1);
        Machines.createAccounts(machines.mariadb, realm, 1);
        SynodTransactions owner = manager();
        halt(owner, owner.dataSource("left", Machines.xa(machines.mariadb)), Machines.xa(machines.postgres));
        SynodTransactions restarted = manager(
                Machines.xa(machines.mariadb + "&password=new&socketTimeout=90000"),
                Machines.xa(machines.postgres.replace("127.0.0.1", "localhost")));
        assertFinishesNothing(restarted);
        assertThat(balance(machines.postgres)).isOne();

        assertThat(log).noneMatch(line -> line.contains("relocate " + realm + " left"));
        Matcher advice = Pattern.compile("synod tx (relocate \\S+ right --from (\\w+) .*)")
                .matcher(String.join("\n", log));
        assertThat(advice.find()).as("%s", log).isTrue();
        assertThat(machines.tx("show " + realm + " "
                        + machines.entries(realm).getFirst().id()))
                .contains("fingerprint of right: " + advice.group(2), "pending (id in the database ");
        assertThat(machines.tx(advice.group(1)))
                .contains("relocated right in 1 transaction")
                .endsWith("exit 0\n");
        awaitEnd(restarted);
        assertThat(machines.tx(advice.group(1))).contains("no transaction has").endsWith("exit 1\n");
    }

    @Test
    void databasesWithTheSameUrlDifferByTheirOwnId() throws Exception {
        XADataSource first = derby("same");
        Fingerprint before =
                manager().register("left", ResourceKind.DERBY, first).fingerprint();
        assertThat(manager().register("left", ResourceKind.DERBY, first).fingerprint())
                .isEqualTo(before);
        managers.forEach(SynodTransactions::close);
        assertThatThrownBy(() -> Machines.execute("jdbc:derby:memory:" + realm + "same;drop=true"))
                .hasMessageContaining("dropped");
        assertThat(manager().register("left", ResourceKind.DERBY, derby("same")).fingerprint())
                .isNotIn(before, Fingerprint.UNKNOWN, Fingerprint.NONE);
    }

    @Test
    void roleThatMayNotReadTheIdOfPostgresHasTheUrlAlone() throws Exception {
        Machines.execute(machines.postgres, "CREATE ROLE " + realm + " LOGIN");
        XADataSource limited = Machines.xa(machines.postgres.replace("user=postgres", "user=" + realm));
        Fingerprint withId = manager()
                .register("left", ResourceKind.POSTGRESQL, Machines.xa(machines.postgres))
                .fingerprint();
        assertThat(manager().register("left", ResourceKind.POSTGRESQL, limited).fingerprint())
                .isEqualTo(withId);
        Machines.execute(machines.postgres, "REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC");
        assertThat(manager().register("left", ResourceKind.POSTGRESQL, limited).fingerprint())
                .isNotIn(withId, Fingerprint.UNKNOWN, Fingerprint.NONE);
    }
}
