package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A standalone server in the image, under Podman and the kernel's limit of memory. Item 97. */
// The first method sets the fields.
@SuppressWarnings("NullAway.Init")
final class PodmanIT extends PodTestCase {
    private static final String PAGE = "container.md";

    /** Waits for the server of the last start. The script fails if the container ends. */
    private static final String SERVING = """

            until docker exec synod zkServer.sh status >/dev/null 2>&1; do
                test "$(docker inspect -f '{{.State.Running}}' synod)" = true
                sleep 0.3
            done
            """;

    private Podman podman;

    @BeforeEach
    void loadImage() throws Exception {
        podman = new Podman(this);
        PageSection load = PageSection.of(PAGE, "1. Load the image");
        load.assertShownIn(podman.succeed(load.script()));
    }

    @AfterEach
    void removeContainers() throws Exception {
        if (podman != null) {
            podman.remove();
        }
    }

    private void start(String options) throws Exception {
        podman.succeed("docker run -d --name synod " + options + " $IMAGE" + SERVING);
    }

    private String inside(String script) throws Exception {
        return podman.succeed("docker exec synod bash -ec '" + script + "'");
    }

    private String log() throws Exception {
        return podman.succeed("docker logs synod");
    }

    private void restart() throws Exception {
        assertThat(podman.succeed(
                        "docker stop -t 60 synod; docker inspect -f '{{.State.ExitCode}} {{.State.OOMKilled}}' synod"))
                .endsWith("\n0 false\n");
        podman.succeed("docker start synod" + SERVING);
    }

    @Test
    void commandsOfThePageWorkAndJavaUsesTheArchives() throws Exception {
        for (String heading : List.of("2. Start a server and write", "3. Replace the container")) {
            PageSection section = PageSection.of(PAGE, heading);
            section.assertShownIn(podman.succeed(
                    section.script().replaceAll("(?m)^docker run -d .*$", "$0" + SERVING.replace("$", "\\$"))));
        }
        assertThat(podman.succeed("exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; cat <&3"))
                .contains("Mode: standalone");

        assertThat(inside("ps -o user:20= -p 1")).isEqualTo("zookeeper\n");
        assertThat(podman.succeed("docker exec --user 1000:0 synod cat /proc/1/maps"))
                .contains("/opt/synod/archives/server.jsa");
        // With this option, Java refuses to start without its archive.
        assertThat(inside("export _JAVA_OPTIONS=-Xshare:on; synod get /hello; zkCli.sh get /hello"))
                .containsSubsequence("world", "world");
    }

    @Test
    void anyUserStartsWithAReadOnlyRootAndOneVolume() throws Exception {
        for (String user : List.of("1000:1000", "1001:1001", (100_000 + new Random().nextInt(1_000_000_000)) + ":0")) {
            podman.succeed("rm -rf ~/data; mkdir ~/data; chown " + user + " ~/data");
            start("--user " + user + " --read-only --read-only-tmpfs=false --cap-drop all -v ~/data:/data");
            assertThat(podman.exec("docker exec synod touch /tmp/file").output())
                    .contains("Read-only file system");
            assertThat(inside("zkCli.sh create /kept value")).isEqualTo("Created /kept\n");
            assertThat(inside("cat /proc/1/maps"))
                    .as("epoll works without /tmp")
                    .contains("libnetty_transport_native_epoll");
            assertThat(log()).doesNotContain("WARN", "not on a volume", "anonymous");
            restart();
            assertThat(inside("zkCli.sh get /kept")).isEqualTo("value\n");
            podman.succeed("docker rm --force --time 0 synod");
        }
    }

