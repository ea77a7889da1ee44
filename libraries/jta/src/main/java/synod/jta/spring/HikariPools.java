package synod.jta.spring;

import com.zaxxer.hikari.HikariDataSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import synod.jta.HikariTransactions;
import synod.jta.SynodTransactions;

/**
 * Replaces each pool of HikariCP by one with the same settings whose connections take part in transactions. A pool of another library
 * would need a translation of each setting, and would lose the metrics.
 */
final class HikariPools implements DestructionAwareBeanPostProcessor, PriorityOrdered {
    /** The bean of {@code spring.datasource}. */
    static final String MAIN = "dataSource";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Map<String, HikariDataSource> replacements = new ConcurrentHashMap<>();

    HikariPools(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Comes before the processors that wrap a pool, for example for tracing. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof HikariDataSource original) || !beans.containsBean(name)) {
            return bean;
        }
        if (StartChecks.resourceOf(original) != null) {
            CloudRefresh.exempt(original, environment);
            return bean;
        }
        TransactionProperties properties = beans.getBean(TransactionProperties.class);
        if (properties.excludes(name)) {
            return bean;
        }
        if (bean.getClass() != HikariDataSource.class || !beans.isSingleton(name)) {
            throw RefusedSettingException.ofBean(
                    name,
                    "is a subclass of HikariDataSource, or no singleton",
                    "Create it with HikariTransactions.pool");
        }
        BeanWrapper settings = new BeanWrapperImpl(original);
        for (String property : List.of("credentialsProvider", "credentialsProviderClassName")) {
            // HikariCP 7 has these.
            if (settings.isReadableProperty(property) && settings.getPropertyValue(property) != null) {
                throw RefusedSettingException.ofBean(
                        name,
                        "has a " + property + ", which recovery cannot use",
                        "Call setPassword for a new password");
            }
        }
        boolean isMain = name.equals(MAIN);
        XaDriver driver = XaDriver.of(name, original, isMain ? Binder.get(environment) : new Binder());
        HikariDataSource pool = HikariTransactions.pool(
                beans.getBean(SynodTransactions.class),
                isMain ? properties.mainDatabase() : name,
                driver.kind(),
                driver.source(),
                original);
        original.close();
        CloudRefresh.exempt(pool, environment);
        replacements.put(name, pool);
        for (String manager : beans.getBeanNamesForType(SynodTransactions.class, false, false)) {
            beans.registerDependentBean(manager, name);
        }
        return pool;
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof HikariDataSource;
    }

    /** Spring closes only the original. */
    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        HikariDataSource pool = replacements.remove(name);
        if (pool != null) {
            pool.close();
        }
    }
}
