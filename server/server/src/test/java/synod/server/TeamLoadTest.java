package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testkit.Wire;
import synod.wire.zookeeper.OpCode;

/** An operator finds the team that causes the load: in top, in the metrics of quotas, and in the log. */
@Tag("full")
final class TeamLoadTest extends ApiTestCase {
    private static Wire loggedIn(Server server, String credentials) throws IOException {
        Wire wire = session(server);
        byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
        ByteBuffer auth = ByteBuffer.allocate(26 + bytes.length).putInt(-4).putInt(OpCode.AUTH);
        auth.putInt(0).putInt(6).put("digest".getBytes(StandardCharsets.US_ASCII));
        wire.sendFrame(auth.putInt(bytes.length).put(bytes).array());
        assertThat(ByteBuffer.wrap(wire.receiveFrame()).getInt(12)).isZero();
        return wire;
    }

    private static void setQuota(Wire wire, String path, String limits) throws IOException {
        write(wire, "/zookeeper/quota" + path, "");
        write(wire, "/zookeeper/quota" + path + "/zookeeper_limits", limits);
        write(wire, "/zookeeper/quota" + path + "/zookeeper_stats", "count=0,bytes=0");
    }

    private String withToken(Server server, String path) {
        return get(ports(server).adminPort(), path, "*/*\r\n" + viewer);
    }

    @Test
    void topSeparatesIdentitiesThatShareAnAddress() throws IOException {
        Server server = alone("");
        try (Wire search = loggedIn(server, "search:one");
                Wire shop = loggedIn(server, "shop:two");
                Wire endless = loggedIn(server, "x".repeat(9_000) + ":three");
                Wire anonymous = session(server)) {
            List<Wire> writers =
                    List.of(search, search, search, search, shop, shop, shop, anonymous, anonymous, endless);
            for (int i = 0; i < writers.size(); i++) {
                write(writers.get(i), "/n" + i, "");
            }
        }
        assertThat(ok(server, viewer, "GET top?window=600").all("name")).containsExactly("127.0.0.1");
        Answer top = ok(server, viewer, "GET top?by=identities&order=writes&window=600");
        assertThat(top.all("name"))
                .containsExactly("digest:search", "digest:shop", "ip:127.0.0.1", "digest:" + "x".repeat(256));
        assertThat(top.all("share")).containsExactly("0.4", "0.3", "0.2", "0.1");
    }

    @Test
    void fullQuotaIsNotLostInTheSumOfItsNamespace() throws IOException {
        Server server = alone("");
        assertThat(scrape(server)).doesNotContain("synod_quota_");
        writeAll(server, List.of("/teams", "/zookeeper/quota/teams"));
        writeAll(server, family("/teams/search", 9));
        writeAll(server, family("/teams/shop", 3));
        try (Wire wire = session(server)) {
            setQuota(wire, "/teams/search", "count=5,bytes=-1");
            setQuota(wire, "/teams/shop", "count=-1,bytes=-1=;countHardLimit=1000");
        }
        awaitLine(server, "synod_quota_usage{path=\"/teams/shop\",resource=\"znodes\"} 4\n");
        assertThat(scrape(server).lines().filter(line -> line.startsWith("synod_quota_")))
                .containsExactly(
                        "synod_quota_usage{path=\"/teams/search\",resource=\"znodes\"} 10",
                        "synod_quota_usage{path=\"/teams/search\",resource=\"bytes\"} 10",
                        "synod_quota_usage{path=\"/teams/shop\",resource=\"znodes\"} 4",
                        "synod_quota_usage{path=\"/teams/shop\",resource=\"bytes\"} 4",
                        "synod_quota_soft_limit{path=\"/teams/search\",resource=\"znodes\"} 5",
                        "synod_quota_hard_limit{path=\"/teams/shop\",resource=\"znodes\"} 1000");
        String finding = "/teams/search has 10 znodes (soft limit 5) and 10 bytes.";
        assertThat(get(server, "/doctor")).contains("quota-near-limit", finding).doesNotContain("/teams/shop");

        ok(server, admin, "POST tree/zookeeper/quota/teams?op=acl&version=-1&acl=ip:10.0.0.1:r");
        awaitLine(server, "synod_quota_usage{path=\"(hidden 1)\",resource=\"znodes\"} 10\n");
        assertThat(scrape(server)).doesNotContain("search", "shop");
        assertThat(get(server, "/doctor")).contains("A hidden subtree has 10").doesNotContain("/teams/search");
        assertThat(withToken(server, "/metrics")).contains("synod_quota_usage{path=\"/teams/search\"");
        assertThat(withToken(server, "/doctor")).contains(finding);
    }

    @Test
    void onlyTheFullestOfManyQuotasHaveSeries() throws IOException {
        Server server = alone("");
        List<String> paths = new ArrayList<>(family("/zz", 1));
        for (int i = 0; i < 300; i++) {
            paths.addAll(List.of("/zookeeper/quota/q" + i, "/zookeeper/quota/q" + i + "/zookeeper_limits"));
            paths.add("/zookeeper/quota/q" + i + "/zookeeper_stats");
        }
        writeAll(server, paths);
        try (Wire wire = session(server)) {
            setQuota(wire, "/zz", "count=1,bytes=-1");
        }
        awaitLine(server, "synod_quota_usage{path=\"/zz\",resource=\"znodes\"} 2\n");
        assertThat(scrape(server).lines().filter(line -> line.matches("synod_quota_usage.*\"znodes\".*")))
                .hasSize(256);
    }

    @Test
    void slowRequestNamesItsClientItsPathAndTheRateLimit() throws IOException {
        Server server = alone("synod.slowRequestMillis=200\n");
        for (String path : List.of("", "/limits", "/limits/principal", "/limits/principal/digest:search")) {
            ok(server, admin, "POST tree/synod" + path, path.endsWith("search") ? "rate=2" : "");
        }
        try (LoggedLines lines = new LoggedLines();
                Wire wire = loggedIn(server, "search:hunter2")) {
            await(() -> {
                try {
                    write(wire, "/index" + System.nanoTime(), "secret value ".repeat(100));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return lines.text().contains("of digest:search");
            });
            assertThat(lines.text())
                    .containsPattern(
                            "slow request: create /index\\d+ \\(\\d+ bytes\\) of digest:search at 127.0.0.1:\\d+,"
                                    + " session 0x\\w+, took \\d+ ms: \\d+ ms waiting for a rate limit, \\d+ ms in replication")
                    .doesNotContain("secret value", "hunter2", "digest:search:");
        }
    }
}
