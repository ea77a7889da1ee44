package synod.replica.log;

/**
 * The moment at which one server may vote for a write.
 *
 * @param mode the choice of the operator
 * @param boot changes whenever the kernel may have lost writes, as after a reboot or a remount; 0 if that cannot be told
 */
public record Durability(Mode mode, long boot) {
    /** A server that waits for its disk, on an unknown machine. */
    public static final Durability DEFAULT = new Durability(Mode.DISK, 0);

    /** The values of {@code synod.durability}. */
    public enum Mode {
        /** A write is answered when a quorum has synced it. */
        DISK,
        /** A plain write is also answered when all voters have handed it to their kernels. */
        REPLICAS
    }

    public boolean allowsEarlyVotes() {
        return mode == Mode.REPLICAS;
    }
}
