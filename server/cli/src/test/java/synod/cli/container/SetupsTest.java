package synod.cli.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configurations that the variables of the official image and of Bitnami's give, and the refusals. Item 100. */
final class SetupsTest {
    @TempDir
    Path root;

    private final List<String> notes = new ArrayList<>();
    private final List<ContainerFiles.Mount> mounts = new ArrayList<>();

    /** Parses {@code NAME=VALUE} with an ampersand between them. */
    private static Map<String, String> environment(String text) {
        Map<String, String> environment = new TreeMap<>();
        for (String each : text.split("&", -1)) {
            String[] parts = each.split("=", 2);
            environment.put(parts[0], parts.length == 1 ? "" : parts[1]);
        }
        return environment;
    }

    private Properties official(String variables) throws IOException {
        return ContainerFiles.read(new OfficialSetup(new ImageVariables(environment(variables)), files()).prepare());
    }

    private Properties bitnami(Map<String, String> environment) throws IOException {
        Files.deleteIfExists(root.resolve("opt/bitnami/zookeeper/conf/zoo.cfg"));
        return ContainerFiles.read(new BitnamiSetup(new ImageVariables(environment), files()).prepare());
    }

    private ContainerFiles files() {
        return new ContainerFiles(root, mounts, notes::add);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_TICK_TIME=500 | tickTime | 500
            ZOO_INIT_LIMIT=7 | initLimit | 7
            ZOO_SYNC_LIMIT=3 | syncLimit | 3
            ZOO_AUTOPURGE_PURGEINTERVAL=1 | autopurge.purgeInterval | 1
            ZOO_AUTOPURGE_SNAPRETAINCOUNT=9 | autopurge.snapRetainCount | 9
            ZOO_MAX_CLIENT_CNXNS=0 | maxClientCnxns | 0
            ZOO_STANDALONE_ENABLED=false | standaloneEnabled | false
            ZOO_ADMINSERVER_ENABLED=false | admin.enableServer | false
            ZOO_4LW_COMMANDS_WHITELIST=ruok, mntr | 4lw.commands.whitelist | ruok, mntr
            ZOO_TICK_TIME=500&ZOO_CFG_EXTRA=snapCount=5 tickTime=700 | tickTime | 700
            ZOO_SERVERS= | server.1 | localhost:2888:3888;2181
            ZOO_SERVERS=server.1=a:2888:3888;2181  server.2=b:2888:3888;2181 | server.2 | b:2888:3888;2181
            """)
    void variablesOfTheOfficialImageSetTheirKeys(String variables, String key, String value) throws IOException {
        assertThat(official(variables)).containsEntry(key, value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_PORT_NUMBER=2999 | clientPort | 2999
            ZOO_DATA_LOG_DIR= | maxSessionTimeout | 40000
            ZOO_TICK_TIME=500 | tickTime | 500
            ZOO_INIT_LIMIT=7 | initLimit | 7
            ZOO_SYNC_LIMIT=3 | syncLimit | 3
            ZOO_PRE_ALLOC_SIZE=1024 | preAllocSize | 1024
            ZOO_SNAPCOUNT=77 | snapCount | 77
            ZOO_MAX_CNXNS=88 | maxCnxns | 88
            ZOO_MAX_CLIENT_CNXNS=99 | maxClientCnxns | 99
            ZOO_MAX_SESSION_TIMEOUT=60000 | maxSessionTimeout | 60000
            ZOO_AUTOPURGE_INTERVAL=1 | autopurge.purgeInterval | 1
            ZOO_AUTOPURGE_RETAIN_COUNT=10 | autopurge.snapRetainCount | 10
            ZOO_4LW_COMMANDS_WHITELIST=srvr, ruok | 4lw.commands.whitelist | srvr, ruok
            ZOO_RECONFIG_ENABLED=yes | reconfigEnabled | true
            ZOO_LISTEN_ALLIPS_ENABLED=YES | quorumListenOnAllIPs | true
            ZOO_PEER_TYPE=observer | peerType | observer
            ZOO_ENABLE_ADMIN_SERVER=no | admin.enableServer | false
            ZOO_ADMIN_SERVER_PORT_NUMBER=8081 | admin.serverPort | 8081
            ZOO_ENABLE_PROMETHEUS_METRICS=yes&ZOO_PROMETHEUS_METRICS_PORT_NUMBER=9141 | metricsProvider.httpPort | 9141
            ZOO_SERVERS=a:1:2,b:1:2;c:1:2:observer | server.3 | c:1:2:observer;2181
            ZOO_SERVER_ID=4&ZOO_SERVERS=a:1:2::4 [fd00::1]:1:2::7 | server.7 | [fd00::1]:1:2;2181
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_PORT_NUMBER=3000 | secureClientPort | 3000
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_CLIENT_AUTH=none | ssl.clientAuth | none
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_CLIENT_KEYSTORE_PASSWORD=a\\b | ssl.keyStore.password | a\\b
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_CLIENT_TRUSTSTORE_PASSWORD=t | ssl.trustStore.password | t
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_CLIENT_KEYSTORE_TYPE=PEM | ssl.keyStore.type | PEM
            ZOO_TLS_QUORUM_ENABLE=true | sslQuorum | true
            ZOO_TLS_QUORUM_ENABLE=true&ZOO_TLS_QUORUM_CLIENT_AUTH=want | ssl.quorum.clientAuth | want
            ZOO_TLS_QUORUM_ENABLE=true&ZOO_TLS_QUORUM_KEYSTORE_PASSWORD=k | ssl.quorum.keyStore.password | k
            ZOO_TLS_QUORUM_ENABLE=true&ZOO_TLS_QUORUM_TRUSTSTORE_TYPE=JKS | ssl.quorum.trustStore.type | JKS
            ZOO_CFG_synod_protocol=zab | synod.protocol | zab
            ZOO_TICK_TIME=500&ZOO_CFG_tickTime=700 | tickTime | 700
            """)
    void variablesOfBitnamiSetTheirKeysAlsoFromFiles(String variables, String key, String value) throws IOException {
        assertThat(bitnami(environment(variables))).containsEntry(key, value);
        Map<String, String> files = new TreeMap<>();
        for (Map.Entry<String, String> each : environment(variables).entrySet()) {
            Path file = Files.writeString(root.resolve(each.getKey()), each.getValue() + "\n");
            files.put(each.getKey() + "_FILE", file.toString());
        }
        assertThat(bitnami(files)).containsEntry(key, value);
    }

