package synod.replica.snapshot;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.replica.wire.peer.ValueCodec;

/**
 * The header of a snapshot. It says what a server may conclude from the snapshot.
 *
 * <pre>
 * seed   = 0:1               the first state of a new ensemble
 * member = 1:1  membership  length:4  state of the log:length
 * named  = 3:1  as member, then ensemble:8; from the third feature level on
 * </pre>
 *
 * @param membership the members from the snapshot's slot on; null for a seed
 * @param logState see {@link synod.replica.log.OrderedLog#snapshotState}
 * @param ensembleId the ensemble that wrote the snapshot; 0 if it names none
 */
public record SnapshotHeader(@Nullable Membership membership, Bytes logState, long ensembleId) {
    private static final int SEED = 0;
    private static final int MEMBER = 1;
    private static final int NAMED = 3;

    /** First byte of the header of a server with ZAB. */
    public static final int ZAB = 2;

    /** Creates a header that names no ensemble. */
    public SnapshotHeader(@Nullable Membership membership, Bytes logState) {
        this(membership, logState, 0);
    }

    /** Returns the bytes of the header. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        if (membership == null) {
            out.writeByte(SEED);
        } else {
            out.writeByte(ensembleId == 0 ? MEMBER : NAMED);
            ValueCodec.encode(membership, out);
            out.writeSized(logState);
            if (ensembleId != 0) {
                out.writeLong(ensembleId);
            }
        }
        return out.toBytes();
    }

    static SnapshotHeader decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        int kind = in.readByte();
        SnapshotHeader header = kind == SEED
                ? new SnapshotHeader(null, Bytes.EMPTY)
                : new SnapshotHeader(
                        ValueCodec.decodeConfiguration(in), in.readSized(), kind == NAMED ? in.readLong() : 0);
        in.end();
        return header;
    }
}
