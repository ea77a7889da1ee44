package synod.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.feature.audit.AuditSettings;
import synod.feature.mirror.MirrorHostSettings;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.kernel.NodeId;
import synod.members.ServerLine;
import synod.members.ServerList;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.MemberSettings;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.PropertiesText.Entry;
import synod.server.gateway.GatewaySettings;
import synod.server.http.AdminSettings;
import synod.server.net.Sockets;
import synod.server.security.PeerSaslSettings;
import synod.server.security.SaslSettings;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ReconfigRules;
import synod.service.zookeeper.SaslMode;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.ZnodeExpirySettings;

/** Reader for {@code zoo.cfg} and for the positional arguments. The result is a {@link ServerConfiguration}. */
final class ZooConfig {
    private static final int DEFAULT_TICK_MILLIS = 3000;
    private static final int HIGH_WATER_BYTES = 1 << 20;
    private static final int DEFAULT_OUTSTANDING = 50_000;
    private static final int MAX_UPGRADE_HOURS = 24 * 365;

    /** The maximum length of a request. The journal and the messages between servers must have room for it. */
    private static final int MAX_FRAME_BYTES = 120 << 20;

    /** Reads the file {@code myid}. */
    interface MyIdFile {
        /** Returns the text of {@code folder/myid}, or null if the file does not exist. */
        @Nullable
        String read(Path folder);
    }

    private final ConfigurationValues values = new ConfigurationValues();
    private final String source;

    private ZooConfig(String source) {
        this.source = source;
    }

    /**
     * Reads a configuration.
     *
     * @param text the content of the file
     * @param source the name of the file, for messages
     * @param properties the system properties of the process
     * @throws ConfigurationException with one line for each problem
     */
    static ServerConfiguration parse(String text, String source, SortedMap<String, String> properties, MyIdFile myid) {
        ZooConfig config = new ZooConfig(source);
        config.values.addAll(PropertiesText.parse(text));
        config.addDynamicFile();
        config.values.addSystemProperties(properties);
        return config.build(myid);
    }

    /**
     * Adds the entries of {@code dynamicConfigFile}. ZooKeeper stores the server lines there if the membership can
     * change.
     */
    private void addDynamicFile() {
        Entry named = values.find("dynamicConfigFile");
        if (named == null) {
            return;
        }
        List<Entry> here = values.withPrefix("server.");
        if (!here.isEmpty()) {
            values.problem(
                    here.get(0),
                    "must not be used together with dynamicConfigFile: put all server lines into one file");
            return;
        }
        try {
            List<Entry> entries = new ArrayList<>();
            for (Entry entry : PropertiesText.parse(PropertiesText.read(Path.of(named.value())))) {
                if (!entry.key().equals("version")) {
                    entries.add(new Entry(entry.key(), entry.value(), entry.origin() + " of " + named.value()));
                }
            }
            values.addAll(entries);
        } catch (NoSuchFileException e) {
            values.problem(named, "names a file that does not exist: " + named.value());
        } catch (IOException | InvalidPathException e) {
            values.problem(named, "names a file that cannot be read: " + e);
        }
    }

