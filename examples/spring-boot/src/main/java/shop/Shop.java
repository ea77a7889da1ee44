package shop;

import com.zaxxer.hikari.HikariDataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.core.JmsTemplate;

/** A shop with JPA, two databases and a broker. It uses no class of Synod. Each argument is the number of an order to place. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    /** It is no default candidate, so that Spring Boot still creates the pool of {@code spring.datasource}. */
    @Bean(defaultCandidate = false)
    @Qualifier("stock")
    @ConfigurationProperties("shop.stock")
    HikariDataSource stock() {
        return new HikariDataSource();
    }

    @Bean
    ApplicationRunner placeOrders(JmsTemplate broker) {
        return arguments -> arguments.getNonOptionArgs().forEach(order -> broker.convertAndSend("orders", order));
    }
}
