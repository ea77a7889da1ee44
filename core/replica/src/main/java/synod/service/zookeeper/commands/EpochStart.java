package synod.service.zookeeper.commands;

import synod.service.zookeeper.tree.Changes;

/** Begins the next epoch: the zxids of its changes are above all earlier ones. */
final class EpochStart extends TreeTransaction {
    EpochStart(ZooKeeperState state) {
        super(state, Cause.ENSEMBLE);
    }

    @Override
    long zxidAfter(long last) {
        return ((last >>> 32) + 1) << 32;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        // No znode has changed, and no client waits.
    }
}
