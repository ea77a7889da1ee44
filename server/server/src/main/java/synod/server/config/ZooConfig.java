package synod.server.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.MemoryBudget;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.KeyGroup.Basics;
import synod.server.config.PropertiesText.Entry;
import synod.server.gateway.GatewaySettings;
import synod.server.security.AdminPortTls;
import synod.server.security.ClientPortTls;
import synod.server.security.PeerPortTls;
import synod.service.zookeeper.ReadMode;
import synod.service.zookeeper.ReconfigRules;

/** Reader for {@code zoo.cfg} and for the positional arguments. The result is a {@link ServerConfiguration}. */
public final class ZooConfig {
    /** The configuration of a server without arguments. */
    public static final String ALONE = """
            tickTime=2000
            dataDir=synod-data
            clientPort=2181
            """;

    /** Reads the file {@code myid}. */
    public interface MyIdFile {
        /** Returns the text of {@code folder/myid}, or null if the file does not exist. */
        @Nullable
        String read(Path folder);
    }

    private static final List<List<Key<?>>> SERVER_KEYS = List.of(
            StorageKeys.KEYS,
            ClientPortKeys.KEYS,
            SessionKeys.KEYS,
            EnsembleKeys.KEYS,
            ServerLines.KEYS,
            ZnodeKeys.KEYS,
            MemoryKeys.KEYS,
            ThrottleKeys.KEYS,
            TlsKeys.KEYS,
            SaslKeys.KEYS,
            PeerSaslKeys.KEYS,
            FipsMode.KEYS,
            AdminKeys.KEYS,
            MetricsKeys.KEYS,
            ReleaseDefaults.KEYS);

    private final List<KeyGroup<?>> groups;
    private final KnownKeys known;

    /**
     * Creates a reader for the keys of the server and of its features.
     *
     * @throws IllegalArgumentException if two keys have the same name
     */
    public ZooConfig(List<KeyGroup<?>> groups) {
        this.groups = List.copyOf(groups);
        List<Key<?>> keys = new ArrayList<>();
        SERVER_KEYS.forEach(keys::addAll);
        groups.forEach(group -> keys.addAll(group.keys()));
        this.known = new KnownKeys(keys);
    }

    /** Returns the keys that this reader knows. */
    public KnownKeys knownKeys() {
        return known;
    }

    /**
     * Reads a configuration.
     *
     * @param text the content of the file
     * @param source the name of the file, for messages
     * @param properties the system properties of the process
     * @throws ConfigurationException with one line for each problem
     */
    public ServerConfiguration parse(String text, String source, SortedMap<String, String> properties, MyIdFile myid) {
        ConfigurationValues values = new ConfigurationValues(known, source);
        values.addAll(PropertiesText.parse(text));
        new EnsembleKeys(values).addDynamicFile();
        values.addSystemProperties(properties);
        return build(values, myid);
    }

