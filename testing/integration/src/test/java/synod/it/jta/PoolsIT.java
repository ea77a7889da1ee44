package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.jta.HikariTransactions;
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

    /** Except for Agroal, the pool has one connection, so a test ends only if that comes back. */
    private DataSource pool(String kind, String database) throws SQLException {
        Machines.execute(url(database), "CREATE TABLE " + table + " (id int)");
        XADataSource driver = Machines.xa(url(database));
        if (kind.equals("agroal")) {
            AgroalDataSource pool = Pools.agroal(transactions, database, url(database), step -> {});
            opened.add(pool);
            return pool;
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
    @ValueSource(strings = {"own", "hikari"})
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
