package synod.cli.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prepares a container with the variables and folders of Bitnami's image of Apache ZooKeeper. */
final class BitnamiSetup {
    static final String DATA = "/bitnami/zookeeper/data";

    /** File in the data folder with the users who get the root znode. It exists until {@link RootAccess} has done that. */
    static final String FIRST_USERS = "synod-first-users";

    private static final String SEPARATORS = "[;,\\s]+";
    private static final String QUORUM_AUTH = "ZOO_ENABLE_QUORUM_AUTH";
    private static final String KEY_PREFIX = "ZOO_CFG_";
    private static final Pattern SERVER =
            Pattern.compile("(.+:[0-9]+:[0-9]+(?::observer|:participant)?)(?:::([0-9]{1,5}))?");

    private final ImageVariables variables;
    private final ContainerFiles files;

    BitnamiSetup(ImageVariables variables, ContainerFiles files) {
        this.variables = variables;
        this.files = files;
    }

    /** Writes {@code myid} and {@code zoo.cfg} if they are missing. Returns the path of the configuration. */
    Path prepare() throws IOException {
        refuseUnsafe();
        noteWithoutEffect();
        String number = variables.number("ZOO_SERVER_ID", "1");
        Path usual = files.path("/opt/bitnami/zookeeper/conf");
        if (Files.exists(usual.resolve("zoo.cfg"))) {
            if (variables.isOn(QUORUM_AUTH)) {
                throw new SetupException(QUORUM_AUTH + " has no effect with a mounted zoo.cfg. Remove it, and set"
                        + " quorum.auth.* and java.security.auth.login.config in that file");
            }
            files.writeMyId(OfficialSetup.useExisting(usual.resolve("zoo.cfg"), files), number, "ZOO_SERVER_ID");
            return usual.resolve("zoo.cfg");
        }
        ConfigurationText text = configuration();
        String sections = logins();
        Path data = Path.of(text.value("dataDir"));
        Path journal = text.value("dataLogDir").isEmpty() ? data : Path.of(text.value("dataLogDir"));
        files.prepareVolume(data);
        if (!journal.equals(data)) {
            files.prepareVolume(journal);
        }
        ContainerFiles.requireJournal(data, journal, "ZOO_DATA_LOG_DIR");
        ContainerFiles.requireOwnLine(text, data, number, "ZOO_SERVER_ID");
        Path folder = files.configurationFolder(usual, data);
        if (!sections.isEmpty()) {
            Path logins = folder.resolve("zoo_jaas.conf");
            ContainerFiles.write(logins, sections);
            text.put("java.security.auth.login.config", logins.toString());
        }
        if (variables.isOn("ZOO_ENABLE_AUTH") && number.equals("1") && !Files.exists(data.resolve("myid"))) {
            List<String> users = variables.words("ZOO_SERVER_USERS", SEPARATORS);
            ContainerFiles.write(files.path(DATA).resolve(FIRST_USERS), String.join("\n", users));
        }
        files.writeMyId(data, number, "ZOO_SERVER_ID");
        ContainerFiles.write(folder.resolve("zoo.cfg"), text.text());
        return folder.resolve("zoo.cfg");
    }

    /** Refuses settings with which the operator expects a protection that the server would not have. */
    private void refuseUnsafe() {
        if (variables.flag("ALLOW_ANONYMOUS_LOGIN", "").equals("false") && !variables.isOn("ZOO_ENABLE_AUTH")) {
            throw new SetupException(
                    "ALLOW_ANONYMOUS_LOGIN=no needs logins: set ZOO_ENABLE_AUTH=yes, ZOO_SERVER_USERS and"
                            + " ZOO_SERVER_PASSWORDS");
        }
    }

    private void noteWithoutEffect() {
        if (!variables.text("ZOO_LOG_LEVEL", "INFO").equalsIgnoreCase("INFO")) {
            files.notes()
                    .accept(
                            "ZOO_LOG_LEVEL has no effect: Synod logs few lines, and none for a request. For other levels,"
                                    + " put -Dlogback.configurationFile=FILE into JVMFLAGS");
        }
        if (variables.isSet("ZOO_CLIENT_USER") || variables.isSet("ZOO_CLIENT_PASSWORD")) {
            files.notes()
                    .accept(
                            "ZOO_CLIENT_USER and ZOO_CLIENT_PASSWORD are only for zkCli.sh. With synod, use --auth-file");
        }
        if (variables.isOn("ZOO_FIPS_MODE")) {
            files.notes().accept("ZOO_FIPS_MODE has no effect: use a Java runtime with a FIPS provider instead");
        }
    }

