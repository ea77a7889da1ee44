package synod.service.mirror.state;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * A place in the history of an ensemble. It is the same at all servers, and at all whole mirrors. Positions of one history are
 * ordered by their zxids.
 *
 * @param formation a random number that changes when another ensemble continues the history; never 0
 * @param zxid the last change
 * @param number the number of entries up to here; {@link #UNCOUNTED} if it is unknown
 */
public record Position(int formation, long zxid, long number) {
    /** The number of a position that was read from text. */
    public static final long UNCOUNTED = -1;

    /** The position of a mirror without data. It is before all others. */
    public static final Position NONE = new Position(0, -1, UNCOUNTED);

    private static final long MAX_SHIPPED_ZXID = 0x7f00L << 48;

    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{8}):0x([0-7]?[0-9a-f]{1,15})");

    /**
     * Reads the text of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is no position
     */
    public static Position parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches() || text.startsWith("00000000")) {
            throw new IllegalArgumentException("a position looks like f3a9c1d0:0x500000012, not like \"" + text + "\"");
        }
        return new Position(
                Integer.parseUnsignedInt(parts.group(1), 16), Long.parseLong(parts.group(2), 16), UNCOUNTED);
    }

    /** Returns true for {@link #NONE}. */
    public boolean isNone() {
        return formation == 0;
    }

    /** Returns true if this position is earlier than another one of the same history. */
    public boolean isBefore(Position other) {
        return zxid < other.zxid;
    }

    /**
     * Checks a position from the network.
     *
     * @throws MalformedBytesException if its zxid leaves no room for the leaps of promotions
     */
    public Position checked() throws MalformedBytesException {
        if (zxid > MAX_SHIPPED_ZXID) {
            throw new MalformedBytesException("the zxid of " + this + " is too high");
        }
        return this;
    }

    /** Writes {@code formation:4 zxid:8 number:8}. */
    public void write(ByteWriter out) {
        out.writeInt(formation);
        out.writeLong(zxid);
        out.writeLong(number);
    }

    /** Reads the bytes of {@link #write}. */
    public static Position read(ByteReader in) throws MalformedBytesException {
        Position position = new Position(in.readInt(), in.readLong(), in.readLong());
        if (position.isNone() ? !position.equals(NONE) : position.zxid < 0) {
            throw new MalformedBytesException("a position with the zxid " + position.zxid);
        }
        return position;
    }

    /** Returns a text such as {@code f3a9c1d0:0x500000012}. */
    @Override
    public String toString() {
        return isNone() ? "none" : HexFormat.of().toHexDigits(formation) + ":0x" + Long.toHexString(zxid);
    }
}
