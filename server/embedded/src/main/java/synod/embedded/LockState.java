package synod.embedded;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.server.loop.NodeView;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockTable;

/** Reads the state of a server's lock service. For its event loop only. A server that loads its data knows nothing. */
final class LockState {
    private LockState() {}

    private static @Nullable LockTable table(NodeView node) {
        Node replica = node.replica();
        return replica == null ? null : LockService.table(replica.clientSide(LockService.ID));
    }

    static @Nullable Bytes pathOf(NodeView node, long instance) {
        LockTable table = table(node);
        LockNode found = table == null ? null : table.node(instance);
        return found == null ? null : found.path();
    }

    /** Returns the sessions that hold a lock. */
    static List<Long> holders(NodeView node, String path) {
        LockTable table = table(node);
        LockNode found = table == null ? null : table.node(Bytes.wrap(path.getBytes(StandardCharsets.UTF_8)));
        return found == null
                ? List.of()
                : found.lock().holds().stream()
                        .filter(hold -> !hold.isDelayed())
                        .map(LockHold::session)
                        .toList();
    }

    static boolean hasSession(NodeView node, long session) {
        LockTable table = table(node);
        return table != null && table.session(session) != null;
    }
}