    /**
     * Reads a configuration for a server alone from {@code port dataDir [tickTime] [maxClientCnxns]}.
     *
     * @throws ConfigurationException if an argument is wrong
     */
    public ServerConfiguration positional(List<String> arguments, SortedMap<String, String> properties) {
        if (arguments.size() < 2 || arguments.size() > 4) {
            throw new ConfigurationException("the arguments are: port dataDir [tickTime] [maxClientCnxns]");
        }
        List<Key<?>> keys =
                List.of(ClientPortKeys.PORT, StorageKeys.DATA_DIR, SessionKeys.TICK, ClientPortKeys.MAX_PER_ADDRESS);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            entries.add(new Entry(keys.get(i).name(), arguments.get(i), "argument " + (i + 1)));
        }
        ConfigurationValues values = new ConfigurationValues(known, "command line");
        values.addAll(entries);
        values.addSystemProperties(properties);
        return build(values, folder -> null);
    }

    private ServerConfiguration build(ConfigurationValues values, MyIdFile myid) {
        StorageKeys.Folders folders = new StorageKeys(values).folders();
        EnsembleKeys peers = new EnsembleKeys(values);
        ServerProtocol protocol = peers.protocol(folders.data());
        ServerLines lines = new ServerLines(values);
        Ensemble ensemble = peers.ensemble(lines, folders.data(), myid);
        boolean isAlone = ensemble == null;
        ServerLine own = ensemble == null ? lines.alone() : ensemble.own();
        HostPort lineAddress = own == null ? null : own.clientAddress();
        TlsKeys tls = new TlsKeys(values);
        HostPort secure = tls.secureAddress(own == null ? null : own.secureAddress());
        ClientPortTls clientTls = tls.clients(secure, lineAddress != null || values.isGiven(ClientPortKeys.PORT));
        PeerPortTls quorumTls = tls.servers(isAlone);
        MemoryBudget memory = MemoryKeys.read(values, values.get(ClientPortKeys.MAX_FRAME));
        GatewaySettings gateway = new ClientPortKeys(values).gateway(isAlone, lineAddress, secure != null, memory);
        Timing timing = new SessionKeys(values).timing();
        SaslKeys sasl = new SaslKeys(values);
        AdminSettings admin = new AdminKeys(values).settings();
        AdminPortTls adminTls = admin == null ? null : tls.admin();
        AdminAccess access = new AdminKeys(values).access(folders.data());
        new MetricsKeys(values).warnOfOpenAdminPort(admin, adminTls, access);
        ReconfigRules reconfig = peers.reconfig();
        ReadMode reads = values.get(ZnodeKeys.READS);
        String host = clientHost(gateway, clientTls);
        Basics basics = new Basics(folders.data(), memory, protocol, isAlone, host, reconfig.isEnabled());
        return new ServerConfiguration(
                folders.data(),
                folders.journal(),
                timing,
                memory,
                MemoryKeys.limits(values, memory, gateway.maxFrameBytes()),
                gateway,
                ensemble,
                clientTls,
                quorumTls,
                PeerSaslKeys.read(values, isAlone),
                sasl.logins(),
                admin,
                adminTls,
                access,
                new MetricsKeys(values).settings(),
                reads,
                new ZnodeKeys(values).protocolOptions(gateway),
                new ZnodeKeys(values).rules(sasl),
                new SessionKeys(values).sessions(isAlone, timing.tickMillis(), memory),
                new ZnodeKeys(values).expiry(),
                values.get(ClientPortKeys.TRANSPORT),
                new ThrottleKeys(values).outstanding(ensemble),
                values.get(StorageKeys.SNAP_COUNT),
                values.get(StorageKeys.FSYNC_WARNING),
                values.get(StorageKeys.DURABILITY),
                peers.upgrade(),
                reconfig,
                values.get(EnsembleKeys.INIT_LIMIT),
                values.get(EnsembleKeys.SYNC_LIMIT),
                protocol,
                finish(values, basics, secure != null));
    }

    private static String clientHost(GatewaySettings gateway, @Nullable ClientPortTls tls) {
        HostPort address = tls == null || tls.address() == null ? gateway.address() : tls.address();
        return address == null ? "" : address.host();
    }

    /** Reads the keys of the features, and makes the checks that concern all keys. All other keys must have been read. */
    private ConfigurationValues.Result finish(ConfigurationValues values, Basics basics, boolean hasSecurePort) {
        Map<KeyGroup<?>, Object> settings = new HashMap<>();
        for (KeyGroup<?> group : groups) {
            Object read = group.reader().read(values, basics);
            if (read != null) {
                settings.put(group, read);
            }
        }
        new MissingProtections(values).check(hasSecurePort);
        values.refuseProblems();
        return values.result(settings);
    }

    /** Returns the system properties of this process. */
    public static SortedMap<String, String> systemProperties() {
        SortedMap<String, String> properties = new TreeMap<>();
        for (String name : System.getProperties().stringPropertyNames()) {
            String value = System.getProperty(name);
            if (value != null) {
                properties.put(name, value);
            }
        }
        return properties;
    }
}
