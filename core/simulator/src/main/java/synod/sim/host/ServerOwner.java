package synod.sim.host;

import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.log.Durability;
import synod.replica.log.ReplyBacklog;
import synod.replica.migration.ProtocolEnd;
import synod.replica.wire.peer.PeerMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.sim.disk.CrashStyle;

/** The simulation to which a server belongs. It configures the server, restarts it, and checks its events. */
public interface ServerOwner extends RunLog {
    /** Returns the software and the settings with which a server starts now. */
    ServerSetup setup(SimServer server);

    /** Returns the limits with which a server starts now. */
    default HostLimits limits(SimServer server) {
        return HostLimits.WIDE;
    }

    /** A server with narrow limits has compared the memory of its requests with them. */
    default void onRequestsChecked() {}

    /** Returns the unread replies of a server. */
    default ReplyBacklog backlog(SimServer server) {
        return ReplyBacklog.NONE;
    }

    /** Returns the port for mirrors of a server that starts now, or null. */
    default @Nullable MirrorPort mirrors(SimServer server) {
        return null;
    }

    /** A process has loaded its data. */
    default void onStarted(SimServer server, NodeStorage storage) {}

    /** A process has ended, for any reason. */
    default void onEnded(SimServer server, CrashStyle style) {}

    /** A process has crashed. It stays down until the owner starts it. */
    default void onCrashed(SimServer server) {}

    /** A server has stopped because it cannot use its data. It stays down until the owner starts it. */
    default void onRefused(SimServer server, String why) {
        throw new ViolationException(server + " refuses its data: " + why);
    }

    /** A server has stopped because its history contradicts that of a quorum. It stays down until the owner starts it. */
    default void onDiverged(SimServer server, String why) {
        throw new ViolationException(server + " quarantines its data, but no disk was rolled back: " + why);
    }

    /** The disk has failed during a start. The server stays down until the owner starts it. */
    default void onCannotStart(SimServer server, RuntimeException reason) {
        throw new ViolationException(server + " cannot start: " + reason.getMessage());
    }

    /** A node has given a record to its journal. */
    default void onPersist(SimServer server, JournalRecord entry) {}

    /** The journal is durable up to a position. */
    default void onForced(SimServer server, long position) {}

    /** The snapshot of a slot is durable. */
    default void onSnapshotSaved(SimServer server, long slot) {}

    /** Returns the value of {@code synod.durability} for one start. */
    default Durability.Mode durability(SimServer server) {
        return Durability.Mode.DISK;
    }

    /** The kernel of a server has its journal up to a position. Only reported for {@link Durability.Mode#REPLICAS}. */
    default void onWritten(SimServer server, long position) {}

    /** The kernel of a server may have lost writes. */
    default void onNewBoot(SimServer server) {}

    /** A server with Multi-Paxos has loaded its state, and has applied no command to it. */
    default void onLoaded(SimServer server, ZooKeeperState state) {}

    /** Makes the history of znodes durable, if the server has one. */
    default void syncHistory(SimServer server) {}

    /** A node with Multi-Paxos sends a message. */
    default void onSend(SimServer server, PeerMessage message) {}

    /** A node replies to a client. */
    default void onReply(SimServer server, Node node) {}

    /** A node has ended a batch of inputs. */
    default void onTurn(SimServer server, Node node) {}

    /** A node has reported an event to its operator. */
    default void onNote(SimServer server, Note note) {}

    /** A node leaves its protocol at the end of this turn. */
    default void onLeft(SimServer server, ProtocolEnd end) {}
}
