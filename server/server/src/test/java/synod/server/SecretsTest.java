package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.client.tls.StoreType;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.server.security.SelfMade;
import synod.testkit.Wire;

/** Item 61: the log at its finest level and the audit log contain no password, no token and no data of znodes. */
@Tag("full")
final class SecretsTest extends ServersTestCase {
    private static final String SECRET = SelfMade.SECRET;

    private String issuedSecret = "";

    @Test
    void logsContainNoSecrets() throws Exception {
        AdminTokens.Created token = AdminTokens.NONE.with("robot", AdminRole.ADMIN);
        new TokenFile(folder.resolve(TokenFile.NAME)).write(token.all());
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Level usual = root.getLevel();
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        root.addAppender(events);
        root.setLevel(Level.TRACE);
        StringBuilder all = new StringBuilder();
        try {
            all.append(useSecrets(token.secret()));
        } finally {
            root.setLevel(usual);
            root.detachAppender(events);
        }
        for (ILoggingEvent event : events.list) {
            all.append(event.getFormattedMessage()).append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        all.append(Files.readString(folder.resolve("audit")));
        assertThat(all.toString())
                .contains(
                        "closing ", "ssl.keyStore.password", "znode=/a", "robot", "result=failure", "tokens/job/revoke")
                .doesNotContain(
                        SECRET,
                        HexFormat.of().formatHex(ascii(SECRET)),
                        token.secret(),
                        issuedSecret,
                        "super:test",
                        "D/InIHSb7y");
    }

    /** Sends secrets in good and bad requests. Returns the settings, which a server logs at its start. */
    private String useSecrets(String token) throws Exception {
        Path keys = SelfMade.of("CN=server").writeKeys(folder.resolve("keys.p12"), StoreType.PKCS12);
        Server server = alone(SUPER + "audit.enable=true\nsynod.audit.file=" + folder + "/audit\n"
                + "client.portUnification=true\nssl.clientAuth=none\nssl.keyStore.location=" + keys
                + "\nssl.keyStore.password=" + SECRET + "\n");
        byte[] create = create("/a", SECRET);
        for (byte[] last : List.of(create, Arrays.copyOf(create, create.length - 9), auth("unknown"), auth("digest"))) {
            try (Wire wire = session(server)) {
                wire.sendFrame(auth("digest"));
                wire.receiveFrame();
                wire.sendFrame(last);
                wire.receiveFrame();
            }
        }
        for (String login : List.of(
                "Bearer " + token,
                "Bearer " + SECRET,
                "digest super:test",
                "digest super:" + SECRET,
                "digest " + SECRET,
                "digest",
                SECRET)) {
            get(ports(server).adminPort(), "/commands/upgrade_finish", "*/*\r\nAuthorization: " + login);
        }
        String admin = "Authorization: Bearer " + token;
        issuedSecret = ApiTestCase.ok(server, admin, "POST tokens/job/issue?role=viewer")
                .field("token");
        ApiTestCase.ok(server, admin, "POST tokens/job/issue?role=viewer", SECRET.repeat(3));
        assertThat(ApiTestCase.ask(server, admin, "POST tokens/job/issue?role=viewer", ascii(SECRET + "!"))
                        .body())
                .contains("32 to 512")
                .doesNotContain(SECRET);
        ApiTestCase.ok(server, admin, "POST tokens/job/revoke");
        String settings = get(server, "/commands/initial_configuration");
        close(server);
        return settings;
    }

    private static byte[] auth(String scheme) {
        byte[] login = ascii("bob:" + SECRET);
        ByteBuffer out = ByteBuffer.allocate(20 + scheme.length() + login.length)
                .putInt(-4)
                .putInt(100)
                .putInt(0);
        return out.putInt(scheme.length())
                .put(ascii(scheme))
                .putInt(login.length)
                .put(login)
                .array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
