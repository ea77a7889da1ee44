package synod.jta.spring;

import java.lang.reflect.Method;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.MethodJmsListenerEndpoint;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.util.StringUtils;

/**
 * Lets a {@code @JmsListener} with {@code @Transactional} receive its message in that transaction. All other listeners work as they do
 * without JTA.
 *
 * <p>Spring Boot would put every listener into a transaction, and take away its transacted session. Without XA a failure then loses the
 * message. With XA, the methods that the listener calls lose their isolation, their timeout and their separate commits.
 */
final class Listeners implements BeanPostProcessor {
    private static final String CONFIGURER =
            "org.springframework.boot.jms.autoconfigure.DefaultJmsListenerContainerFactoryConfigurer";
    private static final String MANAGER_FIELD = "transactionManager";
    private static final long USUAL_RECEIVE_MILLIS = DefaultMessageListenerContainer.DEFAULT_RECEIVE_TIMEOUT;

    private final ConfigurableListableBeanFactory beans;

    Listeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean.getClass().getName().equals(CONFIGURER)) {
            // Its setter is not public.
            new DirectFieldAccessor(bean).setPropertyValue(MANAGER_FIELD, null);
        }
        if (!(bean instanceof DefaultJmsListenerContainerFactory)) {
            return bean;
        }
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((MethodInterceptor) call -> {
            Object result = call.proceed();
            if (result instanceof DefaultMessageListenerContainer container
                    && call.getArguments()[0] instanceof MethodJmsListenerEndpoint endpoint) {
                receiveInTransaction(container, endpoint);
            }
            return result;
        });
        return proxy.getProxy(beans.getBeanClassLoader());
    }

    private void receiveInTransaction(DefaultMessageListenerContainer container, MethodJmsListenerEndpoint endpoint) {
        TransactionAttribute attribute = attributeOf(endpoint);
        Broker broker = beans.getBean(Brokers.class).of(container.getConnectionFactory());
        DirectFieldAccessor fields = new DirectFieldAccessor(container);
        if (attribute == null
                || attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRED
                || commitsAfterAnException(attribute)
                || broker == null
                || !container.isSessionTransacted()
                || fields.getPropertyValue(MANAGER_FIELD) != null
                || !(managerOf(attribute) instanceof SpringTransactions manager)) {
            return;
        }
        DefaultTransactionDefinition definition = new DefaultTransactionDefinition(attribute);
        int seconds = attribute.getTimeout() > 0 ? attribute.getTimeout() : manager.getDefaultTimeout();
        if (seconds > 0) {
            // The transaction begins before the wait for a message, which must not use up its time.
            long wait = (Long) Objects.requireNonNull(fields.getPropertyValue("receiveTimeout"));
            container.setReceiveTimeout(wait == 0 ? USUAL_RECEIVE_MILLIS : Math.min(wait, USUAL_RECEIVE_MILLIS));
            definition.setTimeout(seconds + 1);
        }
        container.setConnectionFactory(broker.forListener());
        container.setSessionTransacted(false);
        container.setCacheLevel(DefaultMessageListenerContainer.CACHE_CONSUMER);
        container.setTransactionManager(new WithDefinition(manager, definition));
    }

    /** The container rolls its transaction back after each exception, so {@code noRollbackFor} would have no effect in it. */
    private static boolean commitsAfterAnException(TransactionAttribute attribute) {
        return attribute instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance);
    }

    private @Nullable TransactionAttribute attributeOf(MethodJmsListenerEndpoint endpoint) {
        TransactionAttributeSource attributes =
                beans.getBeanProvider(TransactionAttributeSource.class).getIfUnique();
        Method method = endpoint.getMostSpecificMethod();
        Object listener = endpoint.getBean();
        return attributes == null || method == null || listener == null
                ? null
                : attributes.getTransactionAttribute(method, AopProxyUtils.ultimateTargetClass(listener));
    }

    private @Nullable Object managerOf(TransactionAttribute attribute) {
        String qualifier = attribute.getQualifier();
        if (StringUtils.hasText(qualifier)) {
            return beans.containsBean(qualifier) ? beans.getBean(qualifier) : null;
        }
        return beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
    }

    /** Begins the transactions of a container with the attributes of its listener. */
    private record WithDefinition(PlatformTransactionManager manager, TransactionDefinition definition)
            implements PlatformTransactionManager {
        @Override
        public TransactionStatus getTransaction(@Nullable TransactionDefinition ofContainer) {
            return manager.getTransaction(definition);
        }

        @Override
        public void commit(TransactionStatus status) {
            manager.commit(status);
        }

        @Override
        public void rollback(TransactionStatus status) {
            manager.rollback(status);
        }
    }
}
