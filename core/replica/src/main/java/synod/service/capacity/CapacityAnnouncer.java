package synod.service.capacity;

import java.util.List;
import java.util.function.Supplier;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServiceContext;
import synod.replica.log.ServingMode;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.commands.StateMemory;
import synod.tree.Identity;

/** Keeps the capacities in the log true: a voter writes its own, and the leader removes those of servers that do not vote. */
public final class CapacityAnnouncer implements ClientSide {
    /** The waiter of this server's command. */
    private static final long OWN = 1;

    private final NodeId self;
    private final PoolLoans loans;
    private final StateMemory memory;
    private final VoterCapacities state;
    private final CommandLog log;
    private final Supplier<Membership> members;
    private boolean isServing;
    private boolean isLeading;
    private boolean isPending;

    CapacityAnnouncer(PoolLoans loans, StateMemory memory, VoterCapacities state, ServiceContext context) {
        this.self = context.start().self();
        this.loans = loans;
        this.memory = memory;
        this.state = state;
        this.log = context.log();
        this.members = context.members();
    }

    @Override
    public void onApplied(long waiter) {
        isPending &= waiter != OWN;
    }

    @Override
    public void onServing(ServingMode mode) {
        isServing = mode == ServingMode.ALL;
        // Before the first write of a client.
        announce();
    }

    @Override
    public void onLeading(boolean leads) {
        isLeading = leads;
    }

    @Override
    public void onTick(boolean isFollowed) {
        announce();
    }

    private void announce() {
        Membership membership = members.get();
        loans.onMembers(membership.hasOneMember());
        if (!isServing || isPending) {
            return;
        }
        memory.reportTo(loans);
        long ownBytes = memory.limitFor(loans.capacity());
        if (membership.indexOf(self) >= 0
                && state.all().getOrDefault(self.value(), ClientLimits.UNLIMITED) != ownBytes) {
            submit(self.value(), ownBytes);
        } else if (isLeading) {
            for (int server : state.all().keySet()) {
                if (!isPending && membership.indexOf(NodeId.of(server)) < 0) {
                    submit(server, ClientLimits.UNLIMITED);
                }
            }
        }
    }

    private void submit(int server, long bytes) {
        isPending = true;
        VoterCapacities.write(log.begin(), server, bytes);
        log.submit(OWN);
    }

    /** Other timers of the server tick several times a second, which is often enough. */
    @Override
    public long deadline() {
        return Long.MAX_VALUE;
    }

    @Override
    public void advance(long now, long wallMillis) {}

    @Override
    public void onReadable(long waiter) {}

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        throw new IllegalStateException("the capacities have no port");
    }

    @Override
    public void onGone(long connection) {}

    @Override
    public void onRequest(long connection, Bytes request) {
        throw new IllegalStateException("the capacities have no port");
    }
}
