package synod.jta.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XASession;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Method;
import java.util.Objects;
import javax.transaction.xa.XAResource;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.messaginghub.pooled.jms.JmsPoolXAConnectionFactory;
import org.springframework.jms.support.JmsUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import synod.jta.RecoverableResource;
import synod.jta.RecoveryConnector;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;

/** A message broker with XA. Templates get their sessions from a pool, and each listener has a connection of its own. */
final class Broker {
    /** The default of pooled-jms is to wait forever for a session. */
    private static final long WAIT_MILLIS = 30_000;

    private final SynodTransactions transactions;
    private final XAConnectionFactory factory;
    private final RecoverableResource resource;
    private final JmsPoolXAConnectionFactory pool = new JmsPoolXAConnectionFactory();

    Broker(SynodTransactions transactions, String name, XAConnectionFactory factory) {
        this.transactions = transactions;
        this.factory = factory;
        this.resource = transactions.register(name, ResourceKind.OTHER, new RecoveryConnector() {
            @Override
            public Opened connect() throws JMSException {
                return openForRecovery();
            }

            @Override
            public String url() {
                return urlOf(factory);
            }
        });
        pool.setConnectionFactory(factory);
        pool.setTransactionManager(namingManager());
        pool.setBlockIfSessionPoolIsFullTimeout(WAIT_MILLIS);
    }

    /** JMS has no method for the URL, so this knows only that of ActiveMQ Classic. */
    private static String urlOf(XAConnectionFactory factory) {
        Method getter = ClassUtils.getMethodIfAvailable(factory.getClass(), "getBrokerURL");
        return getter != null && ReflectionUtils.invokeMethod(getter, factory) instanceof String url ? url : "";
    }

    private RecoveryConnector.Opened openForRecovery() throws JMSException {
        XAConnection connection = factory.createXAConnection();
        try {
            return new RecoveryConnector.Opened(connection.createXASession().getXAResource(), connection);
        } catch (JMSException | RuntimeException e) {
            JmsUtils.closeConnection(connection);
            throw e;
        }
    }

    /** Returns the manager for the pool, which enlists sessions without the name that recovery needs. */
    private TransactionManager namingManager() {
        return Forwarding.to(TransactionManager.class, transactions, (method, arguments, original) -> {
            Object result = original.call();
            return result instanceof Transaction transaction ? naming(transaction) : result;
        });
    }

    private Transaction naming(Transaction transaction) {
        return Forwarding.to(
                Transaction.class,
                transaction,
                (method, arguments, original) ->
                        method.getName().equals("enlistResource") && arguments[0] instanceof XAResource session
                                ? transaction.enlistResource(resource.wrap(session))
                                : original.call());
    }

    /** Takes the settings of the application's factory, if that is a pool. */
    void adoptLimitsOf(ConnectionFactory bean) {
        if (bean instanceof JmsPoolConnectionFactory own) {
            pool.setMaxConnections(own.getMaxConnections());
            pool.setMaxSessionsPerConnection(own.getMaxSessionsPerConnection());
            pool.setBlockIfSessionPoolIsFull(own.isBlockIfSessionPoolIsFull());
            pool.setBlockIfSessionPoolIsFullTimeout(own.getBlockIfSessionPoolIsFullTimeout());
            pool.setConnectionIdleTimeout(own.getConnectionIdleTimeout());
            pool.setConnectionCheckInterval(own.getConnectionCheckInterval());
            pool.setUseAnonymousProducers(own.isUseAnonymousProducers());
        }
    }

    /** Returns a connection whose new sessions belong to the transaction of their thread, and return to the pool with its end. */
    Connection pooledConnection() throws JMSException {
        return pool.createConnection();
    }

    /**
     * Returns the factory for a listener. Its sessions join a transaction with each {@code receive}, so a consumer can outlive its
     * transactions. One from the pool would end with each of them, and would miss the messages of a topic in between.
     */
    ConnectionFactory forListener() {
        return Forwarding.to(ConnectionFactory.class, factory, (method, arguments, original) -> {
            if (!method.getName().equals("createConnection")) {
                return original.call();
            }
            XAConnection connection = factory.createXAConnection();
            return Forwarding.to(
                    Connection.class,
                    connection,
                    (call, ignored, plain) -> call.getName().equals("createSession")
                            ? joining(connection.createXASession())
                            : plain.call());
        });
    }

    private Session joining(XASession session) {
        return Forwarding.to(Session.class, session, (method, arguments, original) -> {
            Object result = original.call();
            if (!(result instanceof MessageConsumer consumer)) {
                return result;
            }
            return Forwarding.to(method.getReturnType(), consumer, (call, ignored, plain) -> {
                if (call.getName().startsWith("receive")) {
                    enlist(session);
                }
                return plain.call();
            });
        });
    }

    private void enlist(XASession session) throws JMSException {
        try {
            Objects.requireNonNull(transactions.getTransaction(), "a listener receives only in a transaction")
                    .enlistResource(resource.wrap(session.getXAResource()));
        } catch (RollbackException | SystemException e) {
            throw new JMSException("cannot receive from " + resource.name() + ": " + e.getMessage(), null, e);
        }
    }

    void close() {
        pool.stop();
    }
}
