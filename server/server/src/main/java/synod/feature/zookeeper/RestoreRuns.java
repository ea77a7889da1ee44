package synod.feature.zookeeper;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRole;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.restore.LiveTree;
import synod.service.zookeeper.restore.RestoreException;
import synod.service.zookeeper.restore.RestoreSummary;
import synod.service.zookeeper.restore.RestoreWrites;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Identity;
import synod.tree.Request;

/** Runs the restores and the undos of this server one after the other, sends their writes, and cancels them. */
final class RestoreRuns {
    /** The refusals that mean that another client was faster. */
    private static final Set<String> RACES =
            Set.of("bad_version", "node_exists", "not_empty", "no_node", "no_children_for_ephemerals");

    /** The two requests. They differ in their reaction to a faster client. */
    enum Kind {
        RESTORE,
        UNDO
    }

    /** The part of a request that runs on the side thread. */
    interface Work {
        /** Adds the fields of the answer. Returns a refusal of the writes, or null. */
        @Nullable
        AdminAnswer run(Run run, HistoryView view, JsonObject answer);
    }

    private record Progress(long done, long total) {}

    private final History history;
    private final SideThread thread;
    private final WriteSender sender;

    /** The requests that write, or wait for their turn. The queue of the thread limits them. For the event loop only. */
    private final List<Job> jobs = new ArrayList<>();

    RestoreRuns(History history, SideThread thread, WriteSender sender) {
        this.history = history;
        this.thread = thread;
        this.sender = sender;
    }

    private static final class Job {
        final ApiCall call;
        final Bytes root;
        volatile boolean isCancelled;
        volatile @Nullable Progress progress;

        Job(ApiCall call) {
            this.call = call;
            this.root = call.path();
        }
    }

    void start(ApiCall call, Work work) {
        Job job = new Job(call);
        if (call.request().method().equals("POST")) {
            if (!history.isServing().getAsBoolean()) {
                // An old tree can equal the wanted state, and the request would then succeed without a write.
                throw ApiException.unavailable("nothing was written: this server does not serve clients now");
            }
            jobs.add(job);
        }
        ApiCall listed = new ApiCall(call.request(), call.caller(), answer -> {
            jobs.remove(job);
            call.then().accept(answer);
        });
        history.run(listed, thread, access -> {
            HistoryView view = access.view(tree -> {});
            JsonObject answer = new JsonObject();
            try {
                AdminAnswer failure = work.run(new Run(job, access), view, answer);
                return failure != null ? failure : AdminAnswer.of(withReach(answer, view));
            } catch (RestoreException e) {
                AdminAnswer refusal = refusal(e).answer();
                refusal.fields().forEach(answer::with);
                return new AdminAnswer(refusal.status(), withReach(answer, view), refusal.error());
            }
        });
    }

    /** Answers with the progress of the caller's request for the znode in the URL. */
    void progress(ApiCall call) {
        Bytes root = call.path();
        call.answer(jobs.stream()
                .filter(job -> job.root.equals(root) && job.call.caller().equals(call.caller()))
                .map(job -> job.progress)
                .filter(Objects::nonNull)
                .map(now -> JsonObject.of("done", now.done).with("total", now.total))
                .findFirst()
                .orElseGet(JsonObject::new));
    }

    /** Stops the requests for the znode in the URL before their next piece. An admin can stop those of others too. */
    void cancel(ApiCall call) {
        Bytes root = call.path();
        ApiCaller caller = call.caller();
        boolean isAdmin = caller.role() == null || caller.role() == AdminRole.ADMIN;
        List<Job> found = jobs.stream()
                .filter(job -> job.root.equals(root))
                .filter(job -> isAdmin
                        || Objects.equals(caller.name(), job.call.caller().name()))
                .toList();
        found.forEach(job -> job.isCancelled = true);
        call.answer(JsonObject.of("cancelled", found.size()).with("others", history.others()));
    }

    private static Map<String, @Nullable Object> withReach(JsonObject answer, HistoryView view) {
        History.reach(view).get().forEach(answer::with);
        return answer.get();
    }

    private static ApiException refusal(RestoreException cause) {
        String reason = String.valueOf(cause.getMessage());
        return switch (cause.code()) {
            case NO_NODE -> new ApiException(ApiException.NOT_FOUND, "no_node", reason);
            case NO_CHANGE -> new ApiException(ApiException.NOT_FOUND, "no_change", reason);
            case NO_AUTH -> new ApiException(ApiException.FORBIDDEN, "no_auth", reason);
            case TOO_EARLY -> new ApiException(ApiException.CONFLICT, "too_early", reason);
            case GUARDED -> new ApiException(ApiException.CONFLICT, "guarded", reason);
            case CHANGED -> new ApiException(ApiException.CONFLICT, "changed", reason);
            case SEQUENCE -> new ApiException(ApiException.CONFLICT, "sequence", reason);
            case TOO_MANY_MULTIS -> new ApiException(ApiException.CONFLICT, "too_many_multis", reason);
            case NO_ROOM -> new ApiException(ApiException.CONFLICT, "quota_exceeded", reason);
            case CANCELLED -> new ApiException(ApiException.CONFLICT, "cancelled", reason);
        };
    }

