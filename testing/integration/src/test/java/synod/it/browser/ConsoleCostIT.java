package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.proto.ConnectRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.RawClient;
import synod.server.http.AdminRole;

/** Measures the cost of the console for a server with many sessions. It prints the figures. */
@Tag("full")
@EnabledIfSystemProperty(named = "synod.measure", matches = "true")
final class ConsoleCostIT {
    private static final int SESSIONS = 10_000;
    private static final int BATCH = 100;
    private static final int WINDOWS = 5;
    private static final int WINDOW_MILLIS = 10_000;
    private static final List<String> PAGES = List.of(
            "now", "members", "traffic", "data", "sessions", "locks", "mirrors", "storage", "events", "settings");

    @TempDir
    Path folder;

    @Test
    void tenOpenPages() throws Exception {
        List<RawClient> clients = new ArrayList<>();
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 1)) {
            for (int i = 0; i < SESSIONS; i++) {
                clients.add(new RawClient(servers.first()));
                clients.get(i).sendFrame(RawClient.bytes(new ConnectRequest(0, 0, 600_000, 0, new byte[16], false)));
                // Sessions that begin together share one fsync.
                if (clients.size() % BATCH == 0) {
                    for (RawClient client : clients.subList(clients.size() - BATCH, clients.size())) {
                        client.receiveFrame();
                    }
                }
            }
            // A browser has six connections for each host name, so each page gets its own name, and an empty cache.
            List<Long> loads = new ArrayList<>();
            for (String page : PAGES) {
                tab.load(servers.link(host(servers, page), page, AdminRole.VIEWER));
                tab.awaitText("Latest events");
                loads.add(tab.value("Math.round(performance.now())").asLong());
            }
            assertThat(tab.text()).contains("10,000");
            System.out.println("milliseconds to the first picture: " + loads);
            tab.browser().call("Page.navigate", "url", "about:blank");

            String pid = Files.readString(servers.first().folder().resolve("data/synod/lock"))
                    .strip();
            ProcessHandle server = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
            System.out.println("per cent of a core without pages: " + use(tab, server, WINDOWS));
            for (String page : PAGES) {
                tab.browser()
                        .call(
                                "Target.createTarget",
                                "url",
                                "http://" + host(servers, page) + "/#/" + page,
                                "newWindow",
                                true);
            }
            System.out.println("per cent of a core while the pages open: " + use(tab, server, 1));
            System.out.println("per cent of a core with ten pages: " + use(tab, server, WINDOWS));
            assertThat(connections(servers.port(servers.first())))
                    .as("open streams")
                    .isGreaterThanOrEqualTo(PAGES.size());
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
    }

    private static String host(ConsoleServers servers, String page) {
        return page + ".localhost:" + servers.port(servers.first());
    }

    /** Returns the use of the processor in several windows of time. */
    private static List<Double> use(ConsoleTab tab, ProcessHandle server, int windows) {
        List<Double> shares = new ArrayList<>();
        for (int i = 0; i < windows; i++) {
            long start = System.nanoTime();
            long before = server.info().totalCpuDuration().orElseThrow().toNanos();
            tab.value("new Promise(done => setTimeout(done, " + WINDOW_MILLIS + "))");
            long used = server.info().totalCpuDuration().orElseThrow().toNanos() - before;
            shares.add(Math.round(1_000.0 * used / (System.nanoTime() - start)) / 10.0);
        }
        return shares;
    }

    /** Counts the established connections to a port, as Linux lists them. */
    private static long connections(int port) throws IOException {
        String established = ".*: \\w+:\\w+ \\w+:0*(?i:" + Integer.toHexString(port) + ") 01 .*";
        return Files.readAllLines(Path.of("/proc/net/tcp")).stream()
                .filter(line -> line.matches(established))
                .count();
    }
}
