package synod.jta.spring;

import jakarta.transaction.Status;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import synod.jta.SynodTransactions;

/**
 * Refuses {@code getTransaction} of an entity manager that an application has created, inside a transaction that the manager has not
 * begun. A thread has only one transaction of JTA. Hibernate would ignore {@code begin} and {@code commit}, so a later rollback would
 * take back work that the application considers stored.
 */
final class OwnEntityManagers implements BeanPostProcessor {
    /** The methods of JPA and Hibernate that create an entity manager. */
    private static final Set<String> CREATE = Set.of("createEntityManager", "openSession");

    private final ConfigurableListableBeanFactory beans;
    private final EntityManagers units;

    OwnEntityManagers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.units = new EntityManagers(beans);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof FactoryBean<?> || !units.isAvailable() || !"JTA".equals(units.transactionType(bean))) {
            return bean;
        }
        SynodTransactions transactions = beans.getBean(SynodTransactions.class);
        return Forwarding.toAll(bean, (method, arguments, original) -> {
            if (!CREATE.contains(method.getName())) {
                return original.call();
            }
            Object manager = Objects.requireNonNull(original.call());
            return Forwarding.toAll(manager, new Guard(name, bean, manager, transactions));
        });
    }

    /** Makes the calls of one entity manager and of its {@code EntityTransaction}. It is the key that marks their transactions. */
    private final class Guard implements Forwarding.Handler {
        private final String name;
        private final Object factory;
        private final Object manager;
        private final SynodTransactions transactions;

        Guard(String name, Object factory, Object manager, SynodTransactions transactions) {
            this.name = name;
            this.factory = factory;
            this.manager = manager;
            this.transactions = transactions;
        }

        @Override
        public @Nullable Object handle(Method method, @Nullable Object[] arguments, Forwarding.Original original)
                throws Throwable {
            String call = method.getName();
            boolean begins = call.equals("begin") || call.equals("beginTransaction");
            if (!begins && !call.equals("getTransaction")) {
                return original.call();
            }
            // A bound manager is the one of Spring, as with spring.jpa.open-in-view.
            if (isRunning() && transactions.getResource(this) == null && !units.isBound(factory, manager)) {
                throw new RefusedSettingException("an EntityManager of the bean '" + name + "' cannot run " + call
                        + " inside the transaction of its thread. For a separate commit, call this code with the"
                        + " propagation NOT_SUPPORTED. For a common one, call joinTransaction instead of begin and"
                        + " commit");
            }
            Object result = original.call();
            if (begins && isRunning()) {
                transactions.putResource(this, name);
            }
            return result == null ? null : Forwarding.toAll(result, this);
        }

        private boolean isRunning() {
            int status = transactions.getStatus();
            return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK;
        }
    }
}
