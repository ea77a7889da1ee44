package synod.it.jta;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.transaction.TransactionAware;
import io.agroal.api.transaction.TransactionIntegration;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import synod.jta.AgroalTransactions;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;

/** Creates Agroal pools for tests. */
final class Pools {
    private Pools() {}

    static AgroalDataSource agroal(SynodTransactions transactions, String name, String url, Steps.Action action)
            throws SQLException {
        XADataSource source = Machines.xa(url);
        TransactionIntegration real =
                new AgroalTransactions(transactions, transactions.register(name, ResourceKind.of(source), source));
        TransactionIntegration observed = new TransactionIntegration() {
            @Override
            public TransactionAware getTransactionAware() throws SQLException {
                return real.getTransactionAware();
            }

            @Override
            public void associate(TransactionAware connection, XAResource xa) throws SQLException {
                real.associate(connection, Steps.wrap(XAResource.class, xa, name, action));
            }

            @Override
            public boolean disassociate(TransactionAware connection) throws SQLException {
                return real.disassociate(connection);
            }

            @Override
            public void addResourceRecoveryFactory(ResourceRecoveryFactory factory) {}

            @Override
            public void removeResourceRecoveryFactory(ResourceRecoveryFactory factory) {}
        };
        return AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                .connectionPoolConfiguration(pool -> pool.maxSize(40)
                        .acquisitionTimeout(Duration.ofMinutes(2))
                        .transactionIntegration(observed)
                        .connectionFactoryConfiguration(factory -> factory.connectionProviderClass(source.getClass())
                                .jdbcUrl(url))));
    }
}
