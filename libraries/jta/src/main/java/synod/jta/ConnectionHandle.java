package synod.jta;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection as the application sees it. Its new statements go to the transaction of the calling thread. */
final class ConnectionHandle implements InvocationHandler {
    /** JDBC 4.3, section 12.4, forbids these in a distributed transaction. */
    static final Set<String> OF_THE_MANAGER = Set.of("commit", "rollback", "setSavepoint", "setAutoCommit");

    private static final Set<String> BEGIN_WORK = Set.of(
            "createStatement",
            "prepareStatement",
            "prepareCall",
            "createBlob",
            "createClob",
            "createNClob",
            "getMetaData");

    final Connection proxy;

    /** Supplies the transaction of the calling thread. */
    final Supplier<@Nullable SynodTransaction> context;

    private final ConnectionOwner pool;
    private final LentConnection home;

    /** The branch with which this handle ends; null if it was opened without a transaction. */
    private final LentConnection.@Nullable Branch scope;

    private volatile boolean isClosed;

    ConnectionHandle(
            ConnectionOwner pool,
            LentConnection home,
            LentConnection.@Nullable Branch scope,
            Supplier<@Nullable SynodTransaction> context) {
        this.pool = pool;
        this.home = home;
        this.scope = scope;
        this.context = context;
        this.proxy = (Connection)
                Proxy.newProxyInstance(Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return DriverObject.identity(self, method, arguments);
        }
        String name = method.getName();
        boolean isOpen = !isClosed && !home.isClosed(scope);
        if (name.equals("close") || name.equals("abort")) {
            if (isOpen && name.equals("abort") && !home.isClosed(home.branch())) {
                home.abort();
            }
            isClosed = true;
            if (scope == null) {
                home.close();
            }
            return null;
        }
        if (name.equals("isClosed") || (name.equals("isValid") && !isOpen)) {
            return name.equals("isClosed") && !isOpen;
        }
        try {
            if (isClosed) {
                throw new SQLException("the connection is closed", "08003");
            }
            home.checkOpen(scope);
            return call(method, arguments);
        } catch (SQLException e) {
            // That method declares no other exception.
            throw name.equals("setClientInfo") && !(e instanceof SQLClientInfoException)
                    ? new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e)
                    : e;
        }
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        Object first = arguments == null ? null : arguments[0];
        if (DriverObject.isOwnType(proxy, name, first)) {
            return name.equals("unwrap") ? proxy : true;
        }
        if (name.equals("unwrap") || BEGIN_WORK.contains(name)) {
            return beginWork(method, arguments);
        }
        LentConnection.Branch branch = home.branch();
        if (branch != null || context.get() != null) {
            if (name.endsWith("AutoCommit") && !Objects.equals(first, true)) {
                return first == null ? false : null;
            }
            if (OF_THE_MANAGER.contains(name)) {
                throw LentConnection.notAllowed(name);
            }
        }
        if (name.equals("setTransactionIsolation") && branch != null && branch.hasWork()) {
            // H2 and Derby would commit.
            if (!Objects.equals(first, proxy.getTransactionIsolation())) {
                throw LentConnection.notAllowed("a change of the isolation after the first statement");
            }
            return null;
        }
        if (name.startsWith("set") && !OF_THE_MANAGER.contains(name)) {
            home.onSetting();
        }
        Object result = home.call(scope, home.sql(), method, DriverObject.unwrapped(arguments));
        boolean endsLocalWork = name.equals("setAutoCommit")
                ? Objects.equals(first, true)
                : first == null && (name.equals("commit") || name.equals("rollback"));
        if (endsLocalWork) {
            home.onLocalEnd();
        }
        return new DriverObject.Origin(this, home, scope).wrap(result, method, arguments, null);
    }

    private @Nullable Object beginWork(Method method, Object @Nullable [] arguments) throws Throwable {
        SynodTransaction transaction = context.get();
        LentConnection.Branch shared = transaction == null ? null : otherConnection(transaction);
        DriverObject.Origin origin = shared == null
                ? new DriverObject.Origin(this, home, scope)
                : new DriverObject.Origin(this, shared.connection(), shared);
        LentConnection.Branch entered = origin.enter();
        LentConnection lent = origin.lent();
        return origin.wrap(lent.call(entered, lent.sql(), method, arguments), method, arguments, null);
    }

    /**
     * Returns the branch that does the work instead of the own connection, or null. Two branches at one database would not see
     * each other's changes, and would wait for each other's locks.
     */
    private LentConnection.@Nullable Branch otherConnection(SynodTransaction transaction) throws SQLException {
        LentConnection.Branch own = home.branch();
        if (home.isCustomized() || home.hasLocalWork() || (own != null && own.transaction.equals(transaction))) {
            return null;
        }
        return own == null && !transaction.values().containsKey(pool) ? null : pool.branchOf(transaction);
    }
}
