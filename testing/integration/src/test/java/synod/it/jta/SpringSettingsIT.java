package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mysql.cj.conf.PropertySet;
import com.mysql.cj.jdbc.JdbcConnection;
import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import jakarta.jms.ConnectionFactory;
import jakarta.transaction.Status;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import javax.tools.ToolProvider;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import synod.jta.AgroalTransactions;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;
import synod.testkit.Ports;

/** Each setting of Spring Boot keeps its effect, or stops the start by its name. The example has the usual ones. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class SpringSettingsIT {
    @EnableAutoConfiguration
    public static class Plain {}

    public static class SecondDatabase {
        @Bean
        DataSource stock(SynodTransactions transactions, @Value("${mariadb}") String url) throws SQLException {
            return transactions.dataSource("stock", Machines.xa(url));
        }
    }

    public static class FurtherDatabase {
        @Bean(defaultCandidate = false)
        DataSource stock(SynodTransactions transactions, @Value("${mariadb}") String url) throws SQLException {
            return transactions.dataSource("stock", Machines.xa(url));
        }
    }

    public static class FurtherPool {
        @Bean(defaultCandidate = false)
        @ConfigurationProperties("stock")
        HikariDataSource stock() {
            return new HikariDataSource();
        }
    }

    public static class Replica {
        @Bean
        @Primary
        DataSource dataSource(SynodTransactions transactions, @Value("${mariadb}") String url) throws SQLException {
            LazyConnectionDataSourceProxy proxy =
                    new LazyConnectionDataSourceProxy(transactions.dataSource("main", Machines.xa(url)));
            proxy.setReadOnlyDataSource(transactions.dataSource("replica", Machines.xa(url)));
            return proxy;
        }
    }

    public static class Agroal {
        @Bean
        AgroalDataSource dataSource(
                SynodTransactions transactions,
                @Value("${spring.datasource.url}") String url,
                @Value("${agroal.driver:org.postgresql.xa.PGXADataSource}") String driver,
                @Value("${agroal.joins:true}") boolean joins)
                throws SQLException {
            XADataSource source = Machines.xa(url);
            AgroalDataSourceConfigurationSupplier settings = new AgroalDataSourceConfigurationSupplier();
            settings.connectionPoolConfiguration()
                    .maxSize(2)
                    .connectionFactoryConfiguration()
                    .connectionProviderClassName(driver)
                    .jdbcUrl(url);
            if (joins) {
                settings.connectionPoolConfiguration()
                        .transactionIntegration(new AgroalTransactions(
                                transactions, transactions.register("main", ResourceKind.of(source), source)));
            }
            return AgroalDataSource.from(settings);
        }
    }

    public static class SubclassOfAPool {
        @Bean(defaultCandidate = false)
        HikariDataSource stock() {
            return new HikariDataSource() {};
        }
    }

    public static class PoolWithAScope {
        @Bean(defaultCandidate = false)
        @Scope("prototype")
        HikariDataSource stock() {
            return new HikariDataSource();
        }
    }

    public static class OtherJtaManager {
        @Bean
        JtaTransactionManager otherManager() {
            return new JtaTransactionManager((UserTransaction) Proxy.newProxyInstance(
                    UserTransaction.class.getClassLoader(),
                    new Class<?>[] {UserTransaction.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("getStatus") ? Status.STATUS_NO_TRANSACTION : null));
        }
    }

    public static class OwnJtaManager {
        @Bean
        JtaTransactionManager ownManager(SynodTransactions transactions) {
            return new JtaTransactionManager(transactions, transactions);
        }
    }

    public static class Nested {
        @Transactional(propagation = Propagation.NESTED)
        public void attempt() {}
    }

    public static class BrokerWithoutXa {
        @Bean
        ConnectionFactory other(@Value("${spring.activemq.broker-url}") String url) {
            ConnectionFactory real = new ActiveMQConnectionFactory(url);
            return (ConnectionFactory) Proxy.newProxyInstance(
                    ConnectionFactory.class.getClassLoader(),
                    new Class<?>[] {ConnectionFactory.class},
                    (proxy, method, arguments) -> method.invoke(real, arguments));
        }
    }

    public static class Listener {
        private final List<String> deliveries = new CopyOnWriteArrayList<>();

        @JmsListener(destination = "news", subscription = "reader")
        @Transactional
        public void read(String text) {
            deliveries.add(text);
            if (deliveries.size() == 1) {
                throw new IllegalStateException("the test fails the first delivery");
            }
        }

        public List<String> deliveries() {
            return deliveries;
        }
    }

    public static class AuditingListener {
        @Autowired
        private JdbcTemplate database;

        @JmsListener(destination = "audited")
        @Transactional(noRollbackFor = IllegalArgumentException.class)
        public void read(String table) {
            database.update("INSERT INTO " + table + " VALUES (1)");
            throw new IllegalArgumentException("the test fails each delivery");
        }
    }

    private static final String OPTION = "spring.datasource.hikari.data-source-properties.";

    private final Machines machines;
    private final String name;
    private final Map<String, Object> properties = new HashMap<>();
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final BrokerService broker = new BrokerService();

    SpringSettingsIT() throws Exception {
        machines = Machines.get();
        name = machines.name("settings");
        String url = "tcp://127.0.0.1:" + Ports.free();
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.setUseShutdownHook(false);
        broker.addConnector(url);
        broker.start();
        properties.put("synod.transactions.servers", machines.servers);
        properties.put("synod.transactions.realm", name);
        properties.put("spring.datasource.url", machines.postgres);
        properties.put("spring.activemq.broker-url", url);
        properties.put("mariadb", machines.mariadb);
        properties.put(
                "mysql", machines.mariadb.replace("jdbc:mariadb", "jdbc:mysql").replace("&sslMode=disable", ""));
    }

    @AfterEach
    void stop() throws Exception {
        context.close();
        broker.stop();
    }

    /** @param settings pairs of the form {@code key=value}, with spaces between them */
    private void start(String settings, Class<?>... beans) {
        for (String setting : settings.split(" ", -1)) {
            if (!setting.isEmpty()) {
                String[] pair = setting.split("=", 2);
                properties.put(pair[0], pair[1]);
            }
        }
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(Plain.class);
        for (Class<?> bean : beans) {
            context.register(bean);
        }
        context.refresh();
    }

    private List<String> logOfStart(String settings, Class<?>... beans) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("synod.jta");
        log.setFilter(line -> lines.add(line.getMessage()));
        try {
            start(settings, beans);
        } finally {
            log.setFilter(null);
        }
        return lines;
    }

    @ParameterizedTest
    @CsvSource({
        "synod.transactions.relm=bank, synod.transactions.relm",
        "synod.transactions.servers= synod.transactions.server=a, synod.transactions.server is unknown",
        "synod.transactions.servers= synod.transaction.servers=a, synod.transaction.servers is unknown",
        "synod.transactions.auth=bank:secret, the servers refuse the credentials in auth",
        "synod.transactions.exclude=stok, synod.transactions.exclude has 'stok'",
        "synod.transactions.exclude=dataSource, synod.transactions.exclude has the default data source",
        "synod.transactions.servers=127.0.0.1:99999, synod.transactions.servers is invalid",
        "synod.transactions.realm=a/b, synod.transactions.realm is invalid",
        "synod.transactions.auth=bank, synod.transactions.auth is invalid",
        "synod.transactions.timeout=0s, synod.transactions.timeout is invalid",
        "synod.transactions.session-timeout=0s, synod.transactions.session-timeout is invalid",
        "synod.transactions.instance=a/b, synod.transactions.instance is invalid",
        "narayana.defaultTimeout=60, narayana.default-timeout has no effect",
        "narayana.recovery-db-credentials.user=admin, narayana.recovery-db-credentials has no effect",
        "narayana.messaginghub.max-connections=5, narayana.messaginghub has no effect",
        "spring.datasource.url=${mariadb} spring.datasource.hikari.data-source-properties.password=a&b"
                + " spring.datasource.xa.data-source-class-name=org.mariadb.jdbc.MariaDbDataSource,"
                + " has an & in data-source-properties.password",
        "spring.datasource.url=jdbc:derby:memory:x spring.datasource.driver-class-name=org.h2.Driver"
                + " spring.datasource.xa.data-source-class-name=org.apache.derby.jdbc.EmbeddedXADataSource,"
                + " which takes no URL",
        "synod.transactions.fingerprints.main=, synod.transactions.fingerprints is invalid",
        "synod.transactions.max-active=0, synod.transactions.max-active is invalid",
        "spring.datasource.hikari.data-source-class-name=org.postgresql.ds.PGSimpleDataSource"
                + " spring.datasource.hikari.data-source-properties.url=${spring.datasource.url},"
                + " both a data-source-class-name",
        "spring.datasource.type=org.springframework.jdbc.datasource.SimpleDriverDataSource, spring.datasource.type",
        "spring.datasource.url=jdbc:other:x spring.datasource.driver-class-name=org.h2.Driver, xa.data-source-class-name",
        "spring.datasource.url=jdbc:h2:mem:x spring.datasource.hikari.data-source-properties.colour=red, colour"
    })
    void settingWithoutEffectStopsTheStart(String settings, String named) {
        assertThatThrownBy(() -> start(settings)).hasStackTraceContaining(named);
    }

    @ParameterizedTest
    @ValueSource(classes = {SubclassOfAPool.class, PoolWithAScope.class})
    void poolThatCannotBeReplacedStopsTheStart(Class<?> beans) {
        assertThatThrownBy(() -> {
                    start("", beans);
                    context.getBean("stock");
                })
                .hasStackTraceContaining("'stock' is a subclass of HikariDataSource, or no singleton");
    }

    @Test
    void poolWithoutAUrlStopsTheStart() {
        assertThatThrownBy(() -> start("", FurtherPool.class)).hasStackTraceContaining("'stock' has no JDBC URL");
    }

    @Test
    void brokerWithoutItsPoolLibraryStopsTheStart() {
        context.setClassLoader(new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String className, boolean resolves) throws ClassNotFoundException {
                if (className.startsWith("org.messaginghub.")) {
                    throw new ClassNotFoundException(className);
                }
                return super.loadClass(className, resolves);
            }
        });
        assertThatThrownBy(() -> start("")).hasStackTraceContaining("Add the dependency org.messaginghub:pooled-jms");
    }

    /** The check needs only the name of the type, so the test does without the library. */
    @Test
    void clientOfNeo4jStopsTheStart(@TempDir Path folder) throws Exception {
        String type = "org.springframework.data.neo4j.core.Neo4jClient";
        Path source = Files.writeString(
                folder.resolve("Neo4jClient.java"),
                "package org.springframework.data.neo4j.core; public class Neo4jClient {}");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                folder.toString(),
                                "-d",
                                folder.toString(),
                                source.toString()))
                .isZero();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            context.setClassLoader(loader);
            context.registerBeanDefinition("graph", new RootBeanDefinition(loader.loadClass(type)));
            assertThatThrownBy(() -> start("")).hasMessageContaining("'graph' uses Neo4j");
        }
    }

    @Test
    void otherManagerForJtaStopsTheStart() {
        assertThatThrownBy(() -> start("", OtherJtaManager.class))
                .hasMessageContaining("'otherManager' uses another manager for JTA");
    }

    @Test
    void ownBeanForTheManagerOfSynodWorks() {
        start("narayana.log-dir=logs", OwnJtaManager.class);
        checkCommitAndRollback(context.getBean(HikariDataSource.class));
    }

    @Test
    void secondDatabaseCannotHideTheFirst() {
        assertThatThrownBy(() -> start("", SecondDatabase.class))
                .hasMessageContainingAll("'stock' hides spring.datasource.url", "defaultCandidate = false");
    }

    @Test
    void furtherDatabaseLeavesTheTemplateWithTheFirst() {
        start("", FurtherDatabase.class);
        assertThat(context.getBean(JdbcTemplate.class).queryForObject("SELECT version()", String.class))
                .startsWith("PostgreSQL");
    }

    @Test
    void nestedPropagationCausesAWarningAndFailsOnlyInsideATransaction() {
        assertThat(logOfStart("", Nested.class)).anyMatch(line -> line.contains("Nested.attempt"));
        Nested nested = context.getBean(Nested.class);
        nested.attempt();
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int)");
        context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            database.update("INSERT INTO " + name + " VALUES (1)");
            assertThatThrownBy(nested::attempt).isInstanceOf(NestedTransactionNotSupportedException.class);
        });
        assertThat(database.queryForList("SELECT id FROM " + name, Integer.class))
                .containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({
        "synod.transactions.servers= synod.servers=a, synod.servers, synod.transactions.servers",
        "synod.transactions.servers= synod.servers[0]=a, synod.servers[0], synod.transactions.servers",
        "synod.transactions.servers= synod.jta.server=a, synod.jta.server, synod.transactions.servers",
        "synod.transactions.servers= sinod.transactions.servers=a, sinod.transactions.servers, synod.transactions.servers",
        "synod.sessionTimeout=5s, synod.sessiontimeout, synod.transactions.session-timeout",
        "synod.transaction.database=shop, synod.transaction.database, synod.transactions.database"
    })
    void propertyWithAnotherPrefixCausesAWarning(String settings, String found, String meant) {
        assertThat(logOfStart(settings))
                .filteredOn(line -> line.contains("has no effect"))
                .containsExactly(
                        "the property " + found + " has no effect on the transactions of Synod. They use " + meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"synod.servers=a", "synod.transactions.servers=false synod.servers=a synod.timeout=5s"})
    void propertyOfTheApplicationCausesNoWarning(String settings) {
        assertThat(logOfStart(settings)).noneMatch(line -> line.contains("has no effect"));
    }

    /** The database is MariaDB, because the properties matter only to the driver. */
    @ParameterizedTest
    @ValueSource(strings = {"", " spring.datasource.xa.data-source-class-name=com.mysql.cj.jdbc.MysqlXADataSource"})
    void propertiesOfThePoolWinOverTheUrlOfMysql(String xa) throws SQLException {
        String text = "a+b%41&c#d";
        start("spring.datasource.url=${mysql}&connectTimeout=7000 " + OPTION + "connectTimeout=8000 " + OPTION
                + "trustCertificateKeyStorePassword=" + text + xa);
        try (Connection connection = context.getBean(DataSource.class).getConnection()) {
            PropertySet used = connection.unwrap(JdbcConnection.class).getPropertySet();
            assertThat(used.getProperty("connectTimeout").getStringValue()).isEqualTo("8000");
            assertThat(used.getProperty("trustCertificateKeyStorePassword").getStringValue())
                    .isEqualTo(text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " spring.datasource.xa.data-source-class-name=com.mysql.cj.jdbc.MysqlXADataSource"})
    void urlOfMysqlCannotWeakenTheSslModeOfThePool(String xa) {
        assertThatThrownBy(() -> {
                    start("spring.datasource.url=${mysql}&sslMode=DISABLED " + OPTION + "sslMode=REQUIRED" + xa);
                    context.getBean(JdbcTemplate.class).execute("SELECT 1");
                })
                .hasStackTraceContaining("SSL Connection required");
    }

    /** The driver of MySQL prefers the user of the pool, and that of MariaDB the user of the URL. */
    @ParameterizedTest
    @CsvSource({"mysql, shop", "mariadb, root"})
    void driverChoosesTheUserAndKeepsSecretsOutOfItsUrl(String driver, String user) throws SQLException {
        start("spring.datasource.url=${" + driver + "} spring.datasource.username=shop " + OPTION
                + "trustCertificateKeyStorePassword=secret");
        assertThat(context.getBean(JdbcTemplate.class).queryForObject("SELECT user()", String.class))
                .startsWith(user + "@");
        if (driver.equals("mysql")) {
            try (Connection connection = context.getBean(DataSource.class).getConnection()) {
                assertThat(connection.getMetaData().getURL()).doesNotContain("secret");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, Agroal.class})
    void postgresThatCannotPrepareStopsTheStart(Class<?> pool) throws SQLException {
        // The setting needs a restart of the database, so a function in the search path reports it.
        Machines.execute(
                machines.postgres,
                "CREATE SCHEMA " + name,
                "CREATE FUNCTION " + name + ".current_setting(text) RETURNS text LANGUAGE sql AS 'SELECT 0::text'");
        properties.put("spring.datasource.url", machines.postgres + "&currentSchema=" + name + ",pg_catalog");
        assertThatThrownBy(() -> start("", pool)).hasMessageContainingAll("'dataSource'", "max_prepared_transactions");
    }

    @ParameterizedTest
    @CsvSource({
        "agroal.joins=false, AgroalTransactions as its transactionIntegration",
        "agroal.driver=org.postgresql.Driver, XADataSource class of the driver as its connectionProviderClass"
    })
    void poolOfAgroalThatCannotTakePartStopsTheStart(String settings, String remedy) {
        assertThatThrownBy(() -> start(settings, Agroal.class)).hasMessageContainingAll("'dataSource'", remedy);
    }

    @Test
    void poolOfAgroalRollsBack() {
        start("", Agroal.class);
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int)");
        context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            assertThat(database.update("INSERT INTO " + name + " VALUES (1)")).isOne();
            status.setRollbackOnly();
        });
        assertThat(database.queryForList("SELECT id FROM " + name)).isEmpty();
    }

    @Test
    void failedConnectionNamesTheServersAndTheTime() {
        String servers = "127.0.0.1:" + Ports.free();
        assertThatThrownBy(() -> start("synod.transactions.session-timeout=10 synod.transactions.servers=" + servers))
                .hasStackTraceContaining(
                        "cannot connect to Synod at " + servers + " within the session timeout of 10 ms");
    }

    @ParameterizedTest
    @CsvSource({"60, 1", "60s, 0", "60ms, 0", "60000, 0"})
    void smallTimeoutWithoutAUnitCausesAWarning(String timeout, int warnings) {
        assertThat(logOfStart("synod.transactions.timeout=" + timeout))
                .filteredOn(line -> line.startsWith("synod.transactions.timeout="))
                .hasSize(warnings)
                .allMatch(line -> line.contains("60 milliseconds"));
    }

    @Test
    void listenerKeepsItsWorkAfterAnExceptionWithoutRollback() throws Exception {
        start(
                "spring.activemq.broker-url=" + properties.get("spring.activemq.broker-url")
                        + "?jms.redeliveryPolicy.maximumRedeliveries=0",
                AuditingListener.class);
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int)");
        context.getBean(JmsTemplate.class).convertAndSend("audited", name);
        Destination failed = broker.getDestination(new ActiveMQQueue("ActiveMQ.DLQ"));
        Program.await(
                "the failed message",
                () -> failed.getDestinationStatistics().getMessages().getCount() == 1);
        assertThat(database.queryForList("SELECT id FROM " + name)).hasSize(1);
    }

    @Test
    void excludedPoolStaysAsItIs() {
        start("synod.transactions.exclude=stock stock.jdbc-url=${mariadb}", FurtherPool.class);
        assertThat(context.getBean("stock")).isExactlyInstanceOf(HikariDataSource.class);
    }

    @Test
    void poolWithADataSourceClassCommitsAndRollsBack() {
        start(
                "stock.data-source-class-name=org.postgresql.ds.PGSimpleDataSource"
                        + " stock.data-source-properties.url=${spring.datasource.url}",
                FurtherPool.class);
        checkCommitAndRollback(context.getBean("stock", HikariDataSource.class));
    }

    private void setVariables(Map<String, Object> variables) {
        context.getEnvironment()
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", variables));
    }

    @ParameterizedTest
    @CsvSource({"RELAM, relam", "SERVER, server", "MAX_ACTIV, max.activ", "EXCLUDES_0, excludes[0]"})
    void misspeltVariableStopsTheStart(String variable, String property) {
        setVariables(Map.of("SYNOD_TRANSACTIONS_" + variable, "x"));
        assertThatThrownBy(() -> start("")).hasStackTraceContaining("synod.transactions." + property + " is unknown");
    }

    @Test
    void variablesOfOthersDoNotStopTheStart() {
        Map<String, Object> variables = new HashMap<>(Map.of("SYNOD_TRANSACTIONS_PASSWORD", "secret"));
        // Kubernetes sets these for each Service of the namespace.
        for (String service : List.of("", "_SERVERS", "_DATABASE", "_AUTH", "_TIMEOUT", "_0")) {
            for (String suffix : List.of(
                    "SERVICE_HOST",
                    "SERVICE_PORT",
                    "SERVICE_PORT_CLIENT",
                    "PORT",
                    "PORT_2181_TCP",
                    "PORT_2181_TCP_PROTO",
                    "PORT_2181_TCP_PORT",
                    "PORT_2181_TCP_ADDR")) {
                variables.put("SYNOD_TRANSACTIONS" + service + "_" + suffix, "unused");
            }
        }
        variables.put("NARAYANA_PORT", "unused");
        setVariables(variables);
        start("");
        checkCommitAndRollback(context.getBean(HikariDataSource.class));
    }

    @Test
    void variablesHaveBothSpellingsAndTheLimitNamesItsKey() {
        setVariables(Map.of("SYNOD_TRANSACTIONS_MAX_ACTIVE", "1", "SYNOD_TRANSACTIONS_SESSIONTIMEOUT", "8s"));
        start("");
        assertThat(context.getBean(TransactionSettings.class).sessionTimeout()).hasSeconds(8);
        TransactionTemplate separate = context.getBean(TransactionTemplate.class);
        separate.setPropagationBehavior(Propagation.REQUIRES_NEW.value());
        assertThatThrownBy(() -> separate.execute(outer -> separate.execute(inner -> 1)))
                .hasStackTraceContaining("synod.transactions.max-active");
    }

    @Test
    void unusableDefaultRealmNamesBothKeys() {
        properties.remove("synod.transactions.realm");
        assertThatThrownBy(() -> start("spring.application.name=shop/api"))
                .hasStackTraceContaining("synod.transactions.realm, whose default is spring.application.name");
    }

    @Test
    void replicaOfALazyProxyStopsTheStart() {
        assertThatThrownBy(() -> start("", Replica.class)).hasMessageContaining("setReadOnlyDataSource");
    }

    @Test
    void markedTransactionRunsItsFirstStatementAndRollsItBack() {
        start("");
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int)");
        assertThatThrownBy(() -> transaction.executeWithoutResult(outer -> {
                    transaction.executeWithoutResult(inner -> inner.setRollbackOnly());
                    assertThat(database.update("INSERT INTO " + name + " VALUES (1)"))
                            .isOne();
                }))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(database.queryForList("SELECT id FROM " + name)).isEmpty();
    }

    @Test
    void localManagerOfALibraryCommitsOnlyOutsideATransaction() {
        start("");
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int)");
        TransactionTemplate local =
                new TransactionTemplate(new DataSourceTransactionManager(context.getBean(DataSource.class)));
        Runnable library = () -> local.execute(status -> database.update("INSERT INTO " + name + " VALUES (1)"));
        TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> library.run()))
                .hasRootCauseMessage("commit is not allowed in a distributed transaction");
        TransactionTemplate outside = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        outside.setPropagationBehavior(Propagation.NOT_SUPPORTED.value());
        transaction.executeWithoutResult(status -> {
            outside.executeWithoutResult(none -> library.run());
            status.setRollbackOnly();
        });
        assertThat(database.queryForList("SELECT id FROM " + name)).hasSize(1);
    }

    @Test
    void poolAndRecoveryLogInWithTheUserOfTheProperties() throws SQLException {
        Machines.execute(machines.postgres, "CREATE ROLE " + name + " LOGIN");
        start("spring.datasource.username=" + name + " spring.datasource.url="
                + machines.postgres.replace("?user=postgres", ""));
        assertThat(context.getBean(JdbcTemplate.class).queryForObject("SELECT current_user", String.class))
                .isEqualTo(name);
        Program.await("a complete scan", context.getBean(SynodTransactions.class)::recover);
    }

    /** The servers need a moment to start and to elect a leader, so the commit begins without a connection. */
    @Test
    void transactionWaitsOutAnElection() throws SQLException {
        start("synod.transactions.session-timeout=20s", FurtherDatabase.class);
        Machines.createAccounts(machines.postgres, name, 1);
        Machines.createAccounts(machines.mariadb, name, 1);
        context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
            for (String bean : List.of("dataSource", "stock")) {
                new JdbcTemplate(context.getBean(bean, DataSource.class)).update("UPDATE " + name + " SET balance = 1");
            }
            machines.killEnsemble();
            machines.ensemble.startAll();
        });
        for (String url : List.of(machines.postgres, machines.mariadb)) {
            assertThat(Machines.number(url, "SELECT balance FROM " + name)).isOne();
        }
    }

    @Test
    void propertyReplacesTheFingerprintOfAPool() throws Exception {
        start("synod.transactions.database=mainDb synod.transactions.fingerprints.mainDb=abc");
        assertThat(context.getBean(DataSource.class)
                        .unwrap(RecoverableResource.class)
                        .fingerprint())
                .hasToString("ba7816bf8f01cfea");
    }

    @Test
    void serversCanBeAList() {
        properties.remove("synod.transactions.servers");
        String[] servers = machines.servers.split(",", -1);
        start("synod.transactions.servers[0]=" + servers[0] + " synod.transactions.servers[1]=" + servers[1]);
        assertThat(context.getBean(PlatformTransactionManager.class)).isInstanceOf(JtaTransactionManager.class);
        assertThat(context.getBean(TransactionSettings.class).timeout()).hasDays(20);
    }

    @Test
    void switchOfSpringBootTurnsJtaOff() {
        start("spring.jta.enabled=false");
        assertThat(context.getBean(PlatformTransactionManager.class)).isNotInstanceOf(JtaTransactionManager.class);
        assertThat(context.getBean(DataSource.class)).isExactlyInstanceOf(HikariDataSource.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "spring.datasource.hikari.auto-commit=false",
                "spring.datasource.url=jdbc:h2:mem:settings",
                "spring.datasource.url=${mariadb} spring.datasource.hikari.auto-commit=false",
                "spring.datasource.url=${mysql}",
                "spring.datasource.xa.data-source-class-name=org.postgresql.xa.PGXADataSource"
            })
    void poolCommitsAndRollsBack(String settings) {
        start(settings);
        checkCommitAndRollback(context.getBean(HikariDataSource.class));
    }

    private void checkCommitAndRollback(HikariDataSource pool) {
        JdbcTemplate database = new JdbcTemplate(pool);
        TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
        database.execute(
                "CREATE TABLE " + name + " (id int)" + (pool.isAutoCommit() || isMaria(pool) ? "" : "; COMMIT"));
        transaction.executeWithoutResult(status -> database.update("INSERT INTO " + name + " VALUES (1)"));
        transaction.executeWithoutResult(status -> {
            database.update("INSERT INTO " + name + " VALUES (2)");
            status.setRollbackOnly();
        });
        assertThat(database.queryForList("SELECT id FROM " + name, Integer.class))
                .containsExactly(1);
        assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        context.close();
        assertThat(pool.isClosed()).isTrue();
    }

    private static boolean isMaria(HikariDataSource pool) {
        return pool.getJdbcUrl().startsWith("jdbc:mariadb");
    }

    @Test
    void violationAtTheCommitKeepsItsType() {
        start("");
        JdbcTemplate database = context.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE " + name + " (id int UNIQUE INITIALLY DEFERRED)");
        assertThatThrownBy(() -> context.getBean(TransactionTemplate.class)
                        .executeWithoutResult(status -> database.update("INSERT INTO " + name + " VALUES (1), (1)")))
                .isInstanceOf(DuplicateKeyException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "spring.activemq.pool.enabled=true",
                "spring.jms.cache.enabled=false",
                "spring.jms.listener.session.transacted=true spring.jms.template.session.transacted=true",
                "spring.jms.listener.session.acknowledge-mode=client",
                "spring.jms.client-id=shop spring.jms.subscription-durable=true",
                "spring.transaction.default-timeout=30s spring.jms.listener.receive-timeout=0"
            })
    void listenerMissesNoMessageOfATopic(String settings) {
        start(settings + " spring.jms.pub-sub-domain=true", Listener.class);
        Program.await(
                "the subscription",
                () -> !broker.getDestination(new ActiveMQTopic("news"))
                        .getConsumers()
                        .isEmpty());
        JmsTemplate template = context.getBean(JmsTemplate.class);
        TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
        transaction.executeWithoutResult(status -> {
            template.convertAndSend("news", "never");
            status.setRollbackOnly();
        });
        transaction.executeWithoutResult(
                status -> IntStream.range(0, 3).forEach(i -> template.convertAndSend("news", "m" + i)));
        List<String> deliveries = context.getBean(Listener.class).deliveries();
        Program.await("the last message", () -> deliveries.contains("m2"));
        assertThat(deliveries).containsExactly("m0", "m0", "m1", "m2");
    }

    @Test
    void messageOfABrokerWithoutXaComesAgain() {
        start("", BrokerWithoutXa.class, Listener.class);
        JmsTemplate template = context.getBean(JmsTemplate.class);
        template.convertAndSend("news", "first");
        template.convertAndSend("news", "last");
        List<String> deliveries = context.getBean(Listener.class).deliveries();
        Program.await("the last message", () -> deliveries.contains("last"));
        assertThat(deliveries).containsExactly("first", "first", "last");
    }
}