    @Test
    void anAnonymousVolumeIsReportedAndOutlastsTheContainer() throws Exception {
        start("");
        assertThat(log()).contains("/data is on an anonymous volume");
        assertThat(inside("zkCli.sh create /kept value")).isEqualTo("Created /kept\n");
        String volumes = podman.succeed(
                        "docker inspect --format '{{range .Mounts}}{{.Name}}:{{.Destination}} {{end}}' synod")
                .strip();
        assertThat(volumes).matches("\\p{XDigit}{64}:/data");
        podman.succeed("docker rm --force --time 0 synod");
        start("-v " + volumes);
        assertThat(inside("zkCli.sh get /kept")).isEqualTo("value\n");

        assertRefused(
                "--user 1000:0 --read-only -e ZOO_DATA_DIR=/datalog", "cannot write to /datalog: mount a volume there");
        podman.succeed("mkdir ~/data");
        assertRefused("--user 1000:0 -v ~/data:/data", "give its volume to the user");
    }

    private void assertRefused(String options, String line) throws Exception {
        Pod.Result end = podman.exec("docker run --rm " + options + " $IMAGE");
        assertThat(end.output()).contains(line).doesNotContain("\tat ");
        assertThat(end.code()).isEqualTo(2);
    }

    @Test
    void variablesOfBitnamiSelectItsFoldersWithoutACommand() throws Exception {
        start("-e ALLOW_ANONYMOUS_LOGIN=yes -v data:/bitnami/zookeeper");
        assertThat(inside("ps -o uid= -p 1; test -d /bitnami/zookeeper/data/synod/journal")
                        .strip())
                .isEqualTo("1001");
    }

    /** A second Java would fail at the port of JMX, and would be killed if it took the same heap. */
    @ParameterizedTest
    @CsvSource({"SYNOD_OPTS", "JAVA_TOOL_OPTIONS"})
    void optionsOfTheServerDoNotReachOtherCommands(String variable) throws Exception {
        String jmx = " -Dcom.sun.management.jmxremote.";
        start("--memory 512m --memory-swap 512m -v data:/data -e " + variable
                + "='-Xms240m -XX:+AlwaysPreTouch -Xlog:gc" + jmx + "port=9010" + jmx + "authenticate=false" + jmx
                + "ssl=false'");
        assertThat(log()).contains("[gc] Using G1");
        assertThat(inside("nc -z localhost 9010; zkCli.sh create /a value; synod get /a"))
                .isEqualTo("Created /a\nvalue");
    }

    @ParameterizedTest
    @CsvSource({"JMXAUTH=false, open", "JMXDISABLE=true, closed"})
    void variablesOfZooKeeperOpenThePortOfJmx(String variable, String state) throws Exception {
        start("-v data:/data -e JMXPORT=9010 -e " + variable);
        assertThat(inside("nc -z localhost 9010 && echo open || echo closed")).isEqualTo(state + "\n");
    }

    @ParameterizedTest
    @CsvSource({"-Xms1g -Xmx2g, -Xmx307m", "-Dsynod.zone=any, -Xmx256m"})
    void aFullServerStaysWithinTheLimitOfItsContainer(String options, String heap) throws Exception {
        start("--memory 512m --memory-swap 512m -p 127.0.0.1:2181:2181 -v data:/data -e JVMFLAGS='" + options + "'");
        assertThat(inside("ps -ww -o args= -p 1")).contains(heap);
        assertThat(log().contains("does not fit into")).as(log()).isEqualTo(options.contains("-Xmx"));

        podman.succeed(
                "'" + System.getProperty("java.home") + "/bin/java' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '"
                        + System.getProperty("java.class.path") + "' " + Filler.class.getName());
        assertThat(log()).contains("the data has reached its limit", "saved a snapshot");
        int znodes = Integer.parseInt(inside("printf srvr | nc localhost 2181 | sed -n \"s/Node count: //p\"")
                .strip());
        assertThat(znodes * (long) Filler.VALUE_BYTES).as("bytes of data").isGreaterThan(150_000_000L);
        // A command in the same container shares its limit.
        assertThat(inside("synod get /n1 | wc -c")).isEqualTo(Filler.VALUE_BYTES + "\n");
        restart();
        assertThat(inside("printf srvr | nc localhost 2181")).contains("Node count: " + znodes + "\n");
    }
}
