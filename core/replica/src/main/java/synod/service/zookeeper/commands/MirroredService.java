package synod.service.zookeeper.commands;

import synod.service.mirror.state.ShippingHost;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;

/** The ZooKeeper service as the commands of log shipping use it. */
record MirroredService(ZooKeeperState state) implements ShippingHost {
    @Override
    public Tree tree() {
        return state.tree();
    }

    @Override
    public Sessions sessions() {
        return state.sessions();
    }

    @Override
    public long zxid() {
        return state.zxid();
    }

    @Override
    public void moveTo(long zxid) {
        state.moveTo(zxid);
    }

    @Override
    public boolean isMigrating() {
        return state.isMigrating();
    }

    @Override
    public void onChanges(Changes changes, boolean isJump) {
        state.results().onMirrored(changes, isJump);
    }

    @Override
    public void onSessionEnded(long session) {
        state.results().onMirroredSessionEnded(session);
    }

    @Override
    public void onAccessChanged() {
        state.results().onAccessChanged();
    }
}