    /** Refuses a zxid that this server has not applied yet. */
    static void requireReached(long zxid, HistoryView view) {
        if (zxid > view.zxid()) {
            throw new ApiException(
                    ApiException.CONFLICT,
                    "too_late",
                    "this server has only reached the zxid " + JsonObject.hex(view.zxid()));
        }
    }

    /** Adds the changes of a summary, and the znodes that stay under two names. */
    static void describe(RestoreSummary summary, JsonObject answer, String totalKept, String kept) {
        Map<String, Long> counts = new LinkedHashMap<>();
        summary.counts().forEach((action, count) -> counts.put(JsonObject.word(action), count));
        answer.with("total", summary.total())
                .with("counts", counts)
                .with(
                        "changes",
                        summary.lines().stream()
                                .map(line -> JsonObject.of("op", JsonObject.word(line.action()))
                                        .with("path", line.path()))
                                .toList())
                .with(totalKept, summary.totalKept())
                .with(
                        kept,
                        summary.kept().stream()
                                .map(znode ->
                                        JsonObject.of("path", znode.path()).with("reason", znode.reason()))
                                .toList());
    }

    /** One request on the side thread. Each read of the tree ends it if it was cancelled. */
    final class Run implements LiveTree {
        private final Job job;
        private final History.Access access;

        private Run(Job job, History.Access access) {
            this.job = job;
            this.access = access;
        }

        @Override
        public <T> T read(Function<Tree, T> reader) {
            if (job.isCancelled) {
                throw RestoreException.cancelled();
            }
            return access.read(reader);
        }

        boolean isPreview() {
            return !job.call.request().method().equals("POST");
        }

        /**
         * Adds the memory that a plan needs, and the part of it that is not free. Call it before the writes.
         *
         * @throws RestoreException if the writes would stop at the memory limit, unless this is a preview
         */
        void checkMemory(RestoreSummary summary, JsonObject answer) {
            long room = access.onLoop(state -> state.memory().roomForRestore());
            long added = summary.addedBytes();
            answer.with("addedBytes", added).with("missingBytes", added > room ? added - room : 0);
            if (added > room && !isPreview()) {
                throw RestoreException.noRoom(added - room);
            }
        }

        /** Returns all changes so far. */
        HistoryView view() {
            return access.view(tree -> {});
        }

        /** Sends one piece after the other. Returns the refusal that ends them, or null. */
        @Nullable
        AdminAnswer write(Kind kind, Identity marker, RestoreWrites writes, RestoreSummary summary) {
            ApiCaller caller = job.call.caller();
            List<Identity> identities = new ArrayList<>(caller.identities());
            identities.add(marker);
            ApiCaller marked =
                    new ApiCaller(caller.name(), caller.role(), List.copyOf(identities), caller.isAdmitted());
            try {
                for (List<Request> piece = writes.next(); !piece.isEmpty(); piece = writes.next()) {
                    job.progress = new Progress(writes.done(), summary.total());
                    AdminAnswer answer = send(marked, piece);
                    boolean isRace =
                            RACES.contains(String.valueOf(answer.fields().get("code")));
                    if (answer.error() != null && !(kind == Kind.UNDO && isRace && writes.repeat())) {
                        return stopped(kind, answer, writes.done(), summary.total());
                    }
                }
                return null;
            } catch (RestoreException e) {
                return stopped(kind, refusal(e).answer(), writes.done(), summary.total());
            } catch (ApiException e) {
                return stopped(kind, e.answer(), writes.done(), summary.total());
            }
        }

        private AdminAnswer send(ApiCaller marked, List<Request> requests) {
            CompletableFuture<AdminAnswer> reply = new CompletableFuture<>();
            ApiCall part = new ApiCall(job.call.request(), marked, reply::complete);
            access.onLoop(
                    state -> ApiCall.attempt(part.then(), () -> sender.send(part, requests, last -> new JsonObject())));
            return History.Access.await(reply);
        }
    }

    private static AdminAnswer stopped(Kind kind, AdminAnswer refusal, long done, long total) {
        String code = String.valueOf(refusal.fields().get("code"));
        String advice = switch (code) {
            case "changed", "sequence", "no_auth", "too_large" -> "";
            case "quota_exceeded" -> ": delete other data, or raise the heap or the quota, and then repeat it";
            case "cancelled" -> ": repeat it for the rest, or undo its line in synod history";
            default -> RACES.contains(code) ? ": another client writes there, so preview it again" : ": repeat it";
        };
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(refusal.fields());
        fields.put("done", done);
        fields.put("total", total);
        return new AdminAnswer(
                refusal.status(),
                fields,
                refusal.error() + ". The " + JsonObject.word(kind) + " has stopped after " + done + " of " + total
                        + " changes" + advice);
    }
}
