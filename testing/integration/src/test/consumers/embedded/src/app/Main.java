package app;

import java.util.List;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.embedded.SynodEnsemble;

/** Reads a znode after a failover of embedded servers. Their lock service starts although this application has no gRPC. */
public final class Main implements Client.Listener {
    public static void main(String[] args) throws Exception {
        try (SynodEnsemble ensemble = SynodEnsemble.builder().set("synod.locks.port", "0").start()) {
            try (Client client = connect(ensemble)) {
                client.call(Call.create("/answer", new byte[] {42}, AccessRule.OPEN, CreateOptions.PERSISTENT));
            }
            ensemble.killLeader();
            try (Client client = connect(ensemble)) {
                byte[] data = client.call(Call.data("/answer", false)).data();
                System.out.println("read " + data[0] + " after a failover");
            }
        }
    }

    private static Client connect(SynodEnsemble ensemble) throws InterruptedException {
        Servers leader = Servers.parse(ensemble.connectString(ensemble.leader()));
        return Client.connect(leader, Transport.PLAIN, 60_000, List.of(), new Main());
    }

    @Override
    public void onEvent(Event event) {
        System.out.println(event);
    }

    @Override
    public void onState(Client.State state, String detail) {
        System.out.println(detail);
    }
}