    @ParameterizedTest
    @CsvSource({"ZOO_LOG_LEVEL=ERROR, logback", "ZOO_CLIENT_USER=bob, --auth-file", "ZOO_FIPS_MODE=yes, FIPS provider"})
    void variablesWithoutAKeySayWhatToUse(String variable, String hint) throws IOException {
        bitnami(environment(variable));
        assertThat(notes).anyMatch(note -> note.startsWith(variable.split("=", -1)[0]) && note.contains(hint));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ZOO_TICK_TIME=2s | ZOO_TICK_TIME must be a whole number, not "2s"
            ZOO_ENABLE_AUTH=maybe | ZOO_ENABLE_AUTH must be yes, no, true or false
            ZOO_ENABLE_QUORUM_AUTH=yes | needs ZOO_QUORUM_LEARNER_USER and ZOO_QUORUM_LEARNER_PASSWORD
            ALLOW_ANONYMOUS_LOGIN=no | set ZOO_ENABLE_AUTH=yes
            ZOO_ENABLE_AUTH=yes&ZOO_SERVER_USERS=a,b&ZOO_SERVER_PASSWORDS=x | ZOO_SERVER_USERS has 2, and ZOO_SERVER_PASSWORDS has 1
            ZOO_SERVER_PASSWORDS_FILE=/missing&ZOO_ENABLE_AUTH=yes | ZOO_SERVER_PASSWORDS_FILE names a file
            ZOO_TLS_CLIENT_ENABLE=true&ZOO_TLS_CLIENT_KEYSTORE_FILE=/missing | ZOO_TLS_CLIENT_KEYSTORE_FILE names /missing
            ZOO_SERVERS=a b | host:2888:3888::NUMBER
            ZOO_SERVERS=a:1:2::1 b:1:2::1 | server.1 twice
            ZOO_SERVER_ID=3&ZOO_SERVERS=a:1:2 b:1:2 | ZOO_SERVER_ID is 3, but ZOO_SERVERS has only server.1, server.2
            """)
    void wrongVariablesAreRefusedBeforeAFileIsWritten(String variables, String message) {
        assertThatThrownBy(() -> bitnami(environment(variables)))
                .isInstanceOf(SetupException.class)
                .hasMessageContaining(message);
        assertThat(root.resolve("bitnami")).doesNotExist();
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void javaReadsTheLoginsWithAnyCharacters() throws IOException, NoSuchAlgorithmException {
        Properties keys =
                bitnami(environment("ZOO_ENABLE_AUTH=yes&ZOO_SERVER_USERS=bob,a@b.c&ZOO_SERVER_PASSWORDS=x\"\\y,z"));
        Path file = Path.of(keys.getProperty("java.security.auth.login.config"));
        Configuration logins = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
        assertThat(logins.getAppConfigurationEntry("Server")[0].getOptions())
                .isEqualTo(Map.of("user_bob", "x\"\\y", "user_a@b.c", "z"));
        assertThat(root.resolve("bitnami/zookeeper/data/synod-first-users")).hasContent("bob\na@b.c");
    }

    @Test
    void serversOfBitnamiLogInAtEachOther() throws IOException, NoSuchAlgorithmException {
        Properties keys = bitnami(environment("ZOO_ENABLE_QUORUM_AUTH=yes&ZOO_QUORUM_LEARNER_USER=a"
                + "&ZOO_QUORUM_LEARNER_PASSWORD=x&ZOO_QUORUM_SERVER_USERS=a,b&ZOO_QUORUM_SERVER_PASSWORDS=x,y"));
        Path file = Path.of(keys.getProperty("java.security.auth.login.config"));
        Configuration logins = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
        assertThat(keys).containsEntry("quorum.auth.serverRequireSasl", "true");
        assertThat(logins.getAppConfigurationEntry("QuorumServer")[0].getOptions())
                .isEqualTo(Map.of("user_a", "x", "user_b", "y"));
        assertThat(logins.getAppConfigurationEntry("QuorumLearner")[0].getOptions())
                .isEqualTo(Map.of("username", "a", "password", "x"));
    }

    @Test
    void existingFilesStay() throws IOException {
        official("ZOO_MY_ID=2&ZOO_TICK_TIME=500");
        assertThat(official("ZOO_MY_ID=3&ZOO_TICK_TIME=700")).containsEntry("tickTime", "500");
        assertThat(root.resolve("data/myid")).hasContent("2");
        assertThat(notes).anyMatch(note -> note.contains("this is server 2") && note.contains("ZOO_MY_ID gives 3"));
    }

    @Test
    void journalIsNeverOutsideOfTheVolumes() throws IOException {
        mounts.add(new ContainerFiles.Mount(root.resolve("data"), false));
        assertThat(official(""))
                .containsEntry("dataLogDir", root.resolve("data").toString());
        assertThat(notes).isEmpty();

        Files.delete(root.resolve("conf/zoo.cfg"));
        mounts.add(new ContainerFiles.Mount(root.resolve("datalog"), false));
        assertThat(official(""))
                .containsEntry("dataLogDir", root.resolve("datalog").toString());

        Files.delete(root.resolve("conf/zoo.cfg"));
        Files.createDirectories(root.resolve("data/synod/journal"));
        assertThat(official(""))
                .containsEntry("dataLogDir", root.resolve("data").toString());
    }

    private void mount(String source, String folder) {
        mounts.add(ContainerFiles.Mount.of("901 890 8:1 " + source.replace("HASH", "0f".repeat(32)) + " "
                + root.resolve(folder) + " rw,relatime - ext4 /dev/sda1 rw"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            /var/lib/docker/volumes/HASH/_data, true
            /home/ann/.local/share/containers/storage/volumes/HASH/_data, true
            /var/lib/containerd/io.containerd.grpc.v1.cri/containers/HASH/volumes/HASH, true
            /var/lib/docker/volumes/synod-data/_data, false
            /, false
            """)
    void onlyAnAnonymousVolumeIsReported(String source, boolean isAnonymous) throws IOException {
        mount(source, "data");
        assertThat(official(""))
                .containsEntry("dataLogDir", root.resolve("data").toString());
        assertThat(notes).hasSize(isAnonymous ? 1 : 0).allMatch(note -> note.contains("is on an anonymous volume"));
    }

    @Test
    void namedVolumeInsideTheAnonymousOneIsNotReported() throws IOException {
        mount("/var/lib/docker/volumes/HASH/_data", "data");
        mount("/srv/synod", "data/own");
        official("ZOO_DATA_DIR=/data/own");
        assertThat(notes).isEmpty();
    }

    @Test
    void inheritedSnapshotsNeedTheirLog() throws IOException {
        mount("/var/lib/docker/volumes/HASH/_data", "data");
        Files.createFile(Files.createDirectories(root.resolve("data/version-2")).resolve("snapshot.0"));
        assertThatThrownBy(() -> official("")).hasMessageContaining("without its transaction log");

        mount("/var/lib/docker/volumes/HASH/_data", "datalog");
        assertThat(official(""))
                .containsEntry("dataLogDir", root.resolve("datalog").toString());
    }

    @Test
    void dataWithoutItsJournalIsRefused() throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("data/synod")).resolve("format"), "");
        assertThatThrownBy(() -> official("")).hasMessageContaining("Mount the volume with the journal");
    }
}
