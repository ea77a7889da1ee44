package shop;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;

/** An order that the shop has accepted. */
@Entity
public class Purchase {
    @Id
    @GeneratedValue
    private Long id;

    @Column(unique = true)
    private long number;

    protected Purchase() {}

    Purchase(long number) {
        this.number = number;
    }
}
