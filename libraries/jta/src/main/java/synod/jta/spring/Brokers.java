package synod.jta.spring;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jms.connection.SingleConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import synod.jta.SynodTransactions;

/** Finds the brokers of an application. Its connection factories stay as they are, and serve all work outside transactions. */
final class Brokers implements SpringTransactions.Participant, DisposableBean {
    /** The factories of ActiveMQ Classic, and their subclasses with XA. Those of Artemis have XA themselves. */
    private static final Map<String, String> WITH_XA = Map.of(
            "org.apache.activemq.ActiveMQConnectionFactory",
            "org.apache.activemq.ActiveMQXAConnectionFactory",
            "org.apache.activemq.ActiveMQSslConnectionFactory",
            "org.apache.activemq.ActiveMQXASslConnectionFactory");

    private final List<Broker> all = new ArrayList<>();

    /** Has the beans, and the factories behind their caches and pools. */
    private final Map<Object, Broker> byFactory = Collections.synchronizedMap(new IdentityHashMap<>());

    private final IdentityHashMap<ConnectionFactory, Broker> ofTemplates = new IdentityHashMap<>();
    private final boolean hasPooledJms;

    Brokers(ConfigurableListableBeanFactory beans, SynodTransactions transactions, TransactionProperties properties) {
        hasPooledJms = ClassUtils.isPresent(
                "org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory", beans.getBeanClassLoader());
        beans.getBeansOfType(ConnectionFactory.class, false, true).forEach((name, factory) -> {
            if (!properties.excludes(name)) {
                add(name, factory, transactions);
            }
        });
    }

    private void add(String name, ConnectionFactory factory, SynodTransactions transactions) {
        Object provider = provider(factory);
        Broker broker = byFactory.get(provider);
        if (broker == null) {
            XAConnectionFactory xa = withXa(provider);
            if (xa == null) {
                StartChecks.LOG.log(
                        Level.WARNING,
                        "the bean '" + name + "' takes part in no transaction, because "
                                + provider.getClass().getName() + " is no XAConnectionFactory. Its sessions commit on"
                                + " their own. To confirm that, add it to synod.transactions.exclude");
                return;
            }
            if (!hasPooledJms) {
                throw RefusedSettingException.ofBean(
                        name, "needs a pool for its sessions", "Add the dependency org.messaginghub:pooled-jms");
            }
            broker = new Broker(transactions, name, xa);
            all.add(broker);
            byFactory.put(provider, broker);
        }
        broker.adoptLimitsOf(factory);
        byFactory.put(factory, broker);
        ofTemplates.put(factory, broker);
    }

    private Object provider(Object factory) {
        Object target = null;
        if (factory instanceof SingleConnectionFactory cache) {
            target = cache.getTargetConnectionFactory();
        } else if (hasPooledJms && factory instanceof JmsPoolConnectionFactory pool) {
            target = pool.getConnectionFactory();
        }
        return target == null ? factory : provider(target);
    }

    private static @Nullable XAConnectionFactory withXa(Object provider) {
        if (provider instanceof XAConnectionFactory xa) {
            return xa;
        }
        String subclass = WITH_XA.get(provider.getClass().getName());
        if (subclass == null) {
            return null;
        }
        XAConnectionFactory copy = BeanUtils.instantiateClass(
                ClassUtils.resolveClassName(subclass, provider.getClass().getClassLoader()), XAConnectionFactory.class);
        // The fields have all that properties and customizers have set.
        ReflectionUtils.shallowCopyFieldState(provider, copy);
        return copy;
    }

    /** Returns the broker behind a factory, or null if it takes part in no transaction. */
    @Nullable
    Broker of(@Nullable ConnectionFactory factory) {
        return byFactory.get(factory);
    }

    @Override
    public void onBegin() {
        ofTemplates.forEach(TemplateSession::bind);
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public void destroy() {
        all.forEach(Broker::close);
    }
}
