package synod.service.zookeeper.commands;

import java.util.function.IntSupplier;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;

/** Writes the fence of a lock, see {@link FencePaths}. */
final class FenceWrite extends TreeTransaction {
    private final IntSupplier firstVersion;
    private Bytes lock = Bytes.EMPTY;
    private boolean isHeld;
    private boolean isWanted;

    /** @param firstVersion supplies a version that no fence of a predecessor has reached */
    FenceWrite(ZooKeeperState state, IntSupplier firstVersion) {
        super(state, Cause.ENSEMBLE);
        this.firstVersion = firstVersion;
    }

    void apply(Bytes path, boolean hasHolder, boolean createsFence, long timeMillis) {
        lock = path;
        isHeld = hasHolder;
        isWanted = createsFence;
        state.transaction(this, timeMillis);
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        Bytes fence = FencePaths.of(lock);
        if (!FencePaths.isUsed(state.tree(), fence, isWanted)) {
            return false;
        }
        int first = FencePaths.firstVersion(state.tree(), fence);
        FencePaths.write(state.tree(), fence, lock, isHeld, zxid, timeMillis, changes);
        FencePaths.raise(state.tree(), fence, first, changes);
        FencePaths.raise(state.tree(), fence, firstVersion.getAsInt(), changes);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onFence(changes);
    }
}
