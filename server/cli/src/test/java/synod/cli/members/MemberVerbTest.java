package synod.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import synod.cli.admin.AdminException;
import synod.cli.admin.ReleaseAnswers;

/** The server of these tests has three voters, of which server 3 is silent. Server 4 waits to be added. */
class MemberVerbTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> requests = new ArrayList<>();
    private String leader = "1";
    private String stateOfSecond = "replicating";
    private String outcome = "\"done\"";

    @SuppressWarnings("NullAway.Init")
    private HttpServer server;

    private String member(int id, String role, boolean isConnected) {
        String line = role.equals("none") ? "null" : "\"h" + id + ":2888:3888:participant\"";
        String state = id == 1 ? "replicating" : id == 2 ? stateOfSecond : "silent";
        return "{ \"id\" : " + id + ", \"role\" : \"" + role + "\", \"line\" : " + line + ", \"is_connected\" : "
                + isConnected + ", \"is_leader\" : " + (id == 1) + ", \"behind\" : 5000, \"release\" : \"0.1\","
                + " \"is_voting\" : true, \"file\" : [ \"server.9=h9:1:2\" ],"
                + " \"state\" : \"" + state + "\", \"is_in_sync\" : " + state.equals("replicating") + ","
                + " \"silent_seconds\" : 12, \"has_new_file\" : " + (id == 2) + " }";
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/commands/monitor", ReleaseAnswers.MONITOR);
        server.createContext("/commands/", exchange -> {
            URI uri = exchange.getRequestURI();
            if (!uri.getPath().endsWith("/members")) {
                requests.add(uri.getPath().substring("/commands/".length()) + "?" + uri.getQuery());
            }
            String body = "{ \"leader\" : " + leader + ", \"version\" : 7, \"change_waits_for\" : \"catch_up\","
                    + " \"change_seconds\" : 40, \"request\" : " + outcome + ", \"servers\" : [ "
                    + member(1, "voter", true) + ", " + member(2, "voter", true) + ", " + member(3, "voter", false)
                    + ", " + member(4, "none", true) + " ], \"command\" : \"members\", \"error\" : null }";
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--admin");
        all.add("127.0.0.1:" + server.getAddress().getPort());
        return new CommandLine(new MemberVerb())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(all.toArray(new String[0]));
    }

    @Test
    void listShowsStateAndTolerance() {
        assertThat(run("list")).isZero();
        assertThat(out.toString())
                .contains(
                        "1       voter     leads",
                        "3       voter     silent for 12 s",
                        "4       none      waits to be added")
                .contains("A quorum is 2 of 3 voters. May fail now: 0.")
                .contains("The zoo.cfg of server 2 lists other servers:", "  server.9=h9:1:2")
                .contains("A change has been open for 40 s. It waits for a new voter to catch up.");
        assertThat(run("list", "--json")).isZero();
        assertThat(out.toString()).contains("\"change_seconds\" : 40");
    }

    @Test
    void nobodyLeadsOrFollowsWithoutALeader() {
        leader = "null";

        assertThat(run("list")).isZero();

        assertThat(out.toString())
                .contains(
                        "1       voter     follows no leader", "2       voter     follows no leader", "knows no leader")
                .doesNotContain("leads");
    }

    @Test
    void previewSaysHowManyMayFail() {
        assertThat(run("remove", "2", "--dry-run")).isZero();
        assertThat(out.toString())
                .contains("remove 2: voters 1 2 3 -> 1 3     quorum 2 of 3 -> 2 of 2     may fail: 0 -> 0")
                .contains("3 is silent for 12 s: there would be NO quorum after this change.");
        assertThat(run("add", "4=h4:2888:3888", "--dry-run")).isZero();
        assertThat(out.toString()).contains("after this change NO further server may fail.");
        assertThat(requests).isEmpty();
    }

    @Test
    void previewCountsAWaitingServerButNoVoterThatCannotWrite() {
        stateOfSecond = "unable_to_write";

        assertThat(run("replace", "3", "--with", "4=h4:2888:3888", "--dry-run")).isZero();

        assertThat(out.toString())
                .contains("  2 is unavailable (cannot write): after this change NO further server may fail.");
    }

    @Test
    void changesSendTheLinesOfTheServers() {
        assertThat(run("replace", "3", "--with", "4=h4:2888:3888", "--apply"))
                .as("%s", err)
                .isZero();
        assertThat(run("demote", "2", "--apply")).isZero();
        assertThat(run("add", "server.4=h4:2888:3888", "--observer", "--apply")).isZero();
        assertThat(requests)
                .containsExactly(
                        "member_change?joining=server.4=h4:2888:3888:participant&leaving=3&version=7&seconds=60",
                        "member_change?joining=server.2=h2:2888:3888:observer&version=7&seconds=60",
                        "member_change?joining=server.4=h4:2888:3888:observer&version=7&seconds=60");
        assertThat(out.toString()).contains("Server 3 is not needed any more: you can stop it.");
    }

    @Test
    void failuresSayWhatToDo() {
        outcome = "\"no_quorum\"";
        assertThat(run("remove", "2", "--apply")).isEqualTo(AdminException.FAILED);
        assertThat(run("add", "5=h5:2888:3888", "--apply", "--timeout", "0")).isEqualTo(AdminException.FAILED);
        assertThat(run("remove", "9", "--apply")).isEqualTo(AdminException.FAILED);
        assertThat(run("add", "4=h4:2888:3888", "--apply")).isEqualTo(AdminException.FAILED);
        assertThat(run("add", "2=other:2888:3888", "--apply")).isEqualTo(AdminException.FAILED);
        assertThat(run("transfer", "3")).isEqualTo(AdminException.FAILED);
        assertThat(run("add", "h5:2888:3888", "--apply")).isEqualTo(AdminException.USAGE);
        assertThat(run("remove", "2")).isEqualTo(AdminException.USAGE);
        assertThat(err.toString())
                .contains("nothing has changed: no quorum of the new voters is connected")
                .contains("server 5 is not connected, so nothing has changed. Start it.")
                .contains("server 9 is no member")
                .contains("server 4 is still 5000 entries behind")
                .contains("server 2 is a member already, at h2:2888:3888")
                .contains("server 3 is no connected voter")
                .contains("must look like 4=host:2888:3888, the number first")
                .contains("add --apply");
    }
}
