package synod.jta.spring;

import jakarta.transaction.Status;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import synod.jta.SynodTransactions;

/**
 * Keeps the entity managers that an application creates itself out of the transaction of their thread, as they are without JTA. A thread
 * has only one transaction of JTA, so a call that needs a second one fails. Hibernate would join the first without a warning.
 */
final class OwnEntityManagers implements BeanPostProcessor {
    /** The key of the entity manager that has begun a transaction, among the resources of that transaction. */
    static final Object BEGINNER = new Object();

    private static final String SYNCHRONIZATION = "jakarta.persistence.SynchronizationType";

    /** The methods of JPA and Hibernate that run their own transaction. */
    private static final Set<String> RUN_A_TRANSACTION = Set.of(
            "runInTransaction",
            "callInTransaction",
            "inTransaction",
            "fromTransaction",
            "inStatelessTransaction",
            "fromStatelessTransaction");

    private static final Set<String> NEED_THE_TRANSACTION =
            Set.of("getTransaction", "commit", "rollback", "persist", "merge", "remove");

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
        Factory factory = new Factory(name, bean, beans.getBean(SynodTransactions.class));
        return Forwarding.toAll(bean, factory::handle);
    }

    private final class Factory {
        private final String name;
        private final Object target;
        private final SynodTransactions transactions;

        Factory(String name, Object target, SynodTransactions transactions) {
            this.name = name;
            this.target = target;
            this.transactions = transactions;
        }

        @Nullable
        Object handle(Method method, @Nullable Object[] arguments, Forwarding.Original original) throws Throwable {
            if (RUN_A_TRANSACTION.contains(method.getName()) && isRunning()) {
                throw refusal(method);
            }
            Object manager;
            if (method.getName().equals("createEntityManager") && staysApart(method)) {
                manager = createUnsynchronized(method, arguments);
            } else if (method.getName().equals("openSession")) {
                manager = Objects.requireNonNull(original.call());
            } else {
                return original.call();
            }
            return Forwarding.toAll(manager, (call, ignored, plain) -> guard(manager, call, plain));
        }

        /** In a transaction without a bound entity manager, Spring creates one itself and expects it to join. */
        private boolean staysApart(Method create) {
            return Arrays.stream(create.getParameterTypes()).noneMatch(Class::isEnum)
                    && (!isRunning() || TransactionSynchronizationManager.hasResource(target));
        }

        private Object createUnsynchronized(Method create, @Nullable Object[] arguments) {
            Class<?> type = units.type(SYNCHRONIZATION);
            Object apart = Arrays.stream(type.getEnumConstants())
                    .filter(constant -> constant.toString().equals("UNSYNCHRONIZED"))
                    .findFirst()
                    .orElseThrow();
            Class<?> factory = units.type(EntityManagers.FACTORY);
            return Objects.requireNonNull(
                    arguments.length == 0
                            ? ReflectionUtils.invokeMethod(
                                    ClassUtils.getMethod(factory, create.getName(), type), target, apart)
                            : ReflectionUtils.invokeMethod(
                                    ClassUtils.getMethod(
                                            factory, create.getName(), type, create.getParameterTypes()[0]),
                                    target,
                                    apart,
                                    arguments[0]));
        }

        /** Makes a call of an entity manager, or of its {@code EntityTransaction}. */
        private @Nullable Object guard(Object manager, Method method, Forwarding.Original original) throws Throwable {
            String call = method.getName();
            boolean begins = call.equals("begin") || call.equals("beginTransaction");
            boolean needsOwn = begins || RUN_A_TRANSACTION.contains(call);
            if ((needsOwn || NEED_THE_TRANSACTION.contains(call))
                    && isRunning()
                    && (needsOwn || !units.isJoined(manager))) {
                throw refusal(method);
            }
            Object result = original.call();
            if (begins && isRunning()) {
                transactions.putResource(BEGINNER, name);
            }
            return result != null && call.equals("getTransaction")
                    ? Forwarding.toAll(result, (inner, ignored, plain) -> guard(manager, inner, plain))
                    : result;
        }

        private boolean isRunning() {
            int status = transactions.getStatus();
            return status == Status.STATUS_ACTIVE || status == Status.STATUS_MARKED_ROLLBACK;
        }

        private IllegalStateException refusal(Method method) {
            return new RefusedSettingException("an EntityManager of the bean '" + name + "' cannot run "
                    + method.getName() + " apart from the transaction of its thread. For a separate commit, call this"
                    + " code with the propagation NOT_SUPPORTED. For a common one, call joinTransaction instead of"
                    + " begin and commit");
        }
    }
}
