package synod.jta;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** Presents connections with XA as plain ones, for a pool that knows nothing of XA. */
final class PlainConnections extends DriverBackedDataSource {
    /** A connection of this data source. The user of the pool gets it with {@code unwrap}. */
    interface WithXa extends Connection {
        XAResource xaResource();
    }

    private final XADataSource source;

    PlainConnections(XADataSource source) {
        super(source);
        this.source = source;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return plain(source.getXAConnection());
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return plain(source.getXAConnection(user, password));
    }

    private static Connection plain(XAConnection opened) throws SQLException {
        ConnectionSource.Physical physical = DriverConnections.of(opened);
        return (Connection) Proxy.newProxyInstance(
                WithXa.class.getClassLoader(),
                new Class<?>[] {WithXa.class},
                (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                        ? DriverObject.identity(proxy, method, arguments)
                        : call(physical, method, arguments));
    }

    private static @Nullable Object call(
            ConnectionSource.Physical physical, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getDeclaringClass() == WithXa.class) {
            return physical.xa();
        }
        if (method.getName().equals("close")) {
            physical.closer().close();
            return null;
        }
        try {
            return method.invoke(physical.sql(), arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }
}
