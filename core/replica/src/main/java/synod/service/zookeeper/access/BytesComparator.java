package synod.service.zookeeper.access;

import java.util.Arrays;
import java.util.Comparator;
import synod.kernel.Bytes;

/** The order of byte strings in sorted collections: by unsigned bytes, a prefix first. */
public final class BytesComparator {
    /** The order. */
    public static final Comparator<Bytes> BY_BYTES = (one, other) -> Arrays.compareUnsigned(
            one.array(),
            one.offset(),
            one.offset() + one.length(),
            other.array(),
            other.offset(),
            other.offset() + other.length());

    private BytesComparator() {}
}
