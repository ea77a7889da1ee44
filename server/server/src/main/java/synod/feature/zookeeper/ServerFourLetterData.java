package synod.feature.zookeeper;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.feature.Overview;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.HostPort;
import synod.replica.Node;
import synod.replica.ReplicaStats;
import synod.replica.Status;
import synod.replica.identity.IdentityStatus;
import synod.replica.members.list.ServerLine;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataFolder;
import synod.server.data.DataPaths;
import synod.server.disk.JournalThread;
import synod.server.gateway.FourLetterData;
import synod.server.gateway.OpenPorts;
import synod.server.gateway.stats.ExpiryDump;
import synod.server.json.Json;
import synod.server.loop.Divergence;
import synod.server.loop.NodeView;
import synod.server.process.Background;
import synod.server.security.ClientPortTls;
import synod.server.state.Release;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.access.ClientNames;
import synod.service.zookeeper.access.Schemes;
import synod.service.zookeeper.commands.DigestHistory;
import synod.service.zookeeper.tree.EphemeralsByOwner;
import synod.service.zookeeper.tree.QuotaFigures;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Identity;
import synod.tree.Paths;

/** Data of this server for the four-letter commands. */
public final class ServerFourLetterData implements FourLetterData {
    private static final int MAX_LOGIN_BYTES = 256;

    private static final List<String> ENVIRONMENT = List.of(
            "java.version",
            "java.vendor",
            "java.home",
            "java.class.path",
            "java.library.path",
            "java.io.tmpdir",
            "java.compiler",
            "os.name",
            "os.arch",
            "os.version",
            "user.name",
            "user.home",
            "user.dir");

    /**
     * The mode of a server that serves no clients. Scripts search for "leader", "follower", "observer" and
     * "standalone", also inside words. Therefore it cannot be ZooKeeper's "leaderelection".
     */
    static final String NOT_SERVING = "looking";

    /** The objects of a line, besides its text. */
    private static final int LINE_BYTES = 48;

    private final ServerConfiguration configuration;
    private final DataFolder folder;
    private final NodeView node;
    private final Background background;
    private final Overview overview;
    private final boolean isVoterWithCopies;
    private final Release release = Release.current();
    private final long startedNanos = System.nanoTime();
    private volatile OtherPorts otherPorts = OtherPorts.NONE;

    public ServerFourLetterData(
            ServerConfiguration configuration,
            DataFolder folder,
            NodeView node,
            Background background,
            Overview overview) {
        this.configuration = configuration;
        this.folder = folder;
        this.node = node;
        this.background = background;
        this.overview = overview;
        Ensemble ensemble = configuration.ensemble();
        this.isVoterWithCopies = ensemble != null
                && !ensemble.own().isObserver()
                && DataPaths.of(configuration).quarantine().copies() > 0;
    }

    @Override
    public String version() {
        return release.forClients();
    }

    @Override
    public String builtOn() {
        return release.builtOn();
    }

    @Override
    public long startedNanos() {
        return startedNanos;
    }

    @Override
    public boolean isRepairing() {
        if (!isVoterWithCopies) {
            return false;
        }
        Status status = node.status();
        return status == null || (!status.voting() && status.role() != Status.Role.OBSERVER);
    }

    @Override
    public boolean isDataFull() {
        synod.replica.Node replica = node.replica();
        if (replica == null) {
            return false;
        }
        ClientMemory.Use data = replica.figures().memory().data();
        return data.bytes() >= data.limitBytes();
    }

    @Override
    public Node node() {
        Status status = node.status();
        if (status == null) {
            String peerState = configuration.ensemble() == null ? "" : NOT_SERVING;
            return new Node(
                    NOT_SERVING, peerState, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, -1, -1, -1, -1, false, true, false);
        }
        boolean isLeader = role(configuration, status) == Status.Role.LEADER;
        synod.replica.Node replica = isLeader ? node.replica() : null;
        ReplicaStats figures = replica == null ? null : replica.figures();
        Health health = node.health();
        return new Node(
                mode(status),
                peerState(status),
                status.zxid(),
                status.znodes(),
                status.ephemerals(),
                status.dataBytes(),
                status.sessions(),
                status.localSessions(),
                status.watches(),
                status.voters(),
                figures == null ? 0 : figures.leadingSinceNanos(),
                isLeader ? node.linkedPeers().size() : -1,
                isLeader ? node.syncedPeers(true) : -1,
                isLeader ? node.syncedPeers(false) : -1,
                figures == null ? -1 : figures.proposalSizes().last(),
                figures == null ? -1 : figures.proposalSizes().least(),
                figures == null ? -1 : figures.proposalSizes().most(),
                status.role() == Status.Role.FOLLOWER && !status.voting(),
                health.canWrite(),
                health.areWritesStopped());
    }

