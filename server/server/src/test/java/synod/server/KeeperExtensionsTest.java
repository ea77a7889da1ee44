package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.client.Transport;
import synod.testkit.Wire;
import synod.tree.Stat;

/** The extensions of ClickHouse Keeper in whole servers: the four-letter commands, the zone, and the calls of the Java client. */
@Tag("full")
final class KeeperExtensionsTest extends ServersTestCase {
    private static final String ALL_WORDS = "4lw.commands.whitelist=*\n";

    private static String ask(Server server, String word) {
        try (Wire wire = new Wire(server.clientPort())) {
            wire.sendRaw(word.getBytes(StandardCharsets.US_ASCII));
            return wire.rest();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Client connect(Server server, String chroot) throws InterruptedException {
        Client.Listener silent = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        return Client.connect(
                Servers.parse("127.0.0.1:" + server.clientPort() + chroot), Transport.PLAIN, 30_000, List.of(), silent);
    }

    private static Call<String> create(String path) {
        return Call.createIfMissing(path, new byte[] {7}, AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    @Test
    void clientUsesAllOperationsBelowItsChroot() throws IOException, InterruptedException {
        Server server = alone("synod.zone=west\n");
        try (Client outer = connect(server, "");
                Client client = connect(server, "/app")) {
            assertThat(outer.call(Call.data("/keeper/availability_zone", false)).data())
                    .asString()
                    .isEqualTo("west");
            assertThat(client.supports(Call.multi(List.of(create("/"), Call.deleteRecursive("/a", 1)))))
                    .isTrue();
            for (String path : List.of("/", "/a", "/a", "/a/b")) {
                assertThat(client.call(create(path))).isEqualTo(path);
            }
            assertThat(client.call(Call.descendants("/", 9))).containsExactly("/a", "/a/b");
            Call.Child child = client.call(Call.listWithData("/")).children().get(0);
            Stat stat = client.call(Call.exists("/a"));
            assertThat(child.name()).isEqualTo("a");
            assertThat(child.stat()).isEqualTo(stat);
            assertThat(child.data()).containsExactly(7);
            assertThat(client.call(Call.dataOfAll(List.of("/none", "/a"))))
                    .extracting(part -> part.map(Call.Data::stat).orElse(null))
                    .containsExactly(null, stat);
            assertThatThrownBy(() -> client.call(Call.deleteRecursive("/a", 1)))
                    .isInstanceOf(ServerErrorException.class);
            List<Call<?>> parts = List.of(
                    Call.tryDelete("/a", -1),
                    Call.checkStat("/a", stat),
                    Call.deleteRecursive("/a", 2),
                    Call.checkMissing("/a"));
            assertThat(client.call(Call.multi(parts))).hasSize(4);
            assertThat(outer.call(Call.descendants("/app", 9))).isEmpty();
            assertThat(ask(server, "rqld")).contains("not in the whitelist");
        }
    }

    @Test
    void aKeyTurnsSingleFlagsOff() throws IOException {
        Server server = alone(ALL_WORDS + "synod.keeper.disabledFlags=multi_read, TRY_REMOVE\n");
        assertThat(ask(server, "ftfl").lines()).contains("multi_read\t0", "try_remove\t0", "filtered_list\t1");
        assertThat(ask(server, "apiv")).isEqualTo("1");
    }

    @Test
    void commandsShowTheFlagsAndTakeASnapshot() throws IOException {
        Server server = alone(ALL_WORDS);
        assertThat(ask(server, "apiv")).isEqualTo("2");
        assertThat(ask(server, "ftfl").lines()).hasSize(14).contains("remove_recursive\t1", "create_ttl\t0");
        assertThat(ask(server, "ydld")).startsWith("Failed");
        long position = Long.parseLong(ask(server, "csnp"));
        assertThat(position).isPositive();
        await(() -> Long.parseLong(ask(server, "lgif")
                        .replaceAll("(?s).*last_snapshot_idx\t", "")
                        .strip())
                >= position);
    }

    @Test
    void zabAnnouncesOnlyTheReads() throws IOException, InterruptedException {
        zabEnsemble(2, ALL_WORDS);
        assertThat(ask(servers.get(0), "ftfl").lines()).contains("multi_read\t1", "remove_recursive\t0");
        try (Client client = connect(servers.get(0), "")) {
            assertThat(client.supports(create("/a"))).isFalse();
            assertThat(client.call(Call.descendants("/", 1))).containsExactly("/zookeeper");
            assertThatThrownBy(() -> client.call(Call.multi(List.of(create("/a")))))
                    .isInstanceOf(ServerErrorException.class);
        }
    }

    @Test
    void commandsMoveTheLeadership() throws IOException {
        List<Server> three = ensemble(ALL_WORDS);
        Server first = awaitLeader();
        Server wanted = three.get(three.get(0).equals(first) ? 1 : 0);
        askUntil(wanted, "rqld", wanted::isLeading);
        assertThat(ask(wanted, "rqld")).isEqualTo("Sent leadership request to leader.");
        askUntil(wanted, "ydld", () -> three.stream().anyMatch(server -> !server.equals(wanted) && server.isLeading()));
    }

    /** Repeats the command, because a request that meets an election is lost. */
    private static void askUntil(Server server, String word, BooleanSupplier hasWorked) {
        await(() -> {
            boolean isDone = hasWorked.getAsBoolean();
            if (!isDone) {
                assertThat(ask(server, word)).matches("(Sent|Failed) .*");
            }
            return isDone;
        });
    }
}
