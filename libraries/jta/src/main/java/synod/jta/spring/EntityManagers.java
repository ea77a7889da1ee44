package synod.jta.spring;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.InfrastructureProxy;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps the entity managers of a transaction open until its last callback has run, as Spring's manager for JPA does. One that Spring
 * opens itself under JTA closes before the commit, so a listener could load no lazy association. JPA is optional, hence the reflection.
 */
final class EntityManagers {
    static final String FACTORY = "jakarta.persistence.EntityManagerFactory";

    private static final String MANAGER = "jakarta.persistence.EntityManager";
    private static final String INFO = "org.springframework.orm.jpa.EntityManagerFactoryInfo";
    private static final String UTILS = "org.springframework.orm.jpa.EntityManagerFactoryUtils";
    private static final String HOLDER = "org.springframework.orm.jpa.EntityManagerHolder";

    // An application has one transaction manager.
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<Scope> innermost = new ThreadLocal<>();

    private final ConfigurableListableBeanFactory beans;
    private final boolean isAvailable;
    private final SingletonSupplier<List<String>> names;

    EntityManagers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.isAvailable = ClassUtils.isPresent(INFO, beans.getBeanClassLoader())
                && ClassUtils.isPresent(FACTORY, beans.getBeanClassLoader());
        this.names = SingletonSupplier.of(
                () -> isAvailable ? List.of(beans.getBeanNamesForType(type(FACTORY), false, true)) : List.of());
    }

    /** Returns true if the application has the classes of JPA. */
    boolean isAvailable() {
        return isAvailable;
    }

    /** Returns true if Spring uses this entity manager, behind its proxy, for the current thread. */
    boolean isBound(Object factory, Object manager) {
        Object holder = TransactionSynchronizationManager.getResource(factory);
        return holder != null
                && call(HOLDER, "getEntityManager", holder) instanceof InfrastructureProxy guarded
                && guarded.getWrappedObject().equals(manager);
    }

    /** Returns the names of the beans that are entity manager factories. */
    List<String> factories() {
        return names.obtain();
    }

    /** Returns {@code JTA} or {@code RESOURCE_LOCAL}, or null if the factory does not tell. */
    @Nullable
    String transactionType(Object factory) {
        Object unit = type(INFO).isInstance(factory) ? call(INFO, "getPersistenceUnitInfo", factory) : null;
        return unit == null
                ? null
                : String.valueOf(call("jakarta.persistence.spi.PersistenceUnitInfo", "getTransactionType", unit));
    }

    /** Opens the entity managers of a new transaction. Call {@link #close} also if this fails. */
    void open() {
        Scope scope = new Scope(innermost.get());
        innermost.set(scope);
        for (String name : factories()) {
            if (!beans.isCurrentlyInCreation(name) && "JTA".equals(transactionType(beans.getBean(name)))) {
                scope.open(beans.getBean(name));
            }
        }
    }

    /** Returns the callback that takes the entity managers from the thread while its transaction is suspended. */
    TransactionSynchronization synchronization() {
        return innermost.get();
    }

    /**
     * Joins the entity managers that were bound to the thread before the transaction. Spring joins one only at its first use, so a
     * transaction that only changes a loaded entity would store nothing.
     */
    void joinBound() {
        for (Object factory : innermost.get().ofApplication) {
            ReflectionUtils.invokeMethod(
                    ClassUtils.getMethod(type(UTILS), "getTransactionalEntityManager", type(FACTORY)), null, factory);
        }
    }

    void close() {
        Scope scope = innermost.get();
        if (scope.outer == null) {
            innermost.remove();
        } else {
            innermost.set(scope.outer);
        }
        scope.opened.forEach(each -> bind(each.factory(), each.hidden()));
        scope.opened.forEach(each -> closeManager(each.manager()));
    }

    /** After a timeout, the first {@code close} of Hibernate only reports the rollback. No error may hide the outcome. */
    private void closeManager(Object manager) {
        for (Level level : List.of(Level.DEBUG, Level.WARNING)) {
            try {
                call(MANAGER, "close", manager);
                return;
            } catch (RuntimeException e) {
                StartChecks.LOG.log(level, "cannot close an EntityManager", e);
            }
        }
    }

    private Class<?> type(String className) {
        return ClassUtils.resolveClassName(className, beans.getBeanClassLoader());
    }

    private @Nullable Object call(String className, String method, Object target) {
        return ReflectionUtils.invokeMethod(ClassUtils.getMethod(type(className), method), target);
    }

    /** @param hidden the holder of the ended transaction whose listener has begun this one */
    private record Opened(
            Object factory,
            Object manager,
            Object holder,
            @Nullable Object hidden) {}

    /** Runs after Spring's own callback, which also moves a holder, but exists only after the first use. */
    private final class Scope implements TransactionSynchronization {
        final @Nullable Scope outer;
        final List<Opened> opened = new ArrayList<>();

        /** The factories for which the application has bound an entity manager to the thread. */
        final List<Object> ofApplication = new ArrayList<>();

        Scope(@Nullable Scope outer) {
            this.outer = outer;
        }

        void open(Object factory) {
            Object bound = TransactionSynchronizationManager.getResource(factory);
            if (bound != null && !owns(bound)) {
                // It belongs to the application, as with spring.jpa.open-in-view.
                ofApplication.add(factory);
                return;
            }
            Object manager = Objects.requireNonNull(call(FACTORY, "createEntityManager", factory));
            Object holder = BeanUtils.instantiateClass(
                    Objects.requireNonNull(ClassUtils.getConstructorIfAvailable(type(HOLDER), type(MANAGER))), manager);
            opened.add(new Opened(factory, manager, holder, bound));
            bind(factory, holder);
        }

        private boolean owns(Object holder) {
            return opened.stream().anyMatch(each -> each.holder().equals(holder))
                    || (outer != null && outer.owns(holder));
        }

        @Override
        public void suspend() {
            opened.forEach(each -> bind(each.factory(), null));
        }

        @Override
        public void resume() {
            opened.forEach(each -> bind(each.factory(), each.holder()));
        }
    }

    private static void bind(Object factory, @Nullable Object holder) {
        TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        if (holder != null) {
            TransactionSynchronizationManager.bindResource(factory, holder);
        }
    }
}
