package synod.replica;

import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.replica.log.ProposalSizes;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.DigestHistory;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionTimers;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Identity;

/**
 * Figures for the operator besides {@link Status}. This is a view of the present state: it must be read between two inputs and
 * not kept.
 */
public final class ReplicaStats {
    private final ZooKeeperState state;
    private final BooleanSupplier hasUnapplied;
    private final ProposalSizes proposals;
    private final ZooKeeperClients clients;

    /** @param hasUnapplied returns true if there are requests of this server's clients that it has not applied yet */
    public ReplicaStats(
            ZooKeeperState state, BooleanSupplier hasUnapplied, ProposalSizes proposals, ZooKeeperClients clients) {
        this.state = state;
        this.hasUnapplied = hasUnapplied;
        this.proposals = proposals;
        this.clients = clients;
    }

    /** Returns digests of earlier states, oldest first: about one for each 128 zxids since the start, and at most 1024. */
    public List<DigestHistory.Point> digests() {
        return state.history().points();
    }

    /** Returns true if there are requests of this server's clients that it has not applied yet. */
    public boolean hasUnappliedBatches() {
        return hasUnapplied.getAsBoolean();
    }

    /** Returns the memory that clients use, with its limits. */
    public ClientMemory memory() {
        return clients.figures().memory();
    }

    /** Returns the loans from the pool. The server reports its connections there. */
    public PoolLoans loans() {
        return clients.figures().loans();
    }

    /** Returns the watches of this server's clients. They must not be changed. */
    public Watches watches() {
        return clients.figures().watches();
    }

    /** Returns the bytes that each voter can hold, by its number; none if each server decides by its own heap. */
    public SortedMap<Integer, Long> capacities() {
        return clients.figures().capacities();
    }

    /** Returns the lengths of the commands that this server has proposed. */
    public ProposalSizes proposalSizes() {
        return proposals;
    }

    /** Returns the time at which this server began to lead, in monotonic nanoseconds; 0 if it does not lead. */
    public long leadingSinceNanos() {
        return clients.figures().leadingSinceNanos();
    }

    /**
     * Visits every session with the time that is left to it, by deadline, if this server leads.
     *
     * @return false, without a visit, if another server leads
     */
    public boolean eachDeadline(SessionTimers.Visitor visitor) {
        return clients.figures().eachDeadline(visitor);
    }

    /** Visits every session that only this server knows, with the time that is left to it, by deadline. */
    public void eachLocalDeadline(SessionTimers.Visitor visitor) {
        clients.figures().eachLocalDeadline(visitor);
    }

    /** Returns a sentence for the operator about a session: whether it lives, as far as this server knows. */
    public String sessionNow(long session) {
        return clients.figures().describeSession(session);
    }

    /** Returns the identity that a client has proved, or its address; null if it has disconnected. */
    public @Nullable Identity principal(long connection) {
        ClientView client = clients.figures().client(connection);
        return client == null ? null : client.principal();
    }
}
