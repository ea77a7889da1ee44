package synod.service.locks.master;

import java.util.function.Supplier;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.service.locks.state.LockFences;
import synod.service.zookeeper.commands.ZooKeeperCommands;

/** Shows the state of named locks as znodes below {@code /synod/fences}. */
final class ZnodeFences implements LockFences {
    private final Supplier<ZooKeeperCommands> zookeeper;

    /** @param zookeeper the ZooKeeper service, which is loaded before the first command */
    ZnodeFences(Supplier<ZooKeeperCommands> zookeeper) {
        this.zookeeper = zookeeper;
    }

    @Override
    public void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {
        zookeeper.get().writeFence(lock, isHeld, isWanted, timeMillis);
    }

    @Override
    public void onDeleted(Bytes lock, long timeMillis) {
        zookeeper.get().deleteFence(lock, timeMillis);
    }

    @Override
    public int version(Bytes lock) {
        return zookeeper.get().fenceVersion(lock);
    }

    @Override
    public long leap(long timeMillis, boolean withZxid) {
        return zookeeper.get().leapFences(timeMillis, withZxid);
    }

    @Override
    public DataRoom room() {
        return zookeeper.get().state().memory();
    }

    @Override
    public long instanceFloor() {
        return zookeeper.get().state().shipping().leapZxid();
    }
}
