package synod.feature.doctor;

import java.util.List;
import java.util.Locale;

/** Mistakes that the checks can find, each with the reason why it matters. Scripts rely on the names. */
public enum FindingKind {
    NO_QUORUM(CheckArea.AVAILABILITY, true, "Clients cannot write or open sessions at this server."),
    WRITES_STOPPED(CheckArea.AVAILABILITY, true, "Writes fail or hang, although reads may still work."),
    NOT_SERVING(CheckArea.AVAILABILITY, true, "Clients must use another server."),
    FENCED(
            CheckArea.AVAILABILITY,
            false,
            "Clients cannot write here, and reads miss the writes of the ensemble that took over."),
    DEGRADED(CheckArea.AVAILABILITY, false, "The ensemble tolerates fewer failures than it should."),
    NOT_CHECKED(CheckArea.AVAILABILITY, false, "This report may be missing problems."),
    INVALID_CONFIGURATION(CheckArea.CONFIGURATION, true, "The server does not start with this configuration."),
    MISSPELLED_KEY(
            CheckArea.CONFIGURATION, true, "The server does not start, because you probably rely on this setting."),
    NO_MYID(CheckArea.CONFIGURATION, true, "A server must know which server.N entry is its own."),
    NO_OWN_LINE(CheckArea.CONFIGURATION, true, "A server must know which server.N entry is its own."),
    KEY_WITHOUT_EFFECT(CheckArea.CONFIGURATION, false, "An ignored setting is misleading."),
    ZAB_LIMIT(
            CheckArea.CONFIGURATION,
            false,
            "Only synod.protocol=zab has such limits. With Paxos, timeouts adapt to measured latency."),
    DOUBTFUL_SETTING(CheckArea.CONFIGURATION, false, "The server starts, but it logs this as a warning."),
    EVEN_VOTERS(CheckArea.CONFIGURATION, false, "The last voter makes the quorum larger and adds no fault tolerance."),
    SHARED_HOST(CheckArea.CONFIGURATION, false, "One failure of this machine stops several voters."),
    PRIORITY_IGNORED(CheckArea.CONFIGURATION, false, "Any voter can stay the leader."),
    LEADER_NOT_PREFERRED(CheckArea.CONFIGURATION, false, "Writes may take longer than with the preferred leader."),
    SHARED_ZONE(CheckArea.CONFIGURATION, false, "The ensemble has no quorum if this zone fails."),
    DIFFERENT_SETTING(
            CheckArea.CONFIGURATION,
            false,
            "The servers behave differently, and clients notice it when they reconnect."),
    OTHER_ENSEMBLE(
            CheckArea.CONFIGURATION,
            true,
            "Split brain: each ensemble has its own data and locks. A server without a quorum of its member list serves no clients."),
    FOLDER_NOT_WRITABLE(CheckArea.FOLDERS, true, "The server cannot store its data."),
    FOLDER_OF_OTHER_USER(
            CheckArea.FOLDERS, false, "A server that runs as another user leaves files that the owner cannot change."),
    NETWORK_FOLDER(
            CheckArea.FOLDERS, false, "Locks and fsync are not reliable there, and a network stall stops the server."),
    VOLATILE_FOLDER(CheckArea.FOLDERS, false, "The data is lost when the machine reboots or the container is removed."),
    ZOOKEEPER_DATA(
            CheckArea.FOLDERS,
            true,
            "The server does not start, so that it cannot hide this data behind an empty tree."),
    DATA_NOT_WHOLE(CheckArea.FOLDERS, true, "The server does not start, because it could lack acknowledged writes."),
    DIVERGED(
            CheckArea.FOLDERS,
            true,
            "A disk was rolled back. Each side may have acknowledged writes that the other lacks."),
    DATA_SET_ASIDE(
            CheckArea.FOLDERS,
            false,
            "A copy may have acknowledged writes that the ensemble lacks. At the limit, the server cannot repair itself."),
    NO_BACKUP(CheckArea.FOLDERS, false, "A job that copies ZooKeeper's files misses all writes since the migration."),
    BACKUP_FAILS(CheckArea.FOLDERS, false, "Writes since the last good backup cannot be restored."),
    BORROWED_FILES(CheckArea.FOLDERS, false, "Removing or purging that package deletes them, including the data."),
    PRIVATE_TMP(CheckArea.FOLDERS, true, "The server does not start in synod.service, which has a /tmp of its own."),
    SHARED_SLOW_DISK(
            CheckArea.FOLDERS,
            false,
            "Each write waits for the journal, and each snapshot delays the journal further."),
    LOW_SPACE(CheckArea.FOLDERS, false, "The server needs room for snapshots and for the journal between them."),
    NO_SPACE(CheckArea.FOLDERS, true, "The ensemble refuses writes if a quorum has so little space."),
    SHORT_HISTORY(CheckArea.FOLDERS, false, "This server cannot undo older changes."),
    SLOW_DISK(CheckArea.DISK, false, "Each write waits for an fsync on a quorum of the disks."),
    DOUBTFUL_FSYNC(
            CheckArea.DISK,
            false,
            "The device may only cache the data. Then a power failure loses acknowledged writes."),
    UNKNOWN_NAME(CheckArea.NAMES, false, "This server cannot connect to it. The server keeps trying."),
    UNKNOWN_OWN_NAME(CheckArea.NAMES, true, "The server does not start until this name resolves."),
    SEVERAL_ADDRESSES(CheckArea.NAMES, false, "The server tries each address, so a wrong one delays the connection."),
    LOOPBACK_NAME(CheckArea.NAMES, true, "The server listens only there, and other machines cannot connect."),
    FOREIGN_ADDRESS(CheckArea.PORTS, true, "The server cannot listen there."),
    PORT_TAKEN(CheckArea.PORTS, true, "The server cannot listen there."),
    HTTP_PORT_TAKEN(
            CheckArea.PORTS, false, "The server starts without this port, so probes, metrics or commands fail."),
    PEER_REFUSES(
            CheckArea.PORTS,
            false,
            "Its machine answers, but no server listens there. This is normal before its first start."),
    PEER_SILENT(CheckArea.PORTS, false, "Its machine is off, or a firewall drops the packets."),
    ONE_WAY_PATH(CheckArea.PORTS, false, "Connections between these servers start late, or not at all with ZAB."),
    LONG_ROUND_TRIP(CheckArea.PORTS, false, "A leader without a lease needs another round trip for each read."),
    NO_ANSWER(CheckArea.PORTS, true, "This server was not checked."),
    CLOCKS_DIFFER(
            CheckArea.CLOCK,
            false,
            "Logs are hard to compare, and new certificates can be refused. Safety does not depend on clocks."),
    CLOCK_NOT_SYNCHRONIZED(
            CheckArea.CLOCK, false, "The clock drifts away from the others. Safety does not depend on clocks."),
    CLOCK_JUMPED(
            CheckArea.CLOCK,
            false,
            "Times in logs and znodes are out of order. Sessions and leases use another clock."),
    HEAP_ABOVE_LIMIT(
            CheckArea.JAVA,
            false,
            "Java needs memory besides the heap. The kernel kills a process that exceeds the limit."),
    HEAP_TOO_SMALL(
            CheckArea.JAVA,
            false,
            "The server keeps all data in memory. It reaches its memory limit at about two thirds of the heap."),
    MAXBUFFER_ABOVE_HEAP(CheckArea.JAVA, true, "The server does not start, because one request could fill its heap."),
    SWAP_IN_USE(CheckArea.JAVA, false, "A swapping server pauses for seconds, which causes failovers."),
    THROTTLED(CheckArea.JAVA, false, "The kernel stops a throttled server for up to 100 ms at a time."),
    FEW_OPEN_FILES(
            CheckArea.LIMITS,
            false,
            "Each connection needs a file descriptor. At the limit, the server cannot accept clients or write snapshots."),
    NEAR_LIMIT(CheckArea.LIMITS, false, "At the limit, client requests fail."),
    LIMIT_REACHED(CheckArea.LIMITS, true, "Client requests fail."),
    LARGEST_SUBTREES(CheckArea.LIMITS, false, "At the memory limit, writes that add data fail."),
    LONG_LIST(CheckArea.LIMITS, false, "Above its limit, a Java client gets ConnectionLoss for each such read."),
    REPLY_TOO_LONG(CheckArea.LIMITS, true, "The client gets ConnectionLoss for each such read."),
    QUOTA_NEAR_LIMIT(CheckArea.LIMITS, false, "With enforceQuota=true, writes above a hard limit fail."),
    MANY_CONNECTIONS(CheckArea.LIMITS, false, "At the limit, new clients get ConnectionLoss."),
    LIMIT_AFTER_LOSS(
            CheckArea.LIMITS,
            false,
            "Clients of a failed server must find room at the others, or they lose their sessions."),
    DIFFERENT_MAXBUFFER(
            CheckArea.LIMITS, false, "A request that works at one server closes the connection at another."),
    OPEN_ROOT(
            CheckArea.ACCESS,
            false,
            "The owner of the root can lock others out. With admin.snapshot.enabled=true in zoo.cfg, it can also download all data."),
    LISTED_HASH(CheckArea.ACCESS, false, "With the hash, a client can brute-force the password offline."),
    DIFFERENT_TOKENS(
            CheckArea.ACCESS,
            false,
            "A token that was deleted on one server still works at the others, and a new one fails there."),
    UNFINISHED_MIGRATION(
            CheckArea.ACCESS,
            false,
            "Mirrors cannot start while rollback is possible, and a rollback to ZAB makes session passwords predictable."),
    UNUSABLE_STORE(CheckArea.TLS, true, "The server does not start."),
    KEY_MISMATCH(CheckArea.TLS, true, "Every handshake fails."),
    CERTIFICATE_NOT_VALID(CheckArea.TLS, true, "Every handshake fails."),
    CERTIFICATE_ENDS_SOON(CheckArea.TLS, false, "Every handshake fails after that day."),
    HOST_NOT_IN_CERTIFICATE(
            CheckArea.TLS, true, "The other servers compare the certificate with the server.N entry, and refuse it."),
    WRONG_KEY_USAGE(CheckArea.TLS, true, "The other side refuses the certificate in every such handshake."),
    CERTIFICATE_NOT_TRUSTED(CheckArea.TLS, false, "A server with this trust store refuses the connection."),
    REFUSED_WORD(
            CheckArea.TOOLS, false, "A probe, an exporter or Solr asks for it, and gets no answer that it can use."),
    CRITICAL_ALERT(CheckArea.ALERTS, true, "docs/operate/alerts.md has the runbook of this alert."),
    ALERT(CheckArea.ALERTS, false, "docs/operate/alerts.md has the runbook of this alert."),
    UNREADY_PODS_HIDDEN(
            CheckArea.KUBERNETES,
            true,
            "A pod is not ready without a quorum, and there is no quorum without the pods' DNS names."),
    SHORT_GRACE(CheckArea.KUBERNETES, false, "Kubernetes kills the server while the others still need it."),
    RUOK_AS_READINESS(
            CheckArea.KUBERNETES,
            false,
            "The answer only says that the process runs. A rolling restart stops the next server too early.");

