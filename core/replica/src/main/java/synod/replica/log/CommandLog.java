package synod.replica.log;

import java.util.function.BooleanSupplier;
import synod.kernel.ByteWriter;
import synod.kernel.Turn;

/**
 * The log as the client side of one service uses it. Commands of one server are applied in the order in which they were
 * submitted, and each exactly once, also if the leader changes meanwhile.
 */
public interface CommandLog {
    /** Returns the buffer for one command. {@link #submit} must follow before anything else is asked of the log. */
    ByteWriter begin();

    /**
     * Submits the command that was written to {@link #begin}.
     *
     * @param waiter the connection or call that waits for the result on this server; 0 if there is none
     */
    void submit(long waiter);

    /** Submits a command of the ZooKeeper service that may be withdrawn. A log that never repeats a command has no use for that. */
    default void submit(long waiter, Withdrawal withdrawal) {
        submit(waiter);
    }

    /**
     * Returns the waiter of the command that is being applied; 0 if it was submitted by another server or nothing waits for
     * it. To be asked while the state machine reports the result.
     */
    long waiter();

    /** Returns the length of all commands that this server has submitted and not applied yet; 0 if they are not counted. */
    default long pendingBytes() {
        return 0;
    }

    /** Returns the place in the log of the command that is being applied, or of the last one. */
    Turn turn();

    /**
     * Asks for a state that contains everything that was chosen before now. {@link ClientSide#onReadable} follows when this
     * server has applied it.
     *
     * @param waiter a connection or call; not 0
     */
    ReadBarrier awaitRead(long waiter);

    /** Like {@link #awaitRead}, but a leader with {@code synod.reads=lease} may rely on its lease instead of a quorum. */
    default ReadBarrier awaitLeasedRead(long waiter) {
        return awaitRead(waiter);
    }

    /**
     * Like {@link #awaitRead}, but the leader first restarts the timer of a session, and answers only if it has submitted no expiry of it.
     * Needs feature level 7. With ZAB, no leader is asked.
     *
     * @param attachment the question has no effect if the session has another one, because its client may have moved on and died
     * @param isWanted the question is repeated while this is true
     */
    default void awaitRenewal(long session, long attachment, BooleanSupplier isWanted, Runnable then) {}
}
