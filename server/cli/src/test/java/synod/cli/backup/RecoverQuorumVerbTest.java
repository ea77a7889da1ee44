package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Asks an admin port with prepared answers. */
@Tag("full")
final class RecoverQuorumVerbTest {
    private static final String STUCK = "\"state\":\"stuck\",\"timeline\":1,\"consent\":\"c0de\"";
    private static final String RECOVERED = "\"state\":\"voting\",\"timeline\":2";

    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> refusals = new ConcurrentLinkedQueue<>();
    private final HttpServer port = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    RecoverQuorumVerbTest() throws IOException {
        port.createContext("/api/v1/recovery", exchange -> {
            boolean isGet = exchange.getRequestMethod().equals("GET");
            String refusal = isGet ? null : refusals.poll();
            String fields = isGet ? answers.remove() : refusal == null ? "\"error\":null" : refusal;
            byte[] body = ("{" + fields + "}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(refusal == null ? 200 : 409, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        port.start();
    }

    @AfterEach
    void stop() {
        port.stop(0);
    }

    private String run(String options, String... fields) {
        answers.addAll(List.of(fields));
        StringWriter out = new StringWriter();
        PrintWriter writer = new PrintWriter(out, true);
        int code = new CommandLine(new RecoverQuorumVerb())
                .setOut(writer)
                .setErr(writer)
                .execute(("--admin 127.0.0.1:" + port.getAddress().getPort() + options).split(" ", -1));
        assertThat(code).as(out.toString()).isZero();
        return out.toString();
    }

    @Test
    void previewWarnsOfAMirrorTokenWithoutAMirror() {
        assertThat(run("", STUCK + ",\"unexplainedMirrorTokens\":[\"west\"]"))
                .contains("the role mirror: west", "BOTH SITES");
        assertThat(run("", STUCK + ",\"unexplainedMirrorTokens\":[]")).doesNotContain("WARNING");
    }

    @Test
    void previewOfReadOnlyDataPromisesOnlyWhatHoldsForIt() {
        assertThat(run("", STUCK)).contains("Every session expires", "jump ahead, but");
        assertThat(run("", STUCK + ",\"isWholeMirror\":true,\"leapsWhenWritable\":true"))
                .contains("keeps the sessions", "jump ahead when it becomes writable")
                .doesNotContain("Every session expires", "upgrade finish");
        assertThat(run("", STUCK + ",\"isFenced\":true,\"leapsWhenWritable\":false"))
                .contains("Every session expires", "synod upgrade finish")
                .doesNotContain("jump ahead");
    }

    @Test
    void previewExplainsAContainedCopy() {
        assertThat(run("", STUCK + ",\"copies\":[{\"server\":2,\"condition\":\"contained\",\"lastSlot\":7}]"))
                .contains("A contained copy has no write");
        assertThat(run("", STUCK)).doesNotContain("contained");
    }

    @Test
    void applyNamesTheWaitForTheSnapshotOnce() {
        String early = "\"error\":\"early\",\"code\":\"refused\",\"waitMillis\":1,\"awaitsSnapshot\":";
        refusals.addAll(List.of(early + false, early + true, early + true));
        assertThat(run(" --apply c0de", STUCK, RECOVERED))
                .containsOnlyOnce("until no client relies")
                .containsOnlyOnce("until the server has saved a snapshot");
    }

    @Test
    void applyShowsEachStateOnceWithoutItsRemedy() {
        String loading = "\"state\":\"loading\",\"reason\":\"this server loads its data\"";
        String copying = "\"state\":\"bootstrapping\",\"reason\":\"server 2 copies the data. Check its log\"";
        assertThat(run(" --apply c0de", STUCK, loading, loading, copying, RECOVERED))
                .containsOnlyOnce("this server loads its data")
                .containsSubsequence("loads its data", "server 2 copies the data", "Done.")
                .doesNotContain("Check its log");
    }

    @Test
    void applyNamesTheAwaitedMirrorsOnce() {
        String waiting = RECOVERED + ",\"awaitedMirrors\":[\"east@1\"]";
        assertThat(run(" --apply c0de", STUCK, waiting, waiting, RECOVERED))
                .containsOnlyOnce("Waiting for these mirrors to connect: east@1")
                .contains("Done. Timeline 2");
    }
}
