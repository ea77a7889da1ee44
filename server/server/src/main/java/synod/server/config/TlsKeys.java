package synod.server.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.client.tls.TlsConfigurationException;
import synod.kernel.HostPort;
import synod.server.config.PropertiesText.Entry;
import synod.server.security.AdminPortTls;
import synod.server.security.ClientCertificate;
import synod.server.security.ClientPortTls;
import synod.server.security.PeerCertificates;
import synod.server.security.PeerPortTls;
import synod.server.security.TlsSettings;

/** The configuration keys of TLS: {@code ssl.} for clients and {@code ssl.quorum.} for servers. */
final class TlsKeys {
    private static final int DEFAULT_HANDSHAKE_MILLIS = 5_000;
    private static final String NEWEST = "TLSv1.3";

    static final Key<Integer> PORT = Key.port("secureClientPort", 0, "port for clients with TLS")
            .fileOnly()
            .defaultIs("none");
    private static final Key<String> ADDRESS = Key.text("secureClientPortAddress", "", "address for clients with TLS")
            .fileOnly()
            .defaultIs("all addresses");
    static final Key<Boolean> CLIENT_UNIFIED =
            Key.flag("client.portUnification", false, "the plain client port accepts connections with and without TLS");
    private static final Key<Boolean> CLIENT_RELOAD =
            Key.flag("client.certReload", false, "loads changed stores for clients without a restart");
    private static final Key<String> SUPER_USER = Key.text(
            "X509AuthenticationProvider.superUser",
            "",
            "the certificate subject of the super user, in the form of RFC 2253");
    private static final Key<Boolean> QUORUM =
            Key.flag("sslQuorum", false, "uses TLS between servers").fileOnly();
    private static final Key<Boolean> QUORUM_UNIFIED = Key.flag(
                    "portUnification", false, "the peer port accepts connections with and without TLS")
            .fileOnly();
    private static final Key<Boolean> QUORUM_RELOAD = Key.flag(
                    "sslQuorumReloadCertFiles", false, "loads changed stores for servers without a restart")
            .fileOnly();
    private static final Key<Boolean> REVERSE_DNS = Key.flag(
            "ssl.quorum.allowReverseDnsLookup",
            true,
            "the DNS may tell the names of the address of a connecting server");
    private static final Key<Boolean> ADMIN_FORCED = Key.flag(
            "admin.forceHttps", false, "accepts only connections with TLS. The stores are those of `ssl.quorum.`");
    private static final Key<Boolean> ADMIN_UNIFIED =
            Key.flag("admin.portUnification", false, "accepts connections with and without TLS");
    private static final Key<Boolean> ADMIN_NEEDS_CERTIFICATE = Key.flag(
            "admin.needClientAuth", false, "with TLS: callers need a certificate that the trust store contains");

    private static final Side CLIENTS = new Side("ssl.");
    private static final Side SERVERS = new Side("ssl.quorum.");

    static final List<Key<?>> KEYS = Stream.<List<Key<?>>>of(
                    List.of(
                            PORT,
                            ADDRESS,
                            CLIENT_UNIFIED,
                            CLIENT_RELOAD,
                            SUPER_USER,
                            QUORUM,
                            QUORUM_UNIFIED,
                            QUORUM_RELOAD,
                            REVERSE_DNS,
                            ADMIN_FORCED,
                            ADMIN_UNIFIED,
                            ADMIN_NEEDS_CERTIFICATE),
                    CLIENTS.keys(),
                    SERVERS.keys())
            .flatMap(List::stream)
            .toList();

    /** The keys of a key store or a trust store. */
    private record Store(Key<String> location, Key<StoreType> type, Key<String> password, Key<String> passwordPath) {
        static Store of(String prefix, String content) {
            return new Store(
                    Key.text(prefix + ".location", "", content).defaultIs("required"),
                    Key.choice(
                                    prefix + ".type",
                                    StoreType.JKS,
                                    "`JKS` (.jks), `PKCS12` (.p12, .pfx), `PEM` (.pem; keys in PKCS #8, encrypted or not)")
                            .defaultIs("from the file name"),
                    Key.text(prefix + ".password", "", "the password of the store; never logged"),
                    Key.text(
                            prefix + ".passwordPath",
                            "",
                            "a file with the password; overrides the password in `zoo.cfg`"));
        }

