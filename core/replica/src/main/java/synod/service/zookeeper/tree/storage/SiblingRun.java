package synod.service.zookeeper.tree.storage;

import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * Consecutive persistent znodes of a snapshot that have the same parent. Most znodes of a large tree are in such runs.
 *
 * <p>Each step of loading is a short loop over the whole run. Java compiles such a loop within milliseconds. It needs about as long
 * as the whole start to compile one method with all steps.
 */
public final class SiblingRun {
    private static final int MAX_LENGTH = 128;

    private final byte[][] records = new byte[MAX_LENGTH][];

    /** The place of each znode in the input, and the place after the last one. */
    private final int[] offsets = new int[MAX_LENGTH + 1];

    private int length;

    /**
     * Adds the next znodes of the input to a directory, and moves the input behind them. It stops before any item that needs more
     * work or is invalid, so the run can be empty.
     *
     * @param kind the first byte of an item with a znode
     * @param depth the depth of the znodes
     * @param zxid the zxid of the snapshot
     */
    public void load(SnapshotInput in, int kind, int depth, long zxid, AclTable acls, Directory parent)
            throws MalformedSnapshotException {
        read(in, kind, depth);
        length = countValid(zxid, acls);
        length = insert(parent);
        in.returnTo(offsets[length]);
    }

    /** Returns the number of znodes that the last {@link #load} has added. */
    public int length() {
        return length;
    }

    public byte[] record(int index) {
        return records[index];
    }

    private void read(SnapshotInput in, int kind, int depth) throws MalformedSnapshotException {
        length = 0;
        offsets[0] = in.at();
        while (length < MAX_LENGTH && in.readByte() == kind && in.readVarint() == depth) {
            Bytes packed = in.readBytes();
            if (packed.length() == 0 || (packed.at(0) & ZnodeRecord.OWNED) != 0) {
                return;
            }
            records[length++] = packed.toArray();
            offsets[length] = in.at();
        }
    }

    private int countValid(long zxid, AclTable acls) {
        for (int i = 0; i < length; i++) {
            byte[] record = records[i];
            if (!ZnodeRecord.isCanonical(record)
                    || !acls.contains(ZnodeRecord.acl(record))
                    || ZnodeRecord.isNewerThan(record, zxid)
                    || !Paths.isValidName(record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record))) {
                return i;
            }
        }
        return length;
    }

    /** Inserts the znodes up to the first one whose name exists, and returns their number. */
    private int insert(Directory parent) {
        Directory.Spot spot = new Directory.Spot();
        for (int i = 0; i < length; i++) {
            byte[] record = records[i];
            int nameAt = ZnodeRecord.nameAt(record);
            int nameLength = ZnodeRecord.nameLength(record);
            int hash = Paths.hash(record, nameAt, nameLength);
            if (!parent.append(hash, record)) {
                if (parent.find(hash, record, nameAt, nameLength, spot)) {
                    return i;
                }
                parent.insert(spot, record);
            }
        }
        return length;
    }
}
