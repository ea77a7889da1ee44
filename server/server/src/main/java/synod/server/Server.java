package synod.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.DataChecks;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.feature.audit.AuditKeys;
import synod.feature.flow.FlowKeys;
import synod.feature.flow.FlowMode;
import synod.feature.members.DynamicConfigFiles;
import synod.feature.members.MemberKeys;
import synod.feature.migration.MigrationFeature;
import synod.feature.zookeeper.ServerFourLetterData;
import synod.kernel.Bytes;
import synod.kernel.HostPort;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.identity.Supervisor;
import synod.server.config.ConfigurationException;
import synod.server.config.Ensemble;
import synod.server.config.MemoryKeys;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.data.DataWatch;
import synod.server.data.ServiceMark;
import synod.server.data.Upkeep;
import synod.server.gateway.ClientGateway;
import synod.server.gateway.FourLetterData;
import synod.server.gateway.OpenPorts;
import synod.server.gateway.SaslPort;
import synod.server.loop.NodeLifecycle;
import synod.server.loop.NodeSettings;
import synod.server.loop.NodeView;
import synod.server.loop.settings.NodeConfiguration;
import synod.server.net.ConnectionBudget;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.process.FatalExit;
import synod.server.process.HostEnvironment;
import synod.server.process.NoRestarts;
import synod.server.process.SpareMemory;
import synod.server.security.ClientPortTls;
import synod.server.security.SaslLogins;
import synod.server.security.SaslSettings;
import synod.server.state.Release;
import synod.server.state.StatePublisher;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.SaslMode;
import synod.service.zookeeper.clients.ClientFigures;

/**
 * Running server: it creates and connects the data folder, the event loop, the node, the client port, the features and
 * the HTTP server.
 */
