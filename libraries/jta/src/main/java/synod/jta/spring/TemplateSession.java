package synod.jta.spring;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import org.jspecify.annotations.Nullable;
import org.springframework.jms.connection.JmsResourceHolder;
import org.springframework.jms.support.JmsUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The session that a {@code JmsTemplate} finds in a transaction. It opens with its first use. {@code sendAndReceive} does not look for
 * it, and so still sends its request at once.
 */
final class TemplateSession extends JmsResourceHolder implements TransactionSynchronization {
    private final ConnectionFactory key;
    private final Broker broker;
    private @Nullable Connection connection;

    /** The session of a listener around the transaction, which applies again afterwards. */
    private @Nullable Object outer;

    private boolean isBound;

    private TemplateSession(ConnectionFactory key, Broker broker) {
        this.key = key;
        this.broker = broker;
    }

    static void bind(ConnectionFactory key, Broker broker) {
        TemplateSession session = new TemplateSession(key, broker);
        TransactionSynchronizationManager.registerSynchronization(session);
        session.resume();
    }

    @Override
    public @Nullable Session getSession() {
        if (super.getSession() == null) {
            try {
                Connection opened = connection != null ? connection : broker.pooledConnection();
                connection = opened;
                addConnection(opened);
                addSession(opened.createSession(false, Session.AUTO_ACKNOWLEDGE), opened);
            } catch (JMSException e) {
                throw JmsUtils.convertJmsAccessException(e);
            }
        }
        return super.getSession();
    }

    /** Ends before the callbacks of the application, whose messages no longer belong to the transaction. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void resume() {
        outer = TransactionSynchronizationManager.unbindResourceIfPossible(key);
        TransactionSynchronizationManager.bindResource(key, this);
        isBound = true;
    }

    @Override
    public void suspend() {
        if (isBound) {
            isBound = false;
            TransactionSynchronizationManager.unbindResourceIfPossible(key);
            if (outer != null) {
                TransactionSynchronizationManager.bindResource(key, outer);
            }
        }
    }

    @Override
    public void afterCommit() {
        suspend();
    }

    @Override
    public void afterCompletion(int status) {
        suspend();
        JmsUtils.closeConnection(connection);
    }
}