        List<Key<?>> keys() {
            return List.of(location, type, password, passwordPath);
        }
    }

    /** The keys that exist once for clients and once for servers. */
    private static final class Side {
        final String prefix;
        final Store keyStore;
        final Store trustStore;
        final Key<ClientCertificate> clientAuth;
        final Key<String> protocol;
        final Key<String> protocols;
        final Key<String> ciphers;
        final Key<Boolean> checksHosts;
        final Key<Boolean> checksConnecting;
        final Key<Boolean> crl;
        final Key<Boolean> ocsp;
        final Key<Integer> handshake;

        Side(String prefix) {
            this.prefix = prefix;
            keyStore = Store.of(prefix + "keyStore", "the server's private key and certificates");
            trustStore = Store.of(
                    prefix + "trustStore", "the trusted certificates; optional for clients with `clientAuth=none`");
            clientAuth = Key.choice(
                    prefix + "clientAuth",
                    ClientCertificate.NEED,
                    "`need`: a valid certificate is required. `want`: a certificate is optional, but must be valid."
                            + " `none`: the server does not ask for one");
            protocol = Key.text(
                    prefix + "protocol",
                    NEWEST,
                    "the TLS version, if `enabledProtocols` is not set. `TLS` means the default");
            protocols = Key.text(
                            prefix + "enabledProtocols",
                            "",
                            "TLS versions. A list of only versions that Java has disabled means the default, with a warning")
                    .defaultIs("TLSv1.3 and TLSv1.2");
            ciphers = Key.text(
                            prefix + "ciphersuites",
                            "",
                            "allowed cipher suites, with the names of Java or OpenSSL. The server logs and skips unknown names,"
                                    + " and does not start if none remains")
                    .defaultIs("Java's suites with ECDHE, and those of TLS 1.3");
            checksHosts = Key.flag(
                    prefix + "hostnameVerification",
                    true,
                    "between servers: the certificate must contain the host name of the `server.` line. Clients have"
                            + " their own setting");
            checksConnecting = Key.flag(
                            prefix + "clientHostnameVerification",
                            false,
                            "clients: the certificate must contain the connecting address. Servers: it must name a server. If"
                                    + " you write `true`, it must also name the host that connects, which fails behind a proxy")
                    .defaultIs("clients: false. Servers: like hostnameVerification");
            crl = Key.flag(
                    prefix + "crl",
                    false,
                    "checks the revocation lists that certificates name. If a list is not available, the certificate is"
                            + " refused");
            ocsp = Key.flag(
                    prefix + "ocsp",
                    false,
                    "asks the OCSP responders that certificates name. If they do not answer, the certificate is refused");
            handshake = Key.number(
                    prefix + "handshakeDetectionTimeoutMillis",
                    DEFAULT_HANDSHAKE_MILLIS,
                    Integer.MIN_VALUE,
                    "maximum duration of a TLS handshake");
        }