    /** Returns the role that ZooKeeper would report. The only voter of an ensemble is its leader, and not standalone. */
    static Status.Role role(ServerConfiguration configuration, Status status) {
        boolean isOnlyVoter = status.role() == Status.Role.STANDALONE && configuration.ensemble() != null;
        return isOnlyVoter ? Status.Role.LEADER : status.role();
    }

    private String mode(Status status) {
        if (status.readOnly()) {
            return "read-only";
        }
        return status.serving() ? role(configuration, status).name().toLowerCase(Locale.ROOT) : NOT_SERVING;
    }

    private String peerState(Status status) {
        String phase = status.serving() ? " - broadcast" : " - synchronization";
        return switch (role(configuration, status)) {
            case STANDALONE -> "";
            case LEADER -> "leading" + phase;
            case FOLLOWER -> "following" + phase;
            case OBSERVER -> "observing" + phase;
            case LOOKING -> "looking";
        };
    }

    @Override
    public BooleanSupplier dump(Consumer<String> lines) {
        synod.replica.Node replica = node.replica();
        if (replica == null) {
            return () -> true;
        }
        sessionLines(replica).forEach(lines);
        EphemeralsByOwner ephemerals = new EphemeralsByOwner(replica.tree());
        lines.accept("ephemeral nodes dump:");
        lines.accept("Sessions with Ephemerals (" + ephemerals.owners() + "):");
        long[] room = {configuration.gateway().maxAnswerBytes()};
        LongConsumer onOwner = owner -> lines.accept(hex(owner) + ":");
        Consumer<Bytes> onPath = path -> {
            room[0] -= LINE_BYTES + path.length();
            lines.accept(room[0] < 0 ? configuration.gateway().cutAnswerLine() : "\t" + Paths.text(path));
        };
        return () -> {
            synod.replica.Node present = node.replica();
            if (present == null) {
                lines.accept("The list ends here, because this server loads its data again");
                return true;
            }
            return ephemerals.step(present.tree(), onOwner, onPath) || room[0] < 0;
        };
    }

    private List<String> sessionLines(synod.replica.Node replica) {
        List<String> lines = new ArrayList<>();
        lines.add("SessionTracker dump:");
        long wall = node.clientEvents().wallMillis();
        boolean hasLocal =
                configuration.ensemble() != null && configuration.sessions().local();
        if (hasLocal) {
            ExpiryDump local = new ExpiryDump();
            replica.figures().eachLocalDeadline((id, left) -> local.add(wall + left / 1_000_000, hex(id)));
            lines.addAll(local.lines("Local Session Sets"));
        }
        ExpiryDump ends = new ExpiryDump();
        boolean isKeeper = replica.figures().eachDeadline((id, left) -> ends.add(wall + left / 1_000_000, hex(id)));
        lines.addAll(
                isKeeper ? ends.lines(hasLocal ? "Global Session Sets" : "Session Sets") : globalSessions(replica));
        return lines;
    }

    private static String hex(long session) {
        return "0x" + Long.toHexString(session);
    }

    private static List<String> globalSessions(synod.replica.Node replica) {
        List<String> lines = new ArrayList<>();
        long[] sessions = replica.sessions().ids();
        lines.add("Global Sessions(" + sessions.length + "):");
        for (long id : sessions) {
            lines.add("0x" + Long.toHexString(id) + "\t" + replica.sessions().timeoutMillis(id) + "ms");
        }
        return lines;
    }

    @Override
    public @Nullable Watches watches() {
        synod.replica.Node replica = node.replica();
        return replica == null ? null : replica.figures().watches();
    }

    @Override
    public List<String> digests() {
        synod.replica.Node replica = node.replica();
        List<String> lines = new ArrayList<>();
        if (replica != null) {
            for (DigestHistory.Point point : replica.figures().digests()) {
                lines.add(Long.toHexString(point.zxid()) + ": " + point.digest());
            }
        }
        return lines;
    }

