package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.agroal.api.AgroalDataSource;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.apache.derby.jdbc.EmbeddedXADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.client.Auth;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.transactions.xa.XaEvent;

/** Tests the manager on the peculiarities of real drivers, and the commands for operators. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class RealResourcesIT {
    private final Machines machines;
    private final String table;
    private final SynodTransactions transactions;
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final Map<String, Callable<?>> once = new ConcurrentHashMap<>();

    RealResourcesIT() throws Exception {
        machines = Machines.get();
        table = machines.name("real");
        transactions = SynodTransactions.start(
                machines.settings(table).parallelCalls(0).build());
        Machines.createAccounts(machines.postgres, table, 2);
        Machines.createAccounts(machines.mariadb, table, 2);
    }

    @AfterEach
    void stop() {
        transactions.close();
    }

    private void at(String step) throws Exception {
        steps.add(step);
        Callable<?> action = once.remove(step);
        if (action != null) {
            action.call();
        }
    }

    private DataSource source(String name, XADataSource driver) {
        return transactions.dataSource(name, ResourceKind.of(driver), Steps.of(driver, name, this::at));
    }

    private DataSource postgres() throws SQLException {
        return source("pg", Machines.xa(machines.postgres));
    }

    private DataSource mariadb() throws SQLException {
        return source("maria", Machines.xa(machines.mariadb));
    }

    private void add(DataSource... sources) throws Exception {
        transactions.begin();
        for (DataSource source : sources) {
            Machines.update(source, "UPDATE " + table + " SET balance = balance + 1 WHERE id = 0");
        }
    }

    private long balance(String url) throws SQLException {
        return Machines.number(url, "SELECT sum(balance) FROM " + table);
    }

    private void awaitEnd() {
        Program.await(
                "recovery",
                () -> transactions.recover() && machines.entries(table).isEmpty());
    }

    private static Object lostConnection() throws XAException {
        throw new XAException(XAException.XAER_RMFAIL);
    }

    @Test
    void c76_commitIsRepeatedAfterPostgresHasEndedTheConnection() throws Exception {
        once.put(
                "before commit pg",
                () -> Machines.column(
                        machines.postgres,
                        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE query LIKE 'PREPARE TRANSACTION%'"));
        add(postgres(), mariadb());
        transactions.commit();
        awaitEnd();
        assertThat(balance(machines.postgres)).isOne();
        assertThat(transactions.metrics().count(XaEvent.RECOVERED_COMMIT)).isOne();
    }

    @Test
    void c76_commitEndsAfterPostgresHasEndedTheConnectionDuringIt() throws Exception {
        RecoverableResource pg = transactions.register("pg", ResourceKind.POSTGRESQL, Machines.xa(machines.postgres));
        XAConnection session = Machines.xa(machines.postgres).getXAConnection();
        Statement statement = session.getConnection().createStatement();
        FutureTask<Object> termination = new FutureTask<>(() -> {
            String terminate = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
            Program.await(
                    "COMMIT PREPARED",
                    () -> !Machines.column(machines.postgres, terminate).isEmpty());
            return terminate;
        });
        once.put("before commit pg", () -> {
            new Thread(termination).start();
            return statement.execute("SET synchronous_commit = on");
        });
        add(mariadb());
        Objects.requireNonNull(transactions.getTransaction())
                .enlistResource(pg.wrap(Steps.wrap(XAResource.class, session.getXAResource(), "pg", this::at)));
        statement.execute("UPDATE " + table + " SET balance = 1 WHERE id = 0");
        transactions.commit();
        termination.get();
        awaitEnd();
        assertThat(balance(machines.postgres)).isOne();
        assertThat(balance(machines.mariadb)).isOne();
        assertThat(transactions.metrics().count(XaEvent.HEURISTIC)).isZero();
        session.close();
    }

    @Test
    void c75_mariadbHidesTheBranchOfAnOpenSession() throws Exception {
        RecoverableResource maria = transactions.register("maria", ResourceKind.MARIADB, Machines.xa(machines.mariadb));
        XAConnection session = Machines.xa(machines.mariadb).getXAConnection();
        once.put("before commit maria", RealResourcesIT::lostConnection);
        add(postgres());
        Objects.requireNonNull(transactions.getTransaction())
                .enlistResource(maria.wrap(Steps.wrap(XAResource.class, session.getXAResource(), "maria", this::at)));
        session.getConnection().createStatement().execute("UPDATE " + table + " SET balance = 1 WHERE id = 0");
        transactions.commit();
        assertThat(transactions.recover()).isFalse();
        assertThat(machines.tx("list " + table))
                .contains("committed", "maria pending")
                .endsWith("exit 0\n");
        session.close();
        awaitEnd();
        assertThat(balance(machines.mariadb)).isOne();
    }

    @Test
    void readOnlyBranchAtMariadbIsNoHeuristic() throws Exception {
        DataSource maria = mariadb();
        once.put("before commit maria", RealResourcesIT::lostConnection);
        add(postgres());
        Machines.update(maria, "SELECT * FROM " + table);
        transactions.commit();
        Program.await("recovery", () -> machines.prepared() == 0);
        assertThat(transactions.metrics().count(XaEvent.HEURISTIC)).isZero();
        awaitEnd();
    }

    /** Rule J3. */
    @Test
    void c94_rollbackByAnAdministratorIsReportedUntilAnOperatorForgetsIt() throws Exception {
        once.put("before commit pg", () -> {
            Machines.execute(
                    machines.postgres,
                    "ROLLBACK PREPARED '"
                            + Machines.column(machines.postgres, "SELECT gid FROM pg_prepared_xacts")
                                    .get(0) + "'");
            return table;
        });
        add(postgres(), mariadb());
        String subject = table + " " + transactions.getTransactionKey();
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(HeuristicMixedException.class)
                .hasMessageContaining("synod tx forget " + subject);
        assertThat(transactions.recover()).isFalse();
        assertThat(machines.tx("show " + subject))
                .contains("pg", "heuristic rollback", "synod tx forget")
                .endsWith("exit 0\n");
        assertThat(machines.tx("resolve " + subject + " --reason test"))
                .contains("is committed")
                .endsWith("exit 1\n");
        assertThat(machines.tx("forget " + subject + " --reason repaired")).endsWith("exit 0\n");
        awaitEnd();
    }

    @Test
    void operatorAbortsAPreparedTransaction() throws Exception {
        add(postgres(), mariadb());
        String subject = table + " " + transactions.getTransactionKey();
        once.put(
                "after prepare maria",
                () -> assertThat(machines.tx("resolve " + subject + " --reason stuck"))
                        .endsWith("exit 0\n"));
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("operator");
        assertThat(machines.prepared() + balance(machines.postgres) + balance(machines.mariadb))
                .isZero();
    }

    @Test
    void firstManagerWithCredentialsProtectsItsRealm() throws Exception {
        String realm = table + "-own";
        SynodTransactions.start(machines.settings(realm)
                        .auth(Auth.parse("digest:bank:secret"))
                        .build())
                .close();
        assertThatThrownBy(
                        () -> SynodTransactions.start(machines.settings(realm).build()))
                .hasMessageContaining("needs the permissions");
        assertThat(machines.tx("list " + realm)).contains("--auth").endsWith("exit 1\n");
        assertThat(machines.tx("list " + realm + " --auth digest:bank:secret")).endsWith("exit 0\n");
    }

    /** With a pending interrupt, a virtual thread closes each socket that it has to wait for. */
    @Test
    void interruptedVirtualThreadCommitsWithoutRecovery() throws Exception {
        DataSource postgres = postgres();
        DataSource maria = mariadb();
        once.put("after prepare pg", () -> {
            Thread.currentThread().interrupt();
            return table;
        });
        FutureTask<Boolean> commit = new FutureTask<>(() -> {
            add(postgres, maria);
            transactions.commit();
            return Thread.interrupted();
        });
        Thread.startVirtualThread(commit);
        assertThat(commit.get()).isTrue();
        assertThat(List.of(balance(machines.postgres), balance(machines.mariadb)))
                .containsExactly(1L, 1L);
        assertThat(transactions.metrics().count(XaEvent.BRANCH_LEFT)).isZero();
    }

    @Test
    void failedStatementAtPostgresIsNoCommit() throws Exception {
        DataSource postgres = postgres();
        add(postgres);
        assertThatThrownBy(() -> Machines.update(postgres, "SELECT 1/0")).isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertThat(balance(machines.postgres)).isZero();
    }

    @Test
    void c92_timeoutEndsABlockedStatementAndReleasesTheLocks() throws Exception {
        timeOut(postgres(), mariadb());
    }

    @Test
    void c100_agroalCannotWriteAfterATimeout() throws Exception {
        try (AgroalDataSource postgres = Pools.agroal(transactions, "pg", machines.postgres, this::at);
                AgroalDataSource maria = Pools.agroal(transactions, "maria", machines.mariadb, this::at)) {
            timeOut(postgres, maria);
        }
    }

    private void timeOut(DataSource postgres, DataSource maria) throws Exception {
        add(postgres, maria);
        transactions.commit();
        transactions.setTransactionTimeout(2);
        add(postgres, maria);
        Statement early = maria.getConnection().createStatement();
        assertThatThrownBy(() -> Machines.update(postgres, "SELECT pg_sleep(20)"))
                .isInstanceOf(SQLException.class);
        Program.await("the rollback", () -> transactions.getStatus() == Status.STATUS_ROLLEDBACK);
        assertThatThrownBy(() -> early.execute("UPDATE " + table + " SET balance = 7"))
                .isInstanceOf(SQLException.class);
        assertThatThrownBy(maria::getConnection).isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("timeout");
        transactions.setTransactionTimeout(0);
        add(maria);
        transactions.commit();
        assertThat(List.of(balance(machines.postgres), balance(machines.mariadb)))
                .containsExactly(1L, 2L);
    }

    @Test
    void c95_connectionToH2StaysOpenUntilItsBranchIsFinished() throws Exception {
        String url = "jdbc:h2:" + machines.folder.resolve(table) + ";WRITE_DELAY=0";
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL(url);
        try (Connection keepsItOpen = DriverManager.getConnection(url)) {
            Machines.createAccounts(url, table, 1);
            once.put("before commit h2", RealResourcesIT::lostConnection);
            add(source("h2", h2), postgres());
            transactions.commit();
            awaitEnd();
            assertThat(balance(url)).isOne();
            assertThat(keepsItOpen.isClosed()).isFalse();
        }
    }

    private EmbeddedXADataSource derby(String name) throws SQLException {
        System.setProperty("derby.system.home", machines.folder.toString());
        Machines.createAccounts("jdbc:derby:memory:" + table + name + ";create=true", table, 2);
        EmbeddedXADataSource derby = new EmbeddedXADataSource();
        derby.setDatabaseName("memory:" + table + name);
        return derby;
    }

    @Test
    void c91_twoReadOnlyVotesOfDerbyLeaveOnePhase() throws Exception {
        List<DataSource> readers = List.of(source("a", derby("a")), source("b", derby("b")));
        DataSource writer = postgres();
        transactions.begin();
        for (DataSource reader : readers) {
            Machines.update(reader, "SELECT * FROM " + table);
        }
        Machines.update(writer, "UPDATE " + table + " SET balance = 1 WHERE id = 0");
        transactions.commit();
        assertThat(steps)
                .contains("after prepare b", "after commit pg")
                .doesNotContain("before prepare pg", "before commit a");
        assertThat(balance(machines.postgres)).isOne();
    }

    @Test
    void c89_derbyJoinsAndMariadbDoesNot() throws Exception {
        assertThat(preparesOfTwoConnections("derby", derby(""))).isZero();
        assertThat(balance("jdbc:derby:memory:" + table)).isEqualTo(2);
        assertThat(preparesOfTwoConnections("maria", Machines.xa(machines.mariadb)))
                .isEqualTo(2);
        assertThat(balance(machines.mariadb)).isEqualTo(2);
    }

    private long preparesOfTwoConnections(String name, XADataSource driver) throws Exception {
        RecoverableResource resource = transactions.register(name, ResourceKind.of(driver), driver);
        long decided = transactions.metrics().count(XaEvent.DECIDED);
        List<XAConnection> connections = List.of(driver.getXAConnection(), driver.getXAConnection());
        transactions.begin();
        Transaction transaction = Objects.requireNonNull(transactions.getTransaction());
        for (int id = 0; id < 2; id++) {
            Connection sql = connections.get(id).getConnection();
            XAResource xa = resource.wrap(connections.get(id).getXAResource());
            transaction.enlistResource(xa);
            transaction.delistResource(xa, XAResource.TMSUSPEND);
            transaction.enlistResource(xa);
            sql.createStatement().execute("UPDATE " + table + " SET balance = 1 WHERE id = " + id);
            transaction.delistResource(xa, XAResource.TMSUCCESS);
        }
        transactions.commit();
        for (XAConnection connection : connections) {
            connection.close();
        }
        return 2 * (transactions.metrics().count(XaEvent.DECIDED) - decided);
    }
}
