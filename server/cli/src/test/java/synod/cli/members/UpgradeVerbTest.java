package synod.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.kernel.FeatureLevel;

/** The server of these tests raises the level with the second request to finish. */
class UpgradeVerbTest {
    private static final String OLDER = "\"lowest_level\" : 1, \"highest_level\" : 1";
    private static final String NEWER = "\"lowest_level\" : 1, \"highest_level\" : 2";
    private static final String MISSING = "\"lowest_level\" : null, \"highest_level\" : null";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> authorizations = new ArrayList<>();
    private String first = NEWER;
    private String second = NEWER;
    private String common = "2";
    private int level = 1;

    @SuppressWarnings("NullAway.Init")
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/commands/upgrade", exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("upgrade_finish")) {
                authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
                level = authorizations.size();
            }
            String body = "{ \"feature_level\" : " + level + ", \"common_level\" : " + common
                    + ", \"members\" : [ { \"id\" : 1, " + first + " }, { \"id\" : 2, " + second
                    + " } ], \"command\" : \"upgrade\", \"error\" : null }";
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
        return new CommandLine(new UpgradeVerb())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(all.toArray(new String[0]));
    }

    @Test
    void statusShowsEachServer() {
        assertThat(run("status")).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "SERVER  SUPPORTS",
                        "1       level 1 to 2",
                        "2       level 1 to 2",
                        "",
                        "The ensemble has feature level 1. All servers support level 2: run \"synod upgrade finish\" to use"
                                + " it. That rules out a rollback, and the leader does it by itself after"
                                + " synod.upgrade.autoFinishHours (24, unless you have set it).");
    }

    @Test
    void finishRepeatsTheRequestUntilTheLevelHasRisen(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("auth"), "digest:user:password\n");
        assertThat(run("finish", "--auth-file", file.toString())).isZero();
        assertThat(out.toString().strip()).isEqualTo("The ensemble has feature level 2 now.");
        assertThat(authorizations).containsExactly("digest user:password", "digest user:password");
    }

    @Test
    void finishNamesMissingServers() {
        second = MISSING;
        common = "null";
        assertThat(run("finish")).isEqualTo(1);
        assertThat(out.toString()).contains("Not connected: server 2. Start it to finish an upgrade.");
        assertThat(authorizations).isEmpty();
    }

    @Test
    void finishChangesNothingIfAServerHasTheOldRelease() {
        second = OLDER;
        common = "1";
        assertThat(run("finish")).isEqualTo(1);
        assertThat(out.toString()).contains("An older release still runs on server 2.");
        assertThat(authorizations).isEmpty();
    }

    @Test
    void finishCanBeRepeated() {
        level = FeatureLevel.SUPPORTED.highest();
        common = Integer.toString(level);
        first = "\"lowest_level\" : 1, \"highest_level\" : " + level;
        second = first;
        assertThat(run("finish")).isZero();
        assertThat(out.toString()).contains("This is the highest level that all servers support.");
        assertThat(authorizations).isEmpty();
    }

    @Test
    void finishBeforeAnyUpgradeSaysThatTheServersAreOlderThanTheCommand() {
        level = 2;
        assertThat(run("finish")).isEqualTo(1);
        assertThat(out.toString()).contains("install it on the servers first");
        assertThat(run("status")).isZero();
    }

    @Test
    void finishThatRaisesTheLevelNamesAServerWithAnOlderRelease() {
        first = "\"lowest_level\" : 1, \"highest_level\" : 3";
        assertThat(run("finish")).isZero();
        assertThat(out.toString()).contains("feature level 2 now");
        assertThat(err.toString()).contains("An older release still runs on server 2.");
    }

    @Test
    void checkShowsTheOthersWhileAServerIsDown() throws IOException {
        server.createContext("/metrics", exchange -> {
            byte[] page = "synod_info{version=\"1.0\",member=\"1\"} 1\n".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        level = FeatureLevel.LOWEST_SERVED;
        HttpServer down = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        down.start();
        down.stop(0);

        assertThat(run("check", "--admin", "127.0.0.1:" + down.getAddress().getPort()))
                .isEqualTo(3);
        assertThat(out.toString()).contains("RELEASE", "server 2 has not answered: stop no other server");
    }

    @Test
    void checkOfSettingsNeedsAFileAndAsksNoServer(@TempDir Path folder) {
        String missing = folder.resolve("zoo.cfg").toString();
        CommandLine verb = new CommandLine(new UpgradeVerb()).setErr(new PrintWriter(err, true));

        assertThat(run("check", "--config", missing)).isEqualTo(2);
        assertThat(verb.execute("check", "--config", missing)).isEqualTo(2);
        assertThat(verb.execute("check", "--config", missing, "--java-home", missing))
                .isEqualTo(2);
        assertThat(err.toString()).contains("--java-home must be a directory with bin/java");
        assertThat(run("check", "--java-home", folder.toString())).isEqualTo(2);
        assertThat(err.toString())
                .contains(
                        "--java-home needs --config",
                        "--config checks only this machine",
                        "there is no file " + missing);
    }

    @Test
    void stoppedServerGivesExitCodeThree() {
        server.stop(0);
        assertThat(run("status")).isEqualTo(3);
        assertThat(err.toString()).contains("--admin HOST:PORT");
    }

    @Test
    void aListWhereOneAddressBelongsIsAWrongCall() {
        CommandLine verb = new CommandLine(new UpgradeVerb()).setErr(new PrintWriter(err, true));

        assertThat(verb.execute("status", "--admin", "127.0.0.1:1,127.0.0.1:2")).isEqualTo(2);
        assertThat(err.toString()).contains("--admin must be HOST:PORT");
    }
}
