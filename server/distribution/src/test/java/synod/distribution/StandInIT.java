package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The image in the place of a ZooKeeper image. The resources have the steps of the public set-ups. Items 99 to 102. */
final class StandInIT extends PodTestCase {
    static final String OFFICIAL_SERVERS =
            "ZOO_SERVERS=server.1=zk-0:2888:3888;2181 server.2=zk-1:2888:3888;2181 server.3=zk-2:2888:3888;2181";

    private static final String CERTS = "/opt/bitnami/zookeeper/config/certs/";
    private static final String SERVICE = "zk-client";

    private List<Pod> three() throws IOException {
        return List.of(pod("zk-0"), pod("zk-1"), pod("zk-2"));
    }

    /** Checks that all pods are voters of one ensemble: one leads, and each one reads a new write. */
    private void assertQuorum(List<Pod> pods, String path) throws Exception {
        await("one leader", () -> {
            StringBuilder modes = new StringBuilder();
            for (Pod pod : pods) {
                modes.append(pod.exec("zkServer.sh status").output());
            }
            List<String> lines = modes.toString().lines().toList();
            return lines.contains("Mode: leader")
                    && lines.stream().filter("Mode: follower"::equals).count() == pods.size() - 1;
        });
        pods.get(0).succeed("zkCli.sh create " + path + " value");
        awaitProbe(pods.get(pods.size() - 1), "test $(zkCli.sh get " + path + ") = value");
    }

    private static List<String> members(Pod pod) throws Exception {
        return pod.succeed("zkCli.sh -server localhost:2181 config")
                .lines()
                .filter(line -> line.startsWith("server."))
                .toList();
    }

    private static String voter(int number) {
        return "server." + number + "=zk-" + (number - 1) + "." + DOMAIN + ":2888:3888:participant;0.0.0.0:2181";
    }

    /** Adds the first pod to the services, as Kubernetes does when it is ready. */
    private void publish(Pod first) throws IOException {
        name(DOMAIN, first);
        name(SERVICE, first);
    }

    @Test
    void officialImage() throws Exception {
        List<Pod> pods = three();
        for (Pod pod : pods) {
            pod.volumes("/data", "/datalog")
                    .env("ZOO_MY_ID=" + (pods.indexOf(pod) + 1))
                    .env(OFFICIAL_SERVERS)
                    .env("ZOO_4LW_COMMANDS_WHITELIST=ruok,mntr")
                    .env("JVMFLAGS=-Xmx64m -XX:+UseParallelGC")
                    .env(
                            "ZOO_CFG_EXTRA=metricsProvider.httpPort=7000"
                                    + " metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider");
            startDefault(pod);
        }
        assertQuorum(pods, "/official");
        Pod pod = pods.get(1);
        assertThat(pod.succeed("echo ruok | nc localhost 2181")).isEqualTo("imok");
        assertThat(pod.succeed("zkCli.sh ls /")).isEqualTo("[official, zookeeper]\n");
        assertThat(pod.exec("zkCli.sh get /none")).isEqualTo(new Pod.Result(1, "Node does not exist: /none\n"));
        assertThat(pod.exec("zkCli.sh rmr /").output()).contains("see synod --help");
        assertThat(pod.succeed("printf 'set /official #ff0000\\nget /official\\n' | zkCli.sh"))
                .isEqualTo("#ff0000\n");
        assertThat(get(pod, 7000, "/metrics")).contains("\nznode_count ");
        assertThat(pod.volume("/datalog").resolve("synod/journal")).isNotEmptyDirectory();
        pod.stop();
    }

