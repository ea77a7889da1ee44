package synod.sim.world.conditions;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaSettings;
import synod.replica.members.MembersNote;
import synod.replica.members.PrioritySettings;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** Gives the servers leader priorities, and checks each transfer that a leader begins because of them. */
public final class PriorityChecker implements Workload {
    public static final String TRANSFER = "transfer to a voter with a higher priority";

    private final ToIntFunction<NodeId> priorities;
    private final long steadyNanos;
    private final Map<NodeId, Long> startedAt = new HashMap<>();
    private final Map<NodeId, Long> preferredAt = new HashMap<>();
    private @Nullable World world;
    private boolean isEachTransferKnown;

    /** @param steadyNanos see {@link PrioritySettings#steadyNanos} */
    public PriorityChecker(ToIntFunction<NodeId> priorities, long steadyNanos) {
        this.priorities = priorities;
        this.steadyNanos = steadyNanos;
    }

    /** Also checks the time between two transfers to one voter. A leader that has restarted or was cut off cannot keep it. */
    PriorityChecker withSteadyLeaders() {
        isEachTransferKnown = true;
        return this;
    }

    @Override
    public void onCreated(World created) {
        world = created;
    }

    @Override
    public boolean listsServers() {
        return true;
    }

    @Override
    public ReplicaSettings settings(SimServer node, ReplicaSettings usual) {
        return usual.withMembers(
                usual.members().withPriority(new PrioritySettings(priorities.applyAsInt(node.id), steadyNanos)));
    }

    @Override
    public void onStarted(SimServer node, long position) {
        if (world != null) {
            startedAt.put(node.id, world.now());
        }
    }

    @Override
    public void onNote(SimServer leader, Note note) {
        if (world == null || !(note instanceof MembersNote.VoterPreferred(NodeId successor))) {
            return;
        }
        world.count(TRANSFER);
        if (priorities.applyAsInt(successor) <= priorities.applyAsInt(leader.id)) {
            throw new ViolationException(leader + " hands over to " + successor + ", whose priority is not higher");
        }
        // The clocks of the servers drift.
        if (isEachTransferKnown && world.now() - startedAt.getOrDefault(successor, 0L) < steadyNanos * 9 / 10) {
            throw new ViolationException(leader + " hands over to " + successor + ", which has just started");
        }
        Long last = preferredAt.put(successor, world.now());
        if (isEachTransferKnown && last != null && world.now() - last < 9 * steadyNanos) {
            throw new ViolationException(successor + " gets the leadership twice within minutes");
        }
    }
}
