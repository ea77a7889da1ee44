package synod.service.locks.state;

import java.util.List;
import java.util.function.Consumer;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.SnapshotSection;

/**
 * The state of the lock service in a snapshot. {@link LockStateCodec} has the layout of sessions and nodes.
 *
 * <pre>
 * first block = version:1  sessions opened:8  last instance:8  sessions:4  nodes:4  (cell state  (handover))
 * handover    = ensemble:8  number of the delay:8  delay:4  (first generation:8  (count:4  predecessor:8*))
 * then        = blocks of complete items: the sessions, then the nodes, each followed by its content
 * last block  = digest:8
 * </pre>
 */
final class LockSection implements SnapshotSection {
    static final int VERSION = 1;

    private static final int BLOCK_BYTES = 64 * 1024;

    private final Bytes header;
    private final List<LockSession> sessions;
    private final List<LockNode> nodes;
    private final long digest;
    private int written = -1;

    /** Freezes the state. The entries are immutable, so this copies only references. */
    LockSection(LockState state) {
        sessions = List.copyOf(state.sessions());
        nodes = List.copyOf(state.nodes());
        digest = state.digest();
        ByteWriter out = new ByteWriter(1 + 2 * Long.BYTES + 2 * Integer.BYTES);
        out.writeByte(VERSION);
        out.writeLong(state.sessionsOpened());
        out.writeLong(state.lastInstance());
        out.writeInt(sessions.size());
        out.writeInt(nodes.size());
        if (!state.cell().equals(CellState.NEW) || state.hasHandover()) {
            state.cell().write(out);
        }
        if (state.hasHandover()) {
            out.writeLong(state.ensemble);
            out.writeLong(state.delay.number());
            out.writeInt(state.delay.millis());
        }
        if (state.firstGeneration != 0 || !state.predecessors.isEmpty()) {
            out.writeLong(state.firstGeneration);
        }
        if (!state.predecessors.isEmpty()) {
            out.writeList(state.predecessors, (id, to) -> to.writeLong(id));
        }
        header = out.toBytes();
    }

    @Override
    public boolean write(int items, Consumer<Bytes> blocks) {
        if (written < 0) {
            written = 0;
            blocks.accept(header);
        }
        int end = Math.min(written + items, sessions.size() + nodes.size());
        ByteWriter out = new ByteWriter(BLOCK_BYTES);
        for (; written < end; written++) {
            if (written < sessions.size()) {
                LockStateCodec.writeSession(out, sessions.get(written));
            } else {
                LockNode node = nodes.get(written - sessions.size());
                LockStateCodec.writeNode(out, node);
                out.writeSized(node.content());
            }
            if (out.length() >= BLOCK_BYTES) {
                blocks.accept(out.toBytes());
                out.reset();
            }
        }
        if (out.length() > 0) {
            blocks.accept(out.toBytes());
        }
        if (written < sessions.size() + nodes.size()) {
            return false;
        }
        ByteWriter last = new ByteWriter(Long.BYTES);
        last.writeLong(digest);
        blocks.accept(last.toBytes());
        return true;
    }
}
