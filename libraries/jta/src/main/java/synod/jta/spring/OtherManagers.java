package synod.jta.spring;

import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.UserTransaction;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;
import org.springframework.transaction.jta.JtaTransactionManager;
import synod.jta.SynodTransactions;

/** Stops the start if an application still has another manager for JTA, or a setting of Narayana that it would miss. */
final class OtherManagers {
    /** The other properties of Narayana concern its log and its recovery, which Synod replaces. */
    private static final Map<String, String> REMEDIES = new TreeMap<>(Map.of(
            "narayana.default-timeout", "Set synod.transactions.timeout instead",
            "narayana.recovery-db-credentials", "Give the rights for recovery to the user of the pool instead",
            "narayana.recovery-jms-credentials", "Give the rights for recovery to the user of the broker instead",
            "narayana.transactional-driver", "Set spring.datasource.hikari instead",
            "narayana.messaginghub", "Set spring.activemq.pool or spring.artemis.pool instead",
            "narayana.commit-markable-resource-jndi-names", "Use SynodTransactions.dataSourceWithoutXa instead"));

    private OtherManagers() {}

    /** The pools would not see the transactions of another manager, so their statements would commit one by one. */
    static void checkBeans(ConfigurableListableBeanFactory beans) {
        beans.getBeansOfType(JtaTransactionManager.class).forEach((name, manager) -> {
            if (!(manager instanceof SpringTransactions)
                    && !sees(manager.getUserTransaction(), beans.getBean(SynodTransactions.class))) {
                throw new RefusedSettingException("the bean '" + name + "' uses another manager for JTA, so the pools"
                        + " would commit each statement alone. Remove the starter of that manager, or set"
                        + " spring.jta.enabled=false");
            }
        });
    }

    /** Tries it, because a wrapper can hide the class of the manager. */
    private static boolean sees(@Nullable UserTransaction other, SynodTransactions own) {
        try {
            own.begin();
            try {
                return other != null && other.getStatus() != Status.STATUS_NO_TRANSACTION;
            } finally {
                own.rollback();
            }
        } catch (NotSupportedException | SystemException e) {
            throw new IllegalStateException("cannot check the transaction manager of the application", e);
        }
    }

    static void checkProperties(Environment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            REMEDIES.forEach((key, remedy) -> {
                ConfigurationPropertyName name = ConfigurationPropertyName.of(key);
                if (source.getConfigurationProperty(name) != null
                        || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                    throw new RefusedSettingException(key + " has no effect. " + remedy);
                }
            });
        }
    }
}
