package synod.jta;

import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import synod.registry.Fingerprint;

/**
 * The fingerprint of one resource. It is a hash, because the registry may be open to all clients. Stored decisions contain it, so the
 * way to compute it must stay the same. Thread-safe.
 */
final class ResourceFingerprint {
    /** Opens a connection to the database, and passes it to {@link #learn}. */
    interface Visit {
        void run() throws SQLException;
    }

    /**
     * Deployments can have the same URL, such as one with {@code localhost} or a relative path. These queries tell their databases apart,
     * and keep their result after a restart and a failover. MySQL and MariaDB have no such value.
     */
    private static final Map<String, String> OWN_IDS = Map.of(
            "PostgreSQL", "SELECT system_identifier FROM pg_control_system()",
            "Apache Derby",
                    "VALUES SYSCS_UTIL.SYSCS_GET_DATABASE_NAME() || SYSCS_UTIL.SYSCS_GET_DATABASE_PROPERTY('derby.databaseID')",
            "H2", "CALL DATABASE_PATH()");

    /** Limits both the wait for a visit of another thread, and the rate of visits to a database that refuses them. */
    private static final long VISIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Attempt(long untilNanos, CountDownLatch end) {}

    private final AtomicReference<Attempt> attempt =
            new AtomicReference<>(new Attempt(System.nanoTime(), new CountDownLatch(0)));
    private volatile Fingerprint value = Fingerprint.UNKNOWN;
    private volatile boolean isFixed;

    /** Returns the fingerprint for the setting {@link TransactionSettings#fingerprints}. */
    static Fingerprint ofText(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return Fingerprint.of(ByteBuffer.wrap(hash).getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    static Fingerprint ofUrl(String url) {
        return url.isEmpty() ? Fingerprint.NONE : ofText(ResourceUrl.place(url));
    }

    /** Sets a value that no connection changes. */
    void fix(Fingerprint chosen) {
        value = chosen;
        isFixed = true;
    }

    /**
     * Takes the fingerprint from a new connection, which must have no work in progress.
     *
     * @param schema the part of the database that matters; empty for all of it
     */
    void learn(Connection connection, String schema) throws SQLException {
        if (isFixed) {
            return;
        }
        DatabaseMetaData database = connection.getMetaData();
        String place = ResourceUrl.place(Objects.requireNonNullElse(database.getURL(), ""));
        String query = OWN_IDS.get(String.valueOf(database.getDatabaseProductName()));
        String id = query == null ? "" : ownId(connection, query);
        value = place.isEmpty() && id.isEmpty() ? Fingerprint.NONE : ofText(place + "\n" + id + "\n" + schema);
    }

    private static String ownId(Connection connection, String sql) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql);
                ResultSet row = query.executeQuery()) {
            return row.next() ? Objects.requireNonNullElse(row.getString(1), "") : "";
        } catch (SQLException e) {
            // Any other error can pass, and would give one database two fingerprints.
            if (!SqlStates.isNotOffered(e)) {
                throw e;
            }
            TransactionRuntime.LOG.log(
                    Level.DEBUG, "the database does not tell its id, so only its URL identifies it", e);
            return "";
        } finally {
            if (!connection.isClosed() && !connection.getAutoCommit()) {
                connection.rollback();
            }
        }
    }

    /** Returns the fingerprint. A commit can come before the first scan, and then visits the database itself. */
    Fingerprint get(Visit visit) {
        if (!value.equals(Fingerprint.UNKNOWN)) {
            return value;
        }
        Attempt last = Objects.requireNonNull(attempt.get());
        Attempt own = new Attempt(System.nanoTime() + VISIT_NANOS, new CountDownLatch(1));
        if (System.nanoTime() - last.untilNanos() >= 0 && attempt.compareAndSet(last, own)) {
            try (var _ = new Uninterrupted()) {
                visit.run();
            } catch (SQLException | RuntimeException | LinkageError e) {
                // The transaction can still commit. If its manager then crashes, recovery asks for an operator.
                TransactionRuntime.LOG.log(Level.DEBUG, "cannot read the fingerprint of a database", e);
            } finally {
                own.end().countDown();
            }
        } else {
            await(Objects.requireNonNull(attempt.get()));
        }
        return value;
    }

    private static void await(Attempt other) {
        try {
            boolean _ = other.end().await(other.untilNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
