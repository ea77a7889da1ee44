package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.CommandRun;
import synod.client.Transport;
import synod.kernel.JsonPart;
import synod.testkit.Ports;

/** Tests the client of the admin port against a server that sends given bytes. A bar stands for the end of a line. */
@Timeout(30)
final class HttpAnswerTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ServerSocket port = Ports.listen();
    private final String address = "127.0.0.1:" + port.getLocalPort();
    private final AdminClient client =
            new AdminClient(new AdminClient.Network(Transport.PLAIN, LONG, LONG), "http://", address, null);
    private final CompletableFuture<String> request = new CompletableFuture<>();

    HttpAnswerTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        port.close();
    }

    /** @param stalls true to keep the connection open afterwards */
    private void answer(String text, boolean stalls) {
        Thread.startVirtualThread(() -> {
            try (Socket socket = port.accept()) {
                byte[] bytes = new byte[1_000];
                int count = socket.getInputStream().read(bytes);
                socket.getOutputStream().write(text.replace("|", "\r\n").getBytes(StandardCharsets.UTF_8));
                request.complete(new String(bytes, 0, count, StandardCharsets.UTF_8));
                if (!stalls) {
                    socket.shutdownOutput();
                }
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                request.completeExceptionally(e);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK|content-length: 4||up 1",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||1|u|3;note|p 1|0||",
                "HTTP/1.0 200||up 1"
            })
    void readsEachFormOfBody(String text) throws InterruptedException {
        answer(text, false);

        assertThat(client.metrics()).isEqualTo("up 1");
    }

    @ParameterizedTest
    @CsvSource({
        "'', closed before the answer",
        "HTTP/1.1 200 OK|Content-Length: 9||up 1, closed during the answer",
        "HTTP/1.1 200 OK|Transfer-Encoding: chunked||4|up 1|, closed during the answer",
        "HTTP/1.1 200 OK|Content-Length: -1||up 1, not HTTP",
        "SSH-2.0-OpenSSH|, not HTTP"
    })
    void partOfAnAnswerIsAFailure(String text, String reason) {
        answer(text, false);

        assertThatThrownBy(client::metrics).isInstanceOf(AdminException.class).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "member list, HTTP/1.1 200 OK|Content-Le",
        "member list, HTTP/1.1 200 OK|Content-Length: 9||{",
        "sessions, HTTP/1.1 200 OK|Transfer-Encoding: chunked||1|{|",
        "backup save DIR, HTTP/1.1 200 OK|Content-Length: 9|snapshot_size: 9||part"
    })
    void replyTimeoutCoversTheWholeAnswer(String command, String text, @TempDir Path folder) {
        answer(text, true);
        String line = command.replace("DIR", folder.toString()) + " --reply-timeout 200ms --admin " + address;

        CommandRun run = CommandRun.of(List.of(line.split(" ", -1)));

        assertThat(run.text()).contains("timed out after 200 ms", "--reply-timeout");
        assertThat(run.code()).isEqualTo(3);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aPageOfAnotherProgramIsNoRefusalOfABackup(@TempDir Path folder) {
        answer("HTTP/1.1 200 OK|Content-Length: 2||{}", false);

        CommandRun run = CommandRun.of(List.of("backup", "save", folder.toString(), "--admin", address));

        assertThat(run.text()).contains("is no backup").doesNotContain("does not serve");
        assertThat(run.code()).isOne();
    }

    @Test
    void interruptEndsTheWaitAndAWordCannotEndTheRequestLine() {
        answer("HTTP/1.1 200 OK|", true);
        FutureTask<JsonPart> call =
                new FutureTask<>(() -> client.slowApi("GET", "history", "/", Map.of("member", "1 \r\nA: b")));
        Thread caller = Thread.ofPlatform().start(call);

        assertThat(request.join()).startsWith("GET /api/v1/settings?member=1%20%0D%0AA:%20b HTTP/1.1\r\n");
        caller.interrupt();

        assertThatThrownBy(call::get).hasCauseInstanceOf(InterruptedException.class);
    }
}
