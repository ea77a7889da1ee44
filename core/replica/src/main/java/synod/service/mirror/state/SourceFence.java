package synod.service.mirror.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The decision of a source to take no writes, because a mirror takes its place.
 *
 * @param successor the id of the mirror, or {@link #OPERATOR}
 * @param attempt grows with each promotion that this mirror begins
 * @param zxid the last change of the source when it entered the state
 */
public record SourceFence(String successor, long attempt, PathFilter filter, State state, long zxid) {
    /** The successor in a fence that an operator has set. */
    public static final String OPERATOR = "operator";

    /** No id of a mirror has a colon. */
    private static final String AFTER_RECOVERY = "recovery:";

    /** The successor in the entry of {@link #owedLeaps}. */
    static final String OWED_LEAPS = "leaps:";

    /** The state of a fence. The order is part of the format. */
    public enum State {
        /** The source takes no writes until the mirror confirms, or until the time is over. */
        PAUSED,
        /** The source takes no writes. */
        FENCED,
        /** The attempt has ended, or was refused. */
        OPEN
    }

    /** A request about a fence. The order is part of the format. */
    public enum Step {
        /** Begins a pause. */
        PAUSE,
        /** Turns the pause into a fence, unless it has ended. */
        CONFIRM,
        /** Sets a fence without a pause. */
        FORCE,
        /** Ends the pause, unless it has become a fence. */
        RESUME
    }

    /**
     * Returns the pause with which a recovered or restored source waits for a mirror, which may have been promoted meanwhile. It is an ordinary fence in
     * the log, so it changes no format. Its attempt is the formation that the recovery has begun, or 0 in a seed.
     */
    static SourceFence awaiting(String mirror, int formation, long zxid) {
        return new SourceFence(
                AFTER_RECOVERY + mirror,
                Integer.toUnsignedLong(formation),
                PathFilter.whole(false),
                State.PAUSED,
                zxid);
    }

    /**
     * Returns the entry that counts, as its attempt, the recoveries whose leap a frozen state has postponed. It is an open fence, so it
     * changes no format, and earlier releases keep it and ignore it.
     */
    static SourceFence owedLeaps(long count) {
        return new SourceFence(OWED_LEAPS, count, PathFilter.whole(false), State.OPEN, 0);
    }

    /** Returns the id of the mirror if this is a pause of {@link #awaiting}; otherwise null. */
    public @Nullable String awaitedMirror() {
        return state == State.PAUSED && isOfRecovery() ? successor.substring(AFTER_RECOVERY.length()) : null;
    }

    /** Returns true if this pause still waits, and the data is still that of its recovery. */
    boolean awaitsIn(int formation) {
        return awaitedMirror() != null && attempt == Integer.toUnsignedLong(formation);
    }

    boolean isOfRecovery() {
        return successor.startsWith(AFTER_RECOVERY);
    }

    /** Returns the command that ends this fence, if it is a pause. */
    public ShippingCommand resumption() {
        return new ShippingCommand.Fence(successor, attempt, filter, Step.RESUME);
    }

    SourceFence opened() {
        return new SourceFence(successor, attempt, filter, State.OPEN, zxid);
    }

    void write(ByteWriter out) {
        out.writeText(successor);
        out.writeLong(attempt);
        filter.write(out);
        out.writeConstant(state);
        out.writeLong(zxid);
    }

    static SourceFence read(ByteReader in) throws MalformedBytesException {
        return new SourceFence(
                in.readText(),
                in.readLong(),
                PathFilter.read(in),
                in.readConstant(List.of(State.values())),
                in.readLong());
    }
}
