package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.feature.audit.AuditKeys;
import synod.server.config.ConfigurationException;
import synod.server.config.ServerConfiguration;
import synod.server.security.PeerCertificates.Rule;
import synod.server.security.PeerPortTls;
import synod.server.security.PeerSaslSettings;
import synod.server.security.SaslConfigurationException;

/** Tests of the keys that protect the connections between servers, and of protections that Synod cannot give. */
final class ProtectionKeysTest {
    private static final String THREE = "dataDir=/d;clientPort=2181;server.1=a:1:2;server.2=b:1:2;server.3=c:1:2;";
    private static final String TLS =
            "sslQuorum=true;ssl.quorum.keyStore.location=/k.pem;ssl.quorum.trustStore.location=/t.pem;";

    private static ServerConfiguration parse(String lines) {
        return Features.ALL
                .parser()
                .parse((THREE + lines).replace(';', '\n'), "zoo.cfg", new TreeMap<>(), folder -> "1");
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.context.supplier.class=X, secureClientPort=2182",
        "ssl.authProvider=mine, client.portUnification=true",
        "ssl.quorum.context.supplier.class=X, " + TLS,
        "IPAuthenticationProvider.usexforwardedfor=true, admin.enableServer=true",
        "audit.impl.class=X, audit.enable=true"
    })
    void missingProtectionStopsTheStartIfItsSubjectIsInUse(String line, String use) {
        String key = line.substring(0, line.indexOf('='));
        String idle = "admin.enableServer=false;" + line;

        assertThat(parse(idle).warnings()).anyMatch(warning -> warning.startsWith(key));
        assertThatThrownBy(() -> parse(idle + ";" + use))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(key + " asks for a protection that Synod cannot give");
    }

    @ParameterizedTest
    @CsvSource({
        "authProvider.7=com.example.A, authProvider.7 asks for a protection that Synod cannot give",
        "quorum.auth.learnerRequireSasl=true, needs quorum.auth.enableSasl=true",
        "quorum.auth.serverRequireSasl=true, needs quorum.auth.learnerRequireSasl=true",
        "quorum.auth.serverRequireSASL=true, did you mean quorum.auth.serverRequireSasl?",
        "quorum.auth.enableSasl=yes, must be true or false",
        "security.auth_to_local=RULE:[1], is neither DEFAULT nor RULE"
    })
    void refusesLine(String line, String message) {
        assertThatThrownBy(() -> parse(line))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void missingFolderStopsTheStartWithoutAutocreate(@TempDir Path folder) {
        String lines = "datadir.autocreate=false;dataDir=" + folder;

        assertThat(parse(lines).dataDirectory()).isEqualTo(folder);
        assertThatThrownBy(() -> parse(lines + ";dataLogDir=" + folder.resolve("log")))
                .hasMessageContaining(folder.resolve("log") + " is missing, and datadir.autocreate is false");
    }

    @Test
    void acceptsTheClassesOfZooKeeper() {
        assertThat(parse("audit.enable=true;audit.impl.class=org.apache.zookeeper.audit.Slf4jAuditLogger;"
                                + "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
                        .find(AuditKeys.GROUP))
                .isNotNull();
    }

    @Test
    void readsTheKeysOfSaslWithBothProtocols() {
        for (String protocol : new String[] {"paxos", "zab"}) {
            ServerConfiguration read = parse("synod.protocol=" + protocol + ";java.security.auth.login.config=/j;"
                    + "quorum.auth.enableSasl=true;quorum.auth.learnerRequireSasl=true;"
                    + "quorum.auth.serverRequireSasl=true;quorum.auth.server.saslLoginContext=S;"
                    + "quorum.auth.learner.saslLoginContext=L;quorum.auth.kerberos.servicePrincipal=zk/_HOST;"
                    + "kerberos.canonicalizeHostNames=true");

            assertThat(read.quorumSasl()).isEqualTo(new PeerSaslSettings("/j", "S", "L", true, true, "zk/_HOST", true));
            assertThat(read.warnings()).isEmpty();
        }
    }

    @Test
    void saslWithoutAJaasFileStopsTheStart() {
        ServerConfiguration read = parse("quorum.auth.enableSasl=true");

        assertThatThrownBy(() -> TlsContexts.open(read))
                .isInstanceOf(SaslConfigurationException.class)
                .hasMessageContaining("set its path with java.security.auth.login.config");
    }

    @ParameterizedTest
    @CsvSource({
        "'', true, false, true",
        "ssl.quorum.allowReverseDnsLookup=false, true, false, false",
        "ssl.quorum.clientHostnameVerification=true, true, true, true",
        "ssl.quorum.clientHostnameVerification=false, false, false, false",
        "ssl.quorum.hostnameVerification=false, false, false, false"
    })
    void hostsOfConnectingServersAreChecked(String line, boolean isChecked, boolean needsAddress, boolean asksDns) {
        PeerPortTls read = Objects.requireNonNull(parse(TLS + line).quorumTls());

        assertThat(read.hostCheck()).isEqualTo(isChecked ? new Rule(needsAddress, asksDns) : null);
        assertThat(read.settings().checksAddresses()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "Server, fips-mode=true",
        "Server, synod.defaults=3.10;fips-mode=true",
        "QuorumServer, fips-mode=true;quorum.auth.enableSasl=true",
        "QuorumLearner, fips-mode=true;quorum.auth.enableSasl=true"
    })
    void fipsModeForbidsPasswords(String section, String mode, @TempDir Path folder) throws IOException {
        Path jaas = folder.resolve("jaas.conf");
        String lines = mode + ";java.security.auth.login.config=" + jaas;
        String kerberos = "com.sun.security.auth.module.Krb5LoginModule";
        for (String module : List.of("a.DigestLoginModule required", kerberos + " optional")) {
            Files.writeString(jaas, section + " { " + module + " user_a=\"b\"; };");
            assertThatThrownBy(() -> parse(lines)).hasMessageContaining("forbids DIGEST-MD5, which section " + section);
            assertThat(parse(lines + ";fips-mode=false").sasl()).isNotNull();
        }

        Files.writeString(jaas, section + " { " + kerberos + " required; };");
        assertThat(parse(lines).sasl()).isNotNull();
    }

    @Test
    void refusalNamesTheOriginOfTheFipsMode(@TempDir Path folder) throws IOException {
        Path jaas = Files.writeString(folder.resolve("jaas.conf"), "Server { a.DigestLoginModule required; };");
        String text = "dataDir=/d\nclientPort=2181\njava.security.auth.login.config=" + jaas;
        TreeMap<String, String> options = new TreeMap<>(Map.of("zookeeper.fips-mode", "true"));

        assertThatThrownBy(() -> Features.ALL.parser().parse(text, "zoo.cfg", options, data -> null))
                .hasMessageContaining("set by -Dzookeeper.fips-mode, which takeover and adopt add");
        assertThatThrownBy(
                        () -> Features.ALL.parser().parse(text + "\nfips-mode=true", "zoo.cfg", options, data -> null))
                .hasMessageContaining("set by line 4. Remove that section");
    }

    @ParameterizedTest
    @CsvSource({"Server, false", "QuorumServer, true", "QuorumLearner, true"})
    void newDefaultsOnlyWarnOfPasswords(String section, boolean hasQuorumSasl, @TempDir Path folder)
            throws IOException {
        Path jaas = Files.writeString(
                folder.resolve("jaas.conf"), section + " { a.DigestLoginModule required user_a=\"b\"; };");
        String lines = "quorum.auth.enableSasl=" + hasQuorumSasl + ";java.security.auth.login.config=" + jaas;

        assertThat(parse(lines + ";synod.defaults=3.10").warnings())
                .anyMatch(warning -> warning.contains("DIGEST-MD5, which section " + section + " "));
        for (String quiet : List.of("", ";synod.defaults=3.10;fips-mode=false")) {
            assertThat(parse(lines + quiet).warnings()).noneMatch(warning -> warning.contains("DIGEST-MD5"));
        }
    }
}
