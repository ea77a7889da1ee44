package synod.service.locks.master;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import synod.kernel.Bytes;
import synod.kernel.SectionLoader;
import synod.replica.log.CallLimits;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.service.locks.state.LockFences;
import synod.service.locks.state.LockTable;
import synod.service.locks.state.LockTableLoader;

/** The lock service: the state in {@link LockTable}, and the clients in {@link LockClients}. */
public final class LockService implements Service<LockTable> {
    /** The id of the service in the log and in snapshots. */
    public static final int ID = 16;

    private final LockFences fences;
    private final long masterBytes;
    private final List<Bytes> requiredSchemes;
    private final Consumer<LockTable> onLoaded;

    /**
     * @param fences shows the locks to the clients of ZooKeeper
     * @param masterBytes the memory in which the master remembers the caches, events and handles of clients
     * @param requiredSchemes a session needs an identity of one of these schemes; empty for no requirement
     * @param onLoaded gets each state before its first command
     */
    public LockService(LockFences fences, long masterBytes, List<Bytes> requiredSchemes, Consumer<LockTable> onLoaded) {
        this.requiredSchemes = requiredSchemes;
        this.onLoaded = onLoaded;
        this.masterBytes = masterBytes;
        this.fences = fences;
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<LockTable> loader() {
        return new LockTableLoader(fences, onLoaded);
    }

    @Override
    public ClientSide clientSide(LockTable state, CommandLog log, ClientPort port, ServerStart start) {
        return new LockClients(state, log, port, masterBytes, requiredSchemes);
    }

    /** Returns the part of a server's lock service that applies the limits for single clients, given its client side. */
    public static CallLimits.Limited limited(ClientSide side) {
        return ((LockClients) side).limited;
    }

    /**
     * Lets a server's lock service notice data of another ensemble, given its client side.
     *
     * @param ensemble supplies the id of this ensemble; 0 below feature level 2
     */
    public static void follow(ClientSide side, LongSupplier ensemble) {
        ((LockClients) side).succession.follow(ensemble);
    }

    /** Returns the state of a server's lock service, given its client side. Only the thread of the replica may read it. */
    public static LockTable table(ClientSide side) {
        return ((LockClients) side).table();
    }
}
