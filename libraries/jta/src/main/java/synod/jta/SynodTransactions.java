package synod.jta;

import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.transactions.xa.XaRecovery;

/**
 * A transaction manager whose decisions are in a Synod ensemble. An application needs one. Thread-safe.
 *
 * <pre>{@code
 * SynodTransactions transactions = SynodTransactions.start(TransactionSettings.builder("a:2181,b:2181,c:2181", "bank").build());
 * DataSource accounts = transactions.dataSource("accounts", postgres);
 * DataSource ledger = transactions.dataSource("ledger", mariadb);
 * transactions.begin();
 * // Use connections of both data sources.
 * transactions.commit();
 * }</pre>
 *
 * <p>Register all resources at the start: recovery scans only registered ones, and does not wait for their first use.
 *
 * <p>The logger is {@code synod.jta}, through {@link System.Logger}.
 */
public final class SynodTransactions
        implements TransactionManager, UserTransaction, TransactionSynchronizationRegistry, AutoCloseable {
    private static final int MARKER_CONNECTIONS = 8;
    private static final String CLOSED = "the transaction manager is closed";

    // Each manager has its own transactions, and an application has one manager.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<SynodTransaction> current = new ThreadLocal<>();

    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Duration> timeouts = new ThreadLocal<>();

    private final TransactionRuntime runtime;
    private final RecoveryLoop recovery;
    private final List<ConnectionSource> ownConnections = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Opens an epoch. Recovery runs only on request until {@link #startRecovery}. */
    SynodTransactions(TransactionSettings settings, RegistryConnection registry) throws SystemException {
        runtime = new TransactionRuntime(settings, registry);
        recovery = new RecoveryLoop(runtime);
        if (!runtime.start(recovery::wake)) {
            runtime.close();
            throw new SystemException("cannot open an epoch in the realm " + settings.realm()
                    + ": the ensemble has not answered, or the registry is full. See: synod tx list "
                    + settings.realm());
        }
    }

    /**
     * Connects to the ensemble, and starts recovery.
     *
     * @throws SystemException if the ensemble is not available, or refuses this manager
     */
    public static SynodTransactions start(TransactionSettings settings) throws SystemException, InterruptedException {
        SynodTransactions transactions = new SynodTransactions(settings, new EnsembleConnection(settings));
        transactions.startRecovery();
        return transactions;
    }

    void startRecovery() {
        recovery.start();
    }

    /**
     * Registers a database, and returns a data source whose connections take part in the transaction of their thread, also if
     * they are older than it. Outside a transaction they commit each statement.
     *
     * <p>The data source opens at most 64 connections, and a caller waits up to 30 s for one. {@link HikariTransactions} has a
     * complete pool. {@code unwrap(RecoverableResource.class)} returns the registered resource. These rules apply to the connections:
     *
     * <ul>
     *   <li>A connection from inside a transaction closes with that transaction.
     *   <li>A connection or statement from before {@code begin} joins each transaction in which it is used. It is refused while it has
     *       uncommitted local work, and closed if its branch fails or times out.
     *   <li>Two connections share a branch. An older connection after {@code unwrap} or a setter, or an older statement, can get its
     *       own.
     *   <li>If a thread without a transaction uses a connection of a running one, the statement belongs to that transaction. It is
     *       refused while the transaction is suspended.
     *   <li>If another thread ends the transaction, the statements of the first thread fail until it calls {@code commit}, {@code
     *       rollback}, {@code suspend} or {@code begin}.
     *   <li>A connection in a transaction refuses {@code commit}, {@code rollback}, {@code setSavepoint}, {@code setAutoCommit(true)},
     *       and a new isolation after the first statement. It also refuses statements that begin with SQL that commits or rolls back,
     *       including DDL that would commit. It does not parse scripts or procedures.
     *   <li>After {@code unwrap} to a type of the driver, the connection is never pooled again, and a rollback aborts it. The {@code
     *       CopyManager} of {@code unwrap(PGConnection.class)} joins transactions as a statement does. Get other objects of the driver,
     *       and all that come from {@code unwrap} to a class, after {@code begin}: an older one can commit alone.
     *   <li>Other statements and {@code commit} wait for an unfinished {@code COPY} of PostgreSQL. The timeout aborts its connection.
     *   <li>At the timeout, the manager cancels the running statement, takes the connections away and rolls back.
     * </ul>
     *
     * @param name the same for all managers of the realm. Recovery tells databases with one name apart by their fingerprints
     */
    public DataSource dataSource(String name, XADataSource source) {
        return dataSource(name, ResourceKind.of(source), source);
    }

    /** Does the same as {@link #dataSource(String, XADataSource)} for a wrapper that hides the class of the driver. */
    public DataSource dataSource(String name, ResourceKind kind, XADataSource source) {
        return dataSource(name, kind, source, DriverConnections.DEFAULT_LIMIT, DriverConnections.DEFAULT_WAIT);
    }

    /**
     * Does the same as {@link #dataSource(String, XADataSource)} with another limit. Recovery opens one more connection.
     *
     * @param wait the time after which a caller gets an {@link java.sql.SQLTransientConnectionException} instead of a connection
     */
    public DataSource dataSource(
            String name, ResourceKind kind, XADataSource source, int maxConnections, Duration wait) {
        ConnectionSource connections =
                own(new DriverConnections(name, () -> DriverConnections.connect(source), maxConnections, wait));
        return new EnlistingDataSource(this, register(name, kind, source), source, connections);
    }

    private ConnectionSource own(ConnectionSource connections) {
        ownConnections.add(connections);
        return connections;
    }

    /**
     * Does the same as {@link #dataSource(String, XADataSource)} for a database without XA. A transaction can use one such database,
     * whose commit then decides it. The manager opens up to 8 more connections to delete markers.
     *
     * <p>The manager prepares the other branches, inserts a marker in the local transaction, and tells the registry where it is. After
     * a failure, recovery tries to insert the same marker: a duplicate key means committed, and a success means aborted. So:
     *
     * <ul>
     *   <li>The other branches stay prepared while this database is unreachable, and while a paused manager keeps its local transaction
     *       open.
     *   <li>The outcome is only as durable as this database. It must not lose commits, for example in a fail-over to an asynchronous
     *       replica.
     *   <li>The schema is a part of the fingerprint, so only a manager with the same database and schema looks for a marker. A
     *       transaction with other branches rolls back if its connection has moved to another schema or catalog.
     *   <li>The driver must report a duplicate key with an SQL state of class 23, and a rollback by the database with class 40. This
     *       excludes SQLite and {@code innodb_rollback_on_timeout}. After such a rollback the transaction cannot commit.
     *   <li>A failure can leave a marker behind. To clean up, read the markers first, and then run {@code synod tx list} for their
     *       realms. Delete each marker whose transaction the list does not show as left to it.
     * </ul>
     *
     * @param database the data source of the driver, not a pool. It needs the table {@code synod_commit_markers (id VARCHAR(200) PRIMARY KEY)}
     */
    public DataSource dataSourceWithoutXa(String name, DataSource database) {
        MarkerTable markers = new MarkerTable(database, runtime.realm());
        RecoverableResource resource = register(RecoverableResource.withoutXa(name, markers));
        // A transaction still has its connection when it deletes its marker, so the deletes need connections of their
        // own.
        markers.deleteWith(withoutXa(resource, markers, MARKER_CONNECTIONS)::withoutTransaction);
        return withoutXa(resource, markers, DriverConnections.DEFAULT_LIMIT);
    }

    private EnlistingDataSource withoutXa(RecoverableResource resource, MarkerTable markers, int limit) {
        DriverConnections.Driver driver = () -> {
            LocalConnection local = LocalConnection.open(markers);
            return new ConnectionSource.Physical(local::close, local, local.sql);
        };
        ConnectionSource connections =
                own(new DriverConnections(resource.name(), driver, limit, DriverConnections.DEFAULT_WAIT));
        return new EnlistingDataSource(this, resource, markers.database(), connections);
    }

    RecoverableResource register(RecoverableResource resource) {
        if (isClosed.get()) {
            throw new IllegalStateException(CLOSED);
        }
        return recovery.add(resource);
    }

    /**
     * Chooses the isolation and the read-only mode of the transaction of this thread. Call it directly after {@code begin}: it applies
     * to each connection of a data source or a pool that joins afterwards, until the transaction ends. The driver decides what the
     * read-only mode means, and a database without XA does not get it.
     *
     * @param isolation a level of {@link Connection}; {@code TRANSACTION_NONE} keeps the level of each connection
     */
    public void setConnectionMode(int isolation, boolean isReadOnly) {
        required().setMode(new ConnectionMode(isolation, isReadOnly));
    }

    /** Registers a database for recovery. A pool such as Agroal provides the connections of the application. */
    public RecoverableResource register(String name, ResourceKind kind, XADataSource source) {
        return register(RecoverableResource.of(name, kind, source));
    }

    /** Registers any other resource for recovery, such as a message broker. */
    public RecoverableResource register(String name, ResourceKind kind, RecoveryConnector connector) {
        return register(RecoverableResource.of(name, kind, connector));
    }

    /** Runs a recovery pass now. Returns true if it has reached everything, and has left nothing in doubt that it may finish. */
    public boolean recover() {
        try (var _ = new Uninterrupted()) {
            XaRecovery.Summary summary = recovery.pass();
            return summary.isComplete() && summary.unfinished() == 0 && summary.damaged() == 0;
        }
    }

    /**
     * Returns the result of the last recovery scan of each XA resource, by name, without waiting for one. Recovery scans a resource in
     * the background as soon as it is registered, so a missing privilege shows at startup rather than after a crash.
     */
    public Map<String, RecoveryStatus> recoveryStatus() {
        return recovery.status();
    }

    /** Returns the present figures. */
    public TransactionMetrics metrics() {
        XaRecovery.Summary last = recovery.last();
        long ageMillis = last.oldestMillis() == 0 ? 0 : Math.max(0, System.currentTimeMillis() - last.oldestMillis());
        return new TransactionMetrics(
                runtime.counts(), runtime.active(), last.unfinished(), last.damaged(), Duration.ofMillis(ageMillis));
    }

    @Override
    public void begin() throws NotSupportedException, SystemException {
        if (hasOpenTransaction()) {
            throw new NotSupportedException(
                    "this thread has transaction " + transaction() + " already. End or suspend it first");
        }
        if (isClosed.get()) {
            throw new SystemException(CLOSED);
        }
        GlobalId id = runtime.begin();
        if (id == null) {
            throw new SystemException(
                    runtime.settings.maxActive() + " transactions are running. Try again later, or raise maxActive"
                            + " (in Spring Boot, synod.transactions.max-active)");
        }
        SynodTransaction begun = new SynodTransaction(
                this, runtime, recovery, id, Objects.requireNonNullElse(timeouts.get(), runtime.settings.timeout()));
        if (!begun.startTimer()) {
            throw new SystemException(CLOSED);
        }
        current.set(begun);
    }

    /**
     * Returns the transaction of this thread. One that another thread has ended stays until this thread ends it too, or begins
     * the next. Otherwise the rest of its statements would commit one by one.
     */
    @Nullable
    SynodTransaction transaction() {
        return current.get();
    }

    private boolean hasOpenTransaction() {
        SynodTransaction own = transaction();
        return own != null && !own.isOver();
    }

    /** Runs an action with a transaction as that of this thread, and then restores the former one. */
    <T> T within(SynodTransaction transaction, Supplier<T> action) {
        SynodTransaction former = current.get();
        current.set(transaction);
        try {
            return action.get();
        } finally {
            if (former == null) {
                current.remove();
            } else {
                current.set(former);
            }
        }
    }

    private SynodTransaction required() {
        SynodTransaction own = transaction();
        if (own == null) {
            throw new IllegalStateException("this thread has no transaction. Call begin or resume first");
        }
        return own;
    }

    /** Returns true if this thread had the transaction. */
    boolean leave(SynodTransaction ended) {
        boolean isOwn = ended.equals(current.get());
        if (isOwn) {
            current.remove();
        }
        return isOwn;
    }

    /**
     * {@inheritDoc}
     *
     * <p>An interrupt only ends the wait for a silent ensemble. The thread stays interrupted.
     *
     * @throws OutcomeUnknownException if the ensemble, or the only resource, has not answered
     */
    @Override
    public void commit()
            throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
        required().commit();
    }

    @Override
    public void rollback() throws SystemException {
        required().rollback();
    }

    @Override
    public void setRollbackOnly() {
        required().setRollbackOnly();
    }

    @Override
    public int getStatus() {
        SynodTransaction own = transaction();
        return own == null ? Status.STATUS_NO_TRANSACTION : own.getStatus();
    }

    @Override
    public @Nullable Transaction getTransaction() {
        return transaction();
    }

    @Override
    public void setTransactionTimeout(int seconds) throws SystemException {
        if (seconds < 0) {
            throw new SystemException("a timeout must be positive, or 0 for the default, but is " + seconds);
        }
        if (seconds == 0) {
            timeouts.remove();
        } else {
            timeouts.set(Duration.ofSeconds(seconds));
        }
    }

    /** Separates the transaction from this thread. It keeps its connections, which change no data until it is resumed. */
    @Override
    public @Nullable Transaction suspend() {
        SynodTransaction own = transaction();
        current.remove();
        if (own != null) {
            own.onSuspended(true);
        }
        return own;
    }

    @Override
    public void resume(@Nullable Transaction suspended) throws InvalidTransactionException {
        if (hasOpenTransaction()) {
            throw new IllegalStateException("this thread has transaction " + transaction() + " already");
        }
        if (suspended instanceof SynodTransaction own && own.owner.equals(this) && !own.isOver()) {
            own.onSuspended(false);
            current.set(own);
        } else if (suspended != null) {
            throw new InvalidTransactionException(
                    "transaction " + suspended + " has ended, or belongs to another manager");
        }
    }

    @Override
    public @Nullable Object getTransactionKey() {
        SynodTransaction own = transaction();
        return own == null ? null : own.id();
    }

    @Override
    public void putResource(Object key, @Nullable Object value) {
        Map<Object, Object> values = required().values();
        if (value == null) {
            values.remove(Objects.requireNonNull(key));
        } else {
            values.put(Objects.requireNonNull(key), value);
        }
    }

    @Override
    public @Nullable Object getResource(Object key) {
        return required().values().get(Objects.requireNonNull(key));
    }

    @Override
    public void registerInterposedSynchronization(Synchronization synchronization) {
        required().interpose(synchronization);
    }

    @Override
    public int getTransactionStatus() {
        return getStatus();
    }

    @Override
    public boolean getRollbackOnly() {
        int status = required().getStatus();
        return status == Status.STATUS_MARKED_ROLLBACK
                || status == Status.STATUS_ROLLING_BACK
                || status == Status.STATUS_ROLLEDBACK;
    }

    /**
     * Stops recovery and ends the session. A running transaction with several branches can then only roll back. No transaction can begin
     * afterwards, and no resource can be registered.
     */
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            try (var _ = new Uninterrupted()) {
                recovery.close();
                runtime.close();
                ownConnections.forEach(ConnectionSource::close);
            }
        }
    }
}
