package synod.replica.zab;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.snapshot.SnapshotHeader;

/**
 * The header of a snapshot of a server that uses ZAB.
 *
 * <pre>
 * 2:1  format:1  zxid:8  lineage
 * </pre>
 *
 * <p>The first byte differs from those of snapshots with Multi-Paxos.
 *
 * @param format the format of the blocks
 * @param zxid the last transaction in the snapshot. A received or imported one can contain later ones
 * @param lineage the epochs up to that transaction. Older releases neither write nor read it
 */
record ZabSnapshotHeader(Format format, long zxid, EpochLineage lineage) {
    ZabSnapshotHeader(Format format, long zxid) {
        this(format, zxid, new EpochLineage());
    }

    /** The format of the blocks of a snapshot. The codes are part of the files. */
    enum Format {
        /** The bytes that the leader has sent after a SNAP packet. */
        RECEIVED(0),
        /** The section of the ZooKeeper service, as in snapshots with Multi-Paxos. */
        OWN(1),
        /** A state from the folder of Apache ZooKeeper that contains later changes, in the layout of {@link #RECEIVED}. */
        IMPORTED(2);

        private final int code;

        Format(int code) {
            this.code = code;
        }
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(2 + Long.BYTES);
        out.writeByte(SnapshotHeader.ZAB);
        out.writeByte(format.code);
        out.writeLong(zxid);
        lineage.write(out);
        return out.toBytes();
    }

    static ZabSnapshotHeader decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        int protocol = in.readByte();
        int code = protocol == SnapshotHeader.ZAB ? in.readByte() : -1;
        for (Format format : Format.values()) {
            if (format.code == code) {
                return new ZabSnapshotHeader(format, in.readLong(), EpochLineage.read(in));
            }
        }
        throw new MalformedBytesException("it belongs to a server with Synod's own protocol, or to a newer release");
    }
}