public final class Server implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long MEASURE_MILLIS = 100;
    private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;

    private final ServerConfiguration configuration;
    private final DataFolder folder;
    private final DataWatch watch;
    private final Sockets sockets;
    private final Background background;
    private final NodeLifecycle lifecycle;
    private final NodeView node;
    private final ClientGateway gateway;
    private final @Nullable HttpPorts http;

    private final TlsContexts tls;

    private final Upkeep upkeep;
    private final List<OpenFeature> features = new ArrayList<>();
    private final @Nullable SaslPort logins;
    private final OpenPorts ports;
    private final OwnAddress ownAddress;
    private volatile @Nullable DynamicConfigFiles memberFiles;

    private Server(
            ServerConfiguration configuration,
            Features list,
            TlsContexts tls,
            @Nullable SaslLogins logins,
            DataFolder folder,
            FatalExit fatalExit,
            Supervisor supervisor,
            HostEnvironment environment)
            throws IOException {
        this.configuration = configuration;
        this.tls = tls;
        this.logins = logins == null ? null : new SaslPort(logins, new Background("synod-sasl"));
        this.folder = folder;
        this.ownAddress = new OwnAddress(configuration.ensemble());
        DataPaths paths = DataPaths.of(configuration);
        paths.restrict();
        this.watch = new DataWatch(paths, folder.server(), fatalExit);
        ConnectionBudget connections = connections(configuration, list, tls);
        this.sockets = Sockets.open(configuration.transport());
        this.background = new Background();
        NodeSettings settings = NodeConfiguration.of(
                configuration, folder, choices(configuration, mode(logins)), tls.peers(), environment);
        this.lifecycle = new NodeLifecycle(sockets, settings, watch, supervisor);
        this.node = lifecycle.view();
        Overview overview = new Overview();
        ServerFourLetterData data = new ServerFourLetterData(configuration, folder, node, background, overview);
        this.gateway = new ClientGateway(
                sockets, configuration.gateway(), tls.clients(), this.logins, node.clientEvents(), data);
        gateway.use(connections.quota(Port.CLIENT));

        this.upkeep = new Upkeep(folder, node, sockets, background);
        FeatureContext context = context(environment, data, overview, connections, logins);
        list.all().forEach(feature -> features.add(feature.open(context)));
        this.http = configuration.admin() == null && configuration.metrics() == null
                ? null
                : new HttpPorts(context, features, list.refusals(), tls);
        boolean isStarted = false;
        try {
            // Open the HTTP ports first: probes need an answer while the server loads its data.
            if (http != null) {
                http.start();
            }
            for (OpenFeature feature : features) {
                feature.start();
            }
            data.onOtherPortsOpen(http == null ? -1 : http.adminPort());
            lifecycle.start(gateway, upkeep.journalGrowth());
            watch.outdateFormerJournal();
            this.ports = gateway.start();
            tls.watch(sockets, background);
            upkeep.start();
            isStarted = true;
            features.forEach(OpenFeature::onStarted);
            watch.start(() -> sockets.loop().execute(node::requestSnapshot));
        } finally {
            if (!isStarted) {
                close();
            }
        }
    }

    private FeatureContext context(
            HostEnvironment environment,
            FourLetterData words,
            Overview overview,
            ConnectionBudget connections,
            @Nullable SaslLogins sasl) {
        return new FeatureContext(
                configuration,
                environment,
                lifecycle,
                sockets,
                background,
                folder,
                upkeep,
                spareMemory(connections),
                gateway,
                words,
                new StatePublisher(sockets, node, gateway.report(words), configuration.rules()),
                overview,
                connections,
                new FeatureContext.Security(tls.clients(), sasl, tls.ofServers()));
    }

    /**
     * Starts a server. If the cause of an exception is an {@link synod.server.process.OutageException}, nothing has changed, and a later
     * start can succeed.
     *
     * @param configuration read by the parser of these features
     * @throws IOException if an address is in use
     * @throws DataFolderException if the data folder must not be used
     * @throws ConfigurationException if the servers cannot form an ensemble
     * @throws synod.client.tls.TlsConfigurationException if a key store or trust store cannot be used
     * @throws synod.server.security.SaslConfigurationException if the SASL configuration cannot be used
     * @throws synod.journal.DiskFailureException if a disk fails
     * @throws synod.journal.UnusableFormatException if a newer release wrote the files
     * @throws synod.replica.log.UnusableStateException if the stored state cannot be used
     * @throws synod.replica.log.OtherVotersException if this server is configured alone, and its folder belongs to an ensemble
     */
    public static Server start(
            ServerConfiguration configuration, Features features, FatalExit fatalExit, HostEnvironment environment)
            throws IOException {
        checkSettings(configuration);
        DataFolderException.refuse(DataChecks.firstProblem(configuration, features.all()));
        return startInspected(configuration, features, fatalExit, new NoRestarts(fatalExit), environment);
    }

    /** Starts a server whose settings and data have passed their checks. */
    static Server startInspected(
            ServerConfiguration configuration,
            Features features,
            FatalExit fatalExit,
            Supervisor supervisor,
            HostEnvironment environment)
            throws IOException {
        // All checks come first: opening the folder can import, convert or take over data.
        StartChecks.run(configuration, features, environment);
        TlsContexts tls = TlsContexts.open(configuration);
        SaslLogins logins = logins(configuration.sasl());
        DataFolder folder = MigrationFeature.openFolder(configuration);
        try {
            ServiceMark.ofProcess().write(DataPaths.of(configuration));
            return new Server(configuration, features, tls, logins, folder, fatalExit, supervisor, environment);
        } catch (IOException | RuntimeException e) {
            folder.close();
            throw e;
        }
    }

    /**
     * Takes the steps of {@link #start} that need no port and no data folder, and fails as they do. It loads the key stores, and
     * logs in with Kerberos.
     *
     * @return true if clients could log in with SASL
     */
    public static boolean rehearse(ServerConfiguration configuration) {
        checkSettings(configuration);
        TlsContexts.open(configuration).close();
        return logins(configuration.sasl()) != null;
    }

    static void checkSettings(ServerConfiguration configuration) {
        Ensemble ensemble = configuration.ensemble();
        if (ensemble != null) {
            checkMembership(ensemble);
        }
        MemoryKeys.checkFrames(configuration.memory(), configuration.gateway().maxFrameBytes());
    }

    private SpareMemory spareMemory(ConnectionBudget connections) {
        SpareMemory spare = new SpareMemory(configuration.memory());
        Runnable measure = () -> {
            Node replica = node.replica();
            if (replica != null) {
                ClientMemory used = replica.figures().memory();
                long ofConnections = connections.sharedBytes();
                spare.onState(used.data().bytes()
                        + used.sessions().bytes()
                        + used.watches().bytes()
                        + ofConnections);
                PoolLoans loans = replica.figures().loans();
                loans.onConnections(ofConnections);
                connections.limitShared(loans.connectionRoom());
            }
        };
        node.follow(MEASURE_MILLIS, () -> memoryVersion(connections), measure);
        return spare;
    }

    /** Returns a hash of the inputs of the measurement. The applied slot stands for the data and the sessions. */
    private long memoryVersion(ConnectionBudget connections) {
        Node replica = node.replica();
        if (replica == null) {
            return 0;
        }
        ClientFigures figures = replica.front().clients().figures();
        long version = System.identityHashCode(replica) * HASH_FACTOR + replica.appliedSlot();
        version = version * HASH_FACTOR + figures.watches().memoryBytes();
        version = version * HASH_FACTOR + figures.loans().connectionRoom();
        return version * HASH_FACTOR + connections.sharedBytes();
    }

    private static ConnectionBudget connections(ServerConfiguration configuration, Features features, TlsContexts tls) {
        Set<Port> ports = EnumSet.of(Port.CLIENT);
        if (configuration.admin() != null) {
            ports.add(Port.ADMIN);
        }
        if (configuration.metrics() != null) {
            ports.add(Port.METRICS);
        }
        features.all().forEach(feature -> ports.addAll(feature.ports(configuration)));
        return new ConnectionBudget(
                ConnectionBudget.maxFilesOfProcess(),
                configuration.memory(),
                ports,
                tls.admin() != null || tls.metrics() != null);
    }

    /** Returns the SASL logins; null if clients cannot log in. */
    private static @Nullable SaslLogins logins(@Nullable SaslSettings settings) {
        SaslLogins logins = settings == null ? null : SaslLogins.open(settings);
        if (logins != null) {
            log.info("SASL login enabled for clients, mechanism {}", logins.mechanism());
        } else if (settings != null) {
            log.warn(
                    "SASL login disabled: {} has no section {}. Add the section, or name another with sasl.serverconfig",
                    settings.file(),
                    settings.section());
        }
        return logins;
    }

    private static SaslMode mode(@Nullable SaslLogins logins) {
        if (logins == null) {
            return SaslMode.NONE;
        }
        return logins.toleratesFailure() ? SaslMode.TOLERANT : SaslMode.OFFERED;
    }

    /** Returns the port for clients without TLS, or the port with TLS if there is no other. */
    public int clientPort() {
        return ports.plain() == OpenPorts.NONE ? ports.secure() : ports.plain();
    }

    OpenPorts ports() {
        return ports;
    }

    /** Returns the admin port; -1 if it is not open. */
    public int adminPort() {
        return http == null ? -1 : http.adminPort();
    }

    /** Returns the HTTP ports; null if the configuration has none. */
    @Nullable
    HttpPorts http() {
        return http;
    }

    /** Returns the addresses for clients, for a log line. */
    String listensAt() {
        List<String> places = new ArrayList<>();
        HostPort plain = configuration.gateway().address();
        ClientPortTls secured = configuration.clientTls();
        HostPort secure = secured == null ? null : secured.address();
        if (plain != null) {
            String kind = secured != null && secured.isUnified() ? " (with TLS or without)" : "";
            places.add(new HostPort(plain.host(), ports.plain()) + kind);
        }
        if (secure != null) {
            places.add(new HostPort(secure.host(), ports.secure()) + " (TLS)");
        }
        features.forEach(feature -> places.addAll(feature.listensAt()));
        return String.join(" and ", places);
    }

    /** See {@link NodeLifecycle#readServerLinesFrom}. */
    void readServerLinesFrom(Supplier<@Nullable String> source) {
        lifecycle.readServerLinesFrom(source);
    }

    /** Keeps the members in the configuration files up to date, as ZooKeeper does: at most once per interval, and in {@link #stopPolitely}. */
    void writeMembersTo(Path file, long intervalMillis) {
        DynamicConfigFiles files = new DynamicConfigFiles(file, node.self());
        memberFiles = files;
        LongSupplier version = () -> {
            Node replica = node.replica();
            return replica == null ? 0 : node.membersVersion() * HASH_FACTOR + replica.appliedSlot();
        };
        node.follow(intervalMillis, version, () -> {
            String members = reliableMembers();
            if (!files.isCurrent(members)) {
                background.execute(() -> {
                    if (files.write(members)) {
                        lifecycle.onServerLinesWritten();
                    }
                });
            }
        });
    }

    /** Returns the content of {@code /zookeeper/config}; empty if it must not be written now. For the event loop only. */
    private String reliableMembers() {
        Node replica = node.replica();
        if (replica != null && replica.supports(Capability.STORED_MEMBERS)) {
            // With edited addresses, the members are about to follow the file. Outdated members may have former
            // addresses. An unlisted observer needs its own line for its next start.
            boolean isUnlisted =
                    replica.members().settings().isLenient() && node.servers().find(node.self()) == null;
            return isUnlisted
                            || replica.members().hasEditedAddresses()
                            || replica.members().version() != replica.members().newestVersion()
                    ? ""
                    : ownAddress.keptIn(node.membershipText(), replica.members().servers());
        }
        boolean isMember = node.membership().contains(node.self());
        return DynamicConfigFiles.isReliable(node.can(Capability.STORED_MEMBERS), node.isServing(), isMember)
                ? node.membershipText()
                : "";
    }

    /** Returns true if clients are served now. */
    public boolean isServing() {
        return node.isServing();
    }

    /** Asks the event loop for the status and waits for it. Returns null while the data is loaded. */
    @Nullable
    Status status() {
        return sockets.loop().submit(node::status).syncUninterruptibly().getNow();
    }

    /** Asks the event loop whether this server knows of an open change of the members. */
    boolean isChangingMembers() {
        return sockets.loop()
                .submit(() -> node.replica() != null && node.replica().members().openChange(System.nanoTime()) != null)
                .syncUninterruptibly()
                .getNow();
    }

    /** Returns true if this server leads an ensemble. */
    boolean isLeading() {
        Status status = status();
        return status != null && status.role() == Status.Role.LEADER;
    }

    private static NodeConfiguration.Choices choices(ServerConfiguration configuration, SaslMode mode) {
        ClientRules rules = configuration.rules().withAudit(configuration.find(AuditKeys.GROUP) != null);
        Bytes release = Bytes.wrap(Release.current().version().getBytes(StandardCharsets.UTF_8));
        return new NodeConfiguration.Choices(
                rules.with(mode, rules.ensembleNames(), rules.eagerAcl()),
                configuration.get(MemberKeys.GROUP).withRelease(release),
                configuration.get(FlowKeys.GROUP) == FlowMode.ON);
    }

    private static void checkMembership(Ensemble ensemble) {
        try {
            ensemble.list().membership();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("these servers cannot form an ensemble: " + e.getMessage());
        }
    }

    /** Stops with the least harm to the ensemble and its clients, see {@link PoliteStop}. */
    void stopPolitely() {
        if (http != null) {
            http.onStopping();
        }
        new PoliteStop(configuration, lifecycle, sockets).run();
        // A script may stop this server right after a change of the members, and read the files before the next start.
        DynamicConfigFiles files = memberFiles;
        if (files != null
                && files.writeLast(sockets.loop()
                        .submit(this::reliableMembers)
                        .syncUninterruptibly()
                        .getNow())) {
            lifecycle.onServerLinesWritten();
        }
        close();
    }

    /** Closes a server that must not lead or vote any longer, so it hands nothing over. */
    void abandon() {
        upkeep.close();
        closeAll();
    }

    /** Hands leadership over, writes the remaining records to disk and closes everything. */
    @Override
    public void close() {
        upkeep.close();
        lifecycle.handOver();
        closeAll();
    }

    private void closeAll() {
        gateway.stopAccepting();
        // Disconnect clients only now: they stay connected until another server leads.
        lifecycle.stop();
        watch.close();
        if (http != null) {
            http.close();
        }

        // Close these threads before the event loop, which their tasks report to.
        for (int i = features.size() - 1; i >= 0; i--) {
            features.get(i).close();
        }
        if (logins != null) {
            logins.background().close();
        }
        background.closeAndWait();
        sockets.close();
        tls.close();

        folder.close();
        log.debug("closed {}", configuration.dataDirectory());
    }
}
