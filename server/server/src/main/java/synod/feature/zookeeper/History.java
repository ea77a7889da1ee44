package synod.feature.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.journal.DiskFailureException;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.api.SlicedWork;
import synod.server.disk.HistoryFiles;
import synod.server.http.AdminAnswer;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.history.HistoryView;
import synod.service.zookeeper.history.Reach;
import synod.service.zookeeper.restore.LiveTree;
import synod.service.zookeeper.tree.Tree;
import synod.tree.ErrorCode;

/** Runs the requests for the history of znodes on a side thread, which asks the event loop for the present state. */
record History(HistoryFiles files, SlicedWork work, Executor loop, NodeId self, BooleanSupplier isServing) {
    private static final int LOOP_SECONDS = 60;

    /**
     * Runs a request for the znode in the URL. Each answer names the other members, which have histories of their own. It also says if
     * this server can lack their newest changes.
     */
    void run(ApiCall original, SideThread thread, Function<Access, AdminAnswer> request) {
        Node node = work.node();
        List<Integer> others = others();
        boolean isBehind = !isServing.getAsBoolean();
        ApiCall call = new ApiCall(original.request(), original.caller(), answer -> {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>(answer.fields());
            fields.put("others", others);
            fields.put("isBehind", isBehind);
            original.then().accept(new AdminAnswer(answer.status(), fields, answer.error()));
        });
        ApiCall.attempt(call.then(), () -> {
            Bytes root = call.path();
            if (!call.caller().isAdmitted() || call.caller().firstHidden(node.tree(), root, root) != null) {
                throw ApiException.of(ErrorCode.NO_AUTH, root);
            }
            thread.run(call, () -> {
                try {
                    AdminAnswer answer = request.apply(new Access(this));
                    return () -> call.then().accept(answer);
                } catch (DiskFailureException e) {
                    throw ApiException.unavailable(
                            "the disk of the history has failed: " + e.getMessage() + ". Ask another server");
                }
            });
        });
    }

    /** Returns the other members. For the event loop only. */
    List<Integer> others() {
        return work.node().membership().all().stream()
                .filter(id -> !id.equals(self))
                .map(NodeId::value)
                .toList();
    }

    /** Returns the fields that say how far a history reaches. */
    static JsonObject reach(HistoryView view) {
        Reach reach = view.reach();
        return JsonObject.of("sinceMillis", reach.millis())
                .with("limitedBy", JsonObject.word(reach.limit()))
                .with("isGap", reach.limit().isGap())
                .with("reason", reach.limit().reason());
    }

    /** The way of one request from its side thread to the event loop. */
    static final class Access implements LiveTree {
        private final History history;

        /** The state at the first call. For the event loop only. */
        private @Nullable ZooKeeperState state;

        private Access(History history) {
            this.history = history;
        }

        @Override
        public <T> T read(Function<Tree, T> reader) {
            return onLoop(present -> reader.apply(present.tree()));
        }

        /** Returns all changes so far, and shows the tree to which they lead. */
        HistoryView view(Consumer<Tree> reader) {
            Supplier<HistoryView> view = onLoop(present -> {
                reader.accept(present.tree());
                return history.files.view(present);
            });
            return view.get();
        }

        <T> T onLoop(Function<ZooKeeperState, T> work) {
            try {
                return await(CompletableFuture.supplyAsync(() -> work.apply(sameState()), history.loop));
            } catch (RejectedExecutionException e) {
                throw ApiException.unavailable("this server stops");
            }
        }

        @SuppressWarnings("ReferenceEquality") // Each load creates a new state.
        private ZooKeeperState sameState() {
            ZooKeeperState present = history.work.node().front().state();
            if (state != null && state != present) {
                throw ApiException.unavailable("this server has loaded its data again: repeat the request");
            }
            state = present;
            return present;
        }

        static <T> T await(CompletableFuture<T> result) {
            try {
                return result.get(LOOP_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
            } catch (TimeoutException e) {
                throw ApiException.unavailable("this server is too busy: repeat the request");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw ApiException.unavailable("this server stops");
            }
        }
    }
}
