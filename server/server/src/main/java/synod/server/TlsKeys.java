package synod.server;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.client.tls.TlsConfigurationException;
import synod.kernel.HostPort;
import synod.server.PropertiesText.Entry;
import synod.server.security.ClientCertificate;
import synod.server.security.PeerCertificates;
import synod.server.security.TlsSettings;

/** Reader for the configuration keys of TLS: {@code ssl.} for clients and {@code ssl.quorum.} for servers. */
final class TlsKeys {
    private static final String CLIENTS = "ssl.";
    private static final String SERVERS = "ssl.quorum.";
    private static final String CHECKS_CONNECTING = "clientHostnameVerification";
    private static final int DEFAULT_HANDSHAKE_MILLIS = 5_000;
    private static final String NEWEST = "TLSv1.3";

    private final ConfigurationValues values;

    TlsKeys(ConfigurationValues values) {
        this.values = values;
    }

    /**
     * Returns the TLS settings for clients; null if they do not use TLS.
     *
     * @param hasPlainPort true if clients can also connect without TLS
     */
    @Nullable
    ClientPortTls clients(boolean hasPlainPort) {
        Entry port = values.find("secureClientPort");
        boolean isUnified = values.flag("client.portUnification", false);
        boolean isReloaded = values.flag("client.certReload", false);
        if (port == null && !isUnified) {
            refuseAddressAlone();
            warnOfKeysWithoutUse(
                    CLIENTS,
                    List.of("client.certReload", "X509AuthenticationProvider.superUser"),
                    "there is neither secureClientPort nor client.portUnification=true");
            return null;
        }
        if (hasPlainPort && given(CLIENTS + "keyStore.location") == null) {
            // ZooKeeper starts in this case, and every TLS handshake fails. Clients without TLS must still be served.
            values.warn("clients cannot connect with TLS: "
                    + (port == null ? "client.portUnification" : port.key()) + " has no effect without " + CLIENTS
                    + "keyStore.location, this server's key and certificate");
            return null;
        }
        TlsSettings settings = settings(CLIENTS, isReloaded, values.flag(CLIENTS + CHECKS_CONNECTING, false));
        Entry superUser = values.find("X509AuthenticationProvider.superUser");
        return settings == null
                ? null
                : new ClientPortTls(settings, secureAddress(), isUnified, superUser == null ? null : superUser.value());
    }

    private void refuseAddressAlone() {
        Entry address = values.find("secureClientPortAddress");
        if (address != null) {
            values.problem(address, "needs secureClientPort");
        }
    }

    /** Returns the address for TLS only; null for none. */
    private @Nullable HostPort secureAddress() {
        if (values.find("secureClientPort") == null) {
            refuseAddressAlone();
            return null;
        }
        int port = values.exactNumber("secureClientPort", 0, 0, 0xffff);
        Entry host = values.find("secureClientPortAddress");
        return new HostPort(host == null || "0.0.0.0".equals(host.value()) ? "" : host.value(), port);
    }

    /** Returns the TLS settings between servers; null if they do not use TLS. */
    @Nullable
    PeerPortTls servers(boolean isAlone) {
        boolean isDialled = values.flag("sslQuorum", false);
        boolean acceptsBoth = values.flag("portUnification", false);
        boolean isReloaded = values.flag("sslQuorumReloadCertFiles", false);
        if (isAlone || (!isDialled && !acceptsBoth)) {
            if (isDialled || acceptsBoth) {
                values.warn("sslQuorum and portUnification have no effect: there are no other servers");
            }
            if (isAdminSecure()) {
                return null;
            }
            warnOfKeysWithoutUse(
                    SERVERS,
                    List.of("sslQuorumReloadCertFiles"),
                    isAlone ? "there are no other servers" : "neither sslQuorum nor portUnification is true");
            return null;
        }
        TlsSettings settings = settings(SERVERS, isReloaded, false);
        if (settings != null && settings.trustStore() == null) {
            values.problem(SERVERS + "trustStore.location is missing: set the store with the certificates that the"
                    + " servers trust");
        }
        return settings == null ? null : new PeerPortTls(settings, isDialled, acceptsBoth, hostCheck(settings));
    }

