package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Server;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.PagedListing;

/** Requests that a listener sends. */
@Tag("full")
final class ListenerSendsTest {
    private static final int WAIT_MILLIS = 15_000;

    @TempDir
    Path folder;

    /** Lists the children of a znode between two creates, after an event or a lost connection. */
    private static final class Lister implements Client.Listener {
        final CompletableFuture<Client> client = new CompletableFuture<>();
        final CompletableFuture<CompletableFuture<Call.Page>> page = new CompletableFuture<>();

        @Override
        public void onEvent(Event event) {
            list();
        }

        private void list() {
            Client own = client.join();
            CompletableFuture<?> before = own.send(create("/a/before"));
            CompletableFuture<Call.Page> listed = own.send(Call.page("/a", "", 10, true, false));
            CompletableFuture<?> after =
                    own.sendAll(List.of(create("/a/after"))).get(0);
            page.complete(CompletableFuture.allOf(before, after).thenCompose(done -> listed));
        }

        @Override
        public void onState(Client.State state, String detail) {
            if (state == Client.State.CONNECTING) {
                list();
            }
        }

        Client connect(Server server) throws InterruptedException {
            Servers servers = Servers.parse("127.0.0.1:" + server.clientPort());
            client.complete(Client.connect(servers, Transport.PLAIN, 4 * WAIT_MILLIS, List.of(), this));
            return client.join();
        }
    }

    private static Call<?> create(String path) {
        return Call.createWithoutStat(path, null, AccessRule.OPEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firstPageKeepsItsPlaceAmongTheRequests(boolean hasPages) throws Exception {
        try (LocalServers local = new LocalServers()) {
            Server server = local.start(ZooCfg.of(folder));
            local.awaitServing();
            Lister lister = new Lister();
            try (Client client = lister.connect(server)) {
                if (!hasPages) {
                    client.call(create("/keeper"));
                    client.call(create(PagedListing.PATH));
                }
                client.call(create("/a"));
                client.call(Call.children("/a").watched());
                CompletableFuture<?> created = client.send(create("/a/first"));
                Call.Page page = Client.await(
                        Client.await(lister.page, Duration.ofMillis(WAIT_MILLIS)), Duration.ofMillis(WAIT_MILLIS));
                assertThat(created).isCompleted();
                assertThat(page.names()).containsExactlyInAnyOrder("first", "before");
                assertThat(page.stats()).hasSize(hasPages ? 2 : 0);
            }
        }
    }

    @Test
    void requestWithoutAConnectionFailsAtOnce() throws Exception {
        Lister lister = new Lister();
        Client client;
        try (LocalServers local = new LocalServers()) {
            Server server = local.start(ZooCfg.of(folder));
            local.awaitServing();
            client = lister.connect(server);
        }
        try (client) {
            CompletableFuture<Call.Page> page = Client.await(lister.page, Duration.ofMillis(WAIT_MILLIS));
            assertThat(page).isCompletedExceptionally();
            assertThatThrownBy(page::join).hasCauseInstanceOf(NotConnectedException.class);
        }
    }
}
