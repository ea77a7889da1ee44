package synod.jta;

import java.io.OutputStream;
import java.io.Writer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Stands for an object of the driver that leads to its connection, such as a statement, rows or a large object. */
final class DriverObject implements InvocationHandler {
    private static final List<Class<?>> TYPES = List.of(
            CallableStatement.class,
            PreparedStatement.class,
            Statement.class,
            ResultSet.class,
            DatabaseMetaData.class,
            Array.class,
            Blob.class,
            NClob.class,
            Clob.class,
            Ref.class);

    private static final ClassValue<Class<?>[]> TYPES_OF = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            return TYPES.stream().filter(each -> each.isAssignableFrom(type)).toArray(Class<?>[]::new);
        }
    };

    private static final String COPY_MANAGER = "org.postgresql.copy.CopyManager";

    private static final Set<String> CHANGE_ROWS = Set.of("insertRow", "updateRow", "deleteRow");

    /**
     * The place of an object.
     *
     * @param scope the branch with which the object ends; null if it lasts as long as the use of the connection
     */
    record Origin(ConnectionHandle handle, LentConnection lent, LentConnection.@Nullable Branch scope) {
        /** Returns the branch for the work of the calling thread, or null for local work. */
        LentConnection.@Nullable Branch enter() throws SQLException {
            lent.checkOpen(scope);
            if (scope == null) {
                return lent.enter(handle.context.get());
            }
            scope.transaction.checkWorker(handle.context.get());
            return scope;
        }

        /**
         * Returns the result of a call in the form that the application gets.
         *
         * @param statement the proxy of the statement that has produced the result, or null
         */
        @Nullable
        Object wrap(@Nullable Object result, Method method, Object @Nullable [] arguments, @Nullable Object statement) {
            if (result == null || method.getReturnType().isPrimitive()) {
                return result;
            }
            Class<?> wanted = arguments != null && arguments[arguments.length - 1] instanceof Class<?> type
                    ? type
                    : method.getReturnType();
            if (method.getName().equals("unwrap")) {
                lent.onExposed(result);
                return result instanceof Connection && wanted.isInterface()
                        ? proxy(new DriverObject(this, result, "", null), wanted)
                        : result;
            }
            if (result instanceof OutputStream || result instanceof Writer) {
                lent.onExposed(result);
            }
            Class<?>[] types = TYPES_OF.get(result.getClass());
            if (types.length == 0 || (lent.kind() == ResourceKind.MARIADB && isLargeObject(result))) {
                // The large objects of MariaDB are copies in memory.
                return result;
            }
            String sql =
                    arguments != null && arguments[0] instanceof String text && result instanceof Statement ? text : "";
            Object proxy = proxy(new DriverObject(this, result, sql, statement), types);
            if (result instanceof Statement opened) {
                lent.statements(scope).add(opened);
            }
            if (!wanted.isInstance(proxy)) {
                lent.onExposed(result);
                return result;
            }
            return proxy;
        }
    }

    private final Origin origin;
    private final Object target;

    /** The text of a prepared statement, or an empty one. */
    private final String sql;

    private final @Nullable Object statement;

    private DriverObject(Origin origin, Object target, String sql, @Nullable Object statement) {
        this.origin = origin;
        this.target = target;
        this.sql = sql;
        this.statement = statement;
    }

    private static Object proxy(DriverObject handler, Class<?>... types) {
        return Proxy.newProxyInstance(types[0].getClassLoader(), types, handler);
    }

    private static boolean isLargeObject(Object object) {
        return object instanceof Blob || object instanceof Clob || object instanceof Ref;
    }

    static Object identity(Object proxy, Method method, Object @Nullable [] arguments) {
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

    /** Returns true for a call of {@link java.sql.Wrapper} that the proxy itself can answer. */
    static boolean isOwnType(Object proxy, String method, @Nullable Object argument) {
        return (method.equals("unwrap") || method.equals("isWrapperFor"))
                && argument instanceof Class<?> type
                && type.isInstance(proxy);
    }

    /** Replaces proxies, because drivers expect their own classes. Each call of a proxy has its own array. */
    static Object @Nullable [] unwrapped(Object @Nullable [] arguments) {
        for (int i = 0; arguments != null && i < arguments.length; i++) {
            if (arguments[i] instanceof Proxy proxy && Proxy.getInvocationHandler(proxy) instanceof DriverObject own) {
                arguments[i] = own.target;
            }
        }
        return arguments;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        String name = method.getName();
        if (method.getDeclaringClass() == Object.class) {
            return name.equals("toString") && target instanceof Array
                    ? target.toString()
                    : identity(proxy, method, arguments);
        }
        Object first = arguments == null ? null : arguments[0];
        if (isOwnType(proxy, name, first)) {
            return name.equals("unwrap") ? proxy : true;
        }
        LentConnection lent = origin.lent();
        boolean isClosed = lent.isClosed(origin.scope());
        return switch (name) {
            case "getConnection" -> origin.handle().proxy;
            case "isClosed" -> isClosed || Objects.equals(direct(method, arguments), true);
            // These must not wait for a running call.
            case "cancel", "cancelQuery" -> isClosed ? null : direct(method, arguments);
            case "close", "free" -> {
                boolean isOpen = target instanceof Statement open
                        ? lent.statements(origin.scope()).remove(open)
                        : !isClosed;
                yield isOpen ? direct(method, arguments) : null;
            }
            default -> {
                if (name.equals("getStatement") && statement != null) {
                    yield statement;
                }
                Object result = call(method, unwrapped(arguments), first);
                yield method.getReturnType().getName().equals(COPY_MANAGER) && target instanceof Connection connection
                        ? copyManager(method.getReturnType(), connection)
                        : origin.wrap(result, method, arguments, target instanceof Statement ? proxy : null);
            }
        };
    }

    /**
     * Creates a {@code CopyManager} of PostgreSQL on top of a proxy. It asks its connection for the auto-commit mode before each copy,
     * so each copy enters the transaction of its thread as a statement does.
     */
    private Object copyManager(Class<?> type, Connection connection) throws Throwable {
        Class<?> base = Class.forName("org.postgresql.core.BaseConnection", false, type.getClassLoader());
        try {
            return type.getConstructor(base)
                    .newInstance(proxy(new DriverObject(origin, connection.unwrap(base), "", null), base));
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    private @Nullable Object call(Method method, Object @Nullable [] arguments, @Nullable Object first)
            throws Throwable {
        String name = method.getName();
        LentConnection lent = origin.lent();
        if (!mayChangeData(name)) {
            return needsConnection(method)
                    ? lent.call(origin.scope(), target, method, arguments)
                    : direct(method, arguments);
        }
        LentConnection.Branch entered = origin.enter();
        if (entered != null) {
            if (target instanceof Connection && ConnectionHandle.OF_THE_MANAGER.contains(name)) {
                throw LentConnection.notAllowed(name);
            }
            if (target instanceof Statement
                    && SqlCommands.endsTransaction(first instanceof String text ? text : sql, lent.sql())) {
                throw LentConnection.notAllowed("a statement that commits or rolls back");
            }
        }
        return lent.work(entered, target, method, arguments);
    }

    private boolean mayChangeData(String name) {
        if (name.equals("unwrap") || target instanceof Connection) {
            return true;
        }
        if (target instanceof Statement) {
            return name.startsWith("execute") || name.equals("addBatch");
        }
        return isLargeObject(target) ? name.startsWith("set") || name.equals("truncate") : CHANGE_ROWS.contains(name);
    }

    /** Applications read values and metadata after their transaction. That does no harm, except for PostgreSQL's large objects. */
    private boolean needsConnection(Method method) {
        return target instanceof Statement
                || target instanceof ResultSet
                || method.getReturnType() == ResultSet.class
                || (isLargeObject(target) && origin.lent().kind() == ResourceKind.POSTGRESQL);
    }

    private @Nullable Object direct(Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }
}
