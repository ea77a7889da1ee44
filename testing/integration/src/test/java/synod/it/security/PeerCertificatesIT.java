package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.security.PeerSaslIT.awaitLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Each server has a certificate for its own host name. The same issuer has signed those of clients. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class PeerCertificatesIT {
    @TempDir
    private Path folder;

    private static void nameHosts(ServerProcess server) throws IOException {
        server.editConfiguration(text -> text.replaceAll("server\\.(\\d)=127.0.0.1", "server.$1=db$1.test"));
    }

    private static void restartAs(String host, ServerProcess server, CertificateAuthority authority) {
        server.kill();
        authority.issueFor(host, "CN=" + host).write(server.folder().resolve("own.p12"));
        server.start();
    }

    private Cluster prepare(CertificateAuthority authority, int size) throws IOException {
        return Cluster.prepare(
                new Shape(Product.SYNOD, size),
                List.of(
                        "sslQuorum=true",
                        "ssl.quorum.keyStore.location=own.p12",
                        "ssl.quorum.keyStore.password=" + CertificateAuthority.SECRET,
                        "ssl.quorum.trustStore.location=" + authority.writeTrust(folder.resolve("trust.p12")),
                        "ssl.quorum.trustStore.password=" + CertificateAuthority.SECRET));
    }

    @Test
    void aGuestAndAReplacementServeWithCertificatesForTheirOwnHosts() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Cluster cluster = prepare(authority, 4)) {
            Path hosts = Files.writeString(
                    folder.resolve("hosts"), "127.0.0.1 localhost db1.test db2.test db3.test db4.test new.test\n");
            List<ServerProcess> members = cluster.servers().subList(0, 3);
            members.forEach(member -> cluster.list(member, 1, 2, 3));
            for (ServerProcess server : cluster.servers()) {
                server.configure("synod.members.policy=zookeeper");
                nameHosts(server);
                server.addJavaOptions(List.of("-Djdk.net.hosts.file=" + hosts));
            }
            members.forEach(member -> restartAs("db" + member.id() + ".test", member, authority));
            members.forEach(member -> Await.until(() -> !member.mode().isEmpty()));

            ServerProcess guest = cluster.servers().get(3);
            restartAs("db4.test", guest, authority);
            Await.until(() -> !guest.mode().isEmpty());

            ServerProcess replaced = members.get(2);
            replaced.kill();
            replaced.wipe();
            Path file = replaced.folder().resolve("zoo.cfg");
            Files.writeString(file, Files.readString(file).replaceAll("db3.test:\\d+", "new.test:" + Ports.free()));
            restartAs("new.test", replaced, authority);
            Await.text(() -> replaced.ask("srvr").orElse(""), "Votes: not yet");

            for (ServerProcess other : members.subList(0, 2)) {
                Path lines = other.folder().resolve("zoo.cfg");
                String moved = Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith("server.3="))
                        .findFirst()
                        .orElseThrow();
                Files.writeString(lines, Files.readString(lines).replaceAll("server\\.3=.*", moved));
                other.stop();
                other.start();
                Await.until(() -> !other.mode().isEmpty());
            }
            Await.until(() -> replaced.ask("srvr")
                    .filter(answer -> answer.contains("Mode: ") && !answer.contains("Votes: "))
                    .isPresent());
            Await.until(() -> !guest.mode().isEmpty());
        }
    }

    @Test
    void aCertificateOfAClientDoesNotPassAndANewServerJoins() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            Path hosts = Files.writeString(
                    folder.resolve("hosts"), "127.0.0.1 localhost db1.test db2.test db3.test client.test\n");
            Cluster cluster = prepare(authority, 3);
            ServerProcess one = cluster.servers().get(0);
            ServerProcess two = cluster.servers().get(1);
            ServerProcess three = cluster.servers().get(2);
            cluster.list(one, 1, 2);
            cluster.list(two, 1, 2);
            int admin = Ports.free();
            List.of("admin.enableServer=true", "admin.serverAddress=127.0.0.1", "admin.serverPort=" + admin)
                    .forEach(one::configure);
            one.configure(Backup.SUPER_DIGEST);
            for (ServerProcess server : cluster.servers()) {
                nameHosts(server);
                server.addJavaOptions(List.of("-Djdk.net.hosts.file=" + hosts));
            }
            restartAs("db1.test", one, authority);

            restartAs("elsewhere.test", two, authority);
            awaitLine(one, "CN=elsewhere.test names neither the host of a server line nor 127.0.0.1");
            restartAs("client.test", two, authority);
            awaitLine(one, "its certificate names the host of no server line");
            assertThat(one.mode()).isEmpty();

            restartAs("db2.test", two, authority);
            cluster.awaitServing();
            restartAs("db3.test", three, authority);
            awaitLine(two, "exchanging no messages");
            awaitLine(three, "not serving clients yet");
            assertThat(three.countInLog("this server belongs to ensemble")).isZero();

            String line = "3=db3.test:" + cluster.peerPort(three) + ":" + Ports.free();
            Path login = Files.writeString(folder.resolve("auth"), "digest:super:test");
            Commands.Outcome added = new Commands(folder, one.address())
                    .run(
                            "",
                            "member",
                            "add",
                            line,
                            "--apply",
                            "--admin",
                            "127.0.0.1:" + admin,
                            "--auth-file",
                            login.toString());
            assertThat(added.code()).as("%s", added).isZero();
            cluster.awaitServing();
        }
    }
}