    /** Returns the check of connecting servers. As in ZooKeeper, it is on unless one of two keys switches it off. */
    private PeerCertificates.@Nullable Rule hostCheck(TlsSettings settings) {
        boolean asksDns = values.flag(SERVERS + "allowReverseDnsLookup", true);
        return values.flag(SERVERS + CHECKS_CONNECTING, settings.checksHosts())
                ? new PeerCertificates.Rule(needsAddress(), asksDns)
                : null;
    }

    /** Returns true if the operator has asked for the check of the connecting address, which fails behind a proxy. */
    private boolean needsAddress() {
        Entry entry = values.find(SERVERS + CHECKS_CONNECTING);
        return entry != null && entry.value().equalsIgnoreCase("true");
    }

    /** Returns true if the HTTP port uses TLS, with the stores of the connections between servers as in ZooKeeper. */
    private boolean isAdminSecure() {
        return values.flag("admin.forceHttps", false) || values.flag("admin.portUnification", false);
    }

    /** Returns the TLS settings of the HTTP port; null if it does not use TLS. */
    @Nullable
    AdminPortTls admin() {
        boolean isForced = values.flag("admin.forceHttps", false);
        boolean needsCertificate = values.flag("admin.needClientAuth", false);
        if (!isAdminSecure()) {
            if (needsCertificate) {
                values.warn("admin.needClientAuth has no effect without admin.forceHttps or admin.portUnification");
            }
            return null;
        }
        TlsSettings settings = settings(SERVERS, values.flag("sslQuorumReloadCertFiles", false), needsAddress());
        return settings == null
                ? null
                : new AdminPortTls(
                        settings.withClientCertificate(
                                needsCertificate ? ClientCertificate.NEED : ClientCertificate.NONE),
                        !isForced);
    }

    private void warnOfKeysWithoutUse(String prefix, List<String> others, String reason) {
        List<Entry> given = new ArrayList<>();
        for (Entry entry : values.withPrefix(prefix)) {
            if (prefix.equals(SERVERS) || !entry.key().startsWith(SERVERS)) {
                given.add(entry);
            }
        }
        for (String other : others) {
            Entry entry = values.find(other);
            if (entry != null && !"false".equalsIgnoreCase(entry.value())) {
                given.add(entry);
            }
        }
        given.removeIf(entry -> !values.isSupported(entry));
        for (Entry entry : given) {
            values.warn(entry.key() + " has no effect: " + reason);
        }
    }

    private @Nullable TlsSettings settings(String prefix, boolean isReloaded, boolean checksAddresses) {
        StoreFile keys = store(prefix + "keyStore");
        StoreFile trust = store(prefix + "trustStore");
        ClientCertificate asked = clientCertificate(prefix);
        List<String> protocols = protocols(prefix);
        List<String> ciphers = list(values.text(prefix + "ciphersuites", ""));
        boolean checksHosts = values.flag(prefix + "hostnameVerification", true);
        boolean checksCrl = values.flag(prefix + "crl", false);
        boolean checksOcsp = values.flag(prefix + "ocsp", false);
        int handshakeMillis = handshakeMillis(prefix + "handshakeDetectionTimeoutMillis");
        if (keys == null) {
            if (given(prefix + "keyStore.location") == null) {
                values.problem(prefix + "keyStore.location is missing: TLS needs this server's key and certificate");
            }
            return null;
        }
        try {
            return new TlsSettings(
                    prefix,
                    keys,
                    trust,
                    asked,
                    protocols,
                    ciphers,
                    checksHosts,
                    checksAddresses,
                    checksCrl,
                    checksOcsp,
                    handshakeMillis,
                    isReloaded);
        } catch (TlsConfigurationException e) {
            if (given(prefix + "trustStore.location") == null) {
                values.problem(String.valueOf(e.getMessage()));
            }
            return null;
        }
    }

