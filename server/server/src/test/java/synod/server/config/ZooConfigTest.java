package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.feature.locks.LockKeys;
import synod.feature.locks.LockSettings;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.server.Features;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ZnodeExpirySettings;

final class ZooConfigTest {
    private static final String ALONE = "dataDir=/d\nclientPort=2181\n";
    private static final String THREE = ALONE
            + "initLimit=10\nsyncLimit=5\nserver.1=a.example:2888:3888\nserver.2=b.example:2888:3888\nserver.3=[::1]:2888:3888\n";

    private static ServerConfiguration parse(String text) {
        return parse(text, Map.of(), "2");
    }

    private static ServerConfiguration parse(String text, Map<String, String> properties, String myid) {
        return Features.ALL
                .parser()
                .parse(text, "zoo.cfg", new TreeMap<>(properties), folder -> myid.isEmpty() ? null : myid);
    }

    @Test
    void readsTheSampleWithoutWarnings() {
        ServerConfiguration read = parse("""
                # The number of milliseconds of each tick
                tickTime=2000
                initLimit=10
                syncLimit=5
                dataDir=/tmp/zookeeper
                clientPort=2181
                #maxClientCnxns=60
                """);
        assertThat(read.warnings()).isEmpty();
        assertThat(read.ensemble()).isNull();
        assertThat(read.timing()).isEqualTo(new Timing(2000, 4000, 40_000, 50, 100, 300, 1_500, 20_000));
        assertThat(read.gateway()).isEqualTo(GatewaySettings.defaults(new HostPort("", 2181), read.memory()));
        assertThat(read.snapshotEvery()).isEqualTo(100_000);
    }

    @Test
    void hasZooKeepersDefaults() {
        ServerConfiguration read = parse(ALONE);
        assertThat(read.timing().tickMillis()).isEqualTo(3000);
        assertThat(read.timing().minSessionMillis()).isEqualTo(6000);
        assertThat(read.timing().maxSessionMillis()).isEqualTo(60_000);
        assertThat(read.gateway().maxFrameBytes()).isEqualTo(1_048_575);
        assertThat(read.journalDirectory()).isEqualTo(read.dataDirectory());
    }

    @Test
    void readsAnEnsembleWithAnObserver() {
        ServerConfiguration read = parse(THREE + "server.9=d.example:2888:3888:observer;10.0.0.9:2182\n");
        Ensemble ensemble = Objects.requireNonNull(read.ensemble());
        assertThat(ensemble.self()).isEqualTo(NodeId.of(2));
        assertThat(ensemble.list().voters()).containsExactly(NodeId.of(1), NodeId.of(2), NodeId.of(3));
        assertThat(ensemble.list().observers()).containsExactly(NodeId.of(9));
        assertThat(Objects.requireNonNull(ensemble.list().find(NodeId.of(3))).peerAddress())
                .isEqualTo(new HostPort("::1", 2888));
        assertThat(Objects.requireNonNull(ensemble.list().find(NodeId.of(9))).clientAddress())
                .isEqualTo(new HostPort("10.0.0.9", 2182));
    }

