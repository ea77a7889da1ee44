package synod.it.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Clients;
import synod.testkit.Cluster;

/** Item 107: the rendered start script, hook and probes form, grow, shrink and restart an ensemble. */
@Tag("full")
// The client of ZooKeeper may throw InterruptedException when it closes.
@SuppressWarnings("try")
final class ChartIT {
    @TempDir
    Path folder;

    private final List<String> written = new ArrayList<>();

    private static List<Integer> voters(LocalPods pods) throws IOException {
        List<Integer> voters = new ArrayList<>();
        for (JsonNode server : new ObjectMapper()
                .readTree(pods.get(0, pods.adminPort, "/commands/members").body())
                .at("/servers")) {
            if (server.at("/role").asText().equals("voter")) {
                voters.add(server.at("/id").asInt());
            }
        }
        return voters;
    }

    /** Requires these voters, writes at the first pod, and finds all earlier writes at the last one. */
    private void check(LocalPods pods, int replicas) throws Exception {
        await().untilAsserted(() -> assertThat(voters(pods))
                .as(pods.logs())
                .isEqualTo(IntStream.rangeClosed(1, replicas).boxed().toList()));
        String name = "step" + written.size();
        try (ZooKeeper first = Clients.connect(pods.address(0) + ":" + pods.clientPort);
                ZooKeeper last = Clients.connect(pods.address(replicas - 1) + ":" + pods.clientPort)) {
            first.create("/" + name, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            written.add(name);
            last.sync("/");
            assertThat(last.getChildren("/", false)).containsAll(written);
        }
    }

    @Test
    void ensembleIsFormedGrowsShrinksAndRestarts() throws Exception {
        try (LocalPods pods = new LocalPods(folder, "")) {
            pods.apply(pods.render(""));
            check(pods, 3);
            List<Long> firstThree = pods.processIds();

            pods.upgrade("replicas: 5");
            check(pods, 5);
            assertThat(pods.get(0, pods.adminPort, "/doctor").body())
                    .as("the file has three")
                    .contains("\"voters\" : 5");

            RenderedChart three = pods.render("replicas: 3");
            Process hook = pods.startHook(three);
            await().until(() -> !voters(pods).contains(5));
            LocalPods.kill(hook.toHandle());
            assertThat(pods.await(pods.startHook(three))).as(pods.logs()).isZero();
            assertThat(voters(pods)).as("the voters before a pod goes").containsExactly(1, 2, 3);
            pods.apply(three);
            check(pods, 3);
            assertThat(pods.processIds())
                    .as("a change of replicas restarts no pod")
                    .isEqualTo(firstThree);

            pods.upgrade("replicas: 1");
            check(pods, 1);
            pods.upgrade("replicas: 3");
            check(pods, 3);

            List<Long> before = pods.processIds();
            pods.upgrade("config: {tickTime: 2000}");
            assertThat(pods.processIds()).doesNotContainAnyElementsOf(before);
            check(pods, 3);
            runCommandsOfThePage(pods);
        }
    }

    @Test
    void noSecondPodStopsWhileTheFirstIsDown() throws Exception {
        try (LocalPods pods = new LocalPods(folder, "")) {
            pods.apply(pods.render(""));
            check(pods, 3);
            RenderedChart next = pods.render("config: {tickTime: 2000}");
            pods.crash(0);
            awaitQuorum(pods, 1, "May fail now: 0.");
            assertThat(pods.await(pods.startHook(next))).as(pods.logs()).isOne();
            assertThat(pods.log("hook"))
                    .contains("pod synod-0 does not vote, and the update would also delete", "no pod was changed");

            // Without the hook, the controller deletes pod 2.
            Process preStop = pods.startPreStop(2);
            await().until(() -> pods.log("synod-2").contains("server 3 keeps running"));
            assertThat(preStop.isAlive()).isTrue();
            pods.create(0);
            assertThat(pods.await(preStop)).as(pods.logs()).isZero();
            awaitQuorum(pods, 0, "May fail now: 1.");

            // An update begins with the highest pod, so it can repair that one.
            pods.crash(2);
            awaitQuorum(pods, 0, "May fail now: 0.");
            assertThat(pods.await(pods.startHook(next))).as(pods.logs()).isZero();
        }
    }

    private static void awaitQuorum(LocalPods pods, int ordinal, String text) {
        pods.awaitReady(ordinal);
        String command = "synod member list --admin " + pods.address(ordinal) + ":" + pods.adminPort;
        await().untilAsserted(() -> assertThat(pods.exec(ordinal, command)).contains("leads", text));
    }

    /** Runs the commands that {@code docs/install/kubernetes.md} runs in a pod. The last one shrinks the ensemble. */
    private static void runCommandsOfThePage(LocalPods pods) throws Exception {
        Matcher command =
                Pattern.compile("(?m)^kubectl .*exec synod-0 -- (.*)$").matcher(Files.readString(ChartTest.PAGE));
        StringBuilder output = new StringBuilder();
        while (command.find()) {
            String script = command.group(1)
                    .replace("member list", "member list --admin " + pods.address(0) + ":" + pods.adminPort)
                    .replace("synod:2181", pods.address(1) + ":" + pods.clientPort);
            output.append(pods.exec(0, script));
        }
        assertThat(output).contains("A quorum is 2 of 3 voters", "world", "no member above server 1");
        assertThat(voters(pods)).containsExactly(1);
    }

    @Test
    void serversUseSecretsAndTheHookStopsWithoutThem() throws Exception {
        try (LocalPods pods = new LocalPods(folder, "tls: {servers: true, secret: keys}\nconfigSecret: more");
                CertificateAuthority authority = new CertificateAuthority("CN=chart")) {
            pods.secrets.put("keys", keys(authority.issueFor("*.synod-servers.synod.svc.cluster.local", "CN=synod")));
            pods.secrets.put("more", Map.of("zoo.cfg", "synod.zone=secret-zone"));
            pods.apply(pods.render(""));
            check(pods, 3);
            assertThat(pods.get(0, pods.adminPort, "/doctor").body())
                    .contains("secret-zone", "\"chain\"")
                    .doesNotContain("\"severity\" : \"error\"", "certificate-not-trusted");

            // The DNS of the pods has this name for the address from which the test connects.
            SSLContext client = authority.client(authority.issueFor("localhost", "CN=client"));
            assertThatThrownBy(() -> readFromPeerPort(pods, client)).isInstanceOf(IOException.class);
            await("the refusal").until(() -> pods.logs().contains("CN=client names neither the host of a server line"));

            pods.secrets.put("synod-admin", Map.of("token", "x".repeat(43)));
            assertThat(pods.await(pods.startHook(pods.render("replicas: 1")))).isOne();
            assertThat(pods.log("hook")).contains("no pod was changed");
            assertThat(voters(pods)).containsExactly(1, 2, 3);
        }
    }

    private static int readFromPeerPort(LocalPods pods, SSLContext client) throws IOException {
        try (Socket socket = client.getSocketFactory().createSocket(pods.address(0), pods.peerPort)) {
            socket.setSoTimeout((int) Cluster.MAX_WAIT.toMillis());
            return new DataInputStream(socket.getInputStream()).readInt();
        }
    }

    private static Map<String, String> keys(CertificateAuthority.Issued issued) throws GeneralSecurityException {
        return Map.of(
                "tls.key", pem("PRIVATE KEY", issued.key().getEncoded()),
                "tls.crt", pem("CERTIFICATE", issued.certificate().getEncoded()),
                "ca.crt", pem("CERTIFICATE", issued.chain()[issued.chain().length - 1].getEncoded()));
    }

    private static String pem(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + label + "-----\n";
    }
}
