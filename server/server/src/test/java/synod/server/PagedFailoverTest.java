package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;
import synod.testkit.Await;
import synod.testkit.Cluster;

/** Pages through a directory with the client library, while another client changes it and the leader fails. */
@Tag("full")
final class PagedFailoverTest extends ServersTestCase {
    private static final int LASTING = 1_500;
    private static final int PAGE = 100;

    /** The number of pages in which the directory grows. It then shrinks for as many. */
    private static final int GROWING_PAGES = 6;

    private static final int BATCH = 600;
    private static final int FAILOVER_PAGE = 4;

    @Test
    void childThatExistsThroughoutIsListedOnce() throws Exception {
        List<Server> three = ensemble("maxSessionTimeout=" + Cluster.SESSION_MILLIS);
        Server leader = awaitLeader();
        List<Server> followers =
                three.stream().filter(server -> !server.equals(leader)).toList();
        try (Client writer = connect(followers);
                Client reader = connect(List.of(leader, followers.get(0), followers.get(1)))) {
            assertThat(Objects.requireNonNull(reader.server()).port()).isEqualTo(leader.clientPort());
            writer.call(create("/a"));
            writer.call(Call.multi(names("lasting", LASTING).stream()
                    .<Call<?>>map(name -> create("/a/" + name))
                    .toList()));
            reader.call(Call.sync("/a"));
            long session = reader.sessionId();

            List<String> listed = new ArrayList<>();
            int pages = 0;
            int deletedCursors = 0;
            for (String after = ""; after != null; pages++) {
                if (!after.isEmpty() && !after.startsWith("lasting")) {
                    repeat(writer, Call.tryDelete("/a/" + after, -1));
                    repeat(reader, Call.sync("/a"));
                    deletedCursors++;
                }
                Call<?> change = change(pages);
                CompletableFuture<?> concurrent = writer.send(change);
                if (pages == FAILOVER_PAGE) {
                    servers.remove(leader);
                    leader.abandon();
                }
                Call.Page page = repeat(reader, Call.page("/a", after, PAGE, false, false))
                        .orElseThrow();
                if (concurrent.handle((reply, failure) -> failure != null).join()) {
                    repeat(writer, change);
                }
                listed.addAll(page.names());
                after = page.next();
            }

            assertThat(listed.stream()
                            .filter(name -> name.startsWith("lasting"))
                            .sorted()
                            .toList())
                    .isEqualTo(names("lasting", LASTING).stream().sorted().toList());
            assertThat(listed).doesNotHaveDuplicates();
            assertThat(pages).isGreaterThan(2 * GROWING_PAGES);
            assertThat(deletedCursors).isPositive();
            assertThat(reader.sessionId()).isEqualTo(session);
            assertThat(awaitLeader()).isNotSameAs(leader);
        }
    }

    /** Returns a write that can be repeated if its outcome is unknown. */
    private static Call<?> change(int page) {
        boolean grows = page / GROWING_PAGES % 2 == 0;
        int batch = grows ? page : page - GROWING_PAGES;
        return Call.multi(names("batch" + batch + "-", BATCH).stream()
                .<Call<?>>map(name -> grows ? create("/a/" + name) : Call.tryDelete("/a/" + name, -1))
                .toList());
    }

    private static Call<?> create(String path) {
        return Call.createIfMissing(path, null, AccessRule.OPEN, CreateOptions.PERSISTENT);
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** An election can break more connections than the client's retry budget covers. */
    private static <T> Optional<T> repeat(Client client, Call<T> call) {
        return Await.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreException(NotConnectedException.class)
                .until(() -> Optional.ofNullable(client.call(call)), _ -> true);
    }

    private static Client connect(List<Server> known) throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        String addresses =
                known.stream().map(server -> "127.0.0.1:" + server.clientPort()).collect(Collectors.joining(","));
        return Client.connect(Servers.parse(addresses), Transport.PLAIN, Cluster.SESSION_MILLIS, List.of(), deaf);
    }
}