    /**
     * Reads a configuration for a server alone from {@code port dataDir [tickTime] [maxClientCnxns]}.
     *
     * @throws ConfigurationException if an argument is wrong
     */
    static ServerConfiguration positional(List<String> arguments, SortedMap<String, String> properties) {
        if (arguments.size() < 2 || arguments.size() > 4) {
            throw new ConfigurationException("the arguments are: port dataDir [tickTime] [maxClientCnxns]");
        }
        List<String> keys = List.of("clientPort", "dataDir", "tickTime", "maxClientCnxns");
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            entries.add(new Entry(keys.get(i), arguments.get(i), "argument " + (i + 1)));
        }
        ZooConfig config = new ZooConfig("command line");
        config.values.addAll(entries);
        config.values.addSystemProperties(properties);
        return config.build(folder -> null);
    }

    private ServerConfiguration build(MyIdFile myid) {
        Entry dataDir = values.find("dataDir");
        if (dataDir == null) {
            values.problem("dataDir is missing: set the folder for this server's data");
        }
        for (String key : List.of("dataDir", "dataLogDir")) {
            Entry folder = values.find(key);
            if (folder != null && folder.value().isEmpty()) {
                values.problem(folder, "is empty: set a folder or remove the line");
            }
        }
        Path dataDirectory = path(values.text("dataDir", "."));
        Path journalDirectory = path(values.text("dataLogDir", dataDirectory.toString()));
        if (!values.flag("datadir.autocreate", true)) {
            // A missing folder can be a volume that is not mounted.
            Stream.of(dataDirectory, journalDirectory)
                    .distinct()
                    .filter(folder -> !Files.isDirectory(folder))
                    .forEach(folder -> values.problem("the folder " + folder
                            + " is missing, and datadir.autocreate is false: mount or create it"));
        }
        int electionAlgorithm = values.number("electionAlg", 3, 0, 3);
        if (electionAlgorithm != 3) {
            values.problem("electionAlg=" + electionAlgorithm + " is refused, as in ZooKeeper; remove the line");
        }
        ServerProtocol protocol = values.choice("synod.protocol", ServerProtocol.PAXOS, ServerProtocol.class);
        ServerLines lines = new ServerLines(values);
        Ensemble ensemble = ensemble(lines, dataDirectory, myid);
        HostPort lineAddress =
                ensemble == null ? lines.clientAddressAlone() : ensemble.own().clientAddress();
        TlsKeys tls = new TlsKeys(values);
        ClientPortTls clientTls = tls.clients(lineAddress != null || values.find("clientPort") != null);
        PeerPortTls quorumTls = tls.servers(ensemble == null);
        MemoryBudget memory = MemoryKeys.read(values);
        ClientLimits limits = MemoryKeys.limits(values, memory);
        GatewaySettings gateway = gateway(ensemble, lineAddress, memory);
        Timing timing = timing();
        int outstanding = outstanding(ensemble);
        int snapshotEvery = values.number("snapCount", 100_000, 2, Integer.MAX_VALUE);
        int fsyncWarning = values.number("fsync.warningthresholdms", 1000, 1, Integer.MAX_VALUE);
        int initLimit = values.number("initLimit", 10, 1, Integer.MAX_VALUE);
        int syncLimit = values.number("syncLimit", 5, 1, Integer.MAX_VALUE);
        ReadMode reads = values.choice("synod.reads", ReadMode.LOCAL, ReadMode.class);
        Sockets.Kind transport = values.choice("synod.net.transport", Sockets.Kind.AUTO, Sockets.Kind.class);
        SaslKeys sasl = new SaslKeys(values);
        SaslSettings logins = sasl.logins();
        sasl.checkRequirements();
        AdminSettings admin = new AdminKeys(values).settings();
        AdminAccess access = new AdminKeys(values).access(dataDirectory);
        AuditSettings audit = new AdminKeys(values).audit();
        BackupSettings backups = new AdminKeys(values).backups();
        AdminPortTls adminTls = admin == null ? null : tls.admin();
        MetricsSettings metrics = new MetricsKeys(values).settings();
        ClientRules rules = rules(sasl, audit != null);
        SessionRules sessions = new SessionKeys(values).sessions(ensemble == null, timing.tickMillis());
        ZnodeExpirySettings znodeExpiry = znodeExpiry();
        UpgradeSettings upgrade = upgrade();
        FlowMode flow = values.choice("synod.flow", FlowMode.ON, FlowMode.class);
        if (protocol == ServerProtocol.ZAB) {
            ZabConfiguration.check(values, ensemble, reads);
        }
        LockSettings locks = LockSettings.read(values, protocol, gateway.address(), clientTls);
        MemberSettings members = new MemberKeys(values).settings();
        MirrorHostSettings mirrors = MirrorKeys.read(values, dataDirectory, memory);
        boolean importsData = new AdminKeys(values).importsData();
        PeerSaslSettings quorumSasl = PeerSaslKeys.read(values, ensemble == null);
        new MissingProtections(values).check(admin != null, metrics != null);
        values.refuseProblems(source);
        return new ServerConfiguration(
                dataDirectory,
                journalDirectory,
                timing,
                memory,
                limits,
                gateway,
                ensemble,
                clientTls,
                quorumTls,
                quorumSasl,
                logins,
                admin,
                adminTls,
                access,
                audit,
                importsData,
                backups,
                metrics,
                reads,
                rules,
                sessions,
                znodeExpiry,
                transport,
                outstanding,
                snapshotEvery,
                fsyncWarning,
                upgrade,
                flow,
                new ReconfigRules(values.flag("reconfigEnabled", false), values.flag("standaloneEnabled", true)),
                members,
                locks,
                mirrors,
                initLimit,
                syncLimit,
                protocol,
                values.givenKeys(),
                values.warnings(),
                values.effective(),
                values.changed());
    }

    private UpgradeSettings upgrade() {
        int hours = values.number("synod.upgrade.autoFinishHours", UpgradeSettings.DEFAULT_HOURS, 0, MAX_UPGRADE_HOURS);
        return new UpgradeSettings(
                FeatureLevel.SUPPORTED, hours == 0 ? UpgradeSettings.NEVER : TimeUnit.HOURS.toNanos(hours));
    }

    private ClientRules rules(SaslKeys sasl, boolean isAudited) {
        Entry superDigest = values.find("DigestAuthenticationProvider.superDigest");
        String algorithm = values.text("DigestAuthenticationProvider.digestAlg", "SHA1");
        try {
            MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            values.problem("DigestAuthenticationProvider.digestAlg=" + algorithm
                    + ": unknown hash; this Java supports "
                    + String.join(", ", new TreeSet<>(Security.getAlgorithms("MessageDigest"))));
        }
        String skipAcl = values.text("skipACL", "no");
        if (!"yes".equals(skipAcl) && !"no".equals(skipAcl)) {
            values.warn("skipACL must be yes or no, not \"" + skipAcl + "\"; using no");
        }
        if ("yes".equals(skipAcl)) {
            values.warn("skipACL=yes: every client may read and change everything");
        }
        return new ClientRules(
                superDigest == null ? null : Bytes.wrap(superDigest.value().getBytes(StandardCharsets.UTF_8)),
                algorithm,
                values.flag("DigestAuthenticationProvider.enabled", true),
                values.flag("extendedTypesEnabled", false),
                values.flag("enforceQuota", false),
                "yes".equals(skipAcl),
                sasl.required(),
                SaslMode.NONE,
                sasl.ensembleNames(),
                values.flag("enableEagerACLCheck", false),
                isAudited);
    }

    private ZnodeExpirySettings znodeExpiry() {
        int check = values.number("znode.container.checkIntervalMs", 60_000, 1, Integer.MAX_VALUE);
        int perMinute = values.number("znode.container.maxPerMinute", 10_000, 1, Integer.MAX_VALUE);
        int unused = values.number("znode.container.maxNeverUsedIntervalMs", 0, 0, Integer.MAX_VALUE);
        return new ZnodeExpirySettings(TimeUnit.MILLISECONDS.toNanos(check), perMinute, unused);
    }

    private Path path(String text) {
        try {
            return Path.of(text).toAbsolutePath().normalize();
        } catch (InvalidPathException e) {
            values.problem("\"" + text + "\" is not a valid path: " + e.getReason());
            return Path.of(".").toAbsolutePath().normalize();
        }
    }

    private Timing timing() {
        int tick = values.exactNumber("tickTime", DEFAULT_TICK_MILLIS, 1, Integer.MAX_VALUE / 20);
        int min = values.number("minSessionTimeout", -1, -1, Integer.MAX_VALUE);
        int max = values.number("maxSessionTimeout", -1, -1, Integer.MAX_VALUE);
        int heartbeat =
                values.number("synod.heartbeatMillis", Timing.DEFAULT_HEARTBEAT_MILLIS, 1, Integer.MAX_VALUE / 4);
        int election = values.number(
                "synod.electionTimeoutMillis",
                Math.max(Timing.DEFAULT_ELECTION_TIMEOUT_MILLIS, 6 * heartbeat),
                1,
                Integer.MAX_VALUE / 4);
        int patience =
                values.number("synod.stop.patienceMillis", Timing.DEFAULT_STOP_PATIENCE_MILLIS, 0, Integer.MAX_VALUE);
        min = min == -1 ? 2 * tick : Math.max(1, min);
        max = max == -1 ? 20 * tick : max;
        values.showEffective("minSessionTimeout", Integer.toString(min));
        values.showEffective("maxSessionTimeout", Integer.toString(max));
        try {
            return new Timing(tick, min, max, heartbeat, election, patience);
        } catch (ConfigurationException e) {
            values.problem(String.valueOf(e.getMessage()));
            return new Timing(DEFAULT_TICK_MILLIS, 2, 2, 1, 3, 0);
        }
    }

    private GatewaySettings gateway(@Nullable Ensemble ensemble, @Nullable HostPort lineAddress, MemoryBudget memory) {
        HostPort address = clientAddress(lineAddress, ensemble == null);
        int backlog = values.number("clientPortListenBacklog", -1, -1, Integer.MAX_VALUE);
        boolean hasLocal = ensemble != null && values.flag("localSessionsEnabled", false);
        return new GatewaySettings(
                address,
                backlog == 0 ? -1 : backlog,
                values.number("maxClientCnxns", 60, 0, Integer.MAX_VALUE),
                values.number("maxCnxns", 0, 0, Integer.MAX_VALUE),
                values.number("jute.maxbuffer", GatewaySettings.DEFAULT_FRAME_BYTES, 128, MAX_FRAME_BYTES),
                GatewaySettings.outstandingBytes(memory),
                HIGH_WATER_BYTES,
                values.number("nio.sessionlessCnxnTimeout", 10_000, 1, Integer.MAX_VALUE),
                values.flag("clientTcpKeepAlive", false),
                whitelist(),
                new ThrottleKeys(values).throttle(hasLocal));
    }

    private int outstanding(@Nullable Ensemble ensemble) {
        if (values.find("globalOutstandingLimit") == null) {
            // ZooKeeper's default of 1000 would limit the throughput of this server. The memory for requests has its
            // own limit.
            return values.number("globalOutstandingLimit", DEFAULT_OUTSTANDING, 1, Integer.MAX_VALUE);
        }
        int voters = ensemble == null ? 1 : ensemble.list().voters().size();
        int given = values.number("globalOutstandingLimit", DEFAULT_OUTSTANDING, 1, Integer.MAX_VALUE);
        // The followers share the limit, because all their requests are in process at the leader.
        return voters > 2 ? Math.max(1, given / (voters - 1)) : given;
    }

    private List<String> whitelist() {
        List<String> words = new ArrayList<>();
        for (String word : values.text("4lw.commands.whitelist", "srvr,sess").split(",", -1)) {
            if (!word.isBlank()) {
                words.add(word.strip());
            }
        }
        return words;
    }

    /**
     * Returns the address for clients without TLS; null for none.
     *
     * @param lineAddress the client address in this server's own line, or null
     */
    private @Nullable HostPort clientAddress(@Nullable HostPort lineAddress, boolean isAlone) {
        Entry port = values.find("clientPort");
        if (port == null) {
            if (lineAddress == null) {
                refuseNoPort(isAlone);
                return null;
            }
            values.showEffective("clientPort", Integer.toString(lineAddress.port()));
            return lineAddress;
        }
        int number = values.exactNumber("clientPort", 0, 0, 0xffff);
        HostPort own = new HostPort(clientHost(), number);
        if (lineAddress == null) {
            return own;
        }
        // As in ZooKeeper, clientPort without an address only needs to have the same port.
        boolean agrees = own.host().isEmpty()
                ? number == lineAddress.port()
                : own.equals(lineAddress) || Sockets.resolve(own).equals(Sockets.resolve(lineAddress));
        if (!agrees) {
            values.problem("clientPort is " + own + ", but this server's server line has " + lineAddress
                    + ": use the same address in both, or remove one");
        }
        return lineAddress;
    }

    private void refuseNoPort(boolean isAlone) {
        if (values.flag("client.portUnification", false)) {
            values.problem("client.portUnification=true needs clientPort, the port for clients with and without TLS");
        } else if (values.find("secureClientPort") == null) {
            if (isAlone) {
                values.problem("clientPort is missing: set the port for clients");
            } else {
                values.warn("clientPort is missing: this server takes part in the ensemble and serves no clients");
            }
        }
    }

    /** Returns the host from {@code clientPortAddress}; empty for all addresses. */
    private String clientHost() {
        Entry address = values.find("clientPortAddress");
        if (address == null || "0.0.0.0".equals(address.value())) {
            return "";
        }
        if (address.value().isEmpty()) {
            values.warn("clientPortAddress is empty: only clients on this machine can connect, as with ZooKeeper");
            return "127.0.0.1";
        }
        return address.value();
    }

    private @Nullable Ensemble ensemble(ServerLines lines, Path dataDirectory, MyIdFile myid) {
        boolean isAloneAllowed = values.flag("standaloneEnabled", true);
        String peerType = values.text("peerType", "participant").toLowerCase(Locale.ROOT);
        if (!"participant".equals(peerType) && !"observer".equals(peerType)) {
            values.problem("peerType must be participant or observer, not \"" + peerType + "\"");
        }
        if (lines.count() == 0 || (lines.count() == 1 && isAloneAllowed)) {
            checkAlone(lines, isAloneAllowed, peerType);
            return null;
        }
        for (ServerLine server : lines.servers()) {
            values.showEffective("server." + server.id().value(), server.value());
        }
        SortedMap<Integer, List<NodeId>> groups = lines.groups();
        SortedMap<NodeId, Integer> weights = lines.weights();
        if (groups.isEmpty() && !weights.isEmpty()) {
            values.problem("weight lines need group lines: add each voter to a group");
        }
        NodeId self = self(dataDirectory, lines, myid);
        // The later checks need a complete ensemble. All problems so far have been reported.
        values.refuseProblems(source);
        if (self == null) {
            throw new IllegalStateException("a missing myid was not reported");
        }
        values.showEffective("myid", Integer.toString(self.value()));
        Entry dynamic = values.find("dynamicConfigFile");
        Ensemble ensemble = new Ensemble(
                self,
                new ServerList(lines.servers(), groups, weights),
                values.flag("quorumListenOnAllIPs", false),
                dynamic == null ? 0 : DynamicConfigFiles.versionOf(dynamic.value()));
        checkEnsemble(ensemble, peerType);
        return ensemble;
    }

    private void checkAlone(ServerLines lines, boolean isAloneAllowed, String peerType) {
        if (!isAloneAllowed) {
            values.problem("standaloneEnabled=false needs server lines: list the servers of the ensemble");
        }
        if (lines.servers().stream().anyMatch(ServerLine::isObserver)) {
            values.problem("an observer needs an ensemble: add the server lines of the other servers");
        } else if ("observer".equals(peerType)) {
            values.warn("peerType=observer has no effect: this server is alone");
        }
    }

    private void checkEnsemble(Ensemble ensemble, String peerType) {
        int voters = ensemble.list().voters().size();
        if (voters == 0) {
            values.problem("all server lines are observers; at least one server must vote");
        } else if (voters % 2 == 0) {
            values.warn(voters + " voters tolerate no more failures than " + (voters - 1)
                    + ": use an odd number of voters");
        }
        boolean isObserver = ensemble.own().isObserver();
        if (values.find("peerType") != null && isObserver != "observer".equals(peerType)) {
            values.warn("peerType=" + peerType + " has no effect: the server lines decide, and server."
                    + ensemble.self().value() + (isObserver ? " is an observer" : " does not end in :observer"));
        }
    }

    private @Nullable NodeId self(Path dataDirectory, ServerLines lines, MyIdFile myid) {
        Path file = dataDirectory.resolve("myid");
        String text = myid.read(dataDirectory);
        if (text == null) {
            values.problem(file + " is missing: write this server's number into it, one of " + ids(lines));
            return null;
        }
        String shown = text.strip().lines().findFirst().orElse("").strip();
        for (ServerLine server : lines.servers()) {
            if (shown.matches("0*" + server.id().value())) {
                return server.id();
            }
        }
        values.problem(
                shown.matches("[0-9]{1,9}")
                        ? file + " says " + shown + ", but there is no line server." + shown + "; the lines are for "
                                + ids(lines)
                        : file + " must contain only this server's number, one of " + ids(lines) + ", not \""
                                + (shown.length() > 40 ? shown.substring(0, 40) + "..." : shown) + "\"");
        return null;
    }

    private static String ids(ServerLines lines) {
        List<String> ids = new ArrayList<>();
        for (ServerLine server : lines.servers()) {
            ids.add(Integer.toString(server.id().value()));
        }
        return String.join(", ", ids);
    }
}