    @Override
    public Map<String, Number> metrics() {
        Map<String, Number> figures = new LinkedHashMap<>(node.stats().metrics());
        node.putPeerFigures(figures);
        JournalThread journal = node.journal();
        if (journal != null) {
            long fsyncs = journal.stats().fsyncs();
            double total = journal.stats().totalFsyncNanos() / 1e6;
            figures.put("cnt_fsynctime", fsyncs);
            figures.put("sum_fsynctime", Math.round(total));
            double mean = fsyncs == 0 ? 0 : total / fsyncs;
            figures.put("avg_fsynctime", BigDecimal.valueOf(mean).setScale(4, RoundingMode.HALF_UP));
            figures.put("min_fsynctime", journal.stats().minFsyncNanos() / 1_000_000);
            figures.put("max_fsynctime", journal.stats().maxFsyncNanos() / 1_000_000);
        }
        Status status = node.status();
        if (status != null) {
            figures.put("synod_leader_round", status.round());
            figures.put("synod_votes", node.votes() ? 1 : 0);
            figures.put("synod_chosen_slot", status.chosenSlot());
            figures.put("synod_applied_slot", status.appliedSlot());
            figures.put("synod_ensemble_id", status.ensembleId());
            figures.put("synod_state_digest", status.digest());
            figures.put("synod_snapshot_running", status.snapshotRunning() ? 1 : 0);
        }
        synod.replica.Node replica = node.replica();
        if (replica != null) {
            figures.put("synod_feature_level", replica.featureLevel());
            figures.put("synod_diverged_peers", replica.divergedPeers().size());
            ClientMemory memory = replica.figures().memory();
            putMemory(figures, "data", memory.data());
            node.putLogMemory(figures);
            putMemory(figures, "sessions", memory.sessions());
            putMemory(figures, "watches", memory.watches());
            putMemory(figures, "replies", memory.replies());
            putQuotas(figures, replica.tree().quotaFigures());
        }
        return figures;
    }

    private static void putMemory(Map<String, Number> figures, String use, ClientMemory.Use memory) {
        figures.put("synod_memory_" + use + "_bytes", memory.bytes());
        figures.put("synod_memory_" + use + "_limit_bytes", memory.limitBytes());
    }

    private static void putQuotas(Map<String, Number> figures, Map<String, QuotaFigures> quotas) {
        quotas.forEach((namespace, quota) -> {
            figures.put(namespace + "_quota_exceeded_error_per_namespace", quota.refused());
            if (quota.isSet()) {
                figures.put(namespace + "_quota_count_limit_per_namespace", quota.countLimit());
                figures.put(namespace + "_quota_bytes_limit_per_namespace", quota.bytesLimit());
                figures.put(namespace + "_quota_count_usage_per_namespace", quota.count());
                figures.put(namespace + "_quota_bytes_usage_per_namespace", quota.bytes());
            }
        });
    }

    @Override
    public @Nullable String loginOf(long connection) {
        synod.replica.Node replica = node.replica();
        Identity principal = replica == null ? null : replica.figures().principal(connection);
        if (principal == null || principal.scheme().equals(Schemes.IP)) {
            return null;
        }
        // Any client can choose a very long name, and samples keep it after the client has left.
        Bytes id =
                principal.id().slice(0, Math.min(MAX_LOGIN_BYTES, principal.id().length()));
        return ClientNames.withoutHash(Paths.text(principal.scheme()) + ":" + Paths.text(id));
    }

    @Override
    public String configuration() {
        long[] sizes = directorySizes();
        Ensemble ensemble = configuration.ensemble();
        List<String> lines = new ArrayList<>();
        HostPort plain = configuration.gateway().address();
        ClientPortTls tls = configuration.clientTls();
        HostPort secure = tls == null ? null : tls.address();
        lines.add("clientPort=" + (plain == null ? OpenPorts.NONE : plain.port()));
        lines.add("secureClientPort=" + (secure == null ? OpenPorts.NONE : secure.port()));
        lines.add("dataDir=" + configuration.dataDirectory());
        lines.add("dataDirSize=" + sizes[0]);
        lines.add("dataLogDir=" + configuration.journalDirectory());
        lines.add("dataLogSize=" + sizes[1]);
        lines.add("tickTime=" + configuration.timing().tickMillis());
        lines.add("maxClientCnxns=" + configuration.gateway().maxConnectionsPerAddress());
        lines.add("minSessionTimeout=" + configuration.timing().minSessionMillis());
        lines.add("maxSessionTimeout=" + configuration.timing().maxSessionMillis());
        lines.add("clientPortListenBacklog=" + configuration.gateway().backlog());
        lines.add("serverId=" + (ensemble == null ? 0 : ensemble.self().value()));
        if (ensemble != null) {
            ServerLine self = ensemble.own();
            lines.add("initLimit=" + configuration.initLimit());
            lines.add("syncLimit=" + configuration.syncLimit());
            lines.add("electionAlg=3");
            lines.add("electionPort=" + self.electionPort());
            lines.add("quorumPort=" + self.peerAddress().port());
            lines.add("peerType=" + (self.isObserver() ? 1 : 0));
            lines.add("membership: ");
            // As in ZooKeeper, there is no line break after the membership.
            return String.join("\n", lines) + "\n" + node.membershipText();
        }
        return String.join("\n", lines) + "\n";
    }

