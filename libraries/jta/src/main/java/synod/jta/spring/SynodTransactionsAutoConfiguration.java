package synod.jta.spring;

import jakarta.transaction.SystemException;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/**
 * Lets {@code @Transactional} use Synod if the property {@code synod.transactions.servers} is set. A bean of the application
 * replaces the one of its type.
 *
 * <p>These further properties are below {@code synod.transactions}. For TLS and the other settings, declare a bean of the type {@link
 * TransactionSettings}.
 *
 * <ul>
 *   <li>{@code realm}: by default {@code spring.application.name}, or else the package of the application.
 *   <li>{@code database}: the resource name of {@code spring.datasource}; by default {@code main}.
 *   <li>{@code auth}: a list such as {@code digest:bank:secret}.
 *   <li>{@code instance}, {@code session-timeout} and {@code timeout}: as in {@link TransactionSettings}.
 * </ul>
 */
@AutoConfiguration(
        beforeName = {
            // Spring Boot 3
            "org.springframework.boot.autoconfigure.jdbc.XADataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.jta.JtaAutoConfiguration",
            // Spring Boot 4
            "org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration"
        })
@ConditionalOnClass({JtaTransactionManager.class, XADataSourceWrapper.class})
@ConditionalOnProperty("synod.transactions.servers")
@EnableConfigurationProperties(TransactionProperties.class)
public final class SynodTransactionsAutoConfiguration {
    SynodTransactionsAutoConfiguration() {}

    /** The default realm is never a constant, because two applications would then use one name for different databases. */
    @Bean
    @ConditionalOnMissingBean({TransactionSettings.class, SynodTransactions.class})
    TransactionSettings synodTransactionSettings(
            TransactionProperties properties, Environment environment, BeanFactory beans) {
        String realm =
                properties.realm() != null ? properties.realm() : environment.getProperty("spring.application.name");
        return properties.settings(
                realm != null ? realm : AutoConfigurationPackages.get(beans).get(0));
    }

    @Bean
    @ConditionalOnMissingBean
    SynodTransactions synodTransactions(TransactionSettings settings) throws SystemException, InterruptedException {
        return SynodTransactions.start(settings);
    }

    @Bean
    @ConditionalOnMissingBean(TransactionManager.class)
    JtaTransactionManager transactionManager(SynodTransactions transactions) {
        JtaTransactionManager manager = new JtaTransactionManager(transactions, transactions);
        manager.setTransactionSynchronizationRegistry(transactions);
        return manager;
    }

    /** Spring Boot passes the database of {@code spring.datasource} to this bean, instead of to a pool without XA. */
    @Bean
    @ConditionalOnMissingBean
    XADataSourceWrapper synodDataSourceWrapper(SynodTransactions transactions, TransactionProperties properties) {
        return source -> transactions.dataSource(Objects.requireNonNullElse(properties.database(), "main"), source);
    }
}