    @Test
    void bitnamiChart() throws Exception {
        List<String> variables = Files.readAllLines(RESOURCES.resolve("bitnami/chart.env")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        Pod init = pod("init").user("1001:1001").readOnly().volumes("/tmp", CERTS + "client");
        variables.forEach(init::env);
        init.mount(RESOURCES.resolve("bitnami"), "/scripts").start("/scripts/stores.sh");
        assertThat(init.awaitEnd().code()).as("%s", init).isZero();
        List<Pod> pods = three();
        for (Pod pod : pods) {
            variables.forEach(pod::env);
            pod.user("1001:1001")
                    .readOnly()
                    .volumes("/tmp", "/opt/bitnami/zookeeper/conf", "/opt/bitnami/zookeeper/logs", "/bitnami/zookeeper")
                    .mount(init.volume(CERTS + "client"), CERTS + "client")
                    .mount(init.volume(CERTS + "client"), CERTS + "quorum")
                    .mount(RESOURCES.resolve("bitnami/setup.sh"), "/scripts/setup.sh")
                    .start("/scripts/setup.sh");
            awaitProbe(pod, "ZOO_HC_TIMEOUT=2 /opt/bitnami/scripts/zookeeper/healthcheck.sh");
        }
        Pod first = pods.get(0);
        await("the access list", () -> first.log().contains("have access to / now"));
        assertQuorum(pods, "/bitnami");
        assertThat(first.exec("ZOO_CLIENT_USER= zkCli.sh create /anonymous").output())
                .startsWith("Insufficient permission");
        assertThat(first.exec("echo clientPort=1 >/tmp/zoo.cfg; ZOOCFGDIR=/tmp healthcheck.sh")
                        .code())
                .isOne();
        assertThat(first.exec("echo ruok | openssl s_client -quiet -crlf -connect localhost:3181")
                        .output())
                .contains("imok");
        assertThat(get(first, 9141, "/metrics")).contains("\nznode_count ");
        assertThat(first.succeed("ps -ww -o args= -p 1")).contains("-Xmx100m");
        assertThat(first.log())
                .contains("snapCount=90000", "maxClientCnxns=70", "maxSessionTimeout=50000", "sslQuorum=true")
                .containsPattern("preAllocSize .* has no effect")
                .contains("ZOO_LOG_LEVEL has no effect")
                .doesNotContain("secret-of");
    }

    private void startOperatorPod(Pod pod) throws IOException {
        pod.start("/usr/local/bin/zookeeperStart.sh");
        awaitProbe(pod, "zookeeperReady.sh");
    }

    @Test
    void zookeeperOperatorScalesOnKeptVolumes() throws Exception {
        List<Pod> pods = three();
        Pod first = pods.get(0);
        Pod last = pods.get(2);
        for (Pod pod : pods) {
            startOperatorPod(pod.volumes("/data").mount(RESOURCES.resolve("operator"), "/conf"));
            publish(first);
        }
        assertQuorum(pods, "/three");
        assertThat(members(first)).containsExactly(voter(1), voter(2), voter(3));
        assertThat(last.succeed("zookeeperLive.sh; zookeeperMetrics.sh")).contains("zk_server_state");
        assertThat(get(last, 7000, "/metrics")).contains("\nznode_count ");

        // The operator keeps the wanted size in a znode. A pod that only restarts stays a member.
        first.succeed("zkCli.sh create /zookeeper-operator; zkCli.sh create /zookeeper-operator/zk CLUSTER_SIZE=3");
        last.succeed("zookeeperTeardown.sh");
        assertThat(members(first)).hasSize(3);
        first.succeed("zkCli.sh set /zookeeper-operator/zk CLUSTER_SIZE=2");
        last.succeed("zookeeperTeardown.sh");
        last.stop();
        assertThat(members(first)).containsExactly(voter(1), voter(2));
        assertQuorum(pods.subList(0, 2), "/two");

        startOperatorPod(last);
        assertQuorum(pods, "/three-again");
        assertThat(members(first)).containsExactly(voter(1), voter(2), voter(3));

        // After the loss of all pods, the first one must become ready without a quorum.
        pods.forEach(Pod::kill);
        removeName(DOMAIN);
        removeName(SERVICE);
        for (Pod pod : pods) {
            startOperatorPod(pod);
            publish(first);
        }
        assertQuorum(pods, "/restarted");
        assertThat(last.succeed("zkCli.sh ls /")).contains("three, three-again, two");
    }

    @Test
    void firstPodOfTheOperatorBeginsNoSecondEnsemble() throws Exception {
        Pod first = pod("zk-0").volumes("/data").mount(RESOURCES.resolve("operator"), "/conf");
        publish(pod("zk-1"));
        first.start("zookeeperStart.sh");
        await(
                "the note",
                () -> first.log().contains("waiting for the ensemble at zk-client:2181")
                        || !first.isRunning()
                        || first.log().contains("ready:"));
        assertThat(first.log()).contains("waiting for the ensemble");
        assertThat(first.volume("/data").resolve("synod")).doesNotExist();
    }

    private Pod altinity(Pod pod) throws IOException {
        return pod.volumes("/var/lib/zookeeper").mount(RESOURCES.resolve("altinity"), "/scripts");
    }

    /** Runs the probe until the server is a voter. Kubernetes repeats it too, and its first success says nothing about that. */
    private void startAltinityPod(Pod pod) throws IOException {
        pod.start("/scripts/steps.sh", "start");
        awaitProbe(pod, "/scripts/steps.sh ready; printf srvr | nc localhost 2181 | grep -E 'Mode: (leader|follower)'");
    }

    @Test
    void altinityManifestsThatScale() throws Exception {
        List<Pod> pods = three();
        for (Pod pod : pods) {
            startAltinityPod(altinity(pod));
            publish(pods.get(0));
        }
        assertQuorum(pods, "/three");
        Pod last = pods.get(2);
        assertThat(members(last)).containsExactly(voter(1), voter(2), voter(3));
        assertThat(get(last, 7000, "/metrics")).contains("\nznode_count ");
        assertThat(last.log()).containsOnlyOnce("ignoring the files of log4j").contains("jute.maxbuffer=8388608");

        // The end of the container can also end the hook.
        last.exec("/scripts/steps.sh stop");
        assertThat(last.awaitEnd().code()).as("%s", last).isZero();
        assertThat(members(pods.get(0))).containsExactly(voter(1), voter(2));
        startAltinityPod(last);
        assertQuorum(pods, "/three-again");
    }

    /** The pods start together. With the manifest's {@code OrderedReady}, the first one would wait for the others for ever. */
    @Test
    void altinityManifestsWithFixedServers() throws Exception {
        List<Pod> pods = three();
        for (Pod pod : pods) {
            altinity(pod.user("1000:1000")).start("/scripts/steps.sh", "fixed-start");
        }
        for (Pod pod : pods) {
            awaitProbe(pod, "/scripts/steps.sh fixed-ready");
        }
        assertQuorum(pods, "/fixed");
    }
}
