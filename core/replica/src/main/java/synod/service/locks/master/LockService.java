package synod.service.locks.master;

import java.util.List;
import java.util.Set;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.service.locks.state.LockTable;
import synod.service.locks.state.LockTableLoader;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.clients.ZooKeeperService;
import synod.service.zookeeper.commands.StateMemory;

/** The lock service: the state in {@link LockTable}, and the clients in {@link LockClients}. */
public final class LockService implements Service<LockTable> {
    /** The id of the service in the log and in snapshots. */
    public static final int ID = 16;

    /** The name of the service in {@code synod migrate switch --drop}. */
    private static final String NAME = "locks";

    private final ZooKeeperService zookeeper;

    /** @param zookeeper shows the locks to its clients as znodes */
    public LockService(ZooKeeperService zookeeper) {
        this.zookeeper = zookeeper;
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<LockTable> loader() {
        return new LockTableLoader(new ZnodeFences(zookeeper::commands));
    }

    @Override
    public void onLoaded(LockTable table) {
        zookeeper.commands().handOver(table.handover());
        zookeeper.state().memory().count(new StateMemory.Share() {
            @Override
            public long dataBytes() {
                return table.dataBytes();
            }

            @Override
            public long lockBytes() {
                return table.dataBytes();
            }

            @Override
            public long sessionBytes() {
                return table.sessionBytes();
            }
        });
    }

    @Override
    public ClientSide clientSide(LockTable table, ServiceContext context) {
        ZooKeeperSettings settings = zookeeper.settings();
        CommandLog log = context.log();
        LockClients clients = new LockClients(
                table,
                log,
                context.port(),
                settings.limits().lockBytes(),
                settings.rules().requiredSchemes(),
                settings.rules().isAudited(),
                context.ensembleId());
        context.flowControl().accept(clients.limited);

        return clients;
    }

    @Override
    public boolean isUnwritten(LockTable table) {
        return !table.hasHadSessions();
    }

    @Override
    public List<String> obstaclesToZab(LockTable table, Set<String> dropped) {
        long items = table.itemsOfClients();
        return items == 0 || dropped.contains(NAME)
                ? List.of()
                : List.of("ZAB cannot hold the " + items
                        + " nodes and sessions of the lock service: delete them, or add --drop " + NAME);
    }

    /** Returns the figures of a server's lock service, given its client side. Only the thread of the replica may call it. */
    public static MasterFigures figures(ClientSide side) {
        return ((LockClients) side).figures();
    }

    /**
     * Submits {@code LockCommand.Revoke}, given the client side of any server. A change of the leader makes it void, so the caller must
     * check the result.
     */
    public static void revoke(ClientSide side, long session) {
        ((LockClients) side).revoke(session);
    }

    /**
     * Ends a session as if its lease were over, for the tests of applications. Its client may still rely on its locks. Only the master
     * acts, so the caller must check the result.
     */
    public static void expire(ClientSide side, long session) {
        ((LockClients) side).expire(session);
    }

    /** Returns the state of a server's lock service, given its client side. Only the thread of the replica may read it. */
    public static LockTable table(ClientSide side) {
        return ((LockClients) side).table();
    }
}
