package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.http.AdminAnswer;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.tree.SequenceMark;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Request;

/** Sends the steps of a restore in pieces, one piece after the other. The first refusal ends it. For the event loop only. */
final class RestoreWrites {
    private static final int PIECE_STEPS = 1_000;

    /** The room in a request for the fixed fields of an operation, or of an entry of an access list. */
    private static final int FIELD_BYTES = 64;

    private final ApiCall call;
    private final SlicedWork work;
    private final WriteSender sender;
    private final int pieceBytes;
    private final ArrayDeque<ArrayDeque<RestorePlan.Step>> phases = new ArrayDeque<>();

    /** The paths whose counter has had its first mark. */
    private final Set<String> marked = new HashSet<>();

    RestoreWrites(ApiCall call, RestorePlan plan, SlicedWork work, WriteSender sender, int maxFrameBytes) {
        this.call = call;
        this.work = work;
        this.sender = sender;
        this.pieceBytes = maxFrameBytes - FIELD_BYTES;
        plan.phases().forEach(steps -> phases.add(new ArrayDeque<>(steps)));
    }

    /** Sends the remaining pieces, and then runs the end. */
    void run(Runnable end) {
        List<Request> piece = List.of();
        while (piece.isEmpty() && !phases.isEmpty()) {
            ArrayDeque<RestorePlan.Step> steps = phases.getFirst();
            if (steps.isEmpty()) {
                phases.removeFirst();
            } else {
                piece = steps.getFirst().action() == RestorePlan.Action.SEQUENCE ? marks(steps) : writes(steps);
            }
        }
        if (piece.isEmpty()) {
            end.run();
            return;
        }
        ApiCall part = new ApiCall(call.request(), call.caller(), answer -> {
            if (answer.error() == null) {
                ApiCall.attempt(call.then(), () -> run(end));
            } else {
                String error = answer.error() + ". The restore is not complete: repeat it";
                call.then().accept(new AdminAnswer(answer.status(), answer.fields(), error));
            }
        });
        sender.send(part, piece, reply -> new JsonObject());
    }

    private List<Request> writes(ArrayDeque<RestorePlan.Step> steps) {
        List<Request> parts = new ArrayList<>();
        long bytes = 0;
        while (!steps.isEmpty() && parts.size() < PIECE_STEPS) {
            bytes += bytes(steps.getFirst());
            if (bytes > pieceBytes && !parts.isEmpty()) {
                break;
            }
            parts.add(request(steps.removeFirst()));
        }
        // A multi cannot set access lists, and would add to the length of the largest znode.
        return parts.size() == 1 || parts.get(0) instanceof Request.SetAcl ? parts : List.of(new Request.Multi(parts));
    }

    private static long bytes(RestorePlan.Step step) {
        long bytes = (long) FIELD_BYTES
                + Paths.of(step.path()).length()
                + step.znode().length();
        for (Acl entry : step.znode().acl()) {
            bytes += FIELD_BYTES + ZnodeFields.length(entry.id());
        }
        return bytes;
    }

    private static Request request(RestorePlan.Step step) {
        Bytes path = Paths.of(step.path());
        SavedZnode znode = step.znode();
        boolean hasTtl = Lifetime.hasTtl(znode.lifetime());
        CreateMode plain = Lifetime.isContainer(znode.lifetime()) ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        return switch (step.action()) {
            case DELETE -> new Request.Delete(path, -1);
            case SET -> new Request.SetData(path, znode.data(), -1);
            case OPEN, ACL, CLOSE -> new Request.SetAcl(path, znode.acl(), -1);
            case CREATE ->
                new Request.Create(
                        path,
                        znode.data(),
                        znode.acl(),
                        hasTtl ? CreateMode.PERSISTENT_WITH_TTL : plain,
                        hasTtl ? Lifetime.ttlMillis(znode.lifetime()) : -1,
                        false);
            case SEQUENCE -> throw new IllegalStateException("a counter needs several requests");
        };
    }

    /** Returns a multi for each of the next counters. A step returns to the queue until its counter is high enough. */
    private List<Request> marks(ArrayDeque<RestorePlan.Step> steps) {
        List<Request> multis = new ArrayList<>();
        int total = 0;
        for (int left = steps.size(); left > 0 && total < PIECE_STEPS; left--) {
            RestorePlan.Step step = steps.removeFirst();
            ZnodeRow parent = work.node().tree().rows().find(Paths.of(step.path()));
            int count = parent == null ? 0 : RestorePlan.marks(step, parent.creates(), marked.add(step.path()));
            if (count < 0) {
                throw new ApiException(ApiException.CONFLICT, "sequence", RestorePlan.tooFar(step));
            }
            Bytes mark = Paths.of(SequenceMark.path(step.path(), step.znode().sequence()));
            List<Request> parts = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                parts.add(new Request.Create(mark, null, Acl.OPEN, CreateMode.PERSISTENT, false));
                parts.add(new Request.Delete(mark, -1));
            }
            if (count > 0) {
                multis.add(new Request.Multi(parts));
                steps.addLast(step);
                total += count;
            }
        }
        return multis;
    }
}
