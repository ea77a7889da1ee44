package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.transaction.RollbackException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.apache.derby.jdbc.EmbeddedDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import synod.jta.SynodTransactions;
import synod.registry.OutcomeEntry;

/** Item 96: PostgreSQL takes part without XA, beside MariaDB with XA. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class CommitMarkerIT {
    /** Ends a commit as the death of its process does: the manager only closes its connections. */
    private static final class CoordinatorDiedError extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final Machines machines;
    private final String table;
    private final Map<String, Callable<?>> once = new ConcurrentHashMap<>();
    private final SynodTransactions transactions;
    private final DataSource local;
    private final DataSource withXa;

    CommitMarkerIT() throws Exception {
        machines = Machines.get();
        table = machines.name("marker");
        Machines.createAccounts(machines.postgres, table, 1);
        Machines.createAccounts(machines.mariadb, table, 1);
        Machines.execute(
                machines.postgres, "CREATE TABLE IF NOT EXISTS synod_commit_markers (id VARCHAR(200) PRIMARY KEY)");
        transactions = start();
        local = transactions.dataSourceWithoutXa("local", watched(DataSource.class, plain()));
        withXa = transactions.dataSource("maria", Machines.xa(machines.mariadb));
    }

    /** A new manager with the same instance name closes the epoch of the former one. */
    private SynodTransactions start() throws Exception {
        return SynodTransactions.start(
                machines.settings(table).instance("only").parallelCalls(0).build());
    }

    private SynodTransactions successor() throws Exception {
        SynodTransactions next = start();
        next.dataSourceWithoutXa("local", plain());
        next.dataSource("maria", Machines.xa(machines.mariadb));
        return next;
    }

    @AfterEach
    void stop() {
        transactions.close();
    }

    private DataSource plain() {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(machines.postgres);
        return source;
    }

    private <T> T watched(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    at("before " + method.getName());
                    Object result;
                    try {
                        result = method.invoke(target, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                    at("after " + method.getName());
                    return result instanceof Connection ? watched(Connection.class, result) : result;
                }));
    }

    private void at(String step) throws Exception {
        Callable<?> action = once.remove(step);
        if (action != null) {
            action.call();
        }
    }

    private void add(DataSource... sources) throws Exception {
        transactions.begin();
        for (DataSource source : sources) {
            Machines.update(source, "UPDATE " + table + " SET balance = balance + 1");
        }
    }

    private void assertEnd(SynodTransactions manager, long balance) throws Exception {
        Program.await(
                "recovery",
                () -> manager.recover() && machines.entries(table).stream().allMatch(OutcomeEntry::isFinished));
        assertThat(machines.prepared()).isZero();
        assertThat(Machines.number(machines.postgres, "SELECT balance FROM " + table))
                .isEqualTo(balance);
        assertThat(Machines.number(machines.mariadb, "SELECT balance FROM " + table))
                .isEqualTo(balance);
        assertThat(Machines.column(
                        machines.postgres, "SELECT id FROM synod_commit_markers WHERE id LIKE '" + table + "/%'"))
                .isEmpty();
    }

    @Test
    void c96_commitAndRollbackLeaveNoMarker() throws Exception {
        add(local, withXa);
        transactions.commit();
        add(withXa, local);
        transactions.rollback();
        add(withXa, local);
        transactions.commit();
        assertEnd(transactions, 2);
    }

    @ParameterizedTest
    @CsvSource({"before commit, 0", "after commit, 1"})
    void c96_anotherManagerFollowsTheMarker(String step, long balance) throws Exception {
        once.put(step, () -> {
            assertThat(machines.tx("list " + table)).contains("left to the commit marker at local");
            throw new CoordinatorDiedError();
        });
        add(local, withXa);
        assertThatThrownBy(transactions::commit).isInstanceOf(CoordinatorDiedError.class);
        transactions.close();
        try (SynodTransactions next = successor()) {
            assertEnd(next, balance);
        }
    }

    /** Rule J4. The schema is an option of the URL, and both deployments reach the branch at MariaDB. */
    @Test
    void c96_markerThatIsMissingInAnotherSchemaAbortsNothing() throws Exception {
        Machines.execute(
                machines.postgres,
                "CREATE SCHEMA " + table,
                "CREATE TABLE " + table + ".synod_commit_markers (id VARCHAR(200) PRIMARY KEY)");
        once.put("after commit", () -> {
            throw new CoordinatorDiedError();
        });
        add(local, withXa);
        assertThatThrownBy(transactions::commit).isInstanceOf(CoordinatorDiedError.class);
        transactions.close();
        try (SynodTransactions staging = start()) {
            PGSimpleDataSource other = new PGSimpleDataSource();
            other.setUrl(machines.postgres + "&currentSchema=" + table);
            staging.dataSourceWithoutXa("local", other);
            staging.dataSource("maria", Machines.xa(machines.mariadb));
            assertThat(staging.recover()).isFalse();
            assertThat(staging.metrics().damaged()).isOne();
            assertThat(machines.entries(table)).singleElement().matches(OutcomeEntry::isDelegated);
        }
        try (SynodTransactions next = successor()) {
            assertEnd(next, 1);
        }
    }

    @Test
    void c96_recoveryWaitsForACoordinatorThatIsAboutToCommit() throws Exception {
        add(local, withXa);
        String subject = table + " " + transactions.getTransactionKey();
        once.put("before commit", () -> {
            try (SynodTransactions next = successor()) {
                assertThat(next.recover()).isFalse();
            }
            return assertThat(machines.tx("resolve " + subject + " --reason test"))
                    .endsWith("exit 1\n");
        });
        transactions.commit();
        assertThat(once).isEmpty();
        assertEnd(transactions, 1);
    }

    @Test
    void c96_markerTellsTheResultOfACommitWithoutAnAnswer() throws Exception {
        Callable<?> lostConnection = () -> {
            throw new SQLException("connection lost", "08006");
        };
        once.put("before commit", lostConnection);
        add(local, withXa);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        once.put("after commit", lostConnection);
        add(local, withXa);
        transactions.commit();
        assertEnd(transactions, 1);
    }

    /** Derby reports a lock timeout while it reads rows, and then continues in a new local transaction. */
    @ParameterizedTest
    @ValueSource(strings = {"UPDATE blocked SET id = 2", "SELECT id FROM blocked"})
    void c96_rollbackByTheDatabaseEndsTheTransaction(String blocked) throws Exception {
        System.setProperty("derby.system.home", machines.folder.toString());
        EmbeddedDataSource derby = new EmbeddedDataSource();
        derby.setDatabaseName("memory:" + table);
        derby.setCreateDatabase("create");
        Machines.update(derby, "CALL SYSCS_UTIL.SYSCS_SET_DATABASE_PROPERTY('derby.locks.waitTimeout', '0')");
        Machines.update(derby, "CREATE TABLE synod_commit_markers (id VARCHAR(200) PRIMARY KEY)");
        Machines.update(derby, "CREATE TABLE blocked (id INT)");
        Machines.update(derby, "CREATE TABLE " + table + " (balance INT)");
        DataSource embedded = transactions.dataSourceWithoutXa("derby", derby);
        try (Connection other = derby.getConnection();
                Statement blocking = other.createStatement()) {
            other.setAutoCommit(false);
            blocking.execute("INSERT INTO blocked VALUES (1)");
            add(embedded, withXa);
            try (Connection connection = embedded.getConnection();
                    Statement statement = connection.createStatement()) {
                assertThatThrownBy(() -> assertThat(statement.execute(blocked)
                                        && statement.getResultSet().next())
                                .isFalse())
                        .isInstanceOf(SQLTransactionRollbackException.class);
            }
            other.rollback();
        }
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertEnd(transactions, 0);
    }

    @Test
    void c96_markerInAnotherSchemaIsRefused() throws Exception {
        add(local, withXa);
        Machines.update(local, "CREATE SCHEMA " + table + "; SET search_path = " + table);
        Machines.update(local, "CREATE TABLE synod_commit_markers (id VARCHAR(200) PRIMARY KEY)");
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasStackTraceContaining("the connection has moved to");
        assertEnd(transactions, 0);
    }

    @Test
    void refusedCommitOfTheOnlyDatabaseIsARollback() throws Exception {
        add(local);
        Machines.update(local, "CREATE TABLE " + table + "_late (id INT UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        Machines.update(local, "INSERT INTO " + table + "_late VALUES (1), (1)");
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertEnd(transactions, 0);
    }

    @Test
    void readOnlyTransactionCommits() throws Exception {
        transactions.begin();
        try (Connection connection = local.getConnection()) {
            connection.setReadOnly(true);
        }
        Machines.update(local, "SELECT balance FROM " + table);
        transactions.commit();
        assertEnd(transactions, 0);
    }

    @Test
    void laterCommitsOpenNoConnection() throws Exception {
        add(local, withXa);
        transactions.commit();
        once.put("before getConnection", () -> null);
        add(local, withXa);
        transactions.commit();
        assertThat(once).containsKey("before getConnection");
    }

    @Test
    void secondDatabaseWithoutXaIsRefused() throws Exception {
        DataSource second = transactions.dataSourceWithoutXa("second", plain());
        add(local);
        assertThatThrownBy(second::getConnection).hasMessageContaining("only one database without XA");
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertEnd(transactions, 0);
    }

    @Test
    void failedStatementIsNotCommittedSilently() throws Exception {
        add(local);
        assertThatThrownBy(() -> Machines.update(local, "UPDATE missing SET x = 1"))
                .isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertEnd(transactions, 0);
    }
}
