package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.Commands.Outcome;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Logins;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Secures the lock service with {@code synod locks acl}, on a server with TLS that requires SASL. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LockAclCommandsIT {
    private static final String BOB = " --auth sasl:bob:bobs-secret";
    private static final String HASH = "D/InIHSb7yEEbrWz8b9l71RjZJU=";

    @TempDir
    private Path folder;

    private List<String> connection = List.of();

    private Outcome run(int code, String line) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(line.replace("''", "").split(" ", -1)));
        words.addAll(words.contains("--") ? words.indexOf("--") : words.size(), connection);
        Outcome outcome = new Commands(folder, "").run("", words.toArray(String[]::new));
        assertThat(outcome.code()).as("%s: %s", line, outcome).isEqualTo(code);
        return outcome;
    }

    @Test
    void superUserGivesAndTakesAccess() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            Path trust = authority.writeTrust(folder.resolve("trust.p12"));
            List<String> settings = List.of(
                    "synod.locks.port=0",
                    "sessionRequireClientSASLAuth=true",
                    "superUser=super",
                    "client.portUnification=true",
                    "ssl.clientAuth=none",
                    "ssl.keyStore.location=" + authority.issue("CN=server").write(folder.resolve("server.p12")),
                    "ssl.keyStore.password=" + CertificateAuthority.SECRET);
            try (Cluster cluster =
                    Cluster.start(new Shape(Product.SYNOD, 1), 1_000, settings, Logins.serverOptions())) {
                cluster.awaitServing();
                connection = List.of(
                        "--locks=" + cluster.servers().get(0).addressOf("locks"),
                        "--connect-timeout=" + Cluster.MAX_WAIT.toSeconds(),
                        "--tls-trust=" + trust,
                        "--tls-password-file="
                                + Files.writeString(folder.resolve("password"), CertificateAuthority.SECRET));
                changeLists(" --auth-file "
                        + Files.writeString(folder.resolve("super.auth"), "\uFEFFsasl:super:supers-secret\r\n"));
            }
        }
    }

    private void changeLists(String root) throws IOException, InterruptedException {
        assertThat(run(5, "lock jobs/report -- true").err()).contains("sasl", "sessionRequireClientSASLAuth");
        assertThat(run(1, "locks acl set / --write ''" + BOB).err()).contains("superUser");
        assertThat(run(1, "locks acl set / --write ops" + root).err()).contains("there is no list ops");
        assertThat(run(0, "locks acl add ops sasl:bob digest:eve:" + HASH + root)
                        .out())
                .isEqualTo("ops\n  sasl:bob\n  digest:eve\n");
        run(0, "lock jobs/report" + BOB + " -- true");
        assertThat(run(0, "locks acl set / -R --read ops --write ops --change ''" + root)
                        .out())
                .isEqualTo("""
                        /  read=ops write=ops change=''
                        /jobs  read=ops write=ops change=''
                        /jobs/report  read=ops write=ops change=''
                        """);
        assertThat(run(0, "locks acl get jobs/report --json" + BOB).out())
                .isEqualTo("{\"path\":\"/jobs/report\",\"read\":\"ops\",\"write\":\"ops\",\"change\":\"\"}\n");
        assertThat(run(1, "locks acl list --hashes" + BOB).toString()).doesNotContain(HASH);
        run(1, "locks acl remove ops sasl:bobb" + root);
        run(0, "locks acl remove ops sasl:bob" + root);
        run(5, "lock jobs/report" + BOB + " -- true");
        assertThat(run(0, "locks acl list --hashes --json" + root).out())
                .isEqualTo("{\"list\":\"ops\",\"identities\":[\"digest:eve:" + HASH + "\"]}\n");
        run(0, "locks acl delete ops" + root);
        run(1, "locks acl list ops" + root);
    }
}
