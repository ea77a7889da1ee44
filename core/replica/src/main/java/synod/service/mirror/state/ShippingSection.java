package synod.service.mirror.state;

import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SnapshotSection;
import synod.service.zookeeper.tree.ZnodeRow;

/**
 * The {@link ShippingState} in a snapshot. An empty state has no blocks.
 *
 * <pre>
 * first block = number:8 time of the last entry:8 state
 * then        = name of a mirror:sized, and rows of its pending copy
 * </pre>
 */
public final class ShippingSection implements SnapshotSection {
    private static final int BLOCK_BYTES = 60 << 10;

    private final ByteWriter out = new ByteWriter(256);
    private final TreeMap<String, ArrayDeque<ZnodeRow>> copies = new TreeMap<>();

    /** Freezes the state. Rows are immutable, so this copies only references. */
    public ShippingSection(ShippingState state) {
        if (state.isUsed) {
            out.writeLong(state.number);
            out.writeLong(state.entryMillis);
            state.write(out);
        }
        state.mirrors.forEach((name, mirror) -> {
            if (mirror.copy != null) {
                copies.put(name, new ArrayDeque<>(mirror.copy.rows()));
            }
        });
    }

    @Override
    public boolean write(int items, Consumer<Bytes> blocks) {
        if (out.length() == 0 && !copies.isEmpty()) {
            ArrayDeque<ZnodeRow> rows = copies.firstEntry().getValue();
            out.writeText(copies.firstKey());
            for (int i = 0; i < items && !rows.isEmpty() && out.length() < BLOCK_BYTES; i++) {
                rows.removeFirst().write(out);
            }
            if (rows.isEmpty()) {
                copies.pollFirstEntry();
            }
        }
        if (out.length() > 0) {
            blocks.accept(out.toBytes());
            out.reset();
        }
        return copies.isEmpty();
    }

    /** Adds the next block of a snapshot to a state. */
    public static void load(Bytes block, ShippingState state) throws MalformedBytesException {
        ByteReader in = new ByteReader(block);
        if (!state.isUsed) {
            state.number = in.readLong();
            state.entryMillis = in.readLong();
            state.read(in);
            in.end();
            return;
        }
        MirrorState mirror = state.mirrors.get(in.readText());
        if (mirror == null || mirror.copy == null) {
            throw new MalformedBytesException("rows of a mirror that copies nothing");
        }
        while (in.remaining() > 0) {
            ZnodeRow row = ZnodeRow.read(in);
            mirror.copy.keep(row.kind(), row, row.data());
        }
    }
}
