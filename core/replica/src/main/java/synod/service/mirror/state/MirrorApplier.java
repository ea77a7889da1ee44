package synod.service.mirror.state;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Turn;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * Applies one command of an apply task. Each method returns the reason for a refusal, or null.
 *
 * @param coin random bits of the command; not 0
 */
record MirrorApplier(ShippingState state, ShippingHost host, ChangeRecorder recorder, Turn turn, long coin) {
    private @Nullable MirrorState applying(long generation) {
        for (MirrorState mirror : state.mirrors.values()) {
            if (mirror.generation == generation && mirror.isApplying()) {
                // A fenced ensemble has no zxids for the entries of a part.
                return state.isFrozen() && !mirror.config.filter().isWhole() ? null : mirror;
            }
        }
        return null;
    }

    @Nullable
    String jump(ShippingCommand.Jump jump) {
        MirrorState mirror = applying(jump.generation());
        if (mirror == null
                || mirror.control.hasLimit()
                || mirror.phase == MirrorPhase.DRAINING
                || !mirror.position().isBefore(jump.to())) {
            return ShippingMachine.OUTDATED;
        }
        mirror.generation = coin;
        mirror.copy = new PendingCopy(jump.to(), PathRange.of(Paths.ROOT));
        return null;
    }

    @Nullable
    String entries(ShippingCommand.Mirrored command) {
        MirrorState mirror = applying(command.generation());
        ChangeBatch batch = command.batch();
        if (mirror == null || mirror.position().zxid() != batch.from().zxid()) {
            return ShippingMachine.OUTDATED;
        }
        MirroredTree tree = new MirroredTree(host.tree(), mirror.config);
        for (ChangeEntry entry : batch.entries()) {
            if (mirror.control.stopsBefore(entry)) {
                mirror.control = mirror.control.withoutApply();
            } else if (mirror.copy != null) {
                mirror.copy.add(entry, tree::find);
            } else {
                apply(mirror, tree, entry);
            }
            if (!mirror.isApplying()) {
                return ShippingMachine.OUTDATED;
            }
        }
        if (mirror.copy != null) {
            mirror.copy.position = batch.to();
        } else {
            mirror.applied = batch.to();
        }
        return null;
    }

    private void apply(MirrorState mirror, MirroredTree tree, ChangeEntry entry) {
        List<ZnodeRow> rows = entry.rows();
        String misfit = tree.misfit(rows);
        if (misfit != null) {
            stop(mirror, "cannot apply " + entry.position() + ": " + misfit);
            return;
        }
        Consumer<Changes> work = changes -> rows.forEach(row -> tree.apply(row, changes));
        if (mirror.config.filter().isWhole()) {
            recorder.repeat(entry, turn.featureLevel(), work);
        } else {
            recorder.write(host.zxid() + 1, entry.timeMillis(), entry.session(), work);
        }
        mirror.applied = entry.position();
        mirror.appliedMillis = entry.timeMillis();
    }

    @Nullable
    String chunk(ShippingCommand.Chunk command) {
        MirrorState mirror = applying(command.generation());
        TreeChunk chunk = command.chunk();
        if (mirror == null || mirror.position().zxid() != chunk.position().zxid()) {
            return ShippingMachine.OUTDATED;
        }
        MirroredTree tree = new MirroredTree(host.tree(), mirror.config);
        PendingCopy copy = mirror.copy;
        if (copy == null) {
            return compare(mirror, tree, chunk);
        }
        if (!chunk.hasRows() || !chunk.range().beginsLike(copy.missing)) {
            return ShippingMachine.OUTDATED;
        }
        copy.add(chunk, tree.scan(chunk.range()), mirror.config.filter().isWhole());
        if (chunk.range().isLast()) {
            if (mirror.config.filter().isWhole()) {
                recorder.jump(chunk, coin, turn.featureLevel(), changes -> tree.apply(copy, changes));
            } else {
                recorder.write(host.zxid() + 1, turn.timeMillis(), 0, changes -> {
                    recorder.listOnly(mirror.config.roots());
                    tree.apply(copy, changes);
                });
            }
            mirror.copy = null;
            mirror.applied = chunk.position();
            mirror.compared = Position.NONE;
        }
        return null;
    }

    private @Nullable String compare(MirrorState mirror, MirroredTree tree, TreeChunk chunk) {
        PathRange range = chunk.range();
        if (chunk.hasRows() || !(range.isFirst() || range.beginsLike(mirror.uncompared))) {
            return ShippingMachine.OUTDATED;
        }
        // Damaged memory is a property of one server, so the result must not change the replicated state.
        if (!tree.matches(chunk)) {
            recorder.observer.onDifference(mirror, chunk);
        }
        mirror.uncompared = range.rest();
        mirror.compared = range.isLast() ? chunk.position() : mirror.compared;
        return null;
    }

    @Nullable
    String fail(ShippingCommand.Fail fail) {
        MirrorState mirror = applying(fail.generation());
        if (mirror == null || mirror.copy != null) {
            return ShippingMachine.OUTDATED;
        }
        stop(mirror, fail.reason());
        return null;
    }

    private void stop(MirrorState mirror, String reason) {
        mirror.failure = reason;
        mirror.failureMillis = turn.timeMillis();
        mirror.compared = Position.NONE;
    }
}
