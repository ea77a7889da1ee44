package synod.client.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Principal;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.ietf.jgss.GSSException;

/** The user who has logged in to Kerberos, and the principals of servers. The system properties are those of ZooKeeper's client. */
record KerberosUser(Subject subject) {
    private static final String FILE = "java.security.auth.login.config";
    private static final String SECTION = "zookeeper.sasl.clientconfig";
    private static final String SERVICE = "zookeeper.sasl.client.username";
    private static final String CANONICALIZE = "zookeeper.sasl.client.canonicalize.hostname";
    static final String SERVER_PRINCIPAL = "zookeeper.server.principal";

    /** The principal of a server. Java finds its realm in the configuration of Kerberos. */
    record Service(String name, String host) {
        @Override
        public String toString() {
            return name + "/" + host;
        }
    }

    /** Logs in with the JAAS configuration of this process. */
    static KerberosUser logIn() throws LoginException {
        String section = System.getProperty(SECTION, "Client");
        String file = System.getProperty(FILE);
        String place = "the section " + section + " of "
                + (file == null ? "the JAAS configuration (-D" + FILE + "=FILE is not set)" : file);
        List<AppConfigurationEntry> entries = List.of();
        try {
            AppConfigurationEntry[] found = Configuration.getConfiguration().getAppConfigurationEntry(section);
            entries = found == null ? entries : List.of(found);
            LoginContext login = new LoginContext(section);
            login.login();
            return new KerberosUser(login.getSubject());
        } catch (LoginException | SecurityException e) {
            // Java reports a file that is missing or wrong as a SecurityException.
            LoginException failure = new LoginException(
                    "cannot log in to Kerberos with " + place + ": " + KerberosText.ofLogin(entries, e));
            failure.initCause(e);
            throw failure;
        }
    }

    /** Returns the principals that the server at a host can have: that which ZooKeeper's client uses, and that with the host as typed. */
    static List<Service> servicesAt(String host) throws LoginException {
        String named = System.getProperty(SERVER_PRINCIPAL);
        if (named != null) {
            String[] parts = named.split("[/@]", -1);
            if (!named.matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
                throw new LoginException(SERVER_PRINCIPAL + " must be service/host, not " + named);
            }
            return List.of(new Service(parts[0], parts[1]));
        }
        return Stream.of(nameInDns(host), host)
                .distinct()
                .map(name -> new Service(System.getProperty(SERVICE, "zookeeper"), name))
                .toList();
    }

    private static String nameInDns(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            String canonical = Boolean.parseBoolean(System.getProperty(CANONICALIZE, "true"))
                    ? address.getCanonicalHostName()
                    : address.getHostAddress();
            return canonical.equals(address.getHostAddress()) ? address.getHostName() : canonical;
        } catch (UnknownHostException e) {
            // A host without an address has no other name.
            return host;
        }
    }

    /** Returns the reason of a failure. The message of SASL is only "GSS initiate failed", and the causes below GSS mislead. */
    static String reason(Throwable failure) {
        String silence = KerberosText.ofSilentKdc(failure);
        if (silence != null) {
            return silence;
        }
        Throwable deepest = failure.getCause() instanceof GSSException cause ? cause : failure;
        return Objects.requireNonNullElse(deepest.getMessage(), deepest.toString())
                .strip();
    }

    /** Returns the principals of the user. */
    String name() {
        return subject.getPrincipals().isEmpty()
                ? "a user without a principal"
                : subject.getPrincipals().stream().map(Principal::getName).collect(Collectors.joining(", "));
    }
}
