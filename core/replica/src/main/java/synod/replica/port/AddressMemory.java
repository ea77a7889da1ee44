package synod.replica.port;

/** The part of {@link RequestMemory} that all connections from one address use. */
public final class AddressMemory {
    long requestBytes;

    /** The ticket of its latest reservation. */
    long lastTicket;
}