    @Test
    void takesTheClientPortFromTheServerLine() {
        ServerConfiguration read =
                parse("dataDir=/d\nserver.1=a:1:2;2181\nserver.2=b:1:2;127.0.0.1:2182\nserver.3=c:1:2;2183\n");
        assertThat(read.gateway().address()).isEqualTo(new HostPort("127.0.0.1", 2182));
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.0=h:1:2", "server.7=h:1:2"})
    void oneServerLineStartsAServerAlone(String line) {
        assertThat(parse(ALONE + line + "\n").ensemble()).isNull();
    }

    @Test
    void oneServerLineIsAnEnsembleIfStandaloneIsDisabled() {
        Ensemble ensemble = Objects.requireNonNull(
                parse(ALONE + "standaloneEnabled=false\nserver.2=h:1:2\n").ensemble());
        assertThat(ensemble.list().voters()).containsExactly(NodeId.of(2));
    }

    @Test
    void readsGroupsAndWeights() {
        Ensemble ensemble =
                Objects.requireNonNull(parse(THREE + "server.4=d:1:2\ngroup.1=1:2\ngroup.2=3:4\nweight.1=3\n")
                        .ensemble());
        assertThat(ensemble.list().groups().get(2)).containsExactly(NodeId.of(3), NodeId.of(4));
        assertThat(ensemble.list().weight(NodeId.of(1))).isEqualTo(3);
        assertThat(ensemble.list().weight(NodeId.of(2))).isEqualTo(1);
    }

    @Test
    void showsMembershipInZooKeepersFormat() {
        Ensemble ensemble = Objects.requireNonNull(parse("""
                dataDir=/d
                server.2=b:1:2:observer;2182
                server.1=a:1:2
                server.4=d:3:4;127.0.0.1:2184
                server.3=c:1:2
                group.1=1:3
                group.2=4
                weight.3=2
                """).ensemble());
        assertThat(ensemble.list().text()).isEqualTo("""
                        server.1=a:1:2:participant
                        server.2=b:1:2:observer;0.0.0.0:2182
                        server.3=c:1:2:participant
                        server.4=d:3:4:participant;127.0.0.1:2184
                        group.1=1:3
                        group.2=4
                        weight.3=2
                        """);
    }

    @Test
    void readsRulesForClients() {
        assertThat(parse(ALONE).rules()).isEqualTo(new ClientRules(null, "SHA1", true, false, false, false, List.of()));
        assertThat(parse(ALONE).znodeExpiry()).isEqualTo(ZnodeExpirySettings.DEFAULTS);
        ServerConfiguration chosen = parse(ALONE + """
                DigestAuthenticationProvider.superDigest=super:x
                DigestAuthenticationProvider.digestAlg=SHA-256
                DigestAuthenticationProvider.enabled=false
                extendedTypesEnabled=true
                enforceQuota=true
                skipACL=yes
                enforce.auth.enabled=true
                enforce.auth.schemes=digest, x509
                znode.container.checkIntervalMs=500
                znode.container.maxPerMinute=7
                znode.container.maxNeverUsedIntervalMs=9
                """);
        assertThat(chosen.rules())
                .isEqualTo(new ClientRules(
                        Bytes.wrap("super:x".getBytes(StandardCharsets.UTF_8)),
                        "SHA-256",
                        false,
                        true,
                        true,
                        true,
                        List.of(
                                Bytes.wrap("digest".getBytes(StandardCharsets.UTF_8)),
                                Bytes.wrap("x509".getBytes(StandardCharsets.UTF_8)))));
        assertThat(chosen.znodeExpiry()).isEqualTo(new ZnodeExpirySettings(500_000_000L, 7, 9));
        assertThat(chosen.warnings()).anyMatch(line -> line.contains("skipACL=yes: every client"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientPrt=1                  | line 3: unknown key clientPrt; did you mean clientPort?
            clientport=2181              | did you mean clientPort?
            sever.1=a:1:2                | did you mean server.N?
            snapcount=5                  | did you mean snapCount?
            synod.read=lease             | did you mean synod.reads?
            servers.1=a:1:2              | did you mean server.N?
            maxSessionTimeuot=1          | did you mean maxSessionTimeout?
            tickTime=fast                | line 3: tickTime must be a whole number from 1 to 107374182, not "fast"
            tickTime=0                   | tickTime must be a whole number
            maxClientCnxns=many          | maxClientCnxns must be a whole number, not "many"
            standaloneEnabled=yes        | standaloneEnabled must be true or false, not "yes"
            standaloneEnabled=false      | standaloneEnabled=false needs server lines
            dataLogDir=                  | dataLogDir is empty
            synod.reads=fast             | synod.reads must be one of local, lease, quorum, not "fast"
            synod.protocol=zab           | synod.protocol=zab needs an ensemble
            minSessionTimeout=9000000    | minSessionTimeout (9000000 ms) must not be above maxSessionTimeout
            electionAlg=1                | electionAlg=1 is refused
            secureClientPortAddress=::1  | secureClientPortAddress needs secureClientPort
            ssl.keystore.location=/k.p12 | unknown key ssl.keystore.location; did you mean ssl.keyStore.location?
            enforce.auth.enabled=true    | enforce.auth.enabled=true needs enforce.auth.schemes
            enforce.auth.schemes=radius  | unknown scheme "radius"; supported are digest, x509, ip, sasl
            DigestAuthenticationProvider.digestAlg=ROT13 | unknown hash; this Java supports
            dynamicConfigFile=/no/such   | names a file that does not exist: /no/such
            server.1=a:1:2:observer      | an observer needs an ensemble
            server.1=host                | must look like host:peerPort:electionPort
            server.1=host:0:1            | has a port that is not from 1 to 65535: "0"
            server.65536=a:1:2           | must have a number from 0 to 65535 after the dot
            server.-1=a:1:2              | must have a number from 0 to 65535 after the dot
            server.1=a:1:2:voter         | must end in participant or observer
            """)
    void refusesInvalidLine(String line, String expected) {
        assertThatThrownBy(() -> parse(ALONE + line + "\n"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("zoo.cfg: ")
                .hasMessageContaining(expected);
    }

    /** ZooKeeper starts with each of these lines. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            skipList=true                | skipList (line 3) has no effect: neither ZooKeeper 3.10 nor Synod has such a key
            synod.ioThreads=2            | synod.ioThreads (line 3) has no effect: neither
            noValue                      | noValue (line 3) has no effect: neither
            zookeeper.snapCount=5        | has no effect, as in ZooKeeper: in the file this key is snapCount
            requireClientAuthScheme=sasl | ZooKeeper does not read it either; sessionRequireClientSASLAuth=true
            follower.noDelay=true        | has no effect, and neither would follower.nodelay
            ipReachableTimeOut=1000      | has no effect, and neither would ipReachableTimeout
            saslClient=false             | has no effect, and neither would sasl.client
            autopurge.purgeIntreval=1    | has no effect, and neither would autopurge.purgeInterval
            forcesync=no                 | neither would forceSync: only synod.durability=replicas
            client.secure=true           | only clients read it
            requestThrottleLimit=5       | no server reads this name; use request_throttle_max_requests
            leaderServes=no              | every server serves clients, including the leader
            forceSync=no                 | only synod.durability=replicas
            synod.audit.format=json      | synod.audit.format has no effect: audit.enable is false
            quorum.auth.enableSasl=true  | quorum.auth.enableSasl has no effect: there are no other servers
            ssl.sslProvider=OPENSSL      | Synod always uses Java's TLS
            ssl.context.supplier.class=X | Synod does not load additional classes; use ssl.keyStore
            ssl.authProvider=mine        | Synod always uses the scheme x509
            emulate353TTLNodes=true      | Synod has no TTL znodes from ZooKeeper 3.5.3
            admin.restore.enabled=true   | prepare new servers with synod seed instead
            admin.needClientAuth=true    | admin.needClientAuth has no effect without admin.forceHttps or admin.portUnification
            secureClientPort=2182        | clients cannot connect with TLS: secureClientPort has no effect without ssl.keyStore
            client.portUnification=true  | client.portUnification has no effect without ssl.keyStore.location
            peerType=Observer            | peerType=observer has no effect: this server is standalone
            skipACL=true                 | skipACL must be yes or no, not "true"; using no
            enforceQuota=yes             | line 3: enforceQuota must be true or false, not "yes"; using false
            snapCount=often              | line 3: snapCount must be a whole number, not "often"; using 100000
            snapCount=0                  | line 3: snapCount must be from 2 to 2147483647, not 0; using 2
            maxClientCnxns=-1            | must be from 0 to 2147483647, not -1; using 0
            jute.maxbuffer=0x7fffffff    | must be from 128 to 125829120, not 2147483647; using 125829120
            clientPortAddress=           | clientPortAddress is empty: only clients on this machine can connect
            """)
    void warnsAboutLineWithoutEffect(String line, String expected) {
        assertThat(parse(ALONE + line + "\n").warnings())
                .singleElement()
                .asString()
                .contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reconfigEnabled=false",
                "forceSync=yes",
                "skipACL=no",
                "authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider",
                "jute.maxbuffer=0x100000",
                "localSessionsEnabled=FALSE"
            })
    void doesNotWarnAboutNeutralValues(String line) {
        assertThat(parse(ALONE + line + "\n").warnings()).isEmpty();
    }

    @Test
    void readsTheServerLinesOfADynamicFile(@TempDir Path folder) throws IOException {
        Path dynamic = folder.resolve("zoo.cfg.dynamic.100000000");
        Files.writeString(dynamic, """
                server.1=a:1:2:participant;0.0.0.0:2181
                server.2=b:1:2:participant;2182
                server.3=c:1:2:observer;2183
                """);
        String text = "dataDir=/d\nstandaloneEnabled=false\ndynamicConfigFile=" + dynamic + "\n";
        ServerConfiguration read = parse(text);
        assertThat(Objects.requireNonNull(read.ensemble()).list().voters()).containsExactly(NodeId.of(1), NodeId.of(2));
        assertThat(read.gateway().address()).isEqualTo(new HostPort("", 2182));
        assertThatThrownBy(() -> parse(text + "server.1=a:1:2\n"))
                .hasMessageContaining("server.1 must not be used together with dynamicConfigFile");
        Files.writeString(dynamic, "sever.1=a:1:2\n");
        assertThatThrownBy(() -> parse(text))
                .hasMessageContaining("line 1 of " + dynamic + ": unknown key sever.1; did you mean server.N?");
    }

    @Test
    void acceptsServerNumberZero() {
        String lines = ALONE + "server.0=a:1:2\nserver.1=b:1:2\nserver.1003=c:1:2\ngroup.0=0:1:1003\n";
        for (String myid : List.of("0", "1003\n", "01\n# the second one\n")) {
            Ensemble ensemble =
                    Objects.requireNonNull(parse(lines, Map.of(), myid).ensemble());
            assertThat(ensemble.list().voters()).containsExactly(NodeId.of(0), NodeId.of(1), NodeId.of(1003));
            assertThat(Integer.toString(ensemble.self().value())).isEqualTo(myid.startsWith("01") ? "1" : myid.strip());
        }
    }

    @Test
    void serverAloneUsesClientPortOfServerLine() {
        assertThat(parse("dataDir=/d\nserver.1=localhost:2888:3888;2181\n")
                        .gateway()
                        .address())
                .isEqualTo(new HostPort("", 2181));
        assertThat(parse(ALONE + "server.1=localhost:2888:3888;127.0.0.1:2181\n")
                        .gateway()
                        .address())
                .isEqualTo(new HostPort("127.0.0.1", 2181));
        assertThatThrownBy(() -> parse(ALONE + "server.1=localhost:2888:3888;2182\n"))
                .hasMessageContaining("clientPort is 0.0.0.0:2181, but this server's server line has 0.0.0.0:2182");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            peerType=observer                 | server.2 does not end in :observer
            server.4=a.example:2888:1         | server.1 and server.4 have the same address a.example:2888
            server.4=d:1:2/e:1:2              | server.4 (line 8) gives several addresses: only the first is used
            """)
    void warnsAboutLineWithoutEffectInAnEnsemble(String line, String expected) {
        ServerConfiguration read = parse(THREE + line.replace('/', '|') + "\n");
        assertThat(read.warnings()).anyMatch(warning -> warning.contains(expected));
        assertThat(Objects.requireNonNull(read.ensemble()).list().voters()).contains(NodeId.of(2));
    }

    @Test
    void memberWithoutClientPortServesNoClients() {
        ServerConfiguration read = parse(THREE.replace("clientPort=2181\n", ""));
        assertThat(read.gateway().address()).isNull();
        assertThat(read.warnings()).singleElement().asString().contains("serves no clients");
    }

    @Test
    void warnsOncePerKeyWithoutEffect() {
        List<String> warnings = parse(ALONE + "autopurge.purgeInterval=1\nnio.numWorkerThreads=4\npreAllocSize=1\n")
                .warnings();
        assertThat(warnings).hasSize(3);
        assertThat(warnings.get(0)).startsWith("autopurge.purgeInterval (line 3) has no effect: Synod always deletes");
    }

    @Test
    void warnsAboutRepeatedKeyAndUsesTheLastValue() {
        ServerConfiguration read = parse(ALONE + "tickTime=1000\ntickTime=2000\n");
        assertThat(read.timing().tickMillis()).isEqualTo(2000);
        assertThat(read.warnings())
                .containsExactly("tickTime is set twice, at line 3 and at line 4; the last one counts");
    }

    @Test
    void warnsAboutEvenNumberOfVoters() {
        assertThat(parse(THREE + "server.4=d:1:2\n").warnings())
                .singleElement()
                .asString()
                .contains("4 voters");
    }

    @Test
    void reportsAllProblemsTogether() {
        assertThatThrownBy(() -> parse("tickTime=x\nclientPrt=1\n"))
                .hasMessageContaining("line 1: tickTime")
                .hasMessageContaining("line 2: unknown key clientPrt")
                .hasMessageContaining("dataDir is missing")
                .hasMessageContaining("clientPort is missing");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''    | myid is missing: write this server's number into it, one of 1, 2, 3. If this server has run before, check dataDir
            7     | says 7, but there is no line server.7; the lines are for 1, 2, 3
            two   | must contain only this server's number, one of 1, 2, 3, not "two"
            1 2   | not "1 2"
            """)
    void refusesWrongMyid(String text, String expected) {
        assertThatThrownBy(() -> parse(THREE, Map.of(), text))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            group.1=1:2                              ; server.3 votes but has no group
            group.1=1:2:3,group.2=3                  ; names server 3, which is already in another group
            group.1=1:2:3:4                          ; names server 4, which has no server line
            weight.1=2                               ; weight lines need group lines
            group.1=1:2:3,weight.1=-1                ; must not be negative
            group.1=1:2:3,weight.9=1                 ; names server 9, which has no server line
            clientPortAddress=10.0.0.1,server.2=b:1:2|2181 ; clientPort is 10.0.0.1:2181
            """)
    void refusesInvalidEnsemble(String lines, String expected) {
        String text = THREE + lines.replace(',', '\n').replace('|', ';') + "\n";
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void fileTakesPrecedenceOverSystemProperties() {
        Map<String, String> properties = Map.of(
                "zookeeper.snapCount", "10",
                "zookeeper.maxCnxns", "7",
                "jute.maxbuffer", "4096",
                "synod.reads", "lease",
                "java.io.tmpdir", "/tmp",
                "zookeeper.clientPort", "1");
        ServerConfiguration read = parse(ALONE + "maxCnxns=8\n", properties, "");
        assertThat(read.snapshotEvery()).isEqualTo(10);
        assertThat(read.gateway().maxConnections()).isEqualTo(8);
        assertThat(read.gateway().maxFrameBytes()).isEqualTo(4096);
        assertThat(read.reads()).isEqualTo(ReadMode.LEASE);
        assertThat(read.warnings())
                .containsExactly("-Dzookeeper.clientPort has no effect: clientPort is read from the file only");
    }

    @Test
    void propertyWithANeedlessPrefixGetsItsRightName() throws Exception {
        assertThat(parse(
                                ALONE,
                                Map.of("zookeeper.synod.history.keepHours", "0", "zookeeper.jute.maxbuffer", "4096"),
                                "")
                        .warnings())
                .containsExactly(
                        "-Dzookeeper.jute.maxbuffer has no effect: write -Djute.maxbuffer",
                        "-Dzookeeper.synod.history.keepHours has no effect: write -Dsynod.history.keepHours");
    }

    @Test
    void readsBarePropertiesFromTheFileToo() {
        assertThat(parse(ALONE + "jute.maxbuffer=5000\n").gateway().maxFrameBytes())
                .isEqualTo(5000);
    }

    @Test
    void positionalArgumentsStartAServerAlone() {
        SortedMap<String, String> none = new TreeMap<>();
        ServerConfiguration read = Features.ALL.parser().positional(List.of("2182", "/d", "1000", "9"), none);
        assertThat(read.gateway().address()).isEqualTo(new HostPort("", 2182));
        assertThat(read.gateway().maxConnectionsPerAddress()).isEqualTo(9);
        assertThat(read.timing().tickMillis()).isEqualTo(1000);
        assertThatThrownBy(() -> Features.ALL.parser().positional(List.of("x", "/d"), none))
                .hasMessageContaining("command line: argument 1: clientPort");
        assertThatThrownBy(() -> Features.ALL.parser().positional(List.of("1"), none))
                .hasMessageContaining("port dataDir");
    }

    @Test
    void dividesOutstandingLimitAmongFollowers() {
        assertThat(parse(THREE + "globalOutstandingLimit=1000\n").maxOutstanding())
                .isEqualTo(500);
        assertThat(parse(ALONE + "globalOutstandingLimit=1000\n").maxOutstanding())
                .isEqualTo(1000);
    }

    @Test
    void showsNoPasswords() {
        assertThat(KnownKeys.isSecret("DigestAuthenticationProvider.superDigest"))
                .isTrue();
        assertThat(KnownKeys.isSecret("ssl.keyStore.password")).isTrue();
        assertThat(parse(ALONE + "DigestAuthenticationProvider.superDigest=super:hunter2\n")
                        .effective())
                .contains("DigestAuthenticationProvider.superDigest=***");
        ServerConfiguration unused = parse(ALONE + "ssl.keyStore.password=hunter2\n");
        assertThat(unused.warnings())
                .containsExactly("ssl.keyStore.password has no effect: there is neither secureClientPort nor"
                        + " client.portUnification=true");
        assertThat(unused.effective()).contains("ssl.keyStore.password=***");
    }

    @Test
    void showsEffectiveSettings() {
        assertThat(parse(THREE).effective())
                .contains("tickTime=3000", "maxSessionTimeout=60000", "myid=2", "4lw.commands.whitelist=srvr,sess")
                .contains("server.3=[::1]:2888:3888:participant");
    }

    @Test
    void lockPortIsOptional() {
        assertThat(parse(ALONE).find(LockKeys.GROUP)).isNull();
        assertThat(parse(ALONE + "synod.locks.port=2281\n").find(LockKeys.GROUP))
                .isEqualTo(new LockSettings(new HostPort("", 2281), "", null, Map.of()));
        assertThat(parse(ALONE + "synod.locks.port=2281\nsynod.locks.address=10.0.0.1\n")
                        .find(LockKeys.GROUP))
                .extracting(LockSettings::address)
                .hasToString("10.0.0.1:2281");
        assertThatThrownBy(() ->
                        parse(ALONE + "synod.locks.port=1\nsynod.locks.dnsPort=53\nsynod.locks.serverPorts=1:99999\n"))
                .hasMessageContainingAll("synod.locks.cell must be a DNS name", "must look like 1:2281");
        assertThat(parse(ALONE + "synod.locks.address=10.0.0.1\n").warnings())
                .containsExactly("synod.locks.address has no effect without synod.locks.port");
    }

    @Test
    void showsSettingsThatDifferFromDefaults() {
        String defaults = "maxClientCnxns=60\nsynod.reads=local\nreadonlymode.enabled=false\ndataLogDir=/data\n";
        assertThat(parse("dataDir=/data\nclientPort=2181\ntickTime=2000\nsnapCount=5000\n" + defaults)
                        .changed())
                .containsExactly("clientPort=2181", "dataDir=/data", "snapCount=5000", "tickTime=2000");
    }
}
