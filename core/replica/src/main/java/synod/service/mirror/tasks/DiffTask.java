package synod.service.mirror.tasks;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.MirroredTree;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.PendingCopy;
import synod.service.mirror.state.TreeChunk;
import synod.service.zookeeper.tree.ZnodeRow;

/** Computes a {@link MirrorDiff}. It compares the hashes of chunks, and fetches only the chunks that differ. */
final class DiffTask {
    private final MirrorState mirror;
    private final MirroredTree tree;
    private final IoTask io;
    private final int chunkZnodes;
    private final Consumer<MirrorDiff> then;
    private final List<MirrorDiff.Difference> found = new ArrayList<>();
    private boolean isExact = true;

    DiffTask(TaskContext context, MirrorState mirror, IoTask io, Consumer<MirrorDiff> then) {
        this.mirror = mirror;
        this.tree = new MirroredTree(context.zookeeper.tree(), mirror.config());
        this.io = io;
        this.chunkZnodes = context.settings.chunkZnodes();
        this.then = then;
    }

    void compare(PathRange range) {
        io.ask(range, false, this::onChunk);
    }

    private void onChunk(@Nullable TreeChunk answer) {
        if (answer == null) {
            finish("this server has no link to the source");
            return;
        }
        TreeChunk chunk =
                answer.hasRows() ? tree.firstPart(answer, answer.rows().size() + MirrorDiff.MAX_LISTED) : answer;
        if (chunk.hasRows()) {
            list(chunk);
        } else if (!tree.matchesWithin(chunk, chunkZnodes)) {
            io.ask(chunk.range(), true, this::onChunk);
            return;
        }
        if (found.size() > MirrorDiff.MAX_LISTED) {
            finish("more than " + MirrorDiff.MAX_LISTED + " znodes differ");
        } else if (chunk.range().isLast()) {
            finish(null);
        } else {
            compare(chunk.range().rest());
        }
    }

    private void list(TreeChunk chunk) {
        PathFilter filter = mirror.config().filter();
        isExact &= chunk.position().zxid() == mirror.applied().zxid();
        PendingCopy copy = new PendingCopy(chunk.position(), chunk.range());
        copy.add(chunk, tree.scan(chunk.range()), filter.isWhole());
        for (ZnodeRow row : copy.rows()) {
            ZnodeRow atSource = row.kind() == ZnodeRow.Kind.DELETE ? null : row;
            boolean isOnItsWay =
                    atSource != null && atSource.newestZxid() > mirror.applied().zxid();
            if (filter.covers(row.path()) && !isOnItsWay) {
                found.add(new MirrorDiff.Difference(row.path(), atSource, tree.find(row.path())));
            }
        }
    }

    private void finish(@Nullable String error) {
        then.accept(new MirrorDiff(found.stream().limit(MirrorDiff.MAX_LISTED).toList(), isExact, error));
    }
}