    /** Returns the entry of a key. As in ZooKeeper, an empty value counts as none. */
    private @Nullable Entry given(String key) {
        Entry entry = values.find(key);
        return entry == null || entry.value().isBlank() ? null : entry;
    }

    private ClientCertificate clientCertificate(String prefix) {
        String key = prefix + "clientAuth";
        if (given(key) == null && values.find(key) != null) {
            return ClientCertificate.NEED;
        }
        ClientCertificate asked = values.choice(key, ClientCertificate.NEED, ClientCertificate.class);
        if (asked == ClientCertificate.WANT && given(prefix + "trustStore.location") == null) {
            values.warn(
                    key + "=want has no effect without " + prefix + "trustStore.location: no certificate is trusted");
            return ClientCertificate.NONE;
        }
        return asked;
    }

    private int handshakeMillis(String key) {
        int millis = values.number(key, DEFAULT_HANDSHAKE_MILLIS, Integer.MIN_VALUE, Integer.MAX_VALUE);
        if (millis > 0) {
            return millis;
        }
        values.warn(key + " must be positive, not " + millis + "; using " + DEFAULT_HANDSHAKE_MILLIS);
        values.showEffective(key, Integer.toString(DEFAULT_HANDSHAKE_MILLIS));
        return DEFAULT_HANDSHAKE_MILLIS;
    }

    /** Returns the protocol versions. As in ZooKeeper, the default is {@code protocol} and the version before it. */
    private List<String> protocols(String prefix) {
        String newest = values.text(prefix + "protocol", NEWEST);
        List<String> fallback =
                newest.isEmpty() || newest.equalsIgnoreCase(NEWEST) ? List.of(NEWEST, "TLSv1.2") : List.of(newest);
        List<String> given = list(values.text(prefix + "enabledProtocols", String.join(",", fallback)));
        return given.isEmpty() ? fallback : given;
    }

    private static List<String> list(String text) {
        List<String> parts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parts.add(part.strip());
            }
        }
        return parts;
    }

    /** Returns the key store or trust store; null if it is not configured or was refused. */
    private @Nullable StoreFile store(String key) {
        Entry location = given(key + ".location");
        if (location == null) {
            return null;
        }
        Path file = path(location);
        StoreType type = file == null ? null : type(key, location, file);
        Password password = password(key);
        return file == null || type == null || password == null
                ? null
                : new StoreFile(key + ".location", key + ".type", file, type, password);
    }

    private @Nullable StoreType type(String key, Entry location, Path file) {
        Entry given = values.find(key + ".type");
        if (given != null && given.value().equalsIgnoreCase("BCFKS")) {
            values.problem(
                    given,
                    "cannot be BCFKS: Java needs an additional library for this type. Convert the store to PKCS12");
            return null;
        }
        if (given != null && !given.value().isBlank()) {
            StoreType type = values.choice(key + ".type", StoreType.JKS, StoreType.class);
            return type;
        }
        StoreType type = StoreType.ofFileName(file);
        if (type == null) {
            values.problem(
                    location, "has an unknown file extension (known: .jks, .pem, .p12, .pfx): set " + key + ".type");
        }
        return type;
    }

    private @Nullable Password password(String key) {
        Entry inFile = values.find(key + ".passwordPath");
        Entry text = values.find(key + ".password");
        if (inFile == null || inFile.value().isBlank()) {
            return Password.of(key + ".password", text == null ? "" : text.value());
        }
        if (text != null) {
            values.warn(key + ".password has no effect together with " + key + ".passwordPath");
        }
        Path file = path(inFile);
        return file == null ? null : Password.inFile(inFile.key(), file);
    }

    private @Nullable Path path(Entry entry) {
        try {
            return Path.of(entry.value()).toAbsolutePath();
        } catch (InvalidPathException e) {
            values.problem(entry, "is not a valid path: " + e.getReason());
            return null;
        }
    }
}
