package synod.feature.locks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.VisibleWalk;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockRights;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.service.zookeeper.tree.Guards;
import synod.tree.ErrorCode;
import synod.tree.Paths;

/** Answers {@code GET /api/v1/locks} and {@code GET /api/v1/guards} from the applied state of this server. For the event loop only. */
final class LockRoute {
    private static final int MAX_LOCKS = 1_000;

    /** A page ends after this many holders and waiting clients. */
    private static final int MAX_USES = 5_000;

    private final SlicedWork work;

    LockRoute(SlicedWork work) {
        this.work = work;
    }

    /** Returns a session with the rights of a caller. */
    static LockSession readerOf(ApiCaller caller) {
        if (!caller.isAdmitted()) {
            throw ApiException.of(ErrorCode.NO_AUTH, Paths.ROOT);
        }
        List<Bytes> principals = caller.identities().stream()
                .map(identity -> Paths.of(Paths.text(identity.scheme()) + ":" + Paths.text(identity.id())))
                .toList();
        return new LockSession(0, 0, caller.isSuper(), principals, Bytes.EMPTY, LockSession.DEFAULT_LEASE_MILLIS);
    }

    /** Returns null if there is no node, or if it has no lock service. */
    static @Nullable LockTable tableOf(@Nullable Node node) {
        return node != null && node.supports(Capability.SERVICES)
                ? LockService.table(node.clientSide(LockService.ID))
                : null;
    }

    /** Returns the principals of a session, without the hashes of passwords. */
    static List<String> principalsOf(LockSession session) {
        return session.principals().stream()
                .map(name -> Paths.text(name).replaceFirst("^(digest:[^:]*):.*", "$1"))
                .toList();
    }

    void answer(ApiCall call) {
        int limit = call.arguments().number("limit", 200, 1, MAX_LOCKS);
        long[] after = {call.arguments().number("after", 0)};
        int[] uses = {0};
        LockSession reader = readerOf(call.caller());
        List<JsonObject> locks = new ArrayList<>();
        work.start(call, node -> {
            LockTable table = tableOf(node);
            Iterator<LockNode> rest = table == null
                    ? Collections.emptyIterator()
                    : table.nodesAfter(after[0]).iterator();
            if (table == null || !rest.hasNext() || locks.size() == limit || uses[0] >= MAX_USES) {
                call.answer(JsonObject.of("locks", locks).with("next", rest.hasNext() ? Long.valueOf(after[0]) : null));
                return true;
            }
            LockNode next = rest.next();
            after[0] = next.instance();
            if (!next.lock().isIdle() && LockRights.maySee(table, reader, next)) {
                uses[0] += next.lock().holds().size() + next.lock().waiters().size();
                int fence = table.fenceVersion(next);
                locks.add(JsonObject.of("path", Paths.text(next.path()))
                        .with("generation", next.lock().generation())
                        .with("fence", fence < 0 ? null : Integer.valueOf(fence))
                        .with("holders", uses(next.lock().holds(), table))
                        .with("queue", uses(next.lock().waiters(), table)));
            }
            return false;
        });
    }

    /** Lists the guards whose znodes the caller may read. */
    void guards(ApiCall call) {
        int limit = call.arguments().number("limit", 200, 1, MAX_LOCKS);
        List<JsonObject> guards = new ArrayList<>();
        if (work.node().tree().rows().find(Guards.ROOT) == null) {
            call.answer(JsonObject.of("guards", guards).with("next", null));
            return;
        }
        VisibleWalk.Visitor collect = row -> {
            Bytes subtree = Guards.subject(row.path());
            Bytes lock = row.data();
            if (subtree == null || lock == null) {
                return true;
            }
            return guards.size() < limit
                    && guards.add(JsonObject.of("path", Paths.text(subtree)).with("lock", Paths.text(lock)));
        };
        VisibleWalk walk = new VisibleWalk(call, Guards.ROOT).resumed();
        walk.run(
                work, collect, () -> call.answer(JsonObject.of("guards", guards).with("next", walk.next())));
    }

    private static List<JsonObject> uses(List<LockHold> holds, LockTable table) {
        List<JsonObject> uses = new ArrayList<>();
        for (LockHold hold : holds) {
            LockSession owner = table.session(hold.session());
            uses.add(JsonObject.of("session", hold.session())
                    .with("mode", JsonObject.word(hold.mode()))
                    .with("lockDelay", hold.isDelayed())
                    .with("lockDelayMillis", hold.delayMillis())
                    .with("since", hold.sinceMillis())
                    .with("label", owner == null ? null : Paths.text(owner.label()))
                    .with("principals", owner == null ? List.of() : principalsOf(owner)));
        }
        return uses;
    }
}
