import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;
import synod.jta.AgroalTransactions;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/** Writes to two databases through Agroal pools. The arguments are the JDBC URLs of PostgreSQL and MariaDB. */
public class AgroalPools {
    public static void main(String[] urls) throws Exception {
        String servers = System.getenv().getOrDefault("SYNOD_SERVER", "127.0.0.1:2181");
        PGXADataSource postgres = new PGXADataSource();
        postgres.setUrl(urls[0]);
        try (SynodTransactions transactions = SynodTransactions.start(
                        TransactionSettings.builder(servers, "pools").build());
                AgroalDataSource first = pool(transactions, "first", postgres, urls[0]);
                AgroalDataSource second = pool(transactions, "second", new MariaDbDataSource(urls[1]), urls[1])) {
            execute(first, "CREATE TABLE example_rows (id int)");
            execute(second, "CREATE TABLE example_rows (id int)");
            for (int id = 0; id < 10; id++) {
                transactions.begin();
                execute(first, "INSERT INTO example_rows VALUES (" + id + ")");
                execute(second, "INSERT INTO example_rows VALUES (" + id + ")");
                transactions.commit();
            }
            int rows = execute(first, "DELETE FROM example_rows");
            if (rows == execute(second, "DELETE FROM example_rows")) {
                System.out.println("committed " + rows + " rows in each database");
            }
            execute(first, "DROP TABLE example_rows");
            execute(second, "DROP TABLE example_rows");
        }
    }

    private static AgroalDataSource pool(SynodTransactions transactions, String name, XADataSource driver, String url)
            throws SQLException {
        RecoverableResource resource = transactions.register(name, ResourceKind.of(driver), driver);
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(2)
                        .transactionIntegration(new AgroalTransactions(transactions, resource))
                        .connectionFactoryConfiguration(factory -> factory.connectionProviderClass(driver.getClass())
                                .jdbcUrl(url))));
    }

    private static int execute(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }
}
