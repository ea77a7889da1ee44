package synod.registry;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * One period in which a transaction manager may decide.
 *
 * @param origin identifies the ensemble and the realm that gave the number. A restored backup has another origin, because it
 *     can lack decisions
 * @param number grows with each epoch of the realm
 */
public record EpochId(long origin, long number) implements Comparable<EpochId> {
    /** The sender of a command that has no epoch, such as an operator. */
    public static final EpochId NONE = new EpochId(0, 0);

    @Override
    public int compareTo(EpochId other) {
        int byOrigin = Long.compare(origin, other.origin);
        return byOrigin != 0 ? byOrigin : Long.compare(number, other.number);
    }

    void write(ByteWriter out) {
        out.writeLong(origin);
        out.writeLong(number);
    }

    static EpochId read(ByteReader in) throws MalformedBytesException {
        return new EpochId(in.readLong(), in.readLong());
    }

    @Override
    public String toString() {
        return Long.toHexString(origin) + "-" + number;
    }
}
