package synod.service.zookeeper.commands;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Turn;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Reply;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;

/** Removes an expired znode, unless it has changed since the leader looked at it. Then no zxid is used. */
final class ZnodeRemoval extends TreeTransaction {
    private final Znode found = new Znode();
    private Bytes path = Bytes.EMPTY;
    private @Nullable Reply reply;

    ZnodeRemoval(ZooKeeperState state) {
        super(state, Cause.WRITE);
    }

    void apply(Turn turn, ByteReader in) throws MalformedBytesException {
        path = in.readSized();
        long mzxid = in.readLong();
        long pzxid = in.readLong();
        boolean isUnchanged = state.tree().find(path, found)
                && found.isLapsing()
                && found.numChildren() == 0
                && found.mzxid() == mzxid
                && found.pzxid() == pzxid;
        if (isUnchanged) {
            state.transaction(this, turn.timeMillis());
        }
        path = Bytes.EMPTY;
    }

    @Override
    ZnodeChange.Cause reason() {
        return ZnodeChange.Cause.LIFETIME;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        if (state.shipping().isClosed(path)) {
            return false;
        }
        reply = state.tree().apply(new Txn.Delete(zxid, timeMillis, path), changes);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onOperation(0, OpCode.DELETE_CONTAINER, zxid, Objects.requireNonNull(reply), changes);
    }
}
