package synod.replica.snapshot;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.ValueCodec;

/**
 * The header of a snapshot. It says what a server may conclude from the snapshot.
 *
 * <pre>
 * seed   = 0:1               the first state of a new ensemble
 * member = 1:1  membership  length:4  state of the log:length
 * named  = 3:1  as member, then ensemble:8; from the third feature level on
 * later  = 4:1  as named, then cluster; from the fifth level on, unless this is the first log of the cluster
 * </pre>
 *
 * @param membership the members from the snapshot's slot on; null for a seed
 * @param logState see {@link synod.replica.log.OrderedLog#snapshotState}
 * @param ensembleId the ensemble that wrote the snapshot; 0 if it names none
 * @param cluster the cluster of that ensemble
 */
public record SnapshotHeader(@Nullable Membership membership, Bytes logState, long ensembleId, ClusterId cluster) {
    private static final int SEED = 0;
    private static final int MEMBER = 1;
    private static final int NAMED = 3;
    private static final int LATER = 4;

    /** First byte of the header of a server with ZAB. */
    public static final int ZAB = 2;

    /** Creates a header that names no ensemble. */
    public SnapshotHeader(@Nullable Membership membership, Bytes logState) {
        this(membership, logState, 0, ClusterId.UNKNOWN);
    }

    /** Returns the bytes of the header. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        if (membership == null) {
            out.writeByte(SEED);
        } else {
            boolean isLater = ensembleId != 0 && !cluster.equals(ClusterId.first(ensembleId));
            out.writeByte(isLater ? LATER : ensembleId == 0 ? MEMBER : NAMED);
            ValueCodec.encode(membership, out);
            out.writeSized(logState);
            if (ensembleId != 0) {
                out.writeLong(ensembleId);
            }
            if (isLater) {
                cluster.write(out);
            }
        }
        return out.toBytes();
    }

    /** Returns the header in these bytes; one that names no ensemble if they have format 1, or come from a server with ZAB. */
    public static SnapshotHeader orAnonymous(Bytes bytes) {
        try {
            return decode(bytes);
        } catch (MalformedBytesException otherFormat) {
            return new SnapshotHeader(null, Bytes.EMPTY);
        }
    }

    static SnapshotHeader decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        int kind = in.readByte();
        Membership membership = kind == SEED ? null : ValueCodec.decodeConfiguration(in);
        Bytes logState = kind == SEED ? Bytes.EMPTY : in.readSized();
        long ensembleId = kind == NAMED || kind == LATER ? in.readLong() : 0;
        ClusterId cluster = kind == LATER ? ClusterId.read(in) : ClusterId.first(ensembleId);
        in.end();
        return new SnapshotHeader(membership, logState, ensembleId, cluster);
    }
}
