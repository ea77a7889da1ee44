package synod.service.zookeeper.commands;

import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;

/** Deletes the fence of a lock, see {@link FencePaths}. */
final class FenceDeletion extends TreeTransaction {
    private final Bytes lock;

    FenceDeletion(ZooKeeperState state, Bytes lock) {
        super(state, Cause.ENSEMBLE);
        this.lock = lock;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        return FencePaths.delete(state.tree(), FencePaths.of(lock), zxid, timeMillis, changes);
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onFence(changes);
    }
}
