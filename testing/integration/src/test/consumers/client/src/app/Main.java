package app;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;

/** Writes a znode, reads it, and waits for a watch. */
public final class Main implements Client.Listener {
    private final CountDownLatch changed = new CountDownLatch(1);

    public static void main(String[] args) throws Exception {
        Main listener = new Main();
        try (Client client = Client.connect(Servers.parse(args[0]), Transport.PLAIN, 60_000, List.of(), listener)) {
            client.call(Call.children("/").watched());
            client.call(Call.create("/answer", new byte[] {42}, AccessRule.OPEN, CreateOptions.PERSISTENT));
            listener.changed.await();
            System.out.println("read " + client.call(Call.data("/answer", false)).data()[0]);
        }
    }

    @Override
    public void onEvent(Event event) {
        changed.countDown();
    }

    @Override
    public void onState(Client.State state, String detail) {
        System.out.println(detail);
    }
}
