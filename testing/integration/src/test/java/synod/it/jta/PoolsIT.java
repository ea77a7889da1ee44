package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalConnectionFactoryConfigurationSupplier;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import synod.jta.AgroalTransactions;
import synod.jta.HikariTransactions;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;

/** The rules that all sources of connections share: that of the manager, HikariCP and Agroal. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class PoolsIT {
    private final Machines machines;
    private final String table;
    private final SynodTransactions transactions;
    private final List<AutoCloseable> opened = new ArrayList<>();

    PoolsIT() throws Exception {
        machines = Machines.get();
        table = machines.name("pool");
        transactions = SynodTransactions.start(machines.settings(table).build());
    }

    @AfterEach
    void stop() throws Exception {
        transactions.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private String url(String database) {
        return database.equals("maria") ? machines.mariadb : machines.postgres;
    }

    private AgroalDataSource agroal(
            String database, UnaryOperator<AgroalConnectionFactoryConfigurationSupplier> changes) throws SQLException {
        XADataSource driver = Machines.xa(url(database));
        RecoverableResource resource = transactions.register(database, ResourceKind.of(driver), driver);
        AgroalDataSource pool = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .metricsEnabled()
                .connectionPoolConfiguration(settings -> settings.maxSize(1)
                        .acquisitionTimeout(Duration.ofSeconds(30))
                        .transactionIntegration(new AgroalTransactions(transactions, resource))
                        .connectionFactoryConfiguration(
                                factory -> changes.apply(factory.connectionProviderClass(driver.getClass())
                                        .jdbcUrl(url(database))))));
        opened.add(pool);
        return pool;
    }

    /** The pool has one connection, so a test ends only if that comes back. */
    private DataSource pool(String kind, String database) throws SQLException {
        Machines.execute(url(database), "CREATE TABLE " + table + " (id int)");
        XADataSource driver = Machines.xa(url(database));
        if (kind.equals("agroal") || kind.equals("untracked")) {
            return agroal(database, factory -> factory.trackJdbcResources(kind.equals("agroal")));
        }
        if (kind.equals("hikari")) {
            HikariConfig settings = new HikariConfig();
            settings.setMaximumPoolSize(1);
            HikariDataSource pool =
                    HikariTransactions.pool(transactions, database, ResourceKind.of(driver), driver, settings);
            opened.add(pool);
            return pool;
        }
        return transactions.dataSource(database, ResourceKind.of(driver), driver, 1, Duration.ZERO);
    }

    private String insert(int id) {
        return "INSERT INTO " + table + " VALUES (" + id + ")";
    }

    private List<String> rows(String database) throws SQLException {
        return Machines.column(url(database), "SELECT id FROM " + table + " ORDER BY id");
    }

    @ParameterizedTest
    @CsvSource({"own, pg", "hikari, pg", "hikari, maria", "agroal, pg", "agroal, maria"})
    void statementFromBeforeBeginSharesTheOutcome(String kind, String database) throws Exception {
        DataSource pool = pool(kind, database);
        try (Connection connection = pool.getConnection();
                PreparedStatement early = connection.prepareStatement(insert(1))) {
            transactions.begin();
            early.execute();
            transactions.rollback();
            assertThat(rows(database)).isEmpty();
            early.execute();
            assertThat(rows(database)).hasSize(1);
            transactions.begin();
            early.execute();
        }
        assertThat(rows(database)).hasSize(1);
        transactions.commit();
        Machines.update(pool, insert(2));
        assertThat(rows(database)).containsExactly("1", "1", "2");
    }

    private static <T> T inOtherThread(Callable<T> action) throws Exception {
        FutureTask<T> task = new FutureTask<>(action);
        new Thread(task).start();
        return task.get();
    }

    @ParameterizedTest
    @CsvSource({"own, pg", "hikari, pg", "agroal, pg", "agroal, maria", "untracked, pg"})
    void statementOfAnotherThreadJoinsTheTransactionThatRunsIt(String kind, String database) throws Exception {
        DataSource pool = pool(kind, database);
        try (Connection connection = pool.getConnection()) {
            PreparedStatement early = inOtherThread(() -> connection.prepareStatement(insert(1)));
            transactions.begin();
            early.execute();
            transactions.rollback();
            assertThat(rows(database)).isEmpty();
            transactions.begin();
            early.execute();
            transactions.commit();
        }
        assertThat(rows(database)).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void transactionTakesNoConnectionThatItDoesNotUse(String kind) throws Exception {
        try (Connection connection = pool(kind, "pg").getConnection()) {
            PreparedStatement early = connection.prepareStatement(insert(1));
            transactions.begin();
            inOtherThread(early::execute);
            transactions.rollback();
        }
        assertThat(rows("pg")).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void statementWithoutAutoCommitIsNoLocalWorkInATransaction(String kind) throws Exception {
        try (Connection connection = pool(kind, "pg").getConnection()) {
            connection.setAutoCommit(false);
            Statement early = connection.createStatement();
            transactions.begin();
            early.execute(insert(1));
            transactions.rollback();
            early.execute(insert(2));
            transactions.begin();
            assertThatThrownBy(() -> early.execute(insert(3))).hasMessageContaining("local transaction");
            transactions.rollback();
            connection.commit();
        }
        assertThat(rows("pg")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal", "untracked"})
    void statementOfAnEarlierTransactionIsRefused(String kind) throws Exception {
        DataSource pool = pool(kind, "pg");
        transactions.begin();
        Statement old = pool.getConnection().createStatement();
        var suspended = transactions.suspend();
        transactions.begin();
        assertThatThrownBy(() -> old.execute(insert(1))).hasMessageContaining("belongs to transaction");
        transactions.rollback();
        transactions.resume(suspended);
        transactions.commit();
        transactions.begin();
        assertThatThrownBy(() -> old.execute(insert(2))).isInstanceOf(SQLException.class);
        transactions.rollback();
        Machines.update(pool, insert(3));
        assertThat(rows("pg")).containsExactly("3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void rowsAndCopiesFromBeforeBeginShareTheOutcome(String kind) throws Exception {
        DataSource pool = pool(kind, "pg");
        Machines.execute(machines.postgres, "ALTER TABLE " + table + " ADD PRIMARY KEY (id)", insert(1));
        try (Connection connection = pool.getConnection()) {
            ResultSet row = inOtherThread(() -> connection
                    .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                    .executeQuery("SELECT id FROM " + table));
            assertThat(row.next()).isTrue();
            transactions.begin();
            row.deleteRow();
            transactions.rollback();
            CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
            transactions.begin();
            copies.copyIn("COPY " + table + " FROM STDIN", new StringReader("2\n"));
            transactions.rollback();
        }
        Machines.update(pool, insert(3));
        assertThat(rows("pg")).containsExactly("1", "3");
    }

    @Test
    void agroalGetsItsConnectionBackWithItsSettings() throws Exception {
        Machines.execute(machines.mariadb, "CREATE TABLE " + table + " (id int)");
        AgroalDataSource pool = agroal("maria", factory -> factory.autoCommit(false));
        for (int id = 1; id <= 2; id++) {
            transactions.begin();
            Machines.update(pool, insert(id));
            transactions.commit();
            try (Connection connection = pool.getConnection()) {
                assertThat(connection.getAutoCommit()).isFalse();
            }
        }
        assertThat(rows("maria")).containsExactly("1", "2");
        assertThat(pool.getMetrics().creationCount()).isOne();
        assertThat(pool.getMetrics().activeCount()).isZero();
    }

    @Test
    void agroalWithoutXaIsRefused() throws Exception {
        AgroalDataSource pool = agroal("pg", factory -> factory.connectionProviderClass(Driver.class));
        assertThatThrownBy(pool::getConnection).hasMessageContaining("the pool of pg has no XA");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void statementFromBeforeBeginFailsAfterATimeout(String kind) throws Exception {
        DataSource pool = pool(kind, "pg");
        Connection connection = pool.getConnection();
        PreparedStatement early = connection.prepareStatement(insert(1));
        transactions.setTransactionTimeout(2);
        transactions.begin();
        early.execute();
        Program.await("the rollback", () -> transactions.getStatus() == Status.STATUS_ROLLEDBACK);
        assertThatThrownBy(early::execute).isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        connection.close();
        Machines.update(pool, insert(2));
        assertThat(rows("pg")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void modeEndsWithItsTransaction(String kind) throws Exception {
        DataSource pool = pool(kind, "pg");
        transactions.begin();
        transactions.setConnectionMode(Connection.TRANSACTION_SERIALIZABLE, true);
        try (Connection connection = pool.getConnection()) {
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        }
        assertThatThrownBy(() -> Machines.update(pool, insert(1))).hasMessageContaining("read-only");
        transactions.rollback();
        try (Connection connection = pool.getConnection()) {
            assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
        }
        Machines.update(pool, insert(2));
        assertThat(rows("pg")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "hikari", "agroal"})
    void lostConnectionFreesItsPlace(String kind) throws Exception {
        DataSource pool = pool(kind, "pg");
        transactions.begin();
        assertThatThrownBy(() -> Machines.update(pool, "SELECT pg_terminate_backend(pg_backend_pid())"))
                .isInstanceOf(SQLException.class);
        transactions.rollback();
        Machines.update(pool, insert(1));
        assertThat(rows("pg")).containsExactly("1");
    }

    @Test
    void dataSourceOfTheManagerHasALimit() throws Exception {
        DataSource pool = pool("own", "pg");
        transactions.begin();
        Machines.update(pool, insert(1));
        var suspended = transactions.suspend();
        assertThatThrownBy(pool::getConnection)
                .isInstanceOf(SQLTransientConnectionException.class)
                .hasMessageContaining("all 1 connections to pg");
        transactions.resume(suspended);
        transactions.commit();
        Machines.update(pool, insert(2));
        assertThat(rows("pg")).containsExactly("1", "2");
    }
}
