package synod.service.flow;

import synod.kernel.Bytes;
import synod.replica.log.ClientSide;
import synod.service.zookeeper.clients.ZooKeeperClients;

/** Passes on every request at once. */
public final class OpenGate implements RequestGate {
    private final ZooKeeperClients clients;

    public OpenGate(ZooKeeperClients clients) {
        this.clients = clients;
    }

    @Override
    public ClientSide front() {
        return clients;
    }

    @Override
    public void onLateRequest(long connection, Bytes request) {
        clients.onLateRequest(connection, request);
    }
}
