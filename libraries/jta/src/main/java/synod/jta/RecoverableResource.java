package synod.jta;

import jakarta.transaction.Transaction;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.Fingerprint;
import synod.registry.RegistryLimits;
import synod.transactions.xa.CommitMarkers;
import synod.transactions.xa.XaLink;
import synod.transactions.xa.XaSource;

/** A resource with a name, which recovery can connect to. Only such resources can take part in transactions. */
public final class RecoverableResource implements XaSource {
    private interface Opener {
        XaLink open() throws Exception;
    }

    /** Opens a connection to a database, for recovery. */
    interface Database {
        XAConnection connect() throws SQLException;
    }

    private final String name;
    private final ResourceKind kind;
    private final Opener opener;
    private final @Nullable MarkerTable markers;
    private final ResourceFingerprint fingerprint;
    private final ResourceFingerprint.Visit visit;

    private RecoverableResource(
            String name,
            ResourceKind kind,
            Opener opener,
            @Nullable MarkerTable markers,
            ResourceFingerprint fingerprint,
            ResourceFingerprint.Visit visit) {
        this.markers = markers;
        this.name = RegistryLimits.checkName("a resource", name);
        this.kind = kind;
        this.opener = opener;
        this.fingerprint = fingerprint;
        this.visit = visit;
    }

    static RecoverableResource of(String name, ResourceKind kind, RecoveryConnector connector) {
        ResourceFingerprint fingerprint = new ResourceFingerprint();
        fingerprint.fix(ResourceFingerprint.ofUrl(connector.url()));
        Opener opener = () -> {
            RecoveryConnector.Opened opened = connector.connect();
            return new Link(kind, opened.xa(), opened.closer(), null);
        };
        return new RecoverableResource(name, kind, opener, null, fingerprint, () -> {});
    }

    static RecoverableResource of(String name, ResourceKind kind, XADataSource source) {
        return ofJdbc(name, kind, source::getXAConnection);
    }

    static RecoverableResource ofJdbc(String name, ResourceKind kind, Database database) {
        ResourceFingerprint fingerprint = new ResourceFingerprint();
        Opener opener = () -> {
            XAConnection connection = database.connect();
            try {
                identify(connection, fingerprint);
                kind.checkSeesBranches(connection);
                return new Link(kind, connection.getXAResource(), connection::close, connection);
            } catch (SQLException | RuntimeException e) {
                close(connection::close);
                throw e;
            }
        };
        return new RecoverableResource(name, kind, opener, null, fingerprint, () -> {
            XAConnection connection = database.connect();
            try {
                identify(connection, fingerprint);
            } finally {
                close(connection::close);
            }
        });
    }

    private static void identify(XAConnection connection, ResourceFingerprint fingerprint) throws SQLException {
        try (Connection sql = connection.getConnection()) {
            fingerprint.learn(sql, "");
        }
    }

    static RecoverableResource withoutXa(String name, MarkerTable markers) {
        Opener never = () -> {
            throw new IllegalStateException(name + " has no XA, so it has no branches to scan");
        };
        return new RecoverableResource(
                name,
                ResourceKind.OTHER,
                never,
                markers,
                markers.fingerprint,
                () -> LocalConnection.open(markers).close());
    }

    /** Replaces the default fingerprint by that of a setting. */
    void identifyBy(String text) {
        fingerprint.fix(ResourceFingerprint.ofText(text));
    }

    @Override
    public Fingerprint fingerprint() {
        return fingerprint.get(visit);
    }

    @Override
    public @Nullable CommitMarkers markers() {
        return markers;
    }

    /**
     * Returns the XA interface of a connection to this resource in the form that {@link Transaction#enlistResource} takes. After a
     * timeout the manager closes a connection of PostgreSQL. Any other keeps its branch until the application ends the transaction,
     * because its statements would otherwise commit one by one.
     *
     * <p>The manager sees no statement of this connection, so do not use it while its transaction is suspended. Finish or cancel each
     * {@code COPY} on it, or the driver blocks {@code commit}, {@code rollback} and the timeout. Except with Derby, {@code
     * delistResource} ends its work only with {@code TMFAIL}.
     */
    public XAResource wrap(XAResource connection) {
        AutoCloseable closer =
                kind.isPostgres(connection) && connection instanceof XAConnection own ? own::close : null;
        return new NamedXaResource(this, connection, new ForeignConnection(kind, connection, closer));
    }

    /**
     * Does the same as {@link #wrap(XAResource)}, and lets a timeout release the locks of any resource.
     *
     * @param closer closes the connection without a commit. Another thread calls it 5 s after a timeout
     */
    public XAResource wrap(XAResource connection, AutoCloseable closer) {
        return new NamedXaResource(
                this, connection, new ForeignConnection(kind, connection, Objects.requireNonNull(closer)));
    }

    ResourceKind kind() {
        return kind;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean mayVoteReadOnly() {
        return markers == null && kind.mayVoteReadOnly();
    }

    @Override
    public boolean dropsEmptyBranches() {
        return kind == ResourceKind.MARIADB;
    }

    @Override
    public XaLink open() throws XAException {
        try {
            return opener.open();
        } catch (Exception | LinkageError e) {
            // A driver with a missing class must not keep recovery from the other resources.
            throw unavailable(e);
        }
    }

    static XAException unavailable(Throwable cause) {
        XAException failure = new XAException(cause.toString());
        failure.errorCode = XAException.XAER_RMFAIL;
        failure.initCause(cause);
        return failure;
    }

    /** Closes a connection that is often broken already. */
    static void close(AutoCloseable connection) {
        try {
            connection.close();
        } catch (Exception e) {
            TransactionRuntime.LOG.log(Level.DEBUG, "cannot close a connection", e);
        }
    }

    private record Link(
            ResourceKind kind,
            XAResource xa,
            AutoCloseable closer,
            @Nullable XAConnection jdbc) implements XaLink {
        @Override
        public Fate probe(String mark) throws XAException {
            if (jdbc == null) {
                return Fate.NOT_KNOWN;
            }
            try (Connection connection = jdbc.getConnection()) {
                return kind.probe(connection, mark);
            } catch (SQLException e) {
                throw unavailable(e);
            }
        }

        @Override
        public void close() {
            RecoverableResource.close(closer);
        }
    }
}
