package synod.jta.spring;

import java.io.PrintWriter;
import java.lang.reflect.Constructor;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.util.ClassUtils;

/** Adds XA to plain connections of PostgreSQL. Its own data source drops unknown options, such as those of a socket factory. */
final class PostgresWithXa implements XADataSource {
    private final DataSource plain;
    private final Class<?> base = ClassUtils.resolveClassName("org.postgresql.core.BaseConnection", null);
    private final Constructor<?> withXa;

    PostgresWithXa(DataSource plain) {
        this.plain = plain;
        Class<?> type = ClassUtils.resolveClassName("org.postgresql.xa.PGXAConnection", null);
        try {
            this.withXa = type.getConstructor(base);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("set spring.datasource.xa.data-source-class-name for this driver", e);
        }
    }

    private XAConnection withXa(Connection opened) throws SQLException {
        try {
            return (XAConnection) BeanUtils.instantiateClass(withXa, opened.unwrap(base));
        } catch (SQLException | RuntimeException e) {
            JdbcUtils.closeConnection(opened);
            throw e;
        }
    }

    @Override
    public XAConnection getXAConnection() throws SQLException {
        return withXa(plain.getConnection());
    }

    @Override
    public XAConnection getXAConnection(String user, String password) throws SQLException {
        return withXa(plain.getConnection(user, password));
    }

    @Override
    public @Nullable PrintWriter getLogWriter() throws SQLException {
        return plain.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        plain.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        plain.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return plain.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return plain.getParentLogger();
    }
}
