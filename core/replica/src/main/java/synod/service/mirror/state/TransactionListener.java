package synod.service.mirror.state;

/** Observes the transactions of this ensemble, before their results reach the clients. */
public interface TransactionListener {
    /** Ignores all transactions. */
    TransactionListener NONE = new TransactionListener() {
        @Override
        public void begin() {}

        @Override
        public void end(long timeMillis, long session, boolean changesSession) {}
    };

    /** A transaction may follow. No call of {@link #end} follows if the command is refused. */
    void begin();

    /** A part of the transaction has taken a zxid of its own. The next part follows at once. */
    default void endPart(long timeMillis, long session) {}

    /**
     * The transaction has taken its zxid.
     *
     * @param timeMillis 0 if the transaction has no time that is equal on all servers
     * @param session the session that has caused the transaction; 0 for none
     * @param changesSession true if that session has begun or ended
     */
    void end(long timeMillis, long session, boolean changesSession);
}
