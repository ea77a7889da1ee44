package synod.feature.zookeeper;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.http.AdminArguments;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.history.ChangeGroup;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.restore.RestoreException;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.RestoreSummary;
import synod.service.zookeeper.restore.Restorer;
import synod.service.zookeeper.restore.Rewind;
import synod.tree.Acl;
import synod.tree.Paths;

/** Answers {@code /api/v1/restore/PATH}. {@code GET} compares a subtree with its state at an earlier moment, and {@code POST} brings that back. */
final class RestoreRoute {
    static final int MAX_LISTED = 10_000;

    private static final String ZXID = "0x[0-7]?[0-9a-fA-F]{1,15}";

    /**
     * The wanted state.
     *
     * @param value a zxid, or a time in milliseconds since 1970
     * @param isGiven false if the caller has named the first change to undo, and so the value after this one
     */
    private record Moment(long value, boolean isZxid, boolean isGiven) {
        static Moment of(AdminArguments arguments) {
            boolean isAt = !arguments.has("before");
            String text = arguments.text(isAt ? "at" : "before");
            if (!text.matches(ZXID + "|[0-9]{1,15}") || (!isAt && arguments.has("at"))) {
                throw new IllegalArgumentException(
                        "one of at and before must be a zxid such as 0x1a, or a time in milliseconds since 1970");
            }
            boolean isZxid = text.startsWith("0x");
            long value = isZxid ? Long.parseLong(text.substring(2), 16) : Long.parseLong(text);
            return new Moment(isAt ? value : value - 1, isZxid, isAt);
        }
    }

    private final History history;
    private final RestoreRuns runs;
    private final int maxFrameBytes;

    RestoreRoute(History history, RestoreRuns runs, int maxFrameBytes) {
        this.history = history;
        this.runs = runs;
        this.maxFrameBytes = maxFrameBytes;
    }

    /** The caller of the route, as the sender of the writes. */
    private record Sender(ApiCaller caller) implements Restorer {
        @Override
        public boolean may(int permission, List<Acl> acl) {
            return caller.may(permission, acl);
        }

        @Override
        public boolean seesHashes(List<Acl> acl) {
            return AccessControl.shown(acl, caller.identities()).equals(acl);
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
                            "the ACLs forbid the writes: use a token of the role admin"));
        }
    }

    static long zxid(AdminArguments arguments, String name) {
        if (!arguments.text(name).matches(ZXID)) {
            throw new IllegalArgumentException(name + " must be a zxid such as 0x1a");
        }
        return Long.parseLong(arguments.text(name).substring(2), 16);
    }

    void answer(ApiCall call) {
        Bytes root = call.path();
        AdminArguments arguments = call.arguments();
        if (arguments.flag("progress", false)) {
            runs.progress(call);
            return;
        }
        if (call.request().method().equals("POST") && arguments.flag("cancel", false)) {
            runs.cancel(call);
            return;
        }
        String reserved = RestorePlan.refusal(Paths.text(root));
        if (reserved != null) {
            throw new IllegalArgumentException(reserved);
        }
        int limit = arguments.number("limit", 100, 0, MAX_LISTED);
        Moment moment = Moment.of(arguments);
        long seen = arguments.has("seen") ? zxid(arguments, "seen") : Rewind.Target.UNSEEN;
        runs.start(call, (run, view, answer) -> {
            Rewind.Target target = new Rewind.Target(root, zxidOf(moment, seen, view), seen);
            try (Rewind rewind = new Rewind(
                    target,
                    new Sender(call.caller()),
                    view,
                    run,
                    history.files().scratch(),
                    maxFrameBytes)) {
                answer.with("zxid", JsonObject.hex(target.zxid())).with("seen", JsonObject.hex(view.zxid()));
                answer.with("splits", json(rewind.actionAt(moment.value, moment.isGiven && !moment.isZxid)));
                RestoreSummary summary = rewind.plan(limit);
                run.checkMemory(summary, answer);
                RestoreRuns.describe(summary, answer.with("deletesRoot", rewind.deletesRoot()), "totalKept", "kept");
                if (run.isPreview()) {
                    return null;
                }
                rewind.requireUnchanged(run.view());
                return run.write(RestoreRuns.Kind.RESTORE, target.marker(), rewind.writes(), summary);
            }
        });
    }

    private static long zxidOf(Moment moment, long seen, HistoryView view) {
        RestoreRuns.requireReached(
                Math.max(moment.isZxid ? moment.value : 0, seen == Rewind.Target.UNSEEN ? 0 : seen), view);
        long zxid = moment.isZxid ? moment.value : view.zxidAt(moment.value);
        if (zxid < 0) {
            throw RestoreException.tooEarly(view);
        }
        return zxid;
    }

    private static @Nullable JsonObject json(@Nullable ChangeGroup action) {
        return action == null
                ? null
                : JsonObject.of("zxid", JsonObject.hex(action.first().zxid()))
                        .with("timeMillis", action.first().timeMillis())
                        .with("op", JsonObject.word(action.first().op()))
                        .with("count", action.count());
    }
}
