package synod.jta;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One use of a connection, by a transaction or by an application without one. No statement can run after the use has ended. */
final class LentConnection implements BranchConnection {
    /** The SQL state for an invalid state of a transaction. */
    static final String INVALID_STATE = "25000";

    private static final Set<String> OF_THE_MANAGER = Set.of("commit", "rollback", "setSavepoint");

    private final EnlistingDataSource pool;
    private final ResourceKind kind;
    private final EnlistingDataSource.Physical physical;
    private final boolean isEnlisted;
    private final ReentrantLock inUse = new ReentrantLock();
    private final Set<Statement> statements = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private volatile boolean isRevoked;
    private volatile boolean isReusable = true;

    /** The error with which the database has rolled back the work. Later statements may run in a new local transaction. */
    private volatile @Nullable SQLException rollback;

    LentConnection(
            EnlistingDataSource pool, ResourceKind kind, EnlistingDataSource.Physical physical, boolean isEnlisted) {
        this.pool = pool;
        this.kind = kind;
        this.physical = physical;
        this.isEnlisted = isEnlisted;
    }

    /** Returns a connection for the application. */
    Connection handle() {
        return proxy(Connection.class, new Handle());
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(LentConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public String mark() throws SQLException {
        SQLException cause = rollback;
        if (cause != null) {
            throw new SQLException(
                    "the database has rolled back the work: " + cause.getMessage(), cause.getSQLState(), cause);
        }
        return kind.mark(physical.sql());
    }

    @Override
    public void revoke() {
        isRevoked = true;
        if (!inUse.tryLock()) {
            isReusable = false;
            statements.forEach(statement -> RecoverableResource.close(statement::cancel));
            if (!awaitEndOfCall()) {
                RecoverableResource.close(() -> physical.sql().abort(Runnable::run));
                inUse.lock();
            }
        }
        try {
            statements.forEach(RecoverableResource::close);
            statements.clear();
        } finally {
            inUse.unlock();
        }
    }

    private boolean awaitEndOfCall() {
        try {
            return inUse.tryLock(SynodTransaction.GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void release(boolean isClean) {
        if (isReleased.compareAndSet(false, true)) {
            revoke();
            pool.giveBack(physical, isClean && isReusable);
        }
    }

    private @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        inUse.lock();
        try {
            if (isRevoked) {
                throw new SQLException(
                        "the connection is closed, or its transaction has ended or passed its timeout", INVALID_STATE);
            }
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            // Without a transaction, no later call shows whether the connection still works.
            if (!isEnlisted) {
                isReusable = false;
            }
            throw noted(e);
        } finally {
            inUse.unlock();
        }
    }

    /** Returns the exception of the driver, and remembers it if it ends the work. */
    private Throwable noted(InvocationTargetException failure) {
        if (failure.getCause() instanceof SQLException cause && SqlStates.isRollback(cause)) {
            rollback = cause;
        }
        return Objects.requireNonNullElse(failure.getCause(), failure);
    }

    /** A database can also roll back while it reads rows. One with XA would then refuse to prepare. */
    private ResultSet watched(ResultSet rows, Object statement) {
        return proxy(ResultSet.class, (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return identity(proxy, method, arguments);
            }
            try {
                return method.getName().equals("getStatement") ? statement : method.invoke(rows, arguments);
            } catch (InvocationTargetException e) {
                throw noted(e);
            }
        });
    }

    private static Object identity(Object proxy, Method method, Object @Nullable [] arguments) {
        return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> isSame(proxy, Objects.requireNonNull(arguments)[0]);
            default -> "a JDBC object of SynodTransactions";
        };
    }

    @SuppressWarnings("ReferenceEquality") // This implements equals for a proxy.
    private static boolean isSame(Object proxy, @Nullable Object other) {
        return proxy == other;
    }

    private final class Handle implements InvocationHandler {
        private volatile boolean isClosed;

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            String name = method.getName();
            if (method.getDeclaringClass() == Object.class) {
                return identity(proxy, method, arguments);
            }
            if (name.equals("close")) {
                isClosed = true;
                if (!isEnlisted) {
                    release(true);
                }
                return null;
            }
            if (name.equals("isClosed") || (name.equals("isValid") && (isClosed || isRevoked))) {
                return name.equals("isClosed") && (isClosed || isRevoked);
            }
            if (isClosed) {
                throw new SQLException("the connection is closed", "08003");
            }
            if (isEnlisted && name.endsWith("AutoCommit") && (arguments == null || arguments[0].equals(false))) {
                return arguments == null ? false : null;
            }
            if (isEnlisted && (OF_THE_MANAGER.contains(name) || name.equals("setAutoCommit"))) {
                throw new SQLException(
                        name + " is not allowed in a distributed transaction. Use the transaction manager",
                        INVALID_STATE);
            }
            if (name.startsWith("set")) {
                // The next user must not inherit a setting.
                isReusable = false;
            }
            Object result = call(physical.sql(), method, arguments);
            if (result instanceof Statement statement) {
                statements.add(statement);
                return proxy(method.getReturnType(), new StatementHandle(statement, proxy));
            }
            return result;
        }
    }

    private final class StatementHandle implements InvocationHandler {
        private final Statement statement;
        private final Object connection;

        StatementHandle(Statement statement, Object connection) {
            this.statement = statement;
            this.connection = connection;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (method.getDeclaringClass() == Object.class) {
                return identity(proxy, method, arguments);
            }
            switch (method.getName()) {
                case "getConnection" -> {
                    return connection;
                }
                case "isClosed" -> {
                    return isRevoked || statement.isClosed();
                }
                case "cancel" -> {
                    if (!isRevoked) {
                        statement.cancel();
                    }
                }
                case "close" -> {
                    if (statements.remove(statement)) {
                        statement.close();
                    }
                }
                default -> {
                    Object result = call(statement, method, arguments);
                    boolean hasNoXa = isEnlisted && physical.xa() instanceof LocalConnection;
                    return hasNoXa && result instanceof ResultSet rows ? watched(rows, proxy) : result;
                }
            }
            return null;
        }
    }
}
