package synod.locking;

/**
 * A session, as each call names it.
 *
 * @param key the secret that proves that the session belongs to this client
 * @param epoch the master to which the call is addressed
 */
public record SessionId(long id, long key, long epoch) {
    @Override
    public String toString() {
        return "session " + id + " in epoch " + epoch;
    }
}
