import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/** Takes orders with Spring's {@code @Transactional}. The arguments are the JDBC URLs of PostgreSQL and MariaDB. */
public class SpringOrders {
    private static String[] urls;

    public static void main(String[] arguments) {
        urls = arguments;
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(Beans.class)) {
            JdbcTemplate orders = context.getBean("orders", JdbcTemplate.class);
            JdbcTemplate stock = context.getBean("stock", JdbcTemplate.class);
            orders.execute("CREATE TABLE example_orders (amount int); CREATE TABLE example_attempts (amount int)");
            stock.execute("CREATE TABLE example_stock (pieces int CHECK (pieces >= 0)) SELECT 10 AS pieces");
            Shop shop = context.getBean(Shop.class);
            shop.order(1);
            try {
                shop.order(100);
            } catch (RuntimeException e) {
                System.out.println("the second order is rolled back: " + e.getMessage());
            }
            System.out.println("orders " + orders.queryForObject("SELECT count(*) FROM example_orders", Long.class)
                    + ", stock " + stock.queryForObject("SELECT pieces FROM example_stock", Long.class)
                    + ", attempts " + orders.queryForObject("SELECT count(*) FROM example_attempts", Long.class));
            orders.execute("DROP TABLE example_orders, example_attempts");
            stock.execute("DROP TABLE example_stock");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    public static class Beans {
        @Bean
        public SynodTransactions synod() throws Exception {
            String servers = System.getenv().getOrDefault("SYNOD_SERVER", "127.0.0.1:2181");
            return SynodTransactions.start(
                    TransactionSettings.builder(servers, "shop").build());
        }

        @Bean
        public JtaTransactionManager transactionManager(SynodTransactions synod) {
            return new JtaTransactionManager(synod, synod);
        }

        @Bean
        public JdbcTemplate orders(SynodTransactions synod) {
            PGXADataSource postgres = new PGXADataSource();
            postgres.setUrl(urls[0]);
            return new JdbcTemplate(synod.dataSource("orders", postgres));
        }

        @Bean
        public JdbcTemplate stock(SynodTransactions synod) throws Exception {
            return new JdbcTemplate(synod.dataSource("stock", new MariaDbDataSource(urls[1])));
        }

        @Bean
        public Attempts attempts(@Qualifier("orders") JdbcTemplate orders) {
            return new Attempts(orders);
        }

        @Bean
        public Shop shop(
                @Qualifier("orders") JdbcTemplate orders, @Qualifier("stock") JdbcTemplate stock, Attempts attempts) {
            return new Shop(orders, stock, attempts);
        }
    }

    public static class Attempts {
        private final JdbcTemplate orders;

        public Attempts(JdbcTemplate orders) {
            this.orders = orders;
        }

        /** Commits also if the order fails. */
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void record(int amount) {
            orders.update("INSERT INTO example_attempts VALUES (?)", amount);
        }
    }

    public static class Shop {
        private final JdbcTemplate orders;
        private final JdbcTemplate stock;
        private final Attempts attempts;

        public Shop(JdbcTemplate orders, JdbcTemplate stock, Attempts attempts) {
            this.orders = orders;
            this.stock = stock;
            this.attempts = attempts;
        }

        @Transactional
        public void order(int amount) {
            orders.update("INSERT INTO example_orders VALUES (?)", amount);
            attempts.record(amount);
            stock.update("UPDATE example_stock SET pieces = pieces - ?", amount);
        }
    }
}
