package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.TextMessage;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.EntityTransaction;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.SerializationUtils;

/** These tests pass without and with {@code synod.transactions.servers}. They empty the tables of the shop. */
@SpringBootTest(
        properties = {
            "spring.datasource.hikari.maximum-pool-size=10",
            "spring.datasource.hikari.connection-init-sql=CREATE SCHEMA IF NOT EXISTS shop_test",
            "spring.datasource.hikari.schema=shop_test",
            "spring.datasource.hikari.transactionIsolation=TRANSACTION_READ_UNCOMMITTED",
            "spring.datasource.hikari.data-source-properties.ApplicationName=shop-test",
            "shop.stock.data-source-properties.sessionVariables=wait_timeout=4321",
            "spring.transaction.default-timeout=10s",
            "spring.jms.template.receive-timeout=1m"
        })
@Import(ShopTest.Probes.class)
class ShopTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    /** Runs the work of a test with the attributes of a transaction. */
    static class Probes {
        private final List<String> deliveries = new CopyOnWriteArrayList<>();

        @Autowired
        private JdbcTemplate main;

        @Transactional
        public void usual(Runnable work) {
            work.run();
        }

        @Transactional(timeout = 120)
        public void patient(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void separate(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void outside(Runnable work) {
            work.run();
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        public String serializable() {
            return isolation();
        }

        public String isolation() {
            return main.queryForObject("SHOW transaction_isolation", String.class);
        }

        @JmsListener(destination = "plain")
        @SendTo("answers")
        public String plain(String text) {
            failOnce(text);
            return text;
        }

        @JmsListener(destination = "transactional")
        @SendTo("answers")
        @Transactional(isolation = Isolation.SERIALIZABLE)
        public String transactional(String text) {
            main.update("INSERT INTO purchase (id, number) VALUES (gen_random_uuid(), 0)");
            failOnce(text);
            return isolation();
        }

        private void failOnce(String text) {
            deliveries.add(text);
            if (deliveries.stream().filter(text::equals).count() == 1) {
                throw new IllegalStateException("the test fails the first delivery");
            }
        }
    }

    @Autowired
    private Orders orders;

    @Autowired
    private Probes probes;

    @Autowired
    private JdbcTemplate main;

    @Autowired
    private HikariDataSource pool;

    @Autowired
    private JmsTemplate broker;

    @Autowired
    private ConnectionFactory connections;

    @Autowired
    private EntityManagerFactory factory;

    @Value("${synod.transactions.servers:}")
    private String servers;

    private JdbcTemplate stock;

    @BeforeEach
    void empty(@Autowired @Qualifier("stock") DataSource second) {
        stock = new JdbcTemplate(second);
        stock.update("DELETE FROM reservation");
        main.update("DELETE FROM purchase");
    }

    private boolean usesSynod() {
        return !servers.isEmpty();
    }

    private List<Long> purchases() {
        return main.queryForList("SELECT number FROM purchase", Long.class);
    }

    private List<Long> reservations() {
        return stock.queryForList("SELECT number FROM reservation", Long.class);
    }

    @Test
    void propertyChoosesTheManager(@Autowired PlatformTransactionManager manager) {
        assertThat(manager instanceof JtaTransactionManager).isEqualTo(usesSynod());
    }

    @Test
    void orderReachesBothDatabases() {
        broker.convertAndSend("orders", 7L);
        await().atMost(WAIT).untilAsserted(() -> {
            assertThat(purchases()).containsExactly(7L);
            assertThat(reservations()).containsExactly(7L);
        });
    }

    @Test
    void onlySynodTakesBackTheSecondDatabaseAfterAFailedCommit() {
        orders.accept(1);
        assertThatThrownBy(() -> orders.accept(1)).isInstanceOf(DataIntegrityViolationException.class);
        assertThat(purchases()).containsExactly(1L);
        assertThat(reservations()).hasSize(usesSynod() ? 1 : 2);
    }

    @Test
    void onlySynodTakesBackAMessage() {
        assertThatThrownBy(() -> probes.usual(() -> {
                    broker.convertAndSend("notes", "failed");
                    probes.separate(() -> broker.convertAndSend("notes", "separate"));
                    broker.convertAndSend("notes", "failed");
                    throw new IllegalStateException("the test fails the work");
                }))
                .hasMessage("the test fails the work");
        probes.usual(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                broker.convertAndSend("notes", "last");
            }
        }));
        List<Object> notes = new ArrayList<>();
        while (!notes.contains("last") && !notes.contains(null)) {
            notes.add(broker.receiveAndConvert("notes"));
        }
        assertThat(notes)
                .isEqualTo(usesSynod() ? List.of("separate", "last") : List.of("failed", "separate", "failed", "last"));
    }

    @Test
    void callbacksAfterTheCommitLoadLazily(@Autowired EntityManager entities) {
        orders.accept(1);
        UUID id = main.queryForObject("SELECT id FROM purchase", UUID.class);
        List<Boolean> seen = new ArrayList<>();
        probes.usual(() -> {
            // The inner transaction comes before the first use of the outer entity manager.
            List<Purchase> inner = new ArrayList<>();
            probes.separate(() -> inner.add(entities.find(Purchase.class, id)));
            assertThat(entities.contains(inner.get(0))).isFalse();
            Purchase lazy = entities.getReference(Purchase.class, id);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    seen.add(entities.contains(lazy));
                    probes.separate(() -> seen.add(entities.contains(lazy)));
                }

                /** A {@code @TransactionalEventListener} runs here. */
                @Override
                public void afterCompletion(int status) {
                    probes.separate(() -> {
                        seen.add(entities.contains(lazy));
                        entities.persist(new Purchase(2));
                    });
                    seen.add(Hibernate.isInitialized(lazy));
                    Hibernate.initialize(lazy);
                    seen.add(entities.contains(lazy));
                }
            });
        });
        assertThat(seen).containsExactly(true, false, false, false, true);
        assertThat(purchases()).containsExactlyInAnyOrder(1L, 2L);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    private void storeAlone(long number) {
        try (EntityManager own = factory.createEntityManager()) {
            own.getTransaction().begin();
            own.persist(new Purchase(number));
            own.getTransaction().commit();
        }
    }

    private void failAfter(Runnable work) {
        probes.usual(() -> {
            work.run();
            throw new IllegalStateException("the test fails the work");
        });
    }

    @Test
    void ownEntityManagerCommitsAloneOrIsRefused() {
        storeAlone(1);
        assertThatThrownBy(() -> failAfter(() -> probes.outside(() -> storeAlone(2))))
                .hasMessage("the test fails the work");
        assertThatThrownBy(() -> failAfter(() -> storeAlone(3)))
                .hasMessageContaining(
                        usesSynod() ? "'entityManagerFactory' cannot run getTransaction" : "fails the work");
        assertThat(purchases()).hasSameElementsAs(usesSynod() ? List.of(1L, 2L) : List.of(1L, 2L, 3L));
    }

    @Test
    void onlySynodTakesAMethodIntoTheTransactionOfAnEntityManager() {
        try (EntityManager own = factory.createEntityManager(Map.of())) {
            own.getTransaction().begin();
            try {
                own.persist(new Purchase(1));
                probes.usual(() -> main.update("INSERT INTO purchase (id, number) VALUES (gen_random_uuid(), 2)"));
                probes.separate(() -> main.update("INSERT INTO purchase (id, number) VALUES (gen_random_uuid(), 3)"));
            } finally {
                own.getTransaction().rollback();
            }
        }
        assertThat(purchases()).hasSameElementsAs(usesSynod() ? List.of(3L) : List.of(2L, 3L));
    }

    @Test
    void ownEntityManagerCannotBeginInsideAnotherTransaction() {
        try (EntityManager own = factory.createEntityManager()) {
            EntityTransaction early = own.getTransaction();
            Map<String, Runnable> calls = Map.of(
                    "getTransaction", () -> own.getTransaction().begin(),
                    "beginTransaction", () -> own.unwrap(Session.class).beginTransaction(),
                    "begin", early::begin);
            calls.forEach((name, call) -> {
                assertThatThrownBy(() -> failAfter(() -> {
                            call.run();
                            early.commit();
                        }))
                        .hasMessageContaining(usesSynod() ? "cannot run " + name + " inside" : "fails the work");
            });
        }
    }

    private static void renumber(Purchase purchase, long number) {
        ReflectionTestUtils.setField(purchase, "number", number);
    }

    @Test
    void onlySynodJoinsAnOwnEntityManager() {
        storeAlone(1);
        UUID id = main.queryForObject("SELECT id FROM purchase", UUID.class);
        probes.usual(() -> {
            try (EntityManager own = factory.createEntityManager()) {
                renumber(own.find(Purchase.class, id), 2);
            }
        });
        assertThat(purchases()).containsExactly(usesSynod() ? 2L : 1L);
        try (EntityManager early = factory.createEntityManager()) {
            probes.usual(() -> renumber(early.find(Purchase.class, id), 3));
            assertThat(purchases()).containsExactly(usesSynod() ? 3L : 1L);
            probes.usual(() -> early.persist(new Purchase(4)));
            assertThatThrownBy(() -> failAfter(() -> early.persist(new Purchase(5))))
                    .hasMessage("the test fails the work");
        }
        assertThat(purchases()).hasSameElementsAs(usesSynod() ? List.of(3L, 4L) : List.of(1L));
    }

    /** Binds an entity manager to the thread, as {@code spring.jpa.open-in-view} does for a request. */
    @Test
    void transactionStoresChangesOfAnEntityFromTheView(@Autowired EntityManager entities) {
        storeAlone(1);
        UUID id = main.queryForObject("SELECT id FROM purchase", UUID.class);
        try (EntityManager view = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
            try {
                Purchase loaded = entities.find(Purchase.class, id);
                probes.usual(() -> renumber(loaded, 2));
                assertThat(purchases()).containsExactly(2L);
                probes.usual(() -> {
                    probes.separate(() -> assertThat(entities.contains(loaded)).isFalse());
                    entities.persist(new Purchase(3));
                    assertThat(view.getTransaction().isActive()).isTrue();
                });
                probes.readOnly(() -> renumber(loaded, 4));
            } finally {
                TransactionSynchronizationManager.unbindResource(factory);
            }
        }
        assertThat(purchases()).containsExactlyInAnyOrder(2L, 3L);
    }

    @Test
    void closedEntityManagerOfTheViewLeavesNoTransactionBehind() {
        EntityManager view = factory.createEntityManager();
        view.close();
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
        try {
            assertThatThrownBy(() -> probes.usual(() -> {})).hasStackTraceContaining("closed");
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
    }

    @Test
    void sharedEntityManagerCanBeSerialized(@Autowired EntityManager entities) {
        assertThat(SerializationUtils.serialize(entities)).isNotEmpty();
    }

    /** Declares an entity manager factory without {@code jta(true)}. */
    @EnableAutoConfiguration
    static class LocalUnit {
        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
            LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
            unit.setDataSource(database);
            unit.setPackagesToScan("shop");
            unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return unit;
        }
    }

    @Test
    void factoryWithLocalTransactionsStopsOnlyAStartWithSynod() {
        new ApplicationContextRunner()
                .withUserConfiguration(LocalUnit.class)
                .withPropertyValues(
                        "spring.datasource.url=" + pool.getJdbcUrl(),
                        "spring.activemq.broker-url=vm://local-unit?broker.persistent=false",
                        "synod.transactions.realm=shop-local-unit",
                        "synod.transactions.servers=" + servers)
                .run(context -> {
                    if (usesSynod()) {
                        assertThat(context).getFailure().hasMessageContaining("has local transactions");
                    } else {
                        assertThat(context).hasNotFailed();
                    }
                });
    }

    @Test
    void requestInATransactionGetsItsAnswer() {
        JmsTemplate asking = new JmsTemplate(connections);
        asking.setReceiveTimeout(WAIT.toMillis());
        probes.patient(() -> assertThat(asking.sendAndReceive("plain", session -> session.createTextMessage("ask")))
                .isInstanceOf(TextMessage.class));
    }

    @Test
    void messageComesAgainAfterAFailure() {
        broker.convertAndSend("plain", "first");
        assertThat(broker.receiveAndConvert("answers")).isEqualTo("first");
    }

    @Test
    void transactionalListenerRollsBackAndKeepsItsIsolation() {
        broker.convertAndSend("transactional", "second");
        assertThat(broker.receiveAndConvert("answers")).isEqualTo("serializable");
        await().atMost(WAIT).untilAsserted(() -> assertThat(purchases()).containsExactly(0L));
    }

    @Test
    void requestsWaitForThePoolBehindALockedTable() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(150);
        try (Connection locker = DriverManager.getConnection(pool.getJdbcUrl())) {
            locker.setAutoCommit(false);
            locker.createStatement().execute("LOCK TABLE shop_test.purchase");
            List<Future<?>> requests = new ArrayList<>();
            for (int i = 0; i < 150; i++) {
                requests.add(threads.submit(() -> probes.patient(this::purchases)));
            }
            Callable<Integer> waiting = () -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection();
            await().atMost(WAIT).until(waiting, count -> count == 140);
            locker.commit();
            for (Future<?> request : requests) {
                request.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void settingsOfThePoolsApply() {
        probes.usual(() -> {
            assertThat(main.queryForObject("SELECT current_schema()", String.class))
                    .isEqualTo("shop_test");
            assertThat(main.queryForObject("SHOW application_name", String.class))
                    .isEqualTo("shop-test");
            assertThat(probes.isolation()).isEqualTo("read uncommitted");
            assertThat(stock.queryForObject("SELECT @@wait_timeout", Integer.class))
                    .isEqualTo(4321);
        });
    }

    @Test
    void readOnlyTransactionCannotDelete() {
        orders.accept(1);
        assertThatThrownBy(() -> probes.readOnly(() -> main.update("DELETE FROM purchase")))
                .hasMessageContaining("read-only");
        assertThat(main.update("DELETE FROM purchase")).isOne();
    }

    @Test
    void isolationLastsForOneTransaction() {
        assertThat(probes.serializable()).isEqualTo("serializable");
        assertThat(probes.isolation()).isEqualTo("read uncommitted");
    }

    @Test
    void defaultTimeoutEndsAStatement() {
        assertThatThrownBy(() -> probes.usual(() -> main.execute("SELECT pg_sleep(50)")))
                .isInstanceOf(DataAccessException.class)
                .hasMessageContaining("canceling statement");
    }
}
