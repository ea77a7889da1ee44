package synod.jta.spring;

import jakarta.transaction.SystemException;
import java.util.List;
import javax.sql.XADataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.jta.JtaTransactionManager;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/**
 * Lets {@code @Transactional} use Synod if the property {@code synod.transactions.servers} is set. Spring Boot still creates its pools
 * and connection factories, and these then take part in the transactions. A setting that would lose its effect stops the start.
 *
 * <p>A bean of the application replaces the one of its type. For TLS and other settings without a property, declare a bean of the type
 * {@link TransactionSettings}. The page "Transactions across databases" of the manual lists the properties.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.transaction.jta.autoconfigure.JtaAutoConfiguration"
        })
@ConditionalOnClass(JtaTransactionManager.class)
@Conditional(SynodTransactionsAutoConfiguration.HasServers.class)
@EnableConfigurationProperties(TransactionProperties.class)
public final class SynodTransactionsAutoConfiguration {
    /** The switch with which Spring Boot turns JTA off. The application can then still use {@link SynodTransactions} itself. */
    private static final String JTA = "spring.jta.enabled";

    SynodTransactionsAutoConfiguration() {}

    /** The default realm is never a constant, because two applications would then use one name for different databases. */
    @Bean
    @ConditionalOnMissingBean({TransactionSettings.class, SynodTransactions.class})
    TransactionSettings synodTransactionSettings(
            TransactionProperties properties, Environment environment, BeanFactory beans) {
        TransactionProperties.checkUnit(environment);
        String application = environment.getProperty("spring.application.name");
        return properties.settings(() -> application != null
                ? application
                : AutoConfigurationPackages.get(beans).get(0));
    }

    @Bean
    @ConditionalOnMissingBean
    SynodTransactions synodTransactions(TransactionSettings settings) throws SystemException, InterruptedException {
        return SynodTransactions.start(settings);
    }

    @Bean
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    @ConditionalOnMissingBean(TransactionManager.class)
    JtaTransactionManager transactionManager(SynodTransactions transactions, ConfigurableListableBeanFactory beans) {
        return new SpringTransactions(transactions, beans).customized();
    }

    @Bean
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    StartChecks synodStartChecks(
            ConfigurableListableBeanFactory beans, Environment environment, TransactionProperties properties) {
        return new StartChecks(beans, environment, properties);
    }

    @Bean
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    static OwnEntityManagers synodOwnEntityManagers(ConfigurableListableBeanFactory beans) {
        return new OwnEntityManagers(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    @ConditionalOnClass(name = {"com.zaxxer.hikari.HikariDataSource", "org.springframework.boot.jdbc.DatabaseDriver"})
    static final class WithHikari {
        private WithHikari() {}

        @Bean
        static HikariPools synodHikariPools(ConfigurableListableBeanFactory beans, Environment environment) {
            return new HikariPools(beans, environment);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    @ConditionalOnClass(XADataSourceWrapper.class)
    static final class WithoutPool {
        /** This bean makes Spring Boot create no pool, so it exists only if Spring Boot would have none. */
        @Bean
        @ConditionalOnMissingBean
        @Conditional(HasNoPool.class)
        XADataSourceWrapper synodDataSourceWrapper(SynodTransactions transactions, TransactionProperties properties) {
            return source -> transactions.dataSource(properties.mainDatabase(), source);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(name = JTA, matchIfMissing = true)
    @ConditionalOnClass(name = {"jakarta.jms.ConnectionFactory", "org.springframework.jms.core.JmsTemplate"})
    static final class WithJms {
        @Bean
        Brokers synodBrokers(
                ConfigurableListableBeanFactory beans,
                SynodTransactions transactions,
                TransactionProperties properties) {
            return new Brokers(beans, transactions, properties);
        }

        @Bean
        static Listeners synodListeners(ConfigurableListableBeanFactory beans) {
            return new Listeners(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnEnabledHealthIndicator("synod-recovery")
    static final class WithHealth {
        @Bean
        @ConditionalOnMissingBean(name = "synodRecoveryHealthIndicator")
        HealthIndicator synodRecoveryHealthIndicator(ObjectProvider<SynodTransactions> managers) {
            return new RecoveryHealth(managers);
        }
    }

    /** A condition on a property would miss a list in YAML. */
    static final class HasServers implements ConfigurationCondition {
        /** Spring would otherwise ask twice, and each warning would appear twice. */
        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.PARSE_CONFIGURATION;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            // Nothing else of this class runs if a typo hides the servers.
            TransactionProperties.checkNames(context.getEnvironment());
            String servers = String.join(
                    ",",
                    Binder.get(context.getEnvironment())
                            .bind("synod.transactions.servers", Bindable.listOf(String.class))
                            .orElse(List.of()));
            if (servers.isBlank() || servers.equalsIgnoreCase("false")) {
                return false;
            }
            // An older line has other names for the configurations that must come after this one.
            String version = SpringBootVersion.getVersion();
            if (version.matches("[123]\\..*")) {
                throw new RefusedSettingException("synod:jta needs Spring Boot 4, and this is " + version);
            }
            return true;
        }
    }

    static final class HasNoPool implements ConfigurationCondition {
        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            ConfigurableListableBeanFactory beans = context.getBeanFactory();
            Binder binder = Binder.get(context.getEnvironment());
            boolean hasOnlyXa = isSet(binder, "spring.datasource.xa.data-source-class-name")
                    && !isSet(binder, "spring.datasource.url");
            boolean hasNoLibrary = DataSourceBuilder.findType(context.getClassLoader()) == null
                    && !isSet(binder, "spring.datasource.type");
            return hasOnlyXa
                    || hasNoLibrary
                    || (beans != null && beans.getBeanNamesForType(XADataSource.class, true, false).length > 0);
        }

        private static boolean isSet(Binder binder, String property) {
            return binder.bind(property, String.class).isBound();
        }
    }
}
