package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.server.LoggedLines;
import synod.server.gateway.stats.ArrivalPool;
import synod.server.gateway.stats.ConnectionStats;
import synod.server.gateway.stats.OpenRequest;
import synod.server.process.StallHistory;
import synod.tree.Paths;
import synod.wire.zookeeper.OpCode;

/** The log of slow requests, with a virtual clock. */
final class SlowRequestsTest {
    private static final long MILLI = 1_000_000;

    private final LoggedLines log = new LoggedLines();
    private final StallHistory stalls = new StallHistory();
    private final ArrivalPool pool = new ArrivalPool();
    private SlowRequests slow = new SlowRequests(1_000, stalls, 0);

    private record Team(String identity, ConnectionStats stats, String remote) implements SlowRequests.Client {}

    @AfterEach
    void close() {
        log.close();
    }

    private static Team team(String identity) {
        ConnectionStats stats = new ConnectionStats(0);
        stats.onSession(10_000, 0x1f);
        return new Team(identity, stats, "10.0.0.7:4000");
    }

    private Bytes send(Team team, int xid, int type, String path, long millis) {
        ByteWriter out = new ByteWriter(64);
        out.writeInt(xid);
        out.writeInt(type);
        out.writeInt(Paths.of(path).length());
        out.write(Paths.of(path + "value"));
        team.stats.onRequest(out.toBytes(), millis * MILLI, pool);
        return out.toBytes();
    }

    private void answer(Team team, long millis) {
        slow.onEnd(team, millis * MILLI, true);
        team.stats.answered(millis * MILLI, pool);
    }

    private List<String> lines() {
        return log.text()
                .lines()
                .filter(line -> line.startsWith("slow request"))
                .toList();
    }

    @Test
    void lineDividesTheDuration() {
        Team team = team("x509:CN=search");
        send(team, 1, OpCode.SET_DATA, "/a", 0);
        Bytes read = send(team, 2, OpCode.GET_DATA, "/b", 0);
        team.stats.onLateStart(read, new OpenRequest.LateStart(100 * MILLI, false));
        answer(team, 999);
        stalls.onFsync(900 * MILLI, 800 * MILLI);
        answer(team, 1_200);
        assertThat(lines())
                .containsExactly(
                        "slow request: get_data /b (19 bytes) of x509:CN=search at 10.0.0.7:4000, session 0x1f, took"
                                + " 1200 ms: 100 ms queued at this busy server, 899 ms behind earlier requests of its connection,"
                                + " 201 ms until the reply could leave. Meanwhile, 1 slow fsync(s) took up to 0.8 s");
    }

    @Test
    void requestWithoutAReplyIsLoggedWhenItsClientGivesUp() {
        Team team = team("digest:shop");
        send(team, 1, OpCode.CREATE, "/a", 0);
        slow.onEnd(team, 7_000 * MILLI, false);
        assertThat(lines())
                .singleElement()
                .asString()
                .endsWith("had no reply when its connection closed after 7000 ms");
    }

    @Test
    void oneSlowClientLeavesLinesForOthers() {
        Team loud = team("digest:loud");
        for (long millis = 0; millis < 5_000; millis++) {
            send(loud, 1, OpCode.CREATE, "/a", millis);
            answer(loud, millis + 2_000);
        }
        for (int i = 0; i < 100; i++) {
            Team quiet = team("digest:quiet" + i);
            send(quiet, 1, OpCode.CREATE, "/a", 0);
            answer(quiet, 7_000 + i);
        }
        assertThat(lines()).hasSize(2);
        assertThat(lines().get(1)).contains("digest:quiet0").endsWith("(4999 slow requests omitted)");
    }

    @Test
    void lineHasNoCredentialsValuesOrLineBreaks() {
        Team first = team("digest:a\nb");
        send(first, -4, OpCode.AUTH, "/password", 0);
        answer(first, 1_000);
        Team second = team("digest:c");
        send(second, 1, OpCode.SET_DATA, "/\n" + "x".repeat(9_000), 0);
        answer(second, 2_000);
        assertThat(lines()).hasSize(2).noneMatch(line -> line.contains("password") || line.contains("value"));
        assertThat(lines().get(0)).contains("authenticate (26 bytes) of digest:a?b at");
        assertThat(lines().get(1))
                .contains("set_data /?xx", "x... (9019 bytes)")
                .hasSizeLessThan(700);
    }

    @Test
    void pathOfALimitLosesItsHash() {
        Team team = team("digest:super");
        send(team, 1, OpCode.CREATE, "/synod/limits/principal/digest:ann:c2VjcmV0IGhhc2ggb2YgYW5u%2F=", 0);
        answer(team, 1_000);
        assertThat(lines()).singleElement().asString().contains("create /synod/limits/principal/digest:ann (");
    }

    @Test
    void pingsAndAThresholdOfZeroLogNothing() {
        Team team = team("digest:shop");
        send(team, -2, OpCode.PING, "", 0);
        answer(team, 5_000);
        slow = new SlowRequests(0, stalls, 0);
        send(team, 1, OpCode.CREATE, "/a", 5_000);
        answer(team, 500_000);
        assertThat(lines()).isEmpty();
    }
}
