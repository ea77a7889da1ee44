package synod.feature.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the rules for browsers that need another clock, another address or another class path. */
final class BrowserHandlerTest {
    private static final BrowserLogins.Credentials TOKEN = new BrowserLogins.Credentials("Bearer a", null);

    private final BrowserLogins logins = new BrowserLogins();

    @TempDir
    Path folder;

    @Test
    void loginEndsAfterEightHoursWithItsStreams() {
        long end = TimeUnit.HOURS.toNanos(8);
        BrowserLogins.Secrets secrets = logins.begin(TOKEN, "a", 0);
        EmbeddedChannel stream = new EmbeddedChannel();
        assertThat(logins.use(secrets, stream, end - 1)).isEqualTo(TOKEN);
        assertThat(logins.use(secrets, new EmbeddedChannel(), end)).isNull();
        logins.endExpired(end - 1);
        assertThat(stream.isOpen()).isTrue();
        logins.endExpired(end);
        assertThat(stream.isOpen()).isFalse();
    }

    @Test
    void manyLoginsOfOneAddressEndOnlyItsOwn() {
        BrowserLogins.Secrets other = logins.begin(TOKEN, "a", 0);
        BrowserLogins.Secrets oldest = logins.begin(TOKEN, "b", 0);
        for (int i = 0; i < BrowserLogins.MAX_LOGINS; i++) {
            logins.begin(TOKEN, "b", 0);
        }
        assertThat(logins.use(other, new EmbeddedChannel(), 0)).isEqualTo(TOKEN);
        assertThat(logins.use(oldest, new EmbeddedChannel(), 0)).isNull();
    }

    /** Returns the refusal of a login from another machine, or null if the handler has passed it on to be checked. */
    private @Nullable String remoteLogin(String authorization, String... more) throws IOException {
        SocketAddress remote = new InetSocketAddress(InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 1}), 1);
        EmbeddedChannel channel =
                new EmbeddedChannel(new WebConsole(
                                folder.resolve("tokens"), "/commands", Runnable::run, (token, then) -> then.run())
                        .newHandler()) {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return remote;
                    }
                };
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/api/v1/login");
        request.headers().set("host", "here").set("origin", "http://here").set("authorization", authorization);
        for (String identity : more) {
            request.headers().set("synod-login", identity);
        }
        channel.writeInbound(request);
        FullHttpResponse answer = channel.readOutbound();
        assertThat(channel.inboundMessages()).hasSize(answer == null ? 1 : 0);
        return answer == null ? null : answer.content().toString(StandardCharsets.UTF_8);
    }

    @Test
    void passwordFromAnotherMachineNeedsTls() throws IOException {
        assertThat(remoteLogin("digest super:test")).contains("a password needs HTTPS");
        assertThat(remoteLogin("Bearer a", "digest ann:secret")).contains("a password needs HTTPS");
        assertThat(remoteLogin("Bearer a")).isNull();
    }

    @Test
    void pagesBelowLearnComeFromTheClassPathInASandbox() throws IOException {
        Path site = Files.createDirectories(folder.resolve("synod/site"));
        Files.writeString(site.resolve("index.html"), "<p>");
        Files.writeString(site.resolveSibling("secret.txt"), "x");
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            ConsoleFiles files = new ConsoleFiles(loader, "/commands");
            StaticFile page = Objects.requireNonNull(files.find("/learn/"));
            assertThat(page.type()).startsWith("text/html");
            assertThat(page.policy()).startsWith("sandbox ").doesNotContain("allow-same-origin");
            assertThat(files.find("/learn/../secret.txt")).isNull();
            assertThat(files.find("/learn/" + "a/".repeat(20_000))).isNull();
            assertThat(files.find("/learn/absent.html")).isNull();
        }
    }

    @Test
    void consoleLinksToASiteThatAppearsLater() throws IOException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            ConsoleFiles files = new ConsoleFiles(loader, "/commands");
            assertThat(Objects.requireNonNull(files.find("/")).plain().toArray())
                    .asString(StandardCharsets.UTF_8)
                    .contains("data-learn=\"false");
            assertThat(files.find("/learn/")).isNull();
            Path site = Files.createDirectories(folder.resolve("synod/site"));
            Files.writeString(site.resolve("index.html"), "<p>");
            Files.writeString(site.resolve("files.txt"), "index.html");
            assertThat(Objects.requireNonNull(files.find("/")).plain().toArray())
                    .asString(StandardCharsets.UTF_8)
                    .contains("data-learn=\"true");
            assertThat(files.find("/learn/")).isNotNull();
        }
    }
}
