package synod.replica.zab;

import synod.replica.Status;
import synod.replica.serving.Obstacle;
import synod.replica.serving.ServingReport;
import synod.replica.serving.ServingState;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.zab.Zab;

/** Describes a server that uses ZAB for the operator. */
final class ZabStatus {
    /** Instead of the random number of an ensemble, which does not exist with ZAB. */
    private static final long ENSEMBLE = 1;

    /** The digest of a tree depends on all its transactions. A snapshot of Apache ZooKeeper does not contain it. */
    private static final long NO_DIGEST = 0;

    private ZabStatus() {}

    static Status of(Zab core, ZabReplicaSettings settings, ZabService service, boolean isSnapshotRunning) {
        ZooKeeperState state = service.front().state();
        ZooKeeperClients clients = service.front().clients();
        ServingReport report = service.isServing() && clients.leases().isTooFarBehind()
                // The leases refuse each client, although the core is in sync.
                ? service.report().become(new ServingState.Draining(Obstacle.TOO_OLD))
                : service.report();
        return new Status(
                role(core),
                core.leader(),
                core.epoch(),
                report,
                core.members().membership().indexOf(settings.self()) >= 0,
                core.members().membership().voters().size(),
                ENSEMBLE,
                core.lastLogged(),
                core.deliveredUpTo(),
                state.zxid(),
                state.tree().nodeCount(),
                state.tree().approximateDataSize(),
                state.tree().ephemeralCount(),
                state.sessions().size(),
                clients.figures().localSessions(),
                clients.figures().watches().size(),
                clients.figures().connectionCount(),
                clients.figures().outstanding(),
                NO_DIGEST,
                isSnapshotRunning);
    }

    private static Status.Role role(Zab core) {
        return switch (core.state()) {
            case LOOKING -> Status.Role.LOOKING;
            case LEADING -> Status.Role.LEADER;
            case FOLLOWING -> Status.Role.FOLLOWER;
            case OBSERVING -> Status.Role.OBSERVER;
        };
    }
}