    private ConfigurationText configuration() {
        ConfigurationText text = new ConfigurationText()
                .put("dataDir", files.path(DATA).toString())
                .put("dataLogDir", variables.text("ZOO_DATA_LOG_DIR", ""))
                .put("clientPort", variables.number("ZOO_PORT_NUMBER", "2181"))
                .put("tickTime", variables.number("ZOO_TICK_TIME", "2000"))
                .put("initLimit", variables.number("ZOO_INIT_LIMIT", ""))
                .put("syncLimit", variables.number("ZOO_SYNC_LIMIT", ""))
                .put("preAllocSize", variables.number("ZOO_PRE_ALLOC_SIZE", ""))
                .put("snapCount", variables.number("ZOO_SNAPCOUNT", ""))
                .put("maxCnxns", variables.number("ZOO_MAX_CNXNS", ""))
                .put("maxClientCnxns", variables.number("ZOO_MAX_CLIENT_CNXNS", ""))
                .put("maxSessionTimeout", variables.number("ZOO_MAX_SESSION_TIMEOUT", "40000"))
                .put("autopurge.purgeInterval", variables.number("ZOO_AUTOPURGE_INTERVAL", ""))
                .put("autopurge.snapRetainCount", variables.number("ZOO_AUTOPURGE_RETAIN_COUNT", ""))
                .put("4lw.commands.whitelist", variables.text("ZOO_4LW_COMMANDS_WHITELIST", "srvr, mntr, ruok, sess"))
                .put("reconfigEnabled", variables.flag("ZOO_RECONFIG_ENABLED", ""))
                .put("quorumListenOnAllIPs", variables.flag("ZOO_LISTEN_ALLIPS_ENABLED", ""))
                .put("peerType", variables.text("ZOO_PEER_TYPE", ""))
                .put("admin.enableServer", variables.flag("ZOO_ENABLE_ADMIN_SERVER", ""))
                .put("admin.serverPort", variables.number("ZOO_ADMIN_SERVER_PORT_NUMBER", ""));
        addServers(text);
        if (variables.isOn("ZOO_ENABLE_PROMETHEUS_METRICS")) {
            text.put("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                    .put("metricsProvider.httpPort", variables.number("ZOO_PROMETHEUS_METRICS_PORT_NUMBER", "7000"));
        }
        if (variables.isOn("ZOO_TLS_CLIENT_ENABLE")) {
            text.put("secureClientPort", variables.number("ZOO_TLS_PORT_NUMBER", "3181"))
                    .put("ssl.clientAuth", variables.text("ZOO_TLS_CLIENT_AUTH", ""));
            addStores(text, "ZOO_TLS_CLIENT_", "ssl.");
        }
        if (variables.isOn("ZOO_TLS_QUORUM_ENABLE")) {
            text.put("sslQuorum", "true")
                    .put("ssl.quorum.clientAuth", variables.text("ZOO_TLS_QUORUM_CLIENT_AUTH", ""));
            addStores(text, "ZOO_TLS_QUORUM_", "ssl.quorum.");
        }
        if (variables.isOn(QUORUM_AUTH)) {
            text.put("quorum.auth.enableSasl", "true")
                    .put("quorum.auth.learnerRequireSasl", "true")
                    .put("quorum.auth.serverRequireSasl", "true");
        }
        for (String variable : variables.unread(KEY_PREFIX)) {
            String name = variable.replaceFirst("_FILE$", "");
            text.put(name.substring(KEY_PREFIX.length()).replace('_', '.'), variables.text(name, ""));
        }
        return text;
    }

    private void addServers(ConfigurationText text) {
        List<String> servers = variables.words("ZOO_SERVERS", SEPARATORS);
        for (int i = 0; i < servers.size(); i++) {
            Matcher server = SERVER.matcher(servers.get(i));
            if (!server.matches()) {
                throw new SetupException(
                        "ZOO_SERVERS has \"" + servers.get(i) + "\". Write each server as host:2888:3888::NUMBER");
            }
            String key = "server." + (server.group(2) == null ? Integer.toString(i + 1) : server.group(2));
            if (!text.value(key).isEmpty()) {
                throw new SetupException("ZOO_SERVERS has " + key + " twice. Give each server its own number");
            }
            // As in Bitnami's image, a list of one server means a server alone.
            if (servers.size() > 1) {
                text.put(key, server.group(1) + ";" + text.value("clientPort"));
            }
        }
    }

    private void addStores(ConfigurationText text, String variable, String key) {
        addStore(text, variable + "KEYSTORE_", key + "keyStore.");
        addStore(text, variable + "TRUSTSTORE_", key + "trustStore.");
    }

    private void addStore(ConfigurationText text, String variable, String key) {
        String file = variables.text(variable + "FILE", "");
        if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
            throw new SetupException(variable + "FILE names " + file
                    + ", which cannot be read. Mount it, and allow the user of the container to read it");
        }
        text.put(key + "location", file)
                .put(key + "password", variables.text(variable + "PASSWORD", ""))
                .put(key + "type", variables.text(variable + "TYPE", ""));
    }

    /** Returns the JAAS configuration with the passwords of clients and servers; empty if neither log in. */
    private String logins() {
        String text =
                variables.isOn("ZOO_ENABLE_AUTH") ? section("Server", users("ZOO_ENABLE_AUTH", "ZOO_SERVER_")) : "";
        if (!variables.isOn(QUORUM_AUTH)) {
            return text;
        }
        String user = variables.text("ZOO_QUORUM_LEARNER_USER", "");
        String password = variables.text("ZOO_QUORUM_LEARNER_PASSWORD", "");
        if (user.isEmpty() || password.isEmpty()) {
            throw new SetupException(QUORUM_AUTH + " needs ZOO_QUORUM_LEARNER_USER and ZOO_QUORUM_LEARNER_PASSWORD");
        }
        return text
                + section("QuorumServer", users(QUORUM_AUTH, "ZOO_QUORUM_SERVER_"))
                + section("QuorumLearner", option("username", user) + option("password", password));
    }

    private String users(String enabledBy, String prefix) {
        List<String> users = variables.words(prefix + "USERS", SEPARATORS);
        List<String> passwords = variables.words(prefix + "PASSWORDS", SEPARATORS);
        if (users.isEmpty() || users.size() != passwords.size()) {
            throw new SetupException(enabledBy + " needs at least one user, and one password for each. " + prefix
                    + "USERS has " + users.size() + ", and " + prefix + "PASSWORDS has " + passwords.size());
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < users.size(); i++) {
            text.append(option("user_" + users.get(i), passwords.get(i)));
        }
        return text.toString();
    }

    private static String section(String name, String options) {
        return name + " {\n    org.apache.zookeeper.server.auth.DigestLoginModule required" + options + ";\n};\n";
    }

    private static String option(String name, String value) {
        return "\n    " + quoted(name) + "=" + quoted(value);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
