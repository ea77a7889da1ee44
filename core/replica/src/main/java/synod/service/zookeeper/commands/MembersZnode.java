package synod.service.zookeeper.commands;

import java.nio.charset.StandardCharsets;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.Turn;
import synod.replica.members.list.ServerList;
import synod.service.zookeeper.history.ZnodeChange;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Paths;

/** Shows the members in {@code /zookeeper/config}, with the zxid as version, as ZooKeeper does. */
final class MembersZnode extends TreeTransaction {
    private final Tree tree;
    private final Znode found = new Znode();

    /** The events of a write without a transaction. */
    private final Changes events = new Changes();

    private Bytes addresses = Bytes.EMPTY;
    private long changedMillis;

    MembersZnode(ZooKeeperState state) {
        super(state, Cause.ENSEMBLE);
        this.tree = state.tree();
    }

    /** The log has other members. */
    void apply(Turn turn, Membership membership) {
        if (membership.addresses().length() == 0 || ServerList.version(membership, turn.slot()) != turn.slot()) {
            events.clear();
            report(state.zxid(), events);
        } else if (cause.runsIn(state.writeMode())) {
            addresses = membership.addresses();
            changedMillis = turn.timeMillis();
            state.transaction(this, 0);
        } else {
            // The zxids belong to another ensemble, but the clients of this one need its own members.
            events.clear();
            tree.rows().moveTo(state.zxid());
            show(membership.addresses(), state.zxid(), turn.timeMillis(), events);
            report(state.zxid(), events);
        }
    }

    @Override
    ZnodeChange.Cause reason() {
        return ZnodeChange.Cause.MEMBERS;
    }

    @Override
    boolean change(long zxid, long timeMillis, Changes changes) {
        show(addresses, zxid, changedMillis, changes);
        return true;
    }

    @Override
    void report(long zxid, Changes changes) {
        state.results().onMembership(zxid, changes);
    }

    /** Shows the members of the configuration file until the log has others. */
    void restore(Membership membership, boolean isFirst) {
        boolean isFound = tree.find(Paths.CONFIG, found);
        boolean hasVersion = isFound && found.mzxid() != 0;
        Bytes lines = ServerList.of(membership).addresses();
        events.clear();
        if (lines.length() > 0 && (isFirst || !hasVersion)) {
            show(lines, 0, 0, events);
        } else if (isFirst && (hasVersion || (isFound && found.dataLength() > 0))) {
            // A server without lines must not send its clients to the ensemble that has written its seed.
            tree.showMembership(Bytes.EMPTY, 0, 0, events);
        }
    }

    /** Shows members without a transaction, unless the znode has this version already. */
    void showVersion(Membership membership, long version) {
        if (tree.find(Paths.CONFIG, found) && found.mzxid() != version) {
            events.clear();
            show(ServerList.of(membership).addresses(), version, 0, events);
        }
    }

    private void show(Bytes lines, long zxid, long timeMillis, Changes changes) {
        ByteWriter text = new ByteWriter(lines.length() + 32);
        text.write(lines);
        text.write(Bytes.wrap(("version=" + Long.toHexString(zxid)).getBytes(StandardCharsets.US_ASCII)));
        tree.showMembership(text.toBytes(), zxid, timeMillis, changes);
    }
}
