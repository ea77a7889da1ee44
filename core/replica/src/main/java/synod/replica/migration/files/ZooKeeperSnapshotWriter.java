package synod.replica.migration.files;

import java.util.function.Consumer;
import java.util.zip.Adler32;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.tree.Paths;

/**
 * Writes a snapshot file of ZooKeeper 3.9.
 *
 * <pre>
 * "ZKSN" | int version 2 | long -1
 * sessions, access lists and znodes, as {@link synod.replica.wire.quorum.SnapshotStreamReader} describes them
 * seal
 * long 0 | int 2 | long 0 | seal         no digest of the tree
 * long last zxid | seal
 * </pre>
 *
 * <p>A seal is the Adler-32 of all bytes before it, and the text "/".
 */
public final class ZooKeeperSnapshotWriter {
    private static final int MAGIC = 0x5a4b534e;
    private static final int VERSION = 2;
    private static final int DIGEST_VERSION = 2;

    private final Consumer<Bytes> sink;
    private final Adler32 checksum = new Adler32();

    private ZooKeeperSnapshotWriter(Consumer<Bytes> sink) {
        this.sink = sink;
    }

    /** @param sink receives the file in pieces, which are valid during the call only */
    public static void write(ZooKeeperState state, Consumer<Bytes> sink) {
        ZooKeeperSnapshotWriter writer = new ZooKeeperSnapshotWriter(sink);
        ByteWriter out = new ByteWriter(64);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        out.writeLong(-1);
        writer.add(out.toBytes());
        SnapshotStreamWriter.write(state.sessions(), state.tree(), true, writer::add);
        writer.seal();
        out.reset();
        out.writeLong(0);
        out.writeInt(DIGEST_VERSION);
        out.writeLong(0);
        writer.add(out.toBytes());
        writer.seal();
        out.reset();
        out.writeLong(state.zxid());
        writer.add(out.toBytes());
        writer.seal();
    }

    private void add(Bytes piece) {
        checksum.update(piece.array(), piece.offset(), piece.length());
        sink.accept(piece);
    }

    private void seal() {
        ByteWriter out = new ByteWriter(16);
        out.writeLong(checksum.getValue());
        out.writeSized(Paths.ROOT);
        add(out.toBytes());
    }
}
