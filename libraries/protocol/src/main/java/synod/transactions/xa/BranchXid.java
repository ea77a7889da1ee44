package synod.transactions.xa;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.tree.Hash64;

/**
 * The XA id of a branch.
 *
 * <pre>
 * global id = realm hash:8  origin:8  epoch:8  sequence:8
 * qualifier = resource hash:8  branch number:4  check:8
 * </pre>
 */
public record BranchXid(long realm, GlobalId id, long resource, int number) implements Xid {
    /** The letters SYND. */
    public static final int FORMAT = 0x53594E44;

    private static final int GLOBAL_BYTES = 32;
    private static final int QUALIFIER_BYTES = 20;

    /** Returns the id of a branch. */
    public static BranchXid of(String realm, GlobalId id, String resource, int number) {
        return new BranchXid(hash(realm), id, hash(resource), number);
    }

    /** Returns the id in a scan as a branch of this realm and this resource, or null if it belongs to others. */
    public static @Nullable BranchXid own(String realm, String resource, Xid xid) {
        byte[] global = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        if (xid.getFormatId() != FORMAT
                || global == null
                || global.length != GLOBAL_BYTES
                || qualifier == null
                || qualifier.length != QUALIFIER_BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(global);
        GlobalId id = new GlobalId(new EpochId(in.getLong(8), in.getLong(16)), in.getLong(24));
        BranchXid own = of(realm, id, resource, ByteBuffer.wrap(qualifier).getInt(8));
        return Arrays.equals(global, own.getGlobalTransactionId()) && Arrays.equals(qualifier, own.getBranchQualifier())
                ? own
                : null;
    }

    private static long hash(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return Hash64.fold(Hash64.SEED, bytes, 0, bytes.length);
    }

    @Override
    public int getFormatId() {
        return FORMAT;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return ByteBuffer.allocate(GLOBAL_BYTES)
                .putLong(realm)
                .putLong(id.epoch().origin())
                .putLong(id.epoch().number())
                .putLong(id.sequence())
                .array();
    }

    @Override
    public byte[] getBranchQualifier() {
        long check = Hash64.fold(Hash64.fold(resource, number), getGlobalTransactionId(), 0, GLOBAL_BYTES);
        return ByteBuffer.allocate(QUALIFIER_BYTES)
                .putLong(resource)
                .putInt(number)
                .putLong(check)
                .array();
    }

    @Override
    public String toString() {
        return id + "/" + number;
    }
}