    @Override
    public long[] directorySizes() {
        return new long[] {size(folder.snapshots()), size(folder.journal())};
    }

    private static long size(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            return -1;
        }
    }

    @Override
    public List<String> environment() {
        List<String> lines = new ArrayList<>();
        lines.add("zookeeper.version=" + version() + ", built on " + builtOn());
        lines.add("host.name=" + hostName());
        for (String name : ENVIRONMENT) {
            lines.add(name + "=" + property(name));
        }
        Runtime runtime = Runtime.getRuntime();
        lines.add("os.memory.free=" + (runtime.freeMemory() >> 20) + "MB");
        lines.add("os.memory.max=" + (runtime.maxMemory() >> 20) + "MB");
        lines.add("os.memory.total=" + (runtime.totalMemory() >> 20) + "MB");
        return lines;
    }

    private static String property(String name) {
        @Nullable String value = System.getProperty(name);
        return value == null ? "<NA>" : value;
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            return "<NA>";
        }
    }

    @Override
    public List<String> session(long session) {
        synod.replica.Node replica = node.replica();
        List<String> lines = new ArrayList<>();
        if (replica != null) {
            lines.add(hex(session) + ": " + replica.figures().sessionNow(session));
        }
        lines.addAll(node.sessionHistory().of(session));
        return lines;
    }

    @Override
    public @Nullable String againstSessionWord() {
        if (!configuration.rules().requiredSchemes().isEmpty()) {
            return "enforce.auth.enabled or sessionRequireClientSASLAuth";
        }
        // An operator who has written the whitelist has chosen its commands.
        boolean isWanted = configuration.givenKeys().contains("4lw.commands.whitelist");
        return configuration.access().isOpen() || isWanted ? null : "synod.admin.open=health";
    }

    /** Reports that the other ports are open. {@code adminPort} is -1 if that one is not. Not for the event loop. */
    public void onOtherPortsOpen(int adminPort) {
        otherPorts = OtherPorts.of(configuration, adminPort);
    }

    @Override
    public List<String> otherPorts(InetAddress reached) {
        List<String> lines = new ArrayList<>(otherPorts.at(reached));
        if (configuration.ensemble() != null) {
            lines.add("serverId=" + node.self().value());
        }
        synod.replica.Node replica = node.replica();
        if (replica != null && replica.cluster().isKnown()) {
            lines.add("cluster=" + Long.toHexString(replica.cluster().id()));
            lines.add("timeline=" + replica.cluster().timeline());
        }
        if (replica != null) {
            ClientMemory.Use data = replica.figures().memory().data();
            lines.add("roomBytes=" + Math.max(0, data.limitBytes() - data.bytes()));
            lines.add("maxRequestBytes=" + configuration.gateway().maxFrameBytes());
        }
        if (overview.valueOf(Overview.Fact.OUTAGE) instanceof String outage) {
            lines.add("outage=" + outage);
        }
        IdentityStatus.State state = node.identityStatus().state();
        if (state != IdentityStatus.State.VOTING && state != IdentityStatus.State.OBSERVING) {
            lines.add("state=" + state.word());
        }
        Divergence divergence = node.divergence();
        if (state == IdentityStatus.State.FOREIGN) {
            lines.add("stoppedBy=other-ensemble");
        } else if (divergence != null && divergence.lacksQuorum()) {
            lines.add("stoppedBy=diverged");
        } else if (node.isNoMember()) {
            lines.add("stoppedBy=no-member");
        }
        return lines;
    }

    @Override
    public String keeperCommand(String word) {
        return new KeeperCommands(node, configuration.rules()).answer(word);
    }

    @Override
    public String migration() {
        return Json.compact(overview.valueOf(Overview.Fact.MIGRATION)) + "\n";
    }

    @Override
    public void resetStats() {
        synod.replica.Node replica = node.replica();
        if (replica != null) {
            replica.figures().proposalSizes().reset();
        }
    }

    @Override
    public Executor background() {
        return background;
    }
}
