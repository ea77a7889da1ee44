package synod.server.config;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.PropertiesText.Entry;
import synod.server.config.ZooConfig.MyIdFile;
import synod.server.files.MigrationMark;
import synod.service.zookeeper.ReconfigRules;

/** The configuration keys that describe the ensemble and the protocol between its servers. */
final class EnsembleKeys {
    private static final int MAX_UPGRADE_HOURS = 24 * 365;

    private static final Key<ServerProtocol> PROTOCOL = Key.choice(
            "synod.protocol",
            ServerProtocol.DEFAULT,
            "consensus protocol. `zab`: ZooKeeper's, for a live migration. A takeover selects it until"
                    + " `synod migrate finish`. A new ZAB ensemble bootstraps when all voters are connected and empty");
    static final Key<Integer> INIT_LIMIT = Key.number(
                    "initLimit", 10, 1, "ZAB only: timeout for a stalled synchronization or bootstrap, in ticks")
            .fileOnly();
    static final Key<Integer> SYNC_LIMIT = Key.number(
                    "syncLimit",
                    5,
                    1,
                    "maximum replication lag while serving clients, in ticks, but at least 5 ticks and 10 s. With"
                            + " ZAB, also the read timeout between servers")
            .fileOnly();
    private static final Key<Integer> ELECTION_ALGORITHM = Key.number(
                    "electionAlg", 3, 0, 3, "`3` is the only value, as in ZooKeeper")
            .fileOnly();
    private static final Key<String> PEER_TYPE = Key.text(
                    "peerType",
                    "participant",
                    "the `server.N` entries decide which servers are observers. A different value here causes a warning, so"
                            + " one file can serve all members")
            .fileOnly()
            .defaultIs("none");
    private static final Key<Boolean> STANDALONE = Key.flag(
                    "standaloneEnabled",
                    true,
                    "`false`: a configuration with only one `server.N` entry starts an ensemble of one server")
            .fileOnly();
    private static final Key<Boolean> LISTEN_ON_ALL = Key.flag(
                    "quorumListenOnAllIPs",
                    false,
                    "listens for the other servers on all addresses, not only on that of its `server.N` entry")
            .fileOnly();
    private static final Key<String> DYNAMIC_FILE = Key.text(
                    "dynamicConfigFile", "", "a file that contains the member list instead of `zoo.cfg`")
            .fileOnly();
    private static final Key<Boolean> RECONFIG =
            Key.flag("reconfigEnabled", false, "allows ZooKeeper's `reconfig`").fileOnly();
    private static final Key<Integer> AUTO_FINISH = Key.number(
            "synod.upgrade.autoFinishHours",
            UpgradeSettings.DEFAULT_HOURS,
            0,
            MAX_UPGRADE_HOURS,
            "time after which the leader finishes an upgrade without `synod upgrade finish`, and after which an import is final. 0: never");

    static final List<Key<?>> KEYS = List.of(
            PROTOCOL,
            INIT_LIMIT,
            SYNC_LIMIT,
            ELECTION_ALGORITHM,
            PEER_TYPE,
            STANDALONE,
            LISTEN_ON_ALL,
            DYNAMIC_FILE,
            RECONFIG,
            AUTO_FINISH);

    private final ConfigurationValues values;

    EnsembleKeys(ConfigurationValues values) {
        this.values = values;
    }

    /**
     * Adds the entries of {@code dynamicConfigFile}. ZooKeeper stores the server lines there if the membership can
     * change.
     */
    void addDynamicFile() {
        Entry named = values.find(DYNAMIC_FILE);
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

    ServerProtocol protocol(Path dataDirectory) {
        int electionAlgorithm = values.get(ELECTION_ALGORITHM);
        if (electionAlgorithm != 3) {
            values.problem("electionAlg=" + electionAlgorithm + " is refused, as in ZooKeeper; remove the line");
        }
        return values.get(
                PROTOCOL, MigrationMark.isIn(dataDirectory) ? ServerProtocol.AFTER_TAKEOVER : PROTOCOL.fallback());
    }

    ReconfigRules reconfig() {
        return new ReconfigRules(values.get(RECONFIG), values.get(STANDALONE));
    }

    UpgradeSettings upgrade() {
        int hours = values.get(AUTO_FINISH);
        return new UpgradeSettings(
                FeatureLevel.SUPPORTED, hours == 0 ? UpgradeSettings.NEVER : TimeUnit.HOURS.toNanos(hours));
    }

    /** Returns the members; null for a server alone. */
    @Nullable
    Ensemble ensemble(ServerLines lines, Path dataDirectory, MyIdFile myid) {
        boolean isAloneAllowed = values.get(STANDALONE);
        String peerType = values.get(PEER_TYPE).toLowerCase(Locale.ROOT);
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
        values.refuseProblems();
        if (self == null) {
            throw new IllegalStateException("a missing myid was not reported");
        }
        values.showEffective("myid", Integer.toString(self.value()));
        Entry dynamic = values.find(DYNAMIC_FILE);
        Ensemble ensemble = new Ensemble(
                self,
                new ServerList(lines.servers(), groups, weights),
                values.get(LISTEN_ON_ALL),
                dynamic == null ? 0 : versionOf(dynamic.value()));
        checkEnsemble(ensemble, peerType);
        return ensemble;
    }

    /** Returns the version at the end of the name of a dynamic file; 0 if it has none. */
    private static long versionOf(String name) {
        String end = name.substring(name.lastIndexOf('.') + 1);
        return end.matches("[0-9a-f]{1,15}") ? Long.parseLong(end, 16) : 0;
    }

    private void checkAlone(ServerLines lines, boolean isAloneAllowed, String peerType) {
        if (!isAloneAllowed) {
            values.problem("standaloneEnabled=false needs server lines: list the servers of the ensemble");
        }
        if (lines.servers().stream().anyMatch(ServerLine::isObserver)) {
            values.problem("an observer needs an ensemble: add the server lines of the other servers");
        } else if ("observer".equals(peerType)) {
            values.warn("peerType=observer has no effect: this server is standalone");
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
        if (values.isGiven(PEER_TYPE) && isObserver != "observer".equals(peerType)) {
            values.warn("peerType=" + peerType + " has no effect: the server lines decide, and server."
                    + ensemble.self().value() + (isObserver ? " is an observer" : " does not end in :observer"));
        }
    }

    private @Nullable NodeId self(Path dataDirectory, ServerLines lines, MyIdFile myid) {
        Path file = dataDirectory.resolve("myid");
        String text = myid.read(dataDirectory);
        if (text == null) {
            values.problem(file + " is missing: write this server's number into it, one of " + ids(lines)
                    + ". If this server has run before, check dataDir and its mount instead");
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
