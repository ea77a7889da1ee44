package synod.service.mirror.state;

import java.util.List;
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
