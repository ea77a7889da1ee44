package synod.registry;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/** The id of a transaction in a realm: the epoch of its manager, and a number in that epoch. */
public record GlobalId(EpochId epoch, long sequence) implements Comparable<GlobalId> {
    /** An id below all real ones. */
    public static final GlobalId FIRST = new GlobalId(new EpochId(Long.MIN_VALUE, Long.MIN_VALUE), Long.MIN_VALUE);

    /** Reads the result of {@link #toString}. Throws {@link IllegalArgumentException} for any other text. */
    public static GlobalId parse(String text) {
        if (!text.matches("[0-9a-f]{1,16}-\\d{1,18}-\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is no transaction id, such as 5f3a9c01d2e4b687-12-345");
        }
        String[] parts = text.split("-", -1);
        return new GlobalId(
                new EpochId(Long.parseUnsignedLong(parts[0], 16), Long.parseLong(parts[1])), Long.parseLong(parts[2]));
    }

    @Override
    public int compareTo(GlobalId other) {
        int byEpoch = epoch.compareTo(other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(sequence, other.sequence);
    }

    void write(ByteWriter out) {
        epoch.write(out);
        out.writeLong(sequence);
    }

    static GlobalId read(ByteReader in) throws MalformedBytesException {
        return new GlobalId(EpochId.read(in), in.readLong());
    }

    @Override
    public String toString() {
        return epoch + "-" + sequence;
    }
}
