package synod.feature.clients;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.Overview;
import synod.kernel.Bytes;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.loop.NodeView;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/** Answers {@code /api/v1/revocation/ID}. For the event loop only. */
final class EndSessionRoute {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final int MAX_PATHS = 20;

    /** The ephemeral znodes of a session can only be listed as a whole. */
    private static final int MAX_LISTED = 5_000;

    private static final int CHECK_MILLIS = 50;
    private static final int CHECKS_PER_ATTEMPT = 40;
    private static final int MAX_CHECKS = 5 * CHECKS_PER_ATTEMPT;

    private enum State {
        OPEN,
        ENDING,
        GONE
    }

    /** The id of a session: hexadecimal for ZooKeeper's protocol, decimal for the lock service, as all lists show them. */
    private record Target(long id, boolean isOfLocks) {
        static Target of(ApiCall call) {
            String text = call.request().rest().substring(1);
            if (text.matches("0x[0-9a-fA-F]{1,16}")) {
                return new Target(Long.parseUnsignedLong(text.substring(2), 16), false);
            }
            if (text.matches("[0-9]{1,18}")) {
                return new Target(Long.parseLong(text), true);
            }
            throw new IllegalArgumentException(
                    "a session looks like 0x1f, or like 7 for the lock service, unlike \"" + text + "\"");
        }

        State state(Node node) {
            if (isOfLocks) {
                LockSession session = locks(node).session(id);
                return session == null ? State.GONE : session.isRevoked() ? State.ENDING : State.OPEN;
            }
            return !node.sessions().contains(id)
                    ? State.GONE
                    : node.sessions().isRevoked(id) ? State.ENDING : State.OPEN;
        }

        String text() {
            return isOfLocks ? Long.toString(id) : JsonObject.hex(id);
        }
    }

    private final NodeView view;
    private final ScheduledExecutorService loop;
    private final SlicedWork work;
    private final Overview overview;

    EndSessionRoute(NodeView view, ScheduledExecutorService loop, SlicedWork work, Overview overview) {
        this.overview = overview;
        this.view = view;
        this.loop = loop;
        this.work = work;
    }

    private static LockTable locks(Node node) {
        return LockService.table(node.clientSide(LockService.ID));
    }

    /** Returns the node, if its state is recent. */
    private Node node() {
        Node node = work.node();
        if (!view.isServing() || !node.supports(Capability.SERVICES)) {
            throw ApiException.unavailable("this server does not serve clients now: ask another one");
        }
        return node;
    }

    void preview(ApiCall call) {
        Target target = Target.of(call);
        Node node = node();
        JsonObject answer = json(target, node).with("refusal", refusal(node));
        boolean wantsPaths = call.arguments().flag("paths", true);
        call.answer(
                target.isOfLocks
                        ? ofLocks(answer, locks(node), target.id, wantsPaths ? call.caller() : null)
                        : ofZnodes(answer, node, target.id, wantsPaths ? call.caller() : null));
    }

    private static JsonObject json(Target target, Node node) {
        return JsonObject.of("id", target.text())
                .with("service", target.isOfLocks ? "locks" : "zookeeper")
                .with("state", JsonObject.word(target.state(node)));
    }

    /** @param reader null to look at no locks */
    private static JsonObject ofLocks(JsonObject answer, LockTable table, long id, @Nullable ApiCaller reader) {
        LockSession session = table.session(id);
        boolean isDetailed = reader != null && reader.isSuper();
        List<LockNode> locked = reader == null ? List.of() : table.locked(id);
        int delayMillis = locked.stream()
                .flatMap(node -> node.lock().holds().stream())
                .filter(hold -> hold.session() == id)
                .mapToInt(LockHold::delayMillis)
                .max()
                .orElse(0);
        return answer.with("timeoutMillis", session == null ? 0 : table.leaseMillis(session))
                .with("lockDelayMillis", reader == null ? null : Integer.valueOf(delayMillis))
                .with("label", session == null || !isDetailed ? null : Paths.text(session.label()))
                .with("numPaths", isDetailed ? Integer.valueOf(locked.size()) : null)
                .with(
                        "paths",
                        locked.stream()
                                .limit(isDetailed ? MAX_PATHS : 0)
                                .map(lock -> Paths.text(lock.path()))
                                .toList());
    }

    /** @param reader null to list no paths */
    private static JsonObject ofZnodes(JsonObject answer, Node node, long id, @Nullable ApiCaller reader) {
        Tree tree = node.tree();
        long count = tree.ephemeralsOf(id);
        List<String> paths = reader == null || count > MAX_LISTED
                ? List.of()
                : tree.ephemerals(id, Bytes.EMPTY).stream()
                        .limit(MAX_PATHS)
                        .filter(path -> reader.maySee(tree, path))
                        .map(Paths::text)
                        .sorted()
                        .toList();
        return answer.with("timeoutMillis", Math.max(0, node.sessions().timeoutMillis(id)))
                .with("lockDelayMillis", 0)
                .with("label", null)
                .with("numPaths", count)
                .with("paths", paths);
    }

    /** Returns the reason why this ensemble can end no session, or null. */
    private static @Nullable String refusal(Node node) {
        return node.front().state().shipping().isReadOnly()
                ? "this ensemble is a mirror or fenced: end the session at the ensemble that takes the writes"
                : null;
    }

    void end(ApiCall call) {
        Target target = Target.of(call);
        Node node = node();
        String refusal = refusal(node);
        if (refusal != null) {
            throw new ApiException(ApiException.UNSUPPORTED, "unsupported", refusal);
        }
        if (target.state(node) == State.GONE) {
            throw new ApiException(
                    ApiException.NOT_FOUND, "no_session", "the ensemble has no session " + target.text());
        }
        log.info(
                "an admin ends session {}, from {}",
                target.text(),
                call.request().address());
        confirm(call, target, 0);
    }

    /** Answers when this server has applied the revocation. A change of the leader can make the command void, so it is repeated. */
    @SuppressWarnings("FutureReturnValueIgnored") // The caller gets no answer if the loop ends.
    private void confirm(ApiCall call, Target target, int checks) {
        Node node = work.node();
        boolean isPossible = node.supports(Capability.SERVICES);
        if (isPossible && target.state(node) != State.OPEN) {
            if (checks > 0) {
                overview.reportRevocation(
                        "session " + target.text() + (target.isOfLocks ? " of the lock service" : ""));
            }
            call.answer(json(target, node));
            return;
        }
        if (!isPossible || checks == MAX_CHECKS) {
            throw ApiException.unavailable(
                    "the leader has not confirmed the command. It may still take effect: repeat it");
        }
        if (checks % CHECKS_PER_ATTEMPT == 0 && target.isOfLocks) {
            view.toService(LockService.ID, side -> LockService.revoke(side, target.id), () -> {});
        } else if (checks % CHECKS_PER_ATTEMPT == 0) {
            view.actOnClients(actions -> actions.revoke(target.id));
        }
        Runnable next = () -> ApiCall.attempt(call.then(), () -> confirm(call, target, checks + 1));
        loop.schedule(next, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
}
