package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;
import synod.transactions.xa.XaEvent;

/** Starts an application of Spring Boot that has no bean for transactions. */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class SpringBootIT {
    /** The broker of another test is on the class path. */
    @EnableAutoConfiguration(excludeName = "org.springframework.boot.activemq.autoconfigure.ActiveMQAutoConfiguration")
    public static class Shop {
        @Transactional
        public void order(int id, JdbcTemplate... databases) {
            for (JdbcTemplate database : databases) {
                database.update("INSERT INTO orders VALUES (?)", id);
            }
        }
    }

    @Test
    void onePropertyMakesTransactionalCommitInAllDatabasesOrInNone() throws Exception {
        Machines machines = Machines.get();
        String create = "CREATE TABLE orders (id int PRIMARY KEY)";
        Machines.execute(machines.postgres, create);
        Machines.execute(machines.mariadb, create, "INSERT INTO orders VALUES (2)");
        Map<String, Object> properties =
                Map.of("synod.transactions.servers", machines.servers, "spring.datasource.url", machines.postgres);
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
            context.register(Shop.class);
            context.refresh();
            SynodTransactions transactions = context.getBean(SynodTransactions.class);
            JdbcTemplate main = context.getBean(JdbcTemplate.class);
            JdbcTemplate second = new JdbcTemplate(transactions.dataSource("stock", Machines.xa(machines.mariadb)));
            Shop shop = context.getBean(Shop.class);
            shop.order(1, main, second);
            assertThatThrownBy(() -> shop.order(2, main, second)).isInstanceOf(DuplicateKeyException.class);
            assertThat(transactions.metrics().count(XaEvent.DECIDED)).isOne();
            assertThat(context.getBean(TransactionSettings.class).realm()).isEqualTo("synod.it.jta");
        }
        assertThat(Machines.column(machines.postgres, "SELECT id FROM orders")).containsExactly("1");
        assertThat(Machines.column(machines.mariadb, "SELECT id FROM orders ORDER BY id"))
                .containsExactly("1", "2");
    }
}
