package synod.replica;

import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.OutgoingBatches;
import synod.service.flow.Admission;
import synod.service.flow.FlowHost;
import synod.service.flow.RequestGate;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;

/** Creates the admission of requests for one run of a server. */
interface AdmissionStart {
    RequestGate start(
            ReplicaSettings settings,
            ZooKeeperState state,
            ZooKeeperClients clients,
            OutgoingBatches outgoing,
            OrderedLog log,
            LogApplier applier,
            Ports ports,
            long now);

    /** Creates an admission with flow control. */
    static RequestGate withFlowControl(
            ReplicaSettings settings,
            ZooKeeperState state,
            ZooKeeperClients clients,
            OutgoingBatches outgoing,
            OrderedLog log,
            LogApplier applier,
            Ports ports,
            long now) {
        return new Admission(
                settings.flow(), clients, new FlowHost(settings.self(), log, applier, outgoing, ports, ports), now);
    }
}
