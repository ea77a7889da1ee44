package synod.kernel;

/**
 * Tells a state machine if the replicated state may grow. The answers follow from the log alone, so they are equal on all servers.
 * The last accepted command may exceed a limit by its own size.
 */
public interface DataRoom {
    /** The maximum memory of a node that may use the reserve for locks and elections. */
    int SMALL_NODE_BYTES = 2 << 10;

    /** Room without a limit. */
    DataRoom ANY = new DataRoom() {
        @Override
        public boolean admitsData() {
            return true;
        }

        @Override
        public boolean admitsSessions() {
            return true;
        }

        @Override
        public boolean hasReserve() {
            return true;
        }
    };

    /** Returns true if znodes, lock nodes and transaction outcomes may grow. */
    boolean admitsData();

    /** Returns true if a small node for a lock or an election fits. They have a bounded reserve, so full data does not stop them. */
    default boolean admitsLocks() {
        return admitsData();
    }

    /** Returns true if there may be more sessions and requests for locks. They have their own room, so full data does not stop them. */
    boolean admitsSessions();

    /** Returns true if a little more data fits, for work that cannot be refused: the entries of a mirror, and the recovery of transactions. */
    boolean hasReserve();
}