        List<Key<?>> keys() {
            List<Key<?>> keys = new ArrayList<>(keyStore.keys());
            keys.addAll(trustStore.keys());
            keys.addAll(List.of(
                    protocol, protocols, ciphers, clientAuth, crl, ocsp, checksHosts, checksConnecting, handshake));
            return keys;
        }
    }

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
        Entry port = values.find(PORT);
        boolean isUnified = values.get(CLIENT_UNIFIED);
        boolean isReloaded = values.get(CLIENT_RELOAD);
        if (port == null && !isUnified) {
            refuseAddressAlone();
            warnOfKeysWithoutUse(
                    CLIENTS,
                    List.of(CLIENT_RELOAD, SUPER_USER),
                    "there is neither secureClientPort nor client.portUnification=true");
            return null;
        }
        if (hasPlainPort && given(CLIENTS.keyStore.location()) == null) {
            // ZooKeeper starts in this case, and every TLS handshake fails. Clients without TLS must still be served.
            values.warn("clients cannot connect with TLS: " + (port == null ? "client.portUnification" : port.key())
                    + " has no effect without " + CLIENTS.keyStore.location() + ", this server's key and certificate");
            return null;
        }
        TlsSettings settings = settings(CLIENTS, isReloaded, values.get(CLIENTS.checksConnecting));
        Entry superUser = values.find(SUPER_USER);
        return settings == null
                ? null
                : new ClientPortTls(settings, secureAddress(), isUnified, superUser == null ? null : superUser.value());
    }

    private void refuseAddressAlone() {
        Entry address = values.find(ADDRESS);
        if (address != null) {
            values.problem(address, "needs secureClientPort");
        }
    }

    /** Returns the address for TLS only; null for none. */
    private @Nullable HostPort secureAddress() {
        if (!values.isGiven(PORT)) {
            refuseAddressAlone();
            return null;
        }
        int port = values.get(PORT);
        Entry host = values.find(ADDRESS);
        return new HostPort(host == null || "0.0.0.0".equals(host.value()) ? "" : host.value(), port);
    }

    /** Returns the TLS settings between servers; null if they do not use TLS. */
    @Nullable
    PeerPortTls servers(boolean isAlone) {
        boolean isDialled = values.get(QUORUM);
        boolean acceptsBoth = values.get(QUORUM_UNIFIED);
        boolean isReloaded = values.get(QUORUM_RELOAD);
        if (isAlone || (!isDialled && !acceptsBoth)) {
            if (isDialled || acceptsBoth) {
                values.warn("sslQuorum and portUnification have no effect: there are no other servers");
            }
            if (isAdminSecure()) {
                return null;
            }
            warnOfKeysWithoutUse(
                    SERVERS,
                    List.of(QUORUM_RELOAD),
                    isAlone ? "there are no other servers" : "neither sslQuorum nor portUnification is true");
            return null;
        }
        TlsSettings settings = settings(SERVERS, isReloaded, false);
        if (settings != null && settings.trustStore() == null) {
            values.problem(SERVERS.trustStore.location() + " is missing: set the store with the certificates that the"
                    + " servers trust");
        }
        return settings == null ? null : new PeerPortTls(settings, isDialled, acceptsBoth, hostCheck(settings));
    }

    /** Returns the check of connecting servers. As in ZooKeeper, it is on unless one of two keys switches it off. */
    private PeerCertificates.@Nullable Rule hostCheck(TlsSettings settings) {
        boolean asksDns = values.get(REVERSE_DNS);
        return values.get(SERVERS.checksConnecting, settings.checksHosts())
                ? new PeerCertificates.Rule(needsAddress(), asksDns)
                : null;
    }

    /** Returns true if the operator has asked for the check of the connecting address, which fails behind a proxy. */
    private boolean needsAddress() {
        Entry entry = values.find(SERVERS.checksConnecting);
        return entry != null && entry.value().equalsIgnoreCase("true");
    }

    /** Returns true if the HTTP port uses TLS, with the stores of the connections between servers as in ZooKeeper. */
    private boolean isAdminSecure() {
        return values.get(ADMIN_FORCED) || values.get(ADMIN_UNIFIED);
    }

    /** Returns the TLS settings of the HTTP port; null if it does not use TLS. */
    @Nullable
    AdminPortTls admin() {
        boolean isForced = values.get(ADMIN_FORCED);
        boolean needsCertificate = values.get(ADMIN_NEEDS_CERTIFICATE);
        if (!isAdminSecure()) {
            if (needsCertificate) {
                values.warn("admin.needClientAuth has no effect without admin.forceHttps or admin.portUnification");
            }
            return null;
        }
        TlsSettings settings = settings(SERVERS, values.get(QUORUM_RELOAD), needsAddress());
        return settings == null
                ? null
                : new AdminPortTls(
                        settings.withClientCertificate(
                                needsCertificate ? ClientCertificate.NEED : ClientCertificate.NONE),
                        !isForced);
    }

    private void warnOfKeysWithoutUse(Side side, List<Key<?>> others, String reason) {
        List<Entry> given = new ArrayList<>();
        for (Entry entry : values.withPrefix(side.prefix)) {
            if (side == SERVERS || !entry.key().startsWith(SERVERS.prefix)) {
                given.add(entry);
            }
        }
        for (Key<?> other : others) {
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

    private @Nullable TlsSettings settings(Side side, boolean isReloaded, boolean checksAddresses) {
        StoreFile keys = store(side.keyStore);
        StoreFile trust = store(side.trustStore);
        ClientCertificate asked = clientCertificate(side);
        List<String> protocols = protocols(side);
        List<String> ciphers = ConfigurationValues.words(values.get(side.ciphers));
        boolean checksHosts = values.get(side.checksHosts);
        boolean checksCrl = values.get(side.crl);
        boolean checksOcsp = values.get(side.ocsp);
        int handshakeMillis = handshakeMillis(side.handshake);
        if (keys == null) {
            if (given(side.keyStore.location()) == null) {
                values.problem(side.keyStore.location() + " is missing: TLS needs this server's key and certificate");
            }
            return null;
        }
        try {
            return new TlsSettings(
                    side.prefix,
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
            if (given(side.trustStore.location()) == null) {
                values.problem(String.valueOf(e.getMessage()));
            }
            return null;
        }
    }

    /** Returns the entry of a key. As in ZooKeeper, an empty value counts as none. */
    private @Nullable Entry given(Key<?> key) {
        Entry entry = values.find(key);
        return entry == null || entry.value().isBlank() ? null : entry;
    }

    private ClientCertificate clientCertificate(Side side) {
        Key<ClientCertificate> key = side.clientAuth;
        if (given(key) == null && values.isGiven(key)) {
            return ClientCertificate.NEED;
        }
        ClientCertificate asked = values.get(key);
        if (asked == ClientCertificate.WANT && given(side.trustStore.location()) == null) {
            values.warn(
                    key + "=want has no effect without " + side.trustStore.location() + ": no certificate is trusted");
            return ClientCertificate.NONE;
        }
        return asked;
    }

    private int handshakeMillis(Key<Integer> key) {
        int millis = values.get(key);
        if (millis > 0) {
            return millis;
        }
        values.warn(key + " must be positive, not " + millis + "; using " + DEFAULT_HANDSHAKE_MILLIS);
        values.showEffective(key.name(), Integer.toString(DEFAULT_HANDSHAKE_MILLIS));
        return DEFAULT_HANDSHAKE_MILLIS;
    }

    /** Returns the protocol versions. As in ZooKeeper, the default is {@code protocol} and the version before it. */
    private List<String> protocols(Side side) {
        String newest = values.get(side.protocol);
        List<String> fallback =
                newest.isEmpty() || newest.equalsIgnoreCase(NEWEST) ? List.of(NEWEST, "TLSv1.2") : List.of(newest);
        List<String> given = ConfigurationValues.words(values.get(side.protocols, String.join(",", fallback)));
        return given.isEmpty() ? fallback : given;
    }

    /** Returns the key store or trust store; null if it is not configured or was refused. */
    private @Nullable StoreFile store(Store keys) {
        Entry location = given(keys.location());
        if (location == null) {
            return null;
        }
        Path file = path(location);
        StoreType type = file == null ? null : type(keys, location, file);
        Password password = password(keys);
        return file == null || type == null || password == null
                ? null
                : new StoreFile(keys.location().name(), keys.type().name(), file, type, password);
    }

    private @Nullable StoreType type(Store keys, Entry location, Path file) {
        Entry given = values.find(keys.type());
        if (given != null && given.value().equalsIgnoreCase("BCFKS")) {
            values.problem(
                    given,
                    "cannot be BCFKS: Java needs an additional library for this type. Convert the store to PKCS12");
            return null;
        }
        if (given != null && !given.value().isBlank()) {
            return values.get(keys.type());
        }
        StoreType type = StoreType.ofFileName(file);
        if (type == null) {
            values.problem(
                    location, "has an unknown file extension (known: .jks, .pem, .p12, .pfx): set " + keys.type());
        }
        return type;
    }

    private @Nullable Password password(Store keys) {
        Entry inFile = values.find(keys.passwordPath());
        Entry text = values.find(keys.password());
        if (inFile == null || inFile.value().isBlank()) {
            return Password.of(keys.password().name(), text == null ? "" : text.value());
        }
        if (text != null) {
            values.warn(keys.password() + " has no effect together with " + keys.passwordPath());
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
