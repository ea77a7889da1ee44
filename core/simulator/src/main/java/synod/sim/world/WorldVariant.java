package synod.sim.world;

import org.jspecify.annotations.Nullable;
import synod.kernel.Note;
import synod.replica.Replica;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.log.ReplyBacklog;
import synod.service.mirror.tasks.MirrorPort;
import synod.sim.disk.CrashStyle;

/** Variation of a world: the release, settings and services of each node, and events besides the random faults. */
interface WorldVariant {
    /** All nodes run the present release, and nothing else happens. */
    WorldVariant USUAL = new WorldVariant() {};

    /** Returns true if the members of the ensemble change. */
    default boolean changesMembers() {
        return false;
    }

    /** Returns the settings with which a node starts now. */
    default ReplicaSettings settings(SimNode node, ReplicaSettings settings) {
        return settings;
    }

    /** Returns the services of a node that starts with these settings. */
    default Services services(ReplicaSettings settings) {
        return Services.all(settings.zookeeper());
    }

    /**
     * A node's release refuses to work with the feature level of the ensemble. The node has stopped and will start again.
     *
     * @param why the reason that the server gives to its operator
     */
    default void onRefused(SimNode node, String why) {
        throw new ViolationException(node + " refuses the feature level: " + why);
    }

    /** Returns the port for mirrors of a node that starts now, or null. */
    default @Nullable MirrorPort mirrors(SimNode node) {
        return null;
    }

    /** Returns the unread replies of a node that starts now. */
    default ReplyBacklog backlog(SimNode node) {
        return ReplyBacklog.NONE;
    }

    /** Returns true if the ensemble must know this owner of ephemerals. */
    default boolean needsSession(Replica replica, long owner) {
        return true;
    }

    /** A node whose disk has no faults cannot load some of its snapshots. */
    default void onDamagedSnapshots(SimNode node, String findings) {}

    /** A node has ended a batch of inputs. */
    default void onTurn(SimNode node, Replica replica) {}

    /** A node has reported an event to its operator. */
    default void onNote(SimNode node, Note note) {}

    /** The process of a node has ended. */
    default void onEnded(SimNode node, CrashStyle style) {}

    /** The ensemble has formed, and faults begin. */
    default void onFormed(World world) {}

    /** No more faults happen, and the network is whole. */
    default void onHealed(World world) {}
}
