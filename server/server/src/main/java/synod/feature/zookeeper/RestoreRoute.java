package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.http.AdminAnswer;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.Restorer;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Paths;

/** Answers {@code /api/v1/restore/PATH}. {@code GET} compares a subtree with its state at an earlier moment, and {@code POST} brings that back. */
final class RestoreRoute {
    private static final int MAX_LISTED = 10_000;

    private final History history;
    private final SlicedWork work;
    private final WriteSender sender;
    private final int maxFrameBytes;

    RestoreRoute(History history, SlicedWork work, WriteSender sender, int maxFrameBytes) {
        this.history = history;
        this.work = work;
        this.sender = sender;
        this.maxFrameBytes = maxFrameBytes;
    }

    /** The caller of the route, as the sender of the writes. */
    private record Sender(ApiCaller caller) implements Restorer {
        @Override
        public boolean may(int permission, List<Acl> acl) {
            return caller.may(permission, acl);
        }

        @Override
        public Acl grant() {
            if (AccessControl.fix(Acl.CREATOR_ALL, caller.identities()) != null) {
                return Acl.CREATOR_ALL.get(0);
            }
            return caller.identities().stream()
                    .filter(identity -> Paths.text(identity.scheme()).equals("ip"))
                    .map(identity -> new Acl(Acl.ALL, identity.scheme(), identity.id()))
                    .findFirst()
                    .orElseThrow(() -> new ApiException(
                            ApiException.FORBIDDEN,
                            "no_auth",
                            "the access lists forbid the writes: use a token of the role admin"));
        }
    }

    void answer(ApiCall request) {
        Bytes root = request.path();
        if (root.length() == 1 || Paths.contains(Paths.ZOOKEEPER, root)) {
            throw new IllegalArgumentException(
                    Paths.text(root) + " cannot be restored into a running ensemble: name a znode below the root");
        }
        int limit = request.arguments().number("limit", 100, 0, MAX_LISTED);
        EarlierSubtree subtree = new EarlierSubtree(root, request.arguments().text("at"));
        // The trace only finds the znodes that the caller has lost, and the super user loses none.
        history.read(request, !request.caller().isSuper(), subtree, (call, reach) -> {
            EarlierSubtree.Copy earlier = subtree.earlier();
            if (earlier == null) {
                return () -> call.then().accept(tooEarly(reach));
            }
            RestorePlan plan = plan(call, subtree, earlier);
            describe(plan, limit, reach.with("zxid", JsonObject.hex(earlier.zxid())));
            return () -> {
                checkParent(call, subtree);
                if (call.request().method().equals("POST")) {
                    new RestoreWrites(call, plan, work, sender, maxFrameBytes).run(() -> call.answer(reach));
                } else {
                    call.answer(reach);
                }
            };
        });
    }

    private static AdminAnswer tooEarly(JsonObject reach) {
        String reason = Objects.equals(reach.get().get("isTooLarge"), true)
                ? "an earlier tree is too large for the heap of this server: raise -Xmx, or restore from a backup"
                : "the history of this server does not reach that moment: ask another server, or restore from a backup";
        return new AdminAnswer(
                ApiException.CONFLICT, reach.with("code", "too_early").get(), reason);
    }

    private static RestorePlan plan(ApiCall call, EarlierSubtree subtree, EarlierSubtree.Copy earlier) {
        String root = Paths.text(call.path());
        if (subtree.isAhead()) {
            throw new IllegalArgumentException("this server has only reached the zxid "
                    + JsonObject.hex(subtree.present().zxid()));
        }
        SavedZnode top = earlier.znodes().get(root);
        if (top == null || top.isEphemeral()) {
            throw new ApiException(
                    ApiException.NOT_FOUND,
                    "no_node",
                    root + " was no persistent znode at zxid " + JsonObject.hex(earlier.zxid())
                            + ": choose a moment from its history");
        }
        ApiCaller caller = call.caller();
        for (EarlierSubtree.Copy copy : List.of(earlier, subtree.present())) {
            copy.znodes().forEach((path, znode) -> {
                if (!znode.isEphemeral() && (!caller.may(Acl.READ, znode.acl()) || subtree.isHidden(path))) {
                    throw forbidden("you may not read all earlier and present znodes at and below " + root);
                }
            });
        }
        RestorePlan plan = new RestorePlan(earlier.znodes(), subtree.present().znodes(), true, new Sender(caller));
        if (plan.forbidden() != null) {
            throw forbidden("the access list of " + plan.forbidden() + " forbids the writes");
        }
        for (RestorePlan.Step step : plan.changes()) {
            boolean setsList = step.action() == RestorePlan.Action.CREATE || step.action() == RestorePlan.Action.ACL;
            SavedZnode saved = earlier.znodes().get(step.path());
            if (setsList
                    && saved != null
                    && !AccessControl.shown(saved.acl(), caller.identities()).equals(saved.acl())) {
                throw forbidden("the earlier access list of " + step.path() + " has hashes of passwords");
            }
        }
        return plan;
    }

    private static ApiException forbidden(String reason) {
        return new ApiException(
                ApiException.FORBIDDEN, "no_auth", reason + ": log in as the owner, or with a token of the role admin");
    }

    /** The parent is outside the subtree, so the restore neither creates nor opens it. */
    private void checkParent(ApiCall call, EarlierSubtree subtree) {
        if (!subtree.present().znodes().isEmpty()) {
            return;
        }
        Bytes path = Paths.parent(call.path());
        ZnodeRow parent = work.node().tree().rows().find(path);
        if (parent == null) {
            throw new ApiException(
                    ApiException.NOT_FOUND,
                    "no_node",
                    Paths.text(path) + " does not exist either: restore or create it first");
        }
        if (!call.caller().may(Acl.CREATE, parent.acl())) {
            throw forbidden("the access list of " + Paths.text(path) + " forbids the writes");
        }
    }

    private static void describe(RestorePlan plan, int limit, JsonObject answer) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        List<JsonObject> listed = new ArrayList<>();
        long bytes = 0;
        for (RestorePlan.Step step : plan.changes()) {
            String op = JsonObject.word(step.action());
            counts.merge(op, 1, Integer::sum);
            bytes += step.path().length();
            if (listed.size() < limit && bytes <= SlicedWork.PAGE_BYTES) {
                listed.add(JsonObject.of("op", op).with("path", step.path()));
            }
        }
        answer.with(
                        "total",
                        counts.values().stream().mapToInt(Integer::intValue).sum())
                .with("counts", counts)
                .with("changes", listed)
                .with("totalKept", plan.kept().size())
                .with(
                        "kept",
                        plan.kept().stream()
                                .limit(Math.min(limit, 100))
                                .map(kept -> JsonObject.of("path", kept.path()).with("reason", kept.reason()))
                                .toList());
    }
}
