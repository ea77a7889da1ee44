package synod.jta.spring;

import jakarta.transaction.NotSupportedException;
import jakarta.transaction.SystemException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.support.PersistenceExceptionTranslator;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;
import synod.jta.SynodTransactions;

/**
 * Adds to Spring's manager for JTA what its local managers do: isolation, read-only mode, and the usual exceptions at a commit.
 *
 * <p>It is a {@link ResourceTransactionManager} because only then does a listener container with this manager use a transacted session.
 */
@SuppressWarnings("serial") // Spring's manager restores itself from JNDI, which this one does not use.
class SpringTransactions extends JtaTransactionManager implements ResourceTransactionManager {
    /** Resources that Spring finds through the thread, and not through JTA. */
    interface Participant {
        void onBegin();

        /** Returns the number of its resources. */
        int size();
    }

    private static final String CUSTOMIZERS =
            "org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizers";

    /** A chain of causes can be a circle. */
    private static final int CAUSES = 20;

    private final SynodTransactions transactions;
    private final ConfigurableListableBeanFactory beans;
    private final SingletonSupplier<List<Participant>> participants;
    private final EntityManagers entityManagers;

    SpringTransactions(SynodTransactions transactions, ConfigurableListableBeanFactory beans) {
        super(transactions, transactions);
        this.transactions = transactions;
        this.beans = beans;
        this.participants = SingletonSupplier.of(
                () -> beans.getBeanProvider(Participant.class).stream().toList());
        this.entityManagers = new EntityManagers(beans);
        setTransactionSynchronizationRegistry(transactions);
        setAllowCustomIsolationLevels(true);
    }

    /** Applies {@code spring.transaction} and the application's customizers, if it has Spring Boot's module for transactions. */
    SpringTransactions customized() {
        if (ClassUtils.isPresent(CUSTOMIZERS, beans.getBeanClassLoader())) {
            // A lambda would name the type in a signature, which Spring inspects even if the type is missing.
            TransactionManagerCustomizers customizers =
                    beans.getBeanProvider(TransactionManagerCustomizers.class).getIfAvailable();
            if (customizers != null) {
                customizers.customize(this);
            }
        }
        return this;
    }

    @Override
    public Object getResourceFactory() {
        return transactions;
    }

    @Override
    protected void doJtaBegin(JtaTransactionObject transaction, TransactionDefinition definition)
            throws NotSupportedException, SystemException {
        try {
            super.doJtaBegin(transaction, definition);
        } finally {
            if (determineTimeout(definition) > 0) {
                // JTA keeps a timeout for the thread, so an inner transaction would inherit it.
                transactions.setTransactionTimeout(0);
            }
        }
        int isolation = definition.getIsolationLevel();
        transactions.setConnectionMode(
                isolation == TransactionDefinition.ISOLATION_DEFAULT ? Connection.TRANSACTION_NONE : isolation,
                definition.isReadOnly());
        try {
            entityManagers.open();
        } catch (RuntimeException e) {
            try {
                transactions.rollback();
            } finally {
                entityManagers.close();
            }
            throw new CannotCreateTransactionException("cannot open an EntityManager for the transaction", e);
        }
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        try {
            entityManagers.close();
        } finally {
            super.doCleanupAfterCompletion(transaction);
        }
    }

    @Override
    protected void prepareSynchronization(DefaultTransactionStatus status, TransactionDefinition definition) {
        super.prepareSynchronization(status, definition);
        if (status.isNewTransaction() && status.isNewSynchronization()) {
            TransactionSynchronizationManager.registerSynchronization(entityManagers.synchronization());
            participants.obtain().forEach(Participant::onBegin);
            try {
                entityManagers.joinBound();
            } catch (RuntimeException e) {
                // An exception from this method would leave the transaction on the thread.
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        throw e;
                    }
                });
            }
        }
    }

    /** Applications catch a conflict or a violated constraint by its type, also if it appears only at the commit. */
    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        try {
            super.doCommit(status);
        } catch (UnexpectedRollbackException e) {
            Throwable cause = e.getCause();
            for (int i = 0; cause != null && i < CAUSES; i++) {
                DataAccessException translated = translate(cause);
                if (translated != null) {
                    throw translated;
                }
                cause = cause.getCause();
            }
            throw e;
        }
    }

    private @Nullable DataAccessException translate(Throwable cause) {
        if (cause instanceof RuntimeException unchecked) {
            return beans.getBeansOfType(PersistenceExceptionTranslator.class, false, false).values().stream()
                    .map(translator -> translator.translateExceptionIfPossible(unchecked))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        }
        boolean translatesSql =
                ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", beans.getBeanClassLoader())
                        && beans.getBean(Environment.class)
                                .getProperty("spring.dao.exceptiontranslation.enabled", Boolean.class, true);
        return translatesSql && cause instanceof SQLException failure
                ? new SQLExceptionSubclassTranslator().translate("commit", null, failure)
                : null;
    }
}
