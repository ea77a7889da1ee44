package synod.zab;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;

/**
 * Transaction of the replicated history.
 *
 * @param zxid id and position
 * @param data opaque content; must not change
 * @param members the new members if the content changes them, otherwise null
 */
public record Transaction(long zxid, Bytes data, @Nullable Membership members) {
    /** Creates a transaction that keeps the members. */
    public Transaction(long zxid, Bytes data) {
        this(zxid, data, null);
    }

    @Override
    public String toString() {
        return Zxid.text(zxid) + " " + data;
    }
}
