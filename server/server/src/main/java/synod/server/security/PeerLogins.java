package synod.server.security;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * SASL logins between servers, with DIGEST-MD5 or Kerberos. The server that dials logs in, and both mechanisms also prove the
 * identity of the server that accepts. They do not protect the bytes after the login; TLS does.
 */
public final class PeerLogins {
    private static final String DIGEST = "DIGEST-MD5";
    private static final String KERBEROS = "GSSAPI";

    /** ZooKeeper's names, which are part of the digest. */
    private static final String PROTOCOL = "zookeeper-quorum";

    private static final String DIGEST_SERVER = "zk-quorum-sasl-md5";
    private static final String USER = "user_";
    private static final String USERNAME = "username";
    private static final String PASSWORD = "password";
    private static final String ANY_HOST = "_HOST";

    private final PeerSaslSettings settings;
    private final ServerHosts hosts;

    /** The options of the two sections. */
    private final Map<String, String> serverOptions;

    private final Map<String, String> learnerOptions;
    private final @Nullable KerberosLogin service;
    private final @Nullable KerberosLogin learner;

    /**
     * Reads the JAAS configuration, and logs in to Kerberos if it asks for that.
     *
     * @param clock decides when tickets are old
     * @throws SaslConfigurationException if the configuration cannot be used
     */
    public PeerLogins(PeerSaslSettings settings, ServerHosts hosts, InstantSource clock) {
        this.settings = settings;
        this.hosts = hosts;
        String file = settings.file();
        if (file == null) {
            throw new SaslConfigurationException("quorum.auth.enableSasl=true needs a JAAS configuration with the"
                    + " sections " + settings.serverSection() + " and " + settings.learnerSection()
                    + ": set its path with java.security.auth.login.config");
        }
        Configuration jaas = JaasFile.read(file);
        AppConfigurationEntry[] accepting = section(jaas, file, settings.serverSection(), "server");
        AppConfigurationEntry[] dialling = section(jaas, file, settings.learnerSection(), "learner");
        this.serverOptions = options(accepting);
        this.learnerOptions = options(dialling);
        KerberosLogin own = KerberosLogin.of(file, settings.serverSection(), accepting, clock);
        this.service = own == null ? null : own.asService();
        this.learner = KerberosLogin.of(file, settings.learnerSection(), dialling, clock);
        if (service == null && serverOptions.keySet().stream().noneMatch(option -> option.startsWith(USER))) {
            throw new SaslConfigurationException(
                    file + ": section " + settings.serverSection() + " has no user: add one as user_NAME=\"PASSWORD\"");
        }
        if (learner == null && !(learnerOptions.containsKey(USERNAME) && learnerOptions.containsKey(PASSWORD))) {
            throw new SaslConfigurationException(file + ": section " + settings.learnerSection()
                    + " has no login: add username=\"NAME\" and password=\"PASSWORD\"");
        }
        if (learner != null && !settings.service().matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
            throw new SaslConfigurationException("quorum.auth.kerberos.servicePrincipal must be service/host or"
                    + " service/_HOST, with an optional @REALM, not " + settings.service());
        }
    }

    private static AppConfigurationEntry[] section(Configuration jaas, String file, String name, String role) {
        AppConfigurationEntry[] entries = jaas.getAppConfigurationEntry(name);
        if (entries == null) {
            throw new SaslConfigurationException(file + " has no section " + name
                    + ", which quorum.auth.enableSasl=true needs: add it, or name another with quorum.auth." + role
                    + ".saslLoginContext");
        }
        return entries;
    }

    private static Map<String, String> options(AppConfigurationEntry[] entries) {
        Map<String, String> options = new HashMap<>();
        for (AppConfigurationEntry entry : entries) {
            entry.getOptions().forEach((option, value) -> options.put(option, value.toString()));
        }
        return options;
    }

    public PeerSaslSettings settings() {
        return settings;
    }

    /** Returns the mechanism that other servers must use. */
    public String mechanism() {
        return service == null ? DIGEST : KERBEROS;
    }

    /** Starts a login at the server with this host in its line. */
    public PeerExchange dial(String host) {
        return new Dialling(host);
    }

    /**
     * Starts to check the login of another server.
     *
     * @param allowsNewHost true if the service and the realm of this server may log in with any host. The caller must then
     *     check {@link PeerExchange#stranger}
     */
    public PeerExchange accept(boolean allowsNewHost) {
        return new Accepting(allowsNewHost);
    }

    /** Returns the reason to refuse a {@link PeerExchange#stranger}. */
    public static String refusalOf(String principal) {
        return "the principal " + principal + " does not contain the host of a server line";
    }

    /** Returns a host as a principal contains it. */
    private String inPrincipal(String host) {
        try {
            return (settings.canonicalizesHosts() ? InetAddress.getByName(host).getCanonicalHostName() : host)
                    .toLowerCase(Locale.ROOT);
        } catch (UnknownHostException e) {
            // A host without an address has no other name.
            return host.toLowerCase(Locale.ROOT);
        }
    }

