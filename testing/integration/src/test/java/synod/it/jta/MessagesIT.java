package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XASession;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.jta.RecoverableResource;
import synod.jta.RecoveryConnector;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;
import synod.testkit.Ports;

/** Moves messages from ActiveMQ into PostgreSQL while the application is killed again and again. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class MessagesIT {
    private static final int KILLS = Integer.getInteger("synod.jta.kills", 8);
    private static final int MESSAGES_PER_KILL = 40;
    private static final List<String> STEPS = List.of(
            "after end pg",
            "after prepare queue",
            "after prepare pg",
            "before commit queue",
            "after commit queue",
            "after commit pg");

    /** Takes the servers, the URLs of the database and the broker, the realm, and the step at which to wait for the kill. */
    public static void main(String[] arguments) throws Exception {
        String realm = arguments[3];
        AtomicInteger moved = new AtomicInteger();
        Thread worker = Thread.currentThread();
        Steps.Action stop = step -> {
            if (moved.get() == 5
                    && step.equals(arguments[4])
                    && Thread.currentThread().equals(worker)) {
                System.out.println("kill me");
                System.exit(System.in.read());
            }
        };
        ActiveMQXAConnectionFactory broker = new ActiveMQXAConnectionFactory(arguments[2]);
        broker.getPrefetchPolicy().setAll(0);
        broker.getRedeliveryPolicy().setMaximumRedeliveries(-1);
        try (SynodTransactions transactions = SynodTransactions.start(TransactionSettings.builder(arguments[0], realm)
                        .instance("mover")
                        .parallelCalls(0)
                        .build());
                jakarta.jms.XAConnection connection = broker.createXAConnection()) {
            DataSource database = transactions.dataSource(
                    "pg", ResourceKind.POSTGRESQL, Steps.of(Machines.xa(arguments[1]), "pg", stop));
            RecoverableResource queue = transactions.register("queue", ResourceKind.OTHER, () -> {
                jakarta.jms.XAConnection own = broker.createXAConnection();
                return new RecoveryConnector.Opened(own.createXASession().getXAResource(), own);
            });
            XASession session = connection.createXASession();
            MessageConsumer consumer = session.createConsumer(session.createQueue(realm));
            connection.start();
            while (true) {
                transactions.begin();
                Objects.requireNonNull(transactions.getTransaction())
                        .enlistResource(
                                queue.wrap(Steps.wrap(XAResource.class, session.getXAResource(), "queue", stop)));
                if (consumer.receive(500) instanceof TextMessage message) {
                    Machines.update(database, "INSERT INTO " + realm + " VALUES (" + message.getText() + ")");
                    transactions.commit();
                    if (moved.incrementAndGet() == 5 && arguments[4].equals("anywhere")) {
                        System.out.println("kill me");
                    }
                } else {
                    transactions.rollback();
                    System.out.println("the queue is empty: kill me");
                }
            }
        }
    }

    @Test
    void c99_eachMessageIsStoredExactlyOnce() throws Exception {
        Machines machines = Machines.get();
        String realm = machines.name("messages");
        String url = "tcp://127.0.0.1:" + Ports.free();
        BrokerService broker = new BrokerService();
        broker.setDataDirectoryFile(machines.folder.resolve(realm).toFile());
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        broker.addConnector(url);
        broker.start();
        try {
            int count = KILLS * MESSAGES_PER_KILL;
            Machines.execute(machines.postgres, "CREATE TABLE " + realm + " (id int)");
            send(url, realm, count);
            Destination queue = broker.getDestination(new ActiveMQQueue(realm));
            for (int kill = 0; kill <= KILLS; kill++) {
                int choice = kill % (STEPS.size() + 1);
                String step = kill == KILLS ? "never" : choice == STEPS.size() ? "anywhere" : STEPS.get(choice);
                try (Program mover = Program.java(
                        machines.log(realm + "-"),
                        List.of(MessagesIT.class.getName(), machines.servers, machines.postgres, url, realm, step))) {
                    mover.awaitOutput("kill me");
                    if (kill == KILLS) {
                        Program.await(
                                "the last message",
                                () -> queue.getDestinationStatistics()
                                                        .getMessages()
                                                        .getCount()
                                                == 0
                                        && machines.prepared() == 0
                                        && machines.entries(realm).isEmpty());
                    }
                }
            }
            assertThat(Machines.column(machines.postgres, "SELECT id FROM " + realm + " ORDER BY id"))
                    .isEqualTo(IntStream.range(0, count)
                            .mapToObj(Integer::toString)
                            .toList());
        } finally {
            broker.stop();
        }
    }

    private static void send(String url, String queue, int count) throws Exception {
        try (jakarta.jms.Connection connection = new ActiveMQConnectionFactory(url).createConnection()) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue(queue));
            for (int id = 0; id < count; id++) {
                producer.send(session.createTextMessage(Integer.toString(id)));
            }
            session.commit();
        }
    }
}
