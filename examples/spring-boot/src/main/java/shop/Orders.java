package shop;

import jakarta.persistence.EntityManager;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Turns orders into purchases. */
@Service
public class Orders {
    private final EntityManager purchases;
    private final JdbcTemplate stock;
    private final JmsTemplate broker;

    Orders(EntityManager purchases, @Qualifier("stock") DataSource stock, JmsTemplate broker) {
        this.purchases = purchases;
        this.stock = new JdbcTemplate(stock);
        this.broker = broker;
        this.stock.execute("CREATE TABLE IF NOT EXISTS reservation (number bigint)");
    }

    /** With Synod, taking the order, both rows and the confirmation happen together or not at all. */
    @JmsListener(destination = "orders")
    @Transactional
    public void accept(long number) {
        stock.update("INSERT INTO reservation VALUES (?)", number);
        purchases.persist(new Purchase(number));
        broker.convertAndSend("confirmations", number);
    }

    @JmsListener(destination = "confirmations")
    public void confirm(long number) {
        System.out.println("confirmed order " + number);
    }
}