    private static Bytes token(byte @Nullable [] bytes) {
        return bytes == null ? Bytes.EMPTY : Bytes.wrap(bytes);
    }

    private final class Dialling implements PeerExchange {
        private final String host;
        private @Nullable SaslClient client;

        /** The Kerberos principal of the other server. */
        private String principal = "";

        Dialling(String host) {
            this.host = host;
        }

        @Override
        public Bytes evaluate(Bytes token) throws SaslException {
            SaslClient known = client;
            SaslClient mine = known == null ? create() : known;
            client = mine;
            if (known == null && !mine.hasInitialResponse()) {
                return Bytes.EMPTY;
            }
            byte[] challenge = token.toArray();
            if (learner == null) {
                return token(mine.evaluateChallenge(challenge));
            }
            try {
                return learner.run(() -> token(mine.evaluateChallenge(challenge)));
            } catch (SaslException e) {
                // Without the cause: the log shows only the deepest reason.
                throw new SaslException("Kerberos did not log " + learner.name() + " in at " + principal + ": "
                        + KerberosLogin.reasonOfStep(e));
            }
        }

        private SaslClient create() throws SaslException {
            if (learner == null) {
                return KerberosLogin.supported(Sasl.createSaslClient(
                        new String[] {DIGEST},
                        learnerOptions.get(USERNAME),
                        PROTOCOL,
                        DIGEST_SERVER,
                        null,
                        this::answer));
            }
            learner.renew();
            // Java finds the realm of a service in the Kerberos configuration.
            String[] other = settings.service().split("[/@]", -1);
            String otherHost = other[1].equals(ANY_HOST) ? inPrincipal(host) : other[1];
            principal = other[0] + "/" + otherHost;
            String own = learner.name().toString();
            Map<String, String> mutual = Map.of(Sasl.SERVER_AUTH, "true");
            return learner.run(() -> KerberosLogin.supported(
                    Sasl.createSaslClient(new String[] {KERBEROS}, own, other[0], otherHost, mutual, this::answer)));
        }

        private void answer(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(learnerOptions.get(USERNAME));
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(
                            learnerOptions.getOrDefault(PASSWORD, "").toCharArray());
                } else if (callback instanceof RealmCallback realm) {
                    realm.setText(realm.getDefaultText());
                } else {
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }

        @Override
        public boolean isComplete() {
            return client != null && client.isComplete();
        }

        @Override
        public void onRefused() {
            if (learner != null) {
                learner.distrustTickets();
            }
        }
    }

    private final class Accepting implements PeerExchange {
        private @Nullable SaslServer server;
        private String user = "";
        private @Nullable String stranger;
        private final boolean allowsNewHost;

        Accepting(boolean allowsNewHost) {
            this.allowsNewHost = allowsNewHost;
        }

        @Override
        public @Nullable String stranger() {
            return stranger;
        }

        @Override
        public Bytes evaluate(Bytes token) throws SaslException {
            SaslServer mine = server == null ? create() : server;
            server = mine;
            try {
                return token(mine.evaluateResponse(token.toArray()));
            } catch (SaslException e) {
                if (service == null) {
                    throw e;
                }
                // Without the cause: the log shows only the deepest reason.
                throw new SaslException(stranger == null ? service.refusal(e) : refusalOf(stranger));
            }
        }

        private SaslServer create() throws SaslException {
            return service == null
                    ? KerberosLogin.supported(
                            Sasl.createSaslServer(DIGEST, PROTOCOL, DIGEST_SERVER, null, this::answer))
                    : service.accept(this::answer);
        }

        private void answer(Callback[] callbacks) throws UnsupportedCallbackException {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    user = name.getDefaultName();
                    name.setName(user);
                } else if (callback instanceof PasswordCallback password) {
                    String known = serverOptions.get(USER + user);
                    if (known != null) {
                        password.setPassword(known.toCharArray());
                    }
                } else if (callback instanceof RealmCallback realm) {
                    realm.setText(realm.getDefaultText());
                } else if (callback instanceof AuthorizeCallback authorize) {
                    String name = authorize.getAuthenticationID();
                    stranger = service == null || isOfServer(KerberosName.parse(name)) ? null : name;
                    boolean isAllowed = stranger == null || (allowsNewHost && isOfOwnService(KerberosName.parse(name)));
                    authorize.setAuthorized(isAllowed && name.equals(authorize.getAuthorizationID()));
                } else {
                    throw new UnsupportedCallbackException(callback);
                }
            }
        }

        private boolean isOfOwnService(KerberosName name) {
            return service != null
                    && name.host() != null
                    && name.user().equals(service.name().user())
                    && name.realm().equals(service.name().realm());
        }

        /** Each principal of the realm gets a ticket for this server, so the ticket alone proves nothing. */
        private boolean isOfServer(KerberosName name) {
            return hosts.all().stream().anyMatch(host -> inPrincipal(host).equalsIgnoreCase(name.host()));
        }

        @Override
        public boolean isComplete() {
            return server != null && server.isComplete();
        }
    }
}