    private final CheckArea area;
    private final boolean isError;
    private final String reason;

    FindingKind(CheckArea area, boolean isError, String reason) {
        this.area = area;
        this.isError = isError;
        this.reason = reason;
    }

    /** Returns the name in texts and in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public CheckArea area() {
        return area;
    }

    /** Returns true if the server will not work, false for a warning. */
    public boolean isError() {
        return isError;
    }

    /** The harm that a finding describes, worst first. */
    enum Harm {
        QUORUM_LOSS,
        OUTAGE,
        DATA_AT_RISK,
        OTHER,
        UNTIDY
    }

    Harm harm() {
        return switch (this) {
            case NO_QUORUM, DIVERGED, OTHER_ENSEMBLE -> Harm.QUORUM_LOSS;
            case WRITES_STOPPED, NOT_SERVING, NO_SPACE, LIMIT_REACHED, NO_ANSWER, FENCED, DEGRADED, NOT_CHECKED ->
                Harm.OUTAGE;
            case DATA_NOT_WHOLE,
                    DATA_SET_ASIDE,
                    VOLATILE_FOLDER,
                    NETWORK_FOLDER,
                    DOUBTFUL_FSYNC,
                    BORROWED_FILES,
                    BACKUP_FAILS,
                    NO_BACKUP -> Harm.DATA_AT_RISK;
            case KEY_WITHOUT_EFFECT, ZAB_LIMIT, DOUBTFUL_SETTING, EVEN_VOTERS -> Harm.UNTIDY;
            default -> Harm.OTHER;
        };
    }

    /** Returns the consequence of the mistake. */
    public String reason() {
        return reason;
    }

    /** Returns a finding of this kind. */
    public DoctorFinding of(String problem, String advice, Fix... fix) {
        return new DoctorFinding(this, null, problem, advice, List.of(fix));
    }
}
