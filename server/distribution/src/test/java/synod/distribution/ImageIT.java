package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Servers on several hosts, started from the unpacked layers of the image. Item 98, and bad input. */
final class ImageIT extends PodTestCase {
    private static String anyUser() {
        return (100_000 + new Random().nextInt(1_000_000_000)) + ":0";
    }

    private void assertRefused(Pod pod, int code, String line) throws Exception {
        startDefault(pod);
        Pod.Result end = pod.awaitEnd();
        assertThat(end.output()).contains(line).doesNotContain("\tat ");
        assertThat(end.code()).isEqualTo(code);
    }

    /** A long value is compressed, which needs a native library on both sides. */
    @Test
    void mirrorWorksWithAReadOnlyRoot() throws Exception {
        Pod source = pod("source").user("1000:1000").readOnly().volumes("/data");
        Pod mirror = pod("mirror").user("1000:1000").readOnly().volumes("/data");
        startDefault(source);
        startDefault(mirror);
        awaitServing(source);
        awaitServing(mirror);
        source.succeed("zkCli.sh create /long " + "x".repeat(1_000)
                + "; synod token create west --role mirror --data-dir /data >/data/main");
        mirror.succeed("mkdir /data/mirror-logins; synod token create test --role admin --data-dir /data >/data/auth");
        Files.copy(
                source.volume("/data").resolve("main"), mirror.volume("/data").resolve("mirror-logins/main"));
        awaitProbe(mirror, "synod mirror add main --from source:8080 --admin localhost:8080 --auth-file /data/auth");
        awaitProbe(mirror, "zkCli.sh get /long");
    }

    /** The chart of Synod needs only this. */
    @Test
    void commandIsOnThePathAndTheProgramsOfChartsRun() throws Exception {
        Path file =
                Files.writeString(folder.resolve("zoo.cfg"), "dataDir=/data\nclientPort=2181\nsynod.locks.port=2190\n");
        Pod pod =
                pod("alone").user(anyUser()).readOnly().volumes("/data", "/tmp").mount(file, "/etc/synod/zoo.cfg");
        pod.start("synod", "server", "/etc/synod/zoo.cfg");
        awaitServing(pod);
        pod.succeed("""
                test -L /bin -a -L /lib
                /bin/bash --version; openssl version; keytool -help; getent hosts localhost; hostname -d; ps -ef
                test -z "$(find /usr /opt -perm /6000 -type f)"
                test ! -e /etc/apt
                synod create /a b; synod lock --locks localhost:2190 job -- sh -c ': >&7' 7>&1; zkServer.sh version
                """);
        assertThat(get(pod, 8080, "/metrics")).contains("\nznode_count ", "\njvm_");
        pod.stop();
    }

    @Test
    void wrongNumbersAndUnreadableCertificatesAreRefused() throws Exception {
        assertRefused(pod("id").env("ZOO_MY_ID=one"), 2, "ZOO_MY_ID must be a whole number, not \"one\"");
        assertRefused(
                pod("unlisted").env("ZOO_MY_ID=3").env("ZOO_SERVERS=server.1=a:2888:3888 server.2=b:2888:3888"),
                2,
                "ZOO_MY_ID is 3, but ZOO_SERVERS has only server.1, server.2");
        assertRefused(
                pod("heap").env("ZOO_SERVER_ID=1").env("ZOO_HEAP_SIZE=1g"),
                2,
                "ZOO_HEAP_SIZE must be a number of megabytes");
        Path secret = Files.createTempFile(folder, "only-for-root", ".pem");
        assertRefused(
                pod("tls")
                        .mount(secret, "/key.pem")
                        .env("ZOO_TLS_CLIENT_ENABLE=true")
                        .env("ZOO_TLS_CLIENT_KEYSTORE_FILE=/key.pem"),
                2,
                "ZOO_TLS_CLIENT_KEYSTORE_FILE names /key.pem, which cannot be read");
        assertRefused(
                pod("extra")
                        .mount(secret, "/key.pem")
                        .env("ZOO_CFG_EXTRA=secureClientPort=2281 ssl.clientAuth=none ssl.keyStore.location=/key.pem"),
                2,
                "/key.pem");
    }

    @Test
    void serverWaitsForItsName() throws Exception {
        Pod pod = pod("alone").env("ZOO_STANDALONE_ENABLED=false").env("ZOO_SERVERS=server.1=late.test:2888:3888;2181");
        startDefault(pod);
        await("the warning", () -> pod.log().contains("waiting for the name late.test"));
        name("late.test", pod);
        awaitServing(pod);
    }

    @Test
    void dataOfApacheZooKeeperIsImportedAloneAndNeedsZabInAnEnsemble() throws Exception {
        Pod source = pod("source").user("1000:0").volumes("/data");
        startDefault(source);
        awaitServing(source);
        source.succeed(
                "synod token create test --role operator --data-dir /data >/tmp/auth; zkCli.sh create /old value");
        awaitProbe(source, "synod backup save /tmp/backup --admin localhost:8080 --auth-file /tmp/auth");
        source.succeed("synod snapshot export --from /tmp/backup -o /data/apache --myid 1");
        source.kill();
        String apache = source.volume("/data") + "/apache/version-2";

        Pod alone = pod("alone").volumes("/data");
        BuiltRelease.run("cp", "-r", apache, alone.volume("/data").toString());
        startDefault(alone);
        awaitServing(alone);
        assertThat(alone.succeed("zkCli.sh get /old")).isEqualTo("value\n");
        alone.kill();

        Pod[] three = {pod("zk-0"), pod("zk-1"), pod("zk-2")};
        for (int i = 0; i < three.length; i++) {
            three[i].user("1000:0").volumes("/data").env("ZOO_MY_ID=" + (i + 1)).env(StandInIT.OFFICIAL_SERVERS);
            BuiltRelease.run("cp", "-r", apache, three[i].volume("/data").toString());
            BuiltRelease.run("chown", "-R", "1000", three[i].volume("/data").toString());
        }
        assertRefused(three[0], 6, "set synod.protocol=zab");
        for (Pod pod : three) {
            startDefault(pod.env("SYNOD_OPTS=-Dsynod.protocol=zab"));
        }
        awaitServing(three[0]);
        assertThat(three[0].succeed("zkCli.sh get /old")).isEqualTo("value\n");

        // The way back.
        three[0].kill();
        three[0].start("/docker-entrypoint.sh", "bash", "-c", "synod migrate export $ZOOCFGDIR/zoo.cfg");
        assertThat(three[0].awaitEnd().code()).as("%s", three[0]).isZero();
        assertThat(three[0].volume("/data").resolve("version-2/currentEpoch"))
                .content()
                .matches("[0-9]+\\s*");
    }
}
