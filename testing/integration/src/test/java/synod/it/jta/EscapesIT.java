package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.agroal.api.AgroalDataSource;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.apache.derby.iapi.jdbc.BrokeredConnection;
import org.apache.derby.jdbc.EmbeddedXADataSource;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.transactions.xa.XaEvent;

/** Tries the ways in which a statement could leave its transaction: other orders of calls, other objects and other threads. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class EscapesIT {
    /** Long enough for the first statements on a busy machine. */
    private static final int TIMEOUT_SECONDS = 2;

    private final Machines machines;
    private final String table;
    private final SynodTransactions transactions;
    private final List<AutoCloseable> opened = new ArrayList<>();

    EscapesIT() throws Exception {
        machines = Machines.get();
        table = machines.name("escape");
        transactions = SynodTransactions.start(machines.settings(table).build());
    }

    @AfterEach
    void stop() throws Exception {
        transactions.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    /** Takes {@code maria}, {@code derby} or {@code h2}. All other names mean PostgreSQL. */
    private String url(String database) {
        return switch (database) {
            case "maria" -> machines.mariadb;
            case "derby" -> "jdbc:derby:memory:escapes;create=true";
            case "h2" -> "jdbc:h2:mem:escapes;DB_CLOSE_DELAY=-1";
            default -> machines.postgres;
        };
    }

    /** Creates the table, and returns the data source of the driver. */
    private XADataSource driver(String database) throws SQLException {
        System.setProperty("derby.system.home", machines.folder.toString());
        Machines.execute(url(database), "CREATE TABLE " + table + " (id int PRIMARY KEY)");
        if (database.equals("derby")) {
            EmbeddedXADataSource derby = new EmbeddedXADataSource();
            derby.setDatabaseName("memory:escapes");
            return derby;
        }
        if (database.equals("h2")) {
            JdbcDataSource h2 = new JdbcDataSource();
            h2.setURL(url(database));
            return h2;
        }
        return Machines.xa(url(database));
    }

    private DataSource source(String database) throws SQLException {
        XADataSource driver = driver(database);
        if (database.equals("withoutXa")) {
            Machines.execute(
                    machines.postgres, "CREATE TABLE IF NOT EXISTS synod_commit_markers (id VARCHAR(200) PRIMARY KEY)");
            PGSimpleDataSource plain = new PGSimpleDataSource();
            plain.setUrl(machines.postgres);
            return transactions.dataSourceWithoutXa(database, plain);
        }
        return transactions.dataSource(
                database, database.equals("hidden") ? Steps.of(driver, database, step -> {}) : driver);
    }

    private Connection open(DataSource source) throws SQLException {
        Connection connection = source.getConnection();
        opened.add(connection);
        return connection;
    }

    /** Begins a transaction with a connection that the application enlists itself. */
    private Connection beginWithOwn(String database) throws Exception {
        XADataSource driver = driver(database);
        XAConnection own = driver.getXAConnection();
        opened.add(own::close);
        Connection connection = own.getConnection();
        RecoverableResource resource = transactions.register(database, ResourceKind.of(driver), driver);
        begin().enlistResource(resource.wrap(own.getXAResource()));
        return connection;
    }

    private Transaction begin() throws Exception {
        transactions.begin();
        return Objects.requireNonNull(transactions.getTransaction());
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private String insert(int id) {
        return "INSERT INTO " + table + " VALUES (" + id + ")";
    }

    private List<Integer> rows(String database) throws SQLException {
        return Machines.column(url(database), "SELECT id FROM " + table + " ORDER BY id").stream()
                .map(Integer::valueOf)
                .toList();
    }

    private void awaitRollback() {
        Program.await("the rollback", () -> transactions.getStatus() == Status.STATUS_ROLLEDBACK);
    }

    private static <T> FutureTask<T> inOtherThread(Callable<T> action) {
        FutureTask<T> task = new FutureTask<>(action);
        new Thread(task).start();
        return task;
    }

    private static Synchronization beforeCompletion(DataSource source, String sql) {
        return new Synchronization() {
            @Override
            public void beforeCompletion() {
                try {
                    Machines.update(source, sql);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }

            @Override
            public void afterCompletion(int status) {}
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "maria", "derby", "h2", "withoutXa"})
    void connectionAndStatementFromBeforeBeginJoinEachTransaction(String database) throws Exception {
        Connection early = open(source(database));
        PreparedStatement prepared = early.prepareStatement("INSERT INTO " + table + " VALUES (?)");
        begin();
        execute(early, insert(1));
        assertThat(early.getAutoCommit()).isFalse();
        assertThatThrownBy(early::commit).hasMessageContaining("not allowed");
        transactions.rollback();
        begin();
        prepared.setInt(1, 2);
        prepared.executeUpdate();
        transactions.rollback();
        begin();
        prepared.setInt(1, 3);
        prepared.executeUpdate();
        transactions.commit();
        assertThat(early.getAutoCommit()).isTrue();
        execute(early, insert(4));
        begin();
        execute(early, insert(5));
        early.close();
        transactions.commit();
        assertThat(rows(database)).containsExactly(3, 4, 5);
    }

    @ParameterizedTest
    @CsvSource({"pg, true", "pg, false", "withoutXa, true", "withoutXa, false"})
    void earlyAndLateConnectionsSeeEachOthersWork(String database, boolean isEarlyFirst) throws Exception {
        DataSource source = source(database);
        DataSource maria = source("maria");
        Connection early = open(source);
        begin();
        execute(isEarlyFirst ? early : open(source), insert(1));
        execute(isEarlyFirst ? open(source) : early, "UPDATE " + table + " SET id = 2");
        Machines.update(maria, insert(2));
        transactions.commit();
        execute(early, insert(3));
        assertThat(rows(database)).containsExactly(2, 3);
        assertThat(rows("maria")).containsExactly(2);
    }

    @Test
    void connectionWithASettingKeepsItToItself() throws Exception {
        DataSource source = source("pg");
        Machines.execute(
                machines.postgres, "CREATE SCHEMA " + table, "CREATE TABLE " + table + "." + table + " (id int)");
        Connection early = open(source);
        early.setSchema(table);
        begin();
        execute(early, insert(1));
        Machines.update(source, insert(2));
        execute(early, insert(3));
        transactions.commit();
        assertThat(rows("pg")).containsExactly(2);
        assertThat(Machines.column(machines.postgres, "SELECT id FROM " + table + "." + table))
                .containsExactlyInAnyOrder("1", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "maria", "derby"})
    void localTransactionNeverMixesWithADistributedOne(String database) throws Exception {
        Connection early = open(source(database));
        early.setAutoCommit(false);
        execute(early, insert(1));
        begin();
        assertThatThrownBy(() -> execute(early, insert(2))).hasMessageContaining("local transaction");
        transactions.rollback();
        early.commit();
        begin();
        execute(early, insert(3));
        transactions.commit();
        execute(early, insert(4));
        early.close();
        assertThat(rows(database)).containsExactly(1, 3);
    }

    @Test
    void suspendedTransactionGetsNoStatementOfAnother() throws Exception {
        DataSource source = source("pg");
        begin();
        Connection outer = open(source);
        Statement old = outer.createStatement();
        ResultSet reading = outer.createStatement().executeQuery("SELECT 1");
        old.execute(insert(1));
        Transaction suspended = transactions.suspend();
        assertThatThrownBy(() -> execute(outer, insert(2))).hasMessageContaining("suspended");
        begin();
        assertThat(reading.next()).isTrue();
        assertThatThrownBy(() -> old.execute(insert(3))).hasMessageContaining("belongs to transaction");
        execute(outer, insert(4));
        transactions.commit();
        transactions.resume(suspended);
        inOtherThread(() -> old.execute(insert(5))).get();
        transactions.rollback();
        assertThat(rows("pg")).containsExactly(4);
    }

    @Test
    void agroalRefusesWhatItCannotJoin() throws Exception {
        driver("pg");
        try (AgroalDataSource pool = Pools.agroal(transactions, "pg", machines.postgres, step -> {});
                Connection early = pool.getConnection()) {
            begin();
            execute(early, insert(1));
            assertThat(rows("pg")).isEmpty();
            Connection outer = pool.getConnection();
            execute(outer, insert(2));
            Transaction suspended = transactions.suspend();
            begin();
            assertThatThrownBy(() -> execute(outer, insert(3))).hasMessageContaining("belongs to transaction");
            transactions.rollback();
            transactions.resume(suspended);
            transactions.commit();
        }
        assertThat(rows("pg")).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"own, true", "own, false", "hidden, true"})
    void caughtErrorAtPostgresRollsAllBack(String database, boolean hasSecond) throws Exception {
        DataSource maria = source("maria");
        Connection postgres = database.equals("own") ? beginWithOwn(database) : open(source(database));
        if (database.equals("hidden")) {
            begin();
        }
        execute(postgres, insert(1));
        if (hasSecond) {
            Machines.update(maria, insert(1));
        }
        assertThatThrownBy(() -> execute(postgres, insert(1))).isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertThat(rows("pg")).isEmpty();
        assertThat(rows("maria")).isEmpty();
        assertThat(machines.prepared()).isZero();
    }

    @Test
    void copyCannotGoOnAfterTheTimeout() throws Exception {
        DataSource source = source("pg");
        open(source).close();
        transactions.setTransactionTimeout(TIMEOUT_SECONDS);
        begin();
        PGConnection driver = open(source).unwrap(PGConnection.class);
        int backend = driver.getBackendPID();
        CopyManager copies = driver.getCopyAPI();
        copies.copyIn("COPY " + table + " FROM STDIN", new StringReader("1\n"));
        awaitRollback();
        assertThatThrownBy(() -> copies.copyIn("COPY " + table + " FROM STDIN", new StringReader("2\n")))
                .isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        assertThat(rows("pg")).isEmpty();
        assertThat(open(source).unwrap(PGConnection.class).getBackendPID()).isNotEqualTo(backend);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "hidden", "withoutXa"})
    void copyManagerFromBeforeBeginJoinsEachTransactionThatUsesIt(String database) throws Exception {
        CopyManager copies = open(source(database)).unwrap(PGConnection.class).getCopyAPI();
        String copy = "COPY " + table + " FROM STDIN";
        begin();
        transactions.rollback();
        begin();
        copies.copyIn(copy, new StringReader("1\n"));
        assertThat(rows(database)).isEmpty();
        Transaction suspended = transactions.suspend();
        assertThatThrownBy(() -> copies.copyIn(copy, new StringReader("2\n"))).hasMessageContaining("suspended");
        transactions.resume(suspended);
        transactions.commit();
        copies.copyIn(copy, new StringReader("3\n"));
        begin();
        copies.copyIn(copy, new StringReader("4\n"));
        transactions.rollback();
        assertThat(rows(database)).containsExactly(1, 3);
    }

    @Test
    void unfinishedCopyDoesNotBlockTheRollback() throws Exception {
        PGConnection early = open(source("pg")).unwrap(PGConnection.class);
        begin();
        CopyIn copy = early.getCopyAPI().copyIn("COPY " + table + " FROM STDIN");
        copy.writeToCopy("1\n".getBytes(StandardCharsets.UTF_8), 0, 2);
        transactions.rollback();
        assertThatThrownBy(copy::endCopy).isInstanceOf(SQLException.class);
        assertThat(rows("pg")).isEmpty();
    }

    private void startCopy(Connection connection) throws SQLException {
        CopyIn copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn("COPY " + table + " FROM STDIN");
        copy.writeToCopy("1\n".getBytes(StandardCharsets.UTF_8), 0, 2);
    }

    private void assertCommitTimesOut() throws SQLException {
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("timeout");
        assertThat(Thread.interrupted()).isFalse();
        assertThat(rows("pg")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"pg, false", "withoutXa, false", "pg, true"})
    void timeoutEndsTheWaitForAnUnfinishedCopy(String database, boolean waitsInStatement) throws Exception {
        DataSource source = source(database);
        DataSource maria = source("maria");
        open(source).close();
        open(maria).close();
        transactions.setTransactionTimeout(TIMEOUT_SECONDS);
        begin();
        Connection connection = open(source);
        Statement statement = connection.createStatement();
        Machines.update(maria, insert(1));
        startCopy(connection);
        if (waitsInStatement) {
            assertThatThrownBy(() -> statement.execute(insert(2))).isInstanceOf(SQLException.class);
        }
        assertCommitTimesOut();
        // This would wait for the lock of a branch that is still open.
        Machines.update(maria, insert(1));
    }

    @Test
    void timeoutEndsTheWaitForAnUnfinishedCopyWithAgroal() throws Exception {
        driver("pg");
        try (AgroalDataSource pool = Pools.agroal(transactions, "pg", machines.postgres, step -> {})) {
            pool.getConnection().close();
            transactions.setTransactionTimeout(TIMEOUT_SECONDS);
            begin();
            startCopy(pool.getConnection());
            assertCommitTimesOut();
        }
    }

    @ParameterizedTest
    @CsvSource({"pg, true", "pg, false", "maria, false", "derby, false", "h2, false", "withoutXa, false"})
    void connectionOfTheDriverEndsWithItsTransaction(String database, boolean commits) throws Exception {
        DataSource source = source(database);
        Class<? extends Connection> type = switch (database) {
            case "maria" -> org.mariadb.jdbc.Connection.class;
            case "derby" -> BrokeredConnection.class;
            case "h2" -> JdbcConnection.class;
            default -> PgConnection.class;
        };
        begin();
        Connection driver = open(source).unwrap(type);
        execute(driver, insert(1));
        if (commits) {
            transactions.commit();
        } else {
            transactions.rollback();
            // This would wait for the lock of a branch that is still open.
            Machines.update(source, insert(1));
        }
        assertThatThrownBy(() -> execute(driver, insert(2))).isInstanceOf(SQLException.class);
        assertThat(rows(database)).containsExactly(1);
    }

    @Test
    void eachObjectLeadsBackToTheSameConnection() throws Exception {
        DataSource source = source("pg");
        begin();
        Connection connection = open(source);
        Statement statement = connection.createStatement();
        statement.execute("DECLARE inner_rows CURSOR FOR SELECT 1");
        ResultSet row = statement.executeQuery("SELECT ARRAY[1], 'inner_rows'::refcursor");
        assertThat(row.next()).isTrue();
        assertThat(row.getStatement()).isSameAs(statement);
        List<Connection> reached = List.of(
                connection.unwrap(Connection.class),
                statement.unwrap(Statement.class).getConnection(),
                row.unwrap(ResultSet.class).getStatement().getConnection(),
                row.getArray(1).getResultSet().getStatement().getConnection(),
                ((ResultSet) row.getObject(2)).getStatement().getConnection(),
                connection.getMetaData().getConnection(),
                connection.getMetaData().getSchemas().getStatement().getConnection());
        assertThat(reached).isEqualTo(Collections.nCopies(reached.size(), connection));
        transactions.rollback();
    }

    @Test
    void rowsAndLargeObjectsCannotWriteIntoALaterTransaction() throws Exception {
        DataSource source = source("withoutXa");
        Machines.execute(machines.postgres, insert(1));
        long object = Machines.number(machines.postgres, "SELECT lo_from_bytea(0, 'a')");
        begin();
        Connection first = open(source);
        ResultSet row = first.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                .executeQuery("SELECT id FROM " + table);
        ResultSet objects = first.createStatement().executeQuery("SELECT " + object + "::oid");
        assertThat(row.next() && objects.next()).isTrue();
        row.updateInt(1, 2);
        Blob blob = objects.getBlob(1);
        transactions.rollback();
        begin();
        Machines.update(source, insert(3));
        assertThatThrownBy(row::updateRow).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> blob.setBytes(1, new byte[] {'b'})).isInstanceOf(SQLException.class);
        transactions.commit();
        assertThat(rows("pg")).containsExactly(1, 3);
        assertThat(Machines.column(machines.postgres, "SELECT encode(lo_get(" + object + "), 'escape')"))
                .containsExactly("a");
    }

    @Test
    void callsThatWouldCommitAreRefused() throws Exception {
        DataSource h2 = source("h2");
        DataSource postgres = source("pg");
        begin();
        Connection atH2 = open(h2);
        Connection atPostgres = open(postgres);
        execute(atH2, insert(1));
        execute(atPostgres, insert(1));
        atH2.setTransactionIsolation(atH2.getTransactionIsolation());
        assertThatThrownBy(() -> atH2.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE))
                .hasMessageContaining("not allowed");
        assertThatThrownBy(() -> execute(atH2, "CREATE TABLE " + table + "_new (id int)"))
                .hasMessageContaining("not allowed");
        assertThatThrownBy(() -> execute(atPostgres, " commit;")).hasMessageContaining("not allowed");
        assertThatThrownBy(() -> atPostgres.prepareStatement("ROLLBACK").execute())
                .hasMessageContaining("not allowed");
        execute(atPostgres, "SAVEPOINT kept");
        execute(atPostgres, "ROLLBACK TO kept");
        transactions.rollback();
        assertThat(rows("h2")).isEmpty();
        assertThat(rows("pg")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "own", "withoutXa"})
    void serializationFailureAtTheCommitIsARollback(String database) throws Exception {
        Connection connection = database.equals("own") ? beginWithOwn(database) : open(source(database));
        if (!database.equals("own")) {
            begin();
        }
        execute(connection, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
        execute(connection, "INSERT INTO " + table + " SELECT count(*) + 10 FROM " + table);
        Machines.execute(
                machines.postgres,
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "INSERT INTO " + table + " SELECT count(*) + 20 FROM " + table,
                "COMMIT");
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasStackTraceContaining("could not serialize");
        assertThat(rows(database)).containsExactly(20);
        assertThat(transactions.metrics().count(XaEvent.OUTCOME_UNKNOWN)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "withoutXa"})
    void errorOfADeferredTriggerIsARollbackAndTheConnectionStaysUsable(String database) throws Exception {
        Connection connection = open(source(database));
        Machines.execute(
                machines.postgres,
                "CREATE FUNCTION " + table + "() RETURNS trigger AS 'BEGIN RAISE ''refused''; END' LANGUAGE plpgsql",
                "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON " + table
                        + " INITIALLY DEFERRED FOR EACH ROW WHEN (new.id = 1) EXECUTE FUNCTION " + table + "()");
        begin();
        execute(connection, insert(1));
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        execute(connection, insert(2));
        assertThat(rows(database)).containsExactly(2);
    }

    @Test
    void callbackWorksInItsTransactionWhicheverThreadCommits() throws Exception {
        DataSource source = source("pg");
        Transaction failing = begin();
        failing.registerSynchronization(beforeCompletion(source, insert(1)));
        failing.registerSynchronization(beforeCompletion(source, "SELECT 1/0"));
        transactions.suspend();
        inOtherThread(() -> assertThatThrownBy(failing::commit).isInstanceOf(RollbackException.class))
                .get();
        Transaction outer = begin();
        outer.registerSynchronization(beforeCompletion(source, insert(2)));
        transactions.suspend();
        begin();
        outer.commit();
        Machines.update(source, insert(3));
        transactions.rollback();
        assertThat(rows("pg")).containsExactly(2);
    }

    @Test
    void threadCannotGoOnAfterAnotherHasRolledItsTransactionBack() throws Exception {
        DataSource source = source("pg");
        Connection early = open(source);
        Transaction transaction = begin();
        execute(early, insert(1));
        inOtherThread(() -> {
                    transaction.rollback();
                    return 0;
                })
                .get();
        assertThatThrownBy(() -> execute(early, insert(2))).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> Machines.update(source, insert(3))).isInstanceOf(SQLException.class);
        assertThatThrownBy(transactions::commit).isInstanceOf(RollbackException.class);
        execute(early, insert(4));
        assertThat(rows("pg")).containsExactly(4);
    }

    @Test
    void timeoutEndsABlockedCallbackAndClosesAnEarlyConnection() throws Exception {
        DataSource source = source("pg");
        Connection early = open(source);
        transactions.setTransactionTimeout(TIMEOUT_SECONDS);
        begin().registerSynchronization(beforeCompletion(source, "SELECT pg_sleep(600)"));
        execute(early, insert(1));
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("timeout");
        assertThat(early.isClosed()).isTrue();
        assertThat(rows("pg")).isEmpty();
    }

    @Test
    void timeoutClosesOwnConnectionsOrKeepsTheirBranchOpen() throws Exception {
        DataSource h2 = source("h2");
        transactions.setTransactionTimeout(2 * TIMEOUT_SECONDS);
        Connection closable = beginWithOwn("pg");
        execute(closable, insert(1));
        Transaction closed = transactions.suspend();
        XADataSource driver = Machines.xa(machines.mariadb);
        XAConnection withCloser = driver.getXAConnection();
        Connection kept = beginWithOwn("maria");
        Connection closedToo = withCloser.getConnection();
        Objects.requireNonNull(transactions.getTransaction())
                .enlistResource(transactions
                        .register("second", ResourceKind.MARIADB, driver)
                        .wrap(withCloser.getXAResource(), withCloser::close));
        execute(closedToo, insert(4));
        Connection lent = open(h2);
        execute(lent, insert(1));
        execute(kept, insert(1));
        Program.await(
                "the rollback",
                () -> lent.isClosed() && Objects.requireNonNull(closed).getStatus() == Status.STATUS_ROLLEDBACK);
        assertThatThrownBy(() -> execute(closable, insert(2))).isInstanceOf(SQLException.class);
        assertThatThrownBy(() -> execute(closedToo, insert(5))).isInstanceOf(SQLException.class);
        execute(kept, insert(2));
        assertThatThrownBy(transactions::commit)
                .isInstanceOf(RollbackException.class)
                .hasMessageContaining("timeout");
        execute(kept, insert(3));
        assertThat(rows("pg")).isEmpty();
        assertThat(rows("h2")).isEmpty();
        assertThat(rows("maria")).containsExactly(3);
    }
}
