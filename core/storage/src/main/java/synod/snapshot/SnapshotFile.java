package synod.snapshot;

import java.nio.ByteBuffer;
import java.util.function.Function;
import synod.journal.DiskFile;
import synod.journal.UnusableFormatException;

/** A snapshot file outside a {@link SnapshotStore}, under any name, such as a backup. */
public final class SnapshotFile {
    private static final int BEGINNING_BYTES = 64;

    private SnapshotFile() {}

    /**
     * Reads the file from the first byte to the last.
     *
     * @param name the name of the file, for error messages
     * @param sink receives the state; if this method throws, the state is incomplete
     * @return the description of the snapshot, for a server that needs no journal with it
     * @throws DamagedSnapshotException if the file is damaged or is not a snapshot
     * @throws synod.journal.UnusableFormatException if the format is newer
     */
    public static SnapshotInfo read(DiskFile file, String name, BlockSink sink) {
        return open(file, name, slot -> SnapshotReader.read(file, name, slot, sink));
    }

    /** Reads only the description in the first block, and fails as {@link #read} does. The rest can be damaged. */
    public static SnapshotInfo describe(DiskFile file, String name) {
        return open(file, name, slot -> SnapshotReader.find(file, name, slot));
    }

    private static SnapshotInfo open(DiskFile file, String name, Function<SnapshotFormat.Name, SnapshotInfo> reader) {
        ByteBuffer beginning = ByteBuffer.allocate(BEGINNING_BYTES);
        file.read(0, beginning);
        try {
            return reader.apply(new SnapshotFormat.Name(SnapshotFormat.slot(beginning), 1));
        } catch (UnusableFormatException e) {
            // The usual advice is for a data folder, whose content the other servers have too.
            throw new UnusableFormatException(
                    name + " has the format of a newer release of Synod: use that release for this file");
        }
    }

    /** Returns true if a file begins as a snapshot does. The rest can be damaged. */
    public static boolean isSnapshot(DiskFile file) {
        ByteBuffer kind = ByteBuffer.allocate(Integer.BYTES);
        return file.read(0, kind) == Integer.BYTES && kind.getInt(0) == SnapshotFormat.HEADER;
    }

    /** Returns the first position of the journal that a snapshot in a server's folder needs; 0 if the file is not a snapshot. */
    public static long positionOf(String fileName) {
        SnapshotFormat.Name name = SnapshotFormat.Name.parse(fileName);
        return name == null ? 0 : name.journalPosition();
    }

    /** Returns the slot in the name of a file in a server's folder; -1 if the file is not a snapshot. */
    public static long slotOf(String fileName) {
        SnapshotFormat.Name name = SnapshotFormat.Name.parse(fileName);
        return name == null ? -1 : name.slot();
    }
}
