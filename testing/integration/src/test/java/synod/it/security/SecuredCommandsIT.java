package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.Commands.Outcome;
import synod.it.cluster.CertificateAuthority;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Commands against a server with TLS and SASL, with files as Kafka's guides and the editors of Windows write them. */
@Tag("full")
class SecuredCommandsIT {
    private static final String MARK = "\ufeff";

    @TempDir
    private static Path folder;

    private static Cluster cluster;
    private static Commands commands;
    private static String token;
    private static int adminPort;
    private static String trust;
    private static String key;

    @BeforeAll
    static void start() throws IOException {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            authority.writeTrust(folder.resolve("trust.p12"));
            authority.issueFor("localhost", "CN=server").write(folder.resolve("server.p12"));
            key = " --tls-key " + authority.issue("CN=operator").write(folder.resolve("operator.p12"));
        }
        Path password = typed("password", CertificateAuthority.SECRET);
        trust = " --tls-trust " + folder.resolve("trust.p12") + " --tls-password-file " + password;
        AdminTokens.Created created = AdminTokens.NONE.with("ada", AdminRole.ADMIN);
        token = created.secret();
        new TokenFile(folder.resolve("tokens")).write(created.all());
        adminPort = Ports.free();
        Path jaas = typed("jaas.conf", """
                Server {
                  org.apache.kafka.common.security.plain.PlainLoginModule required
                  username="kafka" password="kafkas" user_kafka="kafkas";
                };""");
        cluster = Cluster.start(
                new Shape(Product.SYNOD, 1),
                500,
                List.of(
                        "java.security.auth.login.config=" + jaas,
                        "admin.enableServer=true",
                        "admin.serverPort=" + adminPort,
                        "admin.forceHttps=true",
                        "admin.needClientAuth=true",
                        "synod.admin.tokens=" + folder.resolve("tokens"),
                        "ssl.quorum.protocol=TLS",
                        "ssl.quorum.keyStore.location=" + folder.resolve("server.p12"),
                        "ssl.quorum.keyStore.passwordPath=" + password,
                        "ssl.quorum.trustStore.location=" + folder.resolve("trust.p12"),
                        "ssl.quorum.trustStore.passwordPath=" + password));
        commands = new Commands(folder, cluster.connectString());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Path typed(String name, String text) throws IOException {
        return typed(name, MARK + text, StandardCharsets.UTF_8);
    }

    private static Path typed(String name, String text, Charset encoding) throws IOException {
        return Files.writeString(folder.resolve(name), (text + "\n").replace("\n", "\r\n"), encoding);
    }

    private static Outcome run(String line) throws Exception {
        return commands.run("", line.split(" ", -1));
    }

    private static String done(String line) throws Exception {
        Outcome outcome = run(line);
        assertThat(outcome.code()).as(outcome.toString()).isZero();
        return outcome.out();
    }

    private static void refused(String line, int code, String reason) throws Exception {
        Outcome outcome = run(line);
        assertThat(outcome.code()).as(outcome.toString()).isEqualTo(code);
        assertThat(outcome.err()).contains(reason).doesNotContain(token).hasLineCount(1);
    }

    @Test
    void commandsReachTheAdminPortWithTheTlsOptions() throws Exception {
        String login = trust + key + " --auth-file " + typed("auth", "bearer:" + token);
        String admin = " --admin localhost:" + adminPort + login;
        assertThat(done("backup save " + folder.resolve("backup") + admin)).contains("znodes");
        assertThat(done("migrate status" + admin)).contains("paxos");
        assertThat(done("upgrade status --tls-any-host --admin 127.0.0.1:" + adminPort + login))
                .contains("level");
        assertThat(run("doctor --json --ensemble localhost:" + adminPort + login)
                        .out())
                .contains("findings")
                .doesNotContain("admin port", "no HTTP answer");
    }

    @Test
    void commandsFindTheAdminPortWithTheTlsOptions() throws Exception {
        Path both = typed("both", "sasl:kafka:kafkas\nbearer:" + token);
        assertThat(done("sessions --server " + cluster.connectString().replace("127.0.0.1", "localhost") + trust + key
                        + " --auth-file " + both))
                .containsIgnoringCase("session");
        refused("upgrade status", 3, "--tls-trust has the issuer");
    }

    @Test
    void failedHandshakeNamesTheOption() throws Exception {
        String status = "upgrade status --admin localhost:" + adminPort;
        refused(status, 3, "--tls-trust");
        refused(status + " --tls-any-host", 3, "--tls-trust has the issuer");
        refused(status + trust, 3, "--tls-key");
        refused("upgrade status --admin 127.0.0.1:" + adminPort + trust + key, 3, "names this host");
    }

    @Test
    void loginFileInAnotherEncodingIsRefusedWithoutItsSecret() throws Exception {
        Path wide = typed("wide", MARK + "bearer:" + token, StandardCharsets.UTF_16LE);
        refused("limits --admin localhost:" + adminPort + " --auth-file " + wide, 2, "UTF-16");
        refused("whoami --auth-file " + wide, 2, "UTF-16");
        Path quoted = typed("quoted", "bearer:\u201c" + token + "\u201d");
        refused("limits --admin localhost:" + adminPort + " --auth-file " + quoted, 2, "one line of ASCII");
    }

    @Test
    void userOfKafkasModuleLogsIn() throws Exception {
        assertThat(done("whoami --auth-file " + typed("kafka", "sasl:kafka:kafkas")))
                .contains("sasl:kafka");
    }

    @Test
    void scriptsAreStoredAsTypedOrNotAtAll() throws Exception {
        done("multi --file " + typed("multi", "create /multi grün"));
        refused("multi --file " + typed("latin", "set /multi blöd", StandardCharsets.ISO_8859_1), 2, "not UTF-8");

        String typesLatin1 = "exec \"$@\" \"$(printf 'bl\\366d')\"";
        List<String> set = new ArrayList<>(List.of("sh", "-c", typesLatin1, "sh"));
        set.addAll(JavaCommand.ofSynod());
        set.addAll(List.of("set", "--server", cluster.connectString(), "/multi"));
        ProcessBuilder builder = new ProcessBuilder(set).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        assertThat(builder.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("encoding of the locale");

        Process shell = commands.start("shell");
        try (OutputStream in = shell.getOutputStream()) {
            in.write((MARK + "get /multi\r\n").getBytes(StandardCharsets.UTF_8));
            in.write("set /multi blöd\r\n".getBytes(StandardCharsets.ISO_8859_1));
        }
        assertThat(shell.getInputStream()).asString(StandardCharsets.UTF_8).contains("grün");
        assertThat(shell.waitFor()).isEqualTo(2);
        assertThat(folder.resolve("err")).content().contains("the standard input is not UTF-8 in line 2");

        Path export = typed("export", done("export /multi"));
        assertThat(done("import " + export)).contains("nothing to change");
        assertThat(export).content(StandardCharsets.UTF_8).contains("grün");
    }
}
