package shop;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.util.UUID;

/** An order that the shop has accepted. */
@Entity
public class Purchase {
    /** No sequence: Hibernate would take the one in the schema of the tests for its own, and create none. */
    @Id
    @GeneratedValue
    private UUID id;

    @Column(unique = true)
    private long number;

    protected Purchase() {}

    Purchase(long number) {
        this.number = number;
    }
}
