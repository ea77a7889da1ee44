package app;

import com.zaxxer.hikari.HikariDataSource;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;

/** Commits in two pools before and after a refresh of Spring Cloud, without and with its own list of exempt beans. */
@SpringBootApplication(proxyBeanMethods = false)
public class Main {
    @Bean(defaultCandidate = false)
    @ConfigurationProperties("stock")
    HikariDataSource stock() {
        return new HikariDataSource();
    }

    public static void main(String[] args) {
        String first = run(args[0], "--spring.datasource.hikari.pool-name=orders");
        String second = run(args[0], "--spring.cloud.refresh.never-refreshable=own,com.zaxxer.hikari.HikariDataSource");
        System.out.println(first + "; " + second);
    }

    private static String run(String servers, String setting) {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Main.class,
                setting,
                "--spring.jmx.enabled=true",
                "--synod.transactions.servers=" + servers,
                "--spring.datasource.url=jdbc:h2:mem:orders",
                "--stock.jdbc-url=jdbc:h2:mem:stock")) {
            JdbcTemplate orders = context.getBean(JdbcTemplate.class);
            JdbcTemplate stock = new JdbcTemplate(context.getBean("stock", DataSource.class));
            List<JdbcTemplate> both = List.of(orders, stock);
            both.forEach(database -> database.execute("DROP TABLE IF EXISTS item; CREATE TABLE item (id int)"));
            TransactionTemplate transaction = new TransactionTemplate(context.getBean(JtaTransactionManager.class));
            for (int round = 0; round < 2; round++) {
                transaction.executeWithoutResult(
                        status -> both.forEach(database -> database.update("INSERT INTO item VALUES (1)")));
                context.getBean(ContextRefresher.class).refresh();
            }
            List<Integer> rows = both.stream()
                    .map(database -> database.queryForObject("SELECT count(*) FROM item", Integer.class))
                    .toList();
            ConfigurationPropertiesRebinder rebinder = context.getBean(ConfigurationPropertiesRebinder.class);
            String before = health(context);
            context.getBean(SynodTransactions.class).register("broken", ResourceKind.OTHER, () -> {
                throw new IllegalStateException("no connection");
            });
            return "rows " + rows + ", exempt " + rebinder.getNeverRefreshable().contains("own") + ", " + before
                    + " then " + health(context);
        }
    }

    private static String health(ConfigurableApplicationContext context) {
        context.getBean(SynodTransactions.class).recover();
        return context.getBean(HealthEndpoint.class).healthForPath("synodRecovery").getStatus().getCode();
    }
}
