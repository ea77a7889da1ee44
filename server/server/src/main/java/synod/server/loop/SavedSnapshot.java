package synod.server.loop;

/**
 * Last snapshot that this server has saved since its start.
 *
 * @param slot the last slot of the log in it; 0 if there is no such snapshot
 * @param zxid the last change in it; 0 if there is no such snapshot
 * @param wallMillis the time when it was saved, in milliseconds since 1970; 0 if there is no such snapshot
 */
public record SavedSnapshot(long slot, long zxid, long wallMillis) {
    static final SavedSnapshot NONE = new SavedSnapshot(0, 0, 0);
}
