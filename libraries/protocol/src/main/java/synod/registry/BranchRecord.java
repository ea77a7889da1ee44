package synod.registry;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The work of a transaction at one resource.
 *
 * @param number the position among the branches of the transaction, below {@link RegistryLimits#BRANCHES}
 * @param resource the name of the resource, the same for all managers of the realm
 * @param detail the fingerprints and the text of {@link BranchDetail}
 */
public record BranchRecord(int number, String resource, BranchState state, String detail) {
    private static final List<BranchState> STATES = List.of(BranchState.values());

    /** Shortens the detail to its limit. */
    public BranchRecord {
        detail = RegistryLimits.printable(detail);
    }

    /** Returns this branch in another state. */
    public BranchRecord with(BranchState next, String nextDetail) {
        return new BranchRecord(number, resource, next, nextDetail);
    }

    void write(ByteWriter out) {
        out.writeByte(number);
        out.writeText(resource);
        out.writeConstant(state);
        out.writeText(detail);
    }

    static BranchRecord read(ByteReader in) throws MalformedBytesException {
        int number = in.readByte();
        if (number >= RegistryLimits.BRANCHES) {
            throw new MalformedBytesException("branch number " + number);
        }
        return new BranchRecord(number, RegistryLimits.readName(in), in.readConstant(STATES), in.readText());
    }
}
