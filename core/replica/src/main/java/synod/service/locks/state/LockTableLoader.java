package synod.service.locks.state;

import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;

/** Builds a {@link LockTable} from the blocks of a {@link LockSection}. */
public final class LockTableLoader implements SectionLoader<LockTable> {
    private final LockState state = new LockState();
    private final LockFences fences;
    private boolean hasHeader;
    private boolean isComplete;
    private int sessionsLeft;
    private int nodesLeft;

    public LockTableLoader(LockFences fences) {
        this.fences = fences;
    }

    @Override
    public void accept(Bytes block) throws MalformedBytesException {
        ByteReader in = new ByteReader(block);
        if (isComplete) {
            throw new MalformedBytesException("a block after the end of the locks");
        }
        if (!hasHeader) {
            hasHeader = true;
            readHeader(in);
        } else if (sessionsLeft + nodesLeft == 0) {
            isComplete = true;
            if (in.readLong() != state.digest()) {
                throw new MalformedBytesException("the digest of the locks is wrong");
            }
        } else {
            while (in.remaining() > 0 && sessionsLeft + nodesLeft > 0) {
                readItem(in);
            }
        }
        in.end();
    }

    private void readHeader(ByteReader in) throws MalformedBytesException {
        int version = in.readByte();
        if (version != LockSection.VERSION) {
            throw new MalformedBytesException("locks of version " + version);
        }
        state.restore(in.readLong(), in.readLong());
        sessionsLeft = in.readInt();
        nodesLeft = in.readInt();
        if (in.remaining() > 0) {
            state.put(CellState.read(in));
        }
        if (in.remaining() > 0) {
            state.ensemble = in.readLong();
            state.delay = new CellDelay(in.readLong(), in.readInt());
        }
        if (in.remaining() > 0) {
            state.firstGeneration = in.readLong();
        }
        if (in.remaining() > 0) {
            state.predecessors = in.readList(ByteReader::readLong);
        }
        if (sessionsLeft < 0 || nodesLeft < 1) {
            throw new MalformedBytesException(sessionsLeft + " sessions and " + nodesLeft + " nodes for locks");
        }
    }

    private void readItem(ByteReader in) throws MalformedBytesException {
        if (sessionsLeft > 0) {
            state.put(LockStateCodec.readSession(in));
            sessionsLeft--;
            return;
        }
        LockNode node = LockStateCodec.readNode(in);
        if (node.checksum() != LockNode.checksum(node.content())) {
            throw new MalformedBytesException("the checksum of node " + node.instance() + " is wrong");
        }
        state.put(node);
        for (LockHold hold : node.lock().holds()) {
            if (!hold.isDelayed()) {
                state.addLocked(hold.session(), node.instance());
            }
        }
        node.lock().waiters().forEach(hold -> state.addLocked(hold.session(), node.instance()));
        nodesLeft--;
    }

    @Override
    public LockTable finish() throws MalformedBytesException {
        if (hasHeader && !isComplete) {
            throw new MalformedBytesException("the end of the locks is missing");
        }
        return hasHeader ? new LockTable(state, fences) : new LockTable(fences);
    }
}
