package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.zookeeper.audit.ZKAuditProvider;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.server.AuthenticationHelper;
import org.apache.zookeeper.server.ZooKeeperSaslServer;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.Backup;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Http;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.Shape;
import synod.testkit.ZooCfg;

/** Compares the default of every security key of a running server with that of Apache ZooKeeper. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class SecurityDefaultsIT {
    private static final Pattern SETTING = Pattern.compile("(?m)^([^=\\s]+)=(.*)$");
    private static final Pattern OF_SECURITY = Pattern.compile(
            "(?i)^(?!synod\\.).*(ssl|sasl|auth|kerberos|acl|cert|https|unification|audit|reconfig|4lw|snapshot\\.en).*");

    /** Apache ZooKeeper reads these with {@code Boolean.getBoolean} at their use, and has no method that returns them. */
    private static final List<String> OFF = List.of(
            "allowSaslFailedClients",
            "sessionRequireClientSASLAuth",
            "kerberos.removeHostFromPrincipal",
            "kerberos.removeRealmFromPrincipal",
            "client.portUnification",
            "client.certReload",
            "admin.forceHttps",
            "admin.portUnification",
            "admin.needClientAuth");

    @TempDir
    private Path folder;

    /** Gives access to the protected fields. */
    private static final class ApacheFile extends QuorumPeerConfig {
        void addDefaults(Map<String, Object> defaults) {
            defaults.put("portUnification", shouldUsePortUnification);
            defaults.put("sslQuorumReloadCertFiles", sslQuorumReloadCertFiles);
            defaults.put("quorum.auth.learnerRequireSasl", quorumLearnerRequireSasl);
            defaults.put("quorum.auth.serverRequireSasl", quorumServerRequireSasl);
            defaults.put("quorum.auth.learner.saslLoginContext", quorumLearnerLoginContext);
            defaults.put("quorum.auth.server.saslLoginContext", quorumServerLoginContext);
            defaults.put("quorum.auth.kerberos.servicePrincipal", quorumServicePrincipal);
            defaults.put("reconfigEnabled", isReconfigEnabled());
        }
    }

    private static void addDefaults(Map<String, Object> defaults, String prefix, X509Util tls) {
        ZKConfig none = new ZKConfig();
        defaults.put(prefix + "hostnameVerification", tls.isServerHostnameVerificationEnabled(none));
        defaults.put(prefix + "clientHostnameVerification", tls.isClientHostnameVerificationEnabled(none));
        defaults.put(prefix + "crl", none.getBoolean(tls.getSslCrlEnabledProperty()));
        defaults.put(prefix + "ocsp", none.getBoolean(tls.getSslOcspEnabledProperty()));
        defaults.put(
                prefix + "clientAuth",
                X509Util.ClientAuth.fromPropertyValue(null).name().toLowerCase(Locale.ROOT));
        // In its FIPS mode, ZooKeeper stops at TLS 1.2. Synod has no such mode, and accepts that version too.
        ZKConfig withoutFips = new ZKConfig();
        withoutFips.setProperty(X509Util.FIPS_MODE_PROPERTY, "false");
        defaults.put(prefix + "protocol", X509Util.defaultTlsProtocol(withoutFips));
        defaults.put(prefix + "enabledProtocols", X509Util.TLS_1_3 + "," + X509Util.TLS_1_2);
        defaults.put(prefix + "handshakeDetectionTimeoutMillis", X509Util.DEFAULT_HANDSHAKE_DETECTION_TIMEOUT_MILLIS);
        // In both products, no value means the suites with forward secrecy.
        defaults.put(prefix + "ciphersuites", "");
    }

    /** Prints the defaults. ZooKeeper keeps some of them in static fields, which other tests of this process change. */
    public static void main(String[] args) {
        Map<String, Object> defaults = new TreeMap<>();
        try (X509Util clients = new ClientX509Util();
                X509Util servers = new QuorumX509Util()) {
            addDefaults(defaults, "ssl.", clients);
            addDefaults(defaults, "ssl.quorum.", servers);
            defaults.put("ssl.quorum.allowReverseDnsLookup", servers.allowReverseDnsLookup(new ZKConfig()));
        }
        new ApacheFile().addDefaults(defaults);
        OFF.forEach(key -> defaults.put(key, false));
        defaults.put("kerberos.canonicalizeHostNames", QuorumPeer.CONFIG_DEFAULT_KERBEROS_CANONICALIZE_HOST_NAMES);
        defaults.put("sasl.serverconfig", ZooKeeperSaslServer.DEFAULT_LOGIN_CONTEXT_NAME);
        defaults.put("enforce.auth.enabled", new AuthenticationHelper().isEnforceAuthEnabled());
        defaults.put("enforce.auth.schemes", "");
        defaults.put("enableEagerACLCheck", ZooKeeperServer.isEnableEagerACLCheck());
        defaults.put("DigestAuthenticationProvider.enabled", DigestAuthenticationProvider.isEnabled());
        defaults.put("DigestAuthenticationProvider.digestAlg", "SHA1");
        defaults.put("audit.enable", ZKAuditProvider.isAuditEnabled());
        defaults.put("security.auth_to_local", "DEFAULT");
        defaults.put("skipACL", "no");
        defaults.put("admin.snapshot.enabled", true);
        // ZooKeeper has only srvr. The word sess is Synod's own.
        defaults.put("4lw.commands.whitelist", "srvr,sess");
        defaults.forEach((key, value) -> System.out.println(key + "=" + value));
    }

    private static Map<String, String> ofApache() throws Exception {
        Process process = new ProcessBuilder(JavaCommand.of(SecurityDefaultsIT.class.getName()))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        Map<String, String> defaults = new TreeMap<>();
        SETTING.matcher(output).results().forEach(line -> defaults.put(line.group(1), line.group(2)));
        return defaults;
    }

    @Test
    void everySecurityKeyHasTheDefaultOfApache() throws Exception {
        int admin = Ports.free();
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 1), List.of());
        Path file = cluster.servers().get(0).folder().resolve("zoo.cfg");
        String given = Files.readString(file).replaceAll("(?m)^(4lw|admin)\\..*\n", "") + switchEverythingOn(admin);
        Files.writeString(file, given);
        ZooCfg.writeId(file.resolveSibling("data"), 1);
        cluster.startAndWait();
        String body = Http.at(admin)
                .as("digest super:test")
                .get("/commands/initial_configuration")
                .body();

        Map<String, String> defaults = settings(
                new ObjectMapper().readTree(body).get("initial_configuration").asText());
        defaults.keySet().removeAll(settings(given).keySet());

        assertThat(defaults).containsExactlyInAnyOrderEntriesOf(ofApache());
    }

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new TreeMap<>();
        SETTING.matcher(text)
                .results()
                .filter(line -> OF_SECURITY.matcher(line.group(1)).matches())
                .forEach(line -> settings.put(line.group(1), line.group(2)));
        return settings;
    }

    /** A server reads the keys of a feature only if that feature is on. */
    private String switchEverythingOn(int admin) throws Exception {
        Path jaas = Files.writeString(folder.resolve("jaas.conf"), """
                QuorumServer { Digest required user_a="b"; };
                QuorumLearner { Digest required username="a" password="b"; };
                """);
        StringBuilder lines = new StringBuilder(String.join(
                "\n",
                "standaloneEnabled=false",
                "server.1=127.0.0.1:" + Ports.free() + ":" + Ports.free(),
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + admin,
                Backup.SUPER_DIGEST,
                "secureClientPortAddress=127.0.0.1",
                "secureClientPort=" + Ports.free(),
                "sslQuorum=true",
                "quorum.auth.enableSasl=true",
                "java.security.auth.login.config=" + jaas + "\n"));
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority")) {
            Path keys = authority.issue("CN=server").write(folder.resolve("keys.p12"));
            Path trust = authority.writeTrust(folder.resolve("trust.p12"));
            for (String store : List.of("ssl.key", "ssl.trust", "ssl.quorum.key", "ssl.quorum.trust")) {
                lines.append(store + "Store.location=" + (store.endsWith("key") ? keys : trust) + "\n");
                lines.append(store + "Store.password=" + CertificateAuthority.SECRET + "\n");
            }
        }
        return lines.toString();
    }
}
