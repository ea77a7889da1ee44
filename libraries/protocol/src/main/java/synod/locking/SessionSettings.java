package synod.locking;

/**
 * The times of a session.
 *
 * @param leaseMillis the lease that the client asks for
 * @param graceNanos the time for which the client looks for a master after its lease has ended
 * @param connectNanos the maximum time to open the session
 * @param renewsEarly true to renew the lease after each tenth of it
 */
public record SessionSettings(int leaseMillis, long graceNanos, long connectNanos, boolean renewsEarly) {}
