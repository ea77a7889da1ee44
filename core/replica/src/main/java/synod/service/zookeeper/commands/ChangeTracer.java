package synod.service.zookeeper.commands;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Turn;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

/** Reports the changes of one znode or subtree while a copy of the state replays the log. */
public final class ChangeTracer implements WriteResults {
    /**
     * The wanted changes.
     *
     * @param isSubtree true to include the descendants of {@code root}
     * @param mayRead must accept the access lists of a znode and of its ancestors up to the root, before and after a change
     */
    public record Scope(Bytes root, boolean isSubtree, Predicate<List<Acl>> mayRead) {
        boolean contains(Bytes path) {
            return isSubtree ? Paths.contains(root, path) : root.equals(path);
        }
    }

    /** Receives the changes, oldest first. */
    public interface Receiver {
        /** Takes a change that the reader could see at its time. */
        void onChange(ZnodeChange change);

        /** The reader has lost the permission for a znode. It must not see the earlier changes at and below this path. */
        void onHidden(Bytes path);

        /** Shows the state before each command, with the time of that command in milliseconds since 1970. */
        default void onTurn(ZooKeeperState state, long timeMillis) {}

        /** Returns the memory of the znodes that this receiver keeps, if that has no small limit. */
        default long bytes() {
            return 0;
        }
    }

    private final ZooKeeperState state;
    private final Turn turn;
    private final Scope scope;
    private final Receiver receiver;

    /** The znodes of the scope before the current transaction. They share their data with the tree. */
    private final Map<String, ZnodeRow> earlier = new LinkedHashMap<>();

    private @Nullable Caller caller;

    /** The znode whose access list the current request sets. Watches do not see that, so it is not among the changes. */
    private @Nullable Bytes aclPath;

    private long lastZxid;
    private int parts;

    private ChangeTracer(ZooKeeperState state, Turn turn, Scope scope, Receiver receiver) {
        this.state = state;
        this.turn = turn;
        this.scope = scope;
        this.receiver = receiver;
        for (Bytes path : scope.isSubtree ? state.tree().rows().paths(scope.root) : List.of(scope.root)) {
            remember(path);
        }
    }

    /** Reports the changes of all further commands. The state must have no clients. */
    public static void trace(ZooKeeperCommands commands, Turn turn, Scope scope, Receiver receiver) {
        commands.setResults(new ChangeTracer(commands.state(), turn, scope, receiver));
    }

    private void remember(Bytes path) {
        ZnodeRow row = state.tree().rows().find(path);
        if (row == null) {
            earlier.remove(Paths.text(path));
        } else {
            earlier.put(Paths.text(path), row);
        }
    }

    @Override
    public void onTurn() {
        caller = null;
        aclPath = null;
        receiver.onTurn(state, turn.timeMillis());
    }

    @Override
    public void onDecoded(Request request) {
        aclPath = request instanceof Request.SetAcl set ? set.path() : null;
    }

    @Override
    public void onCaller(Caller sender) {
        caller = sender;
    }

    @Override
    public void onOperation(int xid, int type, long zxid, Reply reply, Changes changes) {
        List<Bytes> paths = aclPath != null && reply instanceof Reply.AclSet ? List.of(aclPath) : changes.paths();
        report(paths, caller == null ? ZnodeChange.Cause.LIFETIME : ZnodeChange.Cause.REQUEST, caller);
    }

    @Override
    public void onSessionClosed(int xid, long session, boolean expired, long zxid, Changes changes) {
        report(
                changes.paths(),
                expired ? ZnodeChange.Cause.SESSION_EXPIRED : ZnodeChange.Cause.SESSION_CLOSED,
                new Caller(session, List.of(), false));
    }

    @Override
    public void onMembership(long zxid, Changes changes) {
        report(changes.paths(), ZnodeChange.Cause.MEMBERS, null);
    }

    @Override
    public void onFence(Changes changes) {
        report(changes.paths(), ZnodeChange.Cause.LOCK, null);
    }

    @Override
    public void onMirrored(Changes changes, boolean isJump) {
        // A mirror reports no changes of access lists, so a remembered row can have an older list than a deleted znode.
        List<Bytes> closed = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            ZnodeRow known = earlier.get(Paths.text(changes.path(i)));
            if (known != null && mayRead(known) && !scope.mayRead.test(changes.acl(i))) {
                closed.add(changes.path(i));
            }
        }
        report(changes.paths(), ZnodeChange.Cause.MIRROR, null);
        closed.forEach(receiver::onHidden);
    }

    private void report(List<Bytes> changed, ZnodeChange.Cause cause, @Nullable Caller by) {
        List<Bytes> paths = changed.stream()
                .filter(scope::contains)
                .distinct()
                .map(Bytes::compact)
                .toList();
        parts = state.zxid() == lastZxid ? parts : 0;
        lastZxid = state.zxid();
        for (Bytes path : paths) {
            ZnodeRow before = earlier.get(Paths.text(path));
            ZnodeRow after = state.tree().rows().find(path);
            if (before != null && mayRead(before) && !mayRead(after)) {
                receiver.onHidden(path);
            }
            if (!isVisible(path)) {
                continue;
            }
            if (before != null && after != null && before.czxid() != after.czxid()) {
                receiver.onChange(new ZnodeChange(lastZxid, parts++, turn.timeMillis(), path, cause, by, before, null));
                before = null;
            }
            if (before != null || after != null) {
                receiver.onChange(
                        new ZnodeChange(lastZxid, parts++, turn.timeMillis(), path, cause, by, before, after));
            }
        }
        // Not earlier: a multi can delete a hidden znode together with its children.
        paths.forEach(this::remember);
    }

    private boolean isVisible(Bytes path) {
        Bytes at = path;
        while (mayRead(earlier.get(Paths.text(at)))) {
            if (at.length() == scope.root.length()) {
                return state.tree().allAclsMatch(scope.root, path, scope.mayRead);
            }
            at = Paths.parent(at);
        }
        return false;
    }

    private boolean mayRead(@Nullable ZnodeRow row) {
        return row == null || scope.mayRead.test(row.acl());
    }
}
