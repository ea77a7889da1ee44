package synod.jta;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.XAConnection;
import javax.sql.XADataSource;

/** Opens a limited number of connections with a driver, and keeps idle ones. An application that needs more uses a real pool. */
final class DriverConnections implements ConnectionSource {
    /** Stays below the default limits of PostgreSQL and MariaDB, 100 and 151. */
    static final int DEFAULT_LIMIT = 64;

    static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);

    private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int CHECK_SECONDS = 5;

    interface Driver {
        Physical connect() throws SQLException;
    }

    private record Idle(Physical connection, long sinceNanos) {}

    private final String name;
    private final Driver driver;
    private final int limit;
    private final Duration wait;

    /** Limits the lent connections. A new one is opened only if none is idle, so this also limits the open ones. */
    private final Semaphore permits;

    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean isClosed;

    DriverConnections(String name, Driver driver, int limit, Duration wait) {
        if (limit < 1 || wait.isNegative()) {
            throw new IllegalArgumentException(
                    "maxConnections must be at least 1 and the wait at least 0, but they are " + limit + " and "
                            + wait);
        }
        this.name = name;
        this.driver = driver;
        this.limit = limit;
        this.wait = wait;
        this.permits = new Semaphore(limit, true);
    }

    static Physical connect(XADataSource source) throws SQLException {
        return of(source.getXAConnection());
    }

    static Physical of(XAConnection pooled) throws SQLException {
        try {
            return new Physical(pooled::close, pooled.getXAResource(), pooled.getConnection());
        } catch (SQLException | RuntimeException e) {
            RecoverableResource.close(pooled::close);
            throw e;
        }
    }

    @Override
    public Physical take() throws SQLException {
        awaitPermit();
        boolean isLent = false;
        try {
            Physical connection = idleOrNew();
            isLent = true;
            return connection;
        } finally {
            if (!isLent) {
                permits.release();
            }
        }
    }

    private void awaitPermit() throws SQLException {
        try {
            if (!permits.tryAcquire(TimeUnit.NANOSECONDS.convert(wait), TimeUnit.NANOSECONDS)) {
                throw new SQLTransientConnectionException(
                        "all " + limit + " connections to " + name + " are in use after " + wait.toMillis()
                                + " ms. Close connections sooner, or raise maxConnections of the data source",
                        "08001");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while waiting for a connection to " + name, "08001", e);
        }
    }

    private Physical idleOrNew() throws SQLException {
        for (Idle next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            if (System.nanoTime() - next.sinceNanos() < TRUSTED_NANOS
                    || next.connection().sql().isValid(CHECK_SECONDS)) {
                return next.connection();
            }
            RecoverableResource.close(next.connection().closer());
        }
        return driver.connect();
    }

    @Override
    public void giveBack(Physical connection, Wear wear) {
        if (wear == Wear.NONE) {
            idle.addFirst(new Idle(connection, System.nanoTime()));
        } else {
            RecoverableResource.close(connection.closer());
        }
        permits.release();
        if (isClosed) {
            close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        for (Idle next = idle.pollFirst(); next != null; next = idle.pollFirst()) {
            RecoverableResource.close(next.connection().closer());
        }
    }
}
