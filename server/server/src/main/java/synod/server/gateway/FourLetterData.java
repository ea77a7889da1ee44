package synod.server.gateway;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.watch.Watches;

/**
 * Data for four-letter commands that the gateway does not know itself. The event loop calls these methods, except where
 * noted.
 */
public interface FourLetterData {
    /**
     * State of the node.
     *
     * @param mode standalone, leader, follower, observer or read-only; looking while no client is served
     * @param peerState the mode with its phase, as in {@code leading - broadcast}; empty for a server alone
     * @param zxid the last applied zxid
     * @param znodes the number of znodes; 0 while the data is loaded
     * @param ephemerals the number of ephemeral znodes
     * @param dataBytes the approximate size of all paths and data
     * @param sessions the number of sessions in the ensemble
     * @param localSessions the number of local sessions at this server
     * @param watches the number of watches at this server
     * @param voters the number of voters
     * @param leadingSinceNanos the start of this leadership in monotonic nanoseconds; 0 if this server does not lead
     * @param learners the number of servers connected to this leader; -1 if this server does not lead
     * @param syncedFollowers the number of voters among them that keep up; -1 if this server does not lead
     * @param syncedObservers the number of the others that keep up; -1 if this server does not lead
     * @param lastProposalBytes the size of the last proposal; -1 if there was none or this server does not lead
     * @param minProposalBytes the size of the smallest proposal
     * @param maxProposalBytes the size of the largest proposal
     * @param isRecovering true if this voter lost its disk and does not vote yet
     * @param canWrite false while the disk of this server is full or hangs
     * @param areWritesStopped true if too few voters can write
     */
    record Node(
            String mode,
            String peerState,
            long zxid,
            long znodes,
            long ephemerals,
            long dataBytes,
            long sessions,
            long localSessions,
            long watches,
            int voters,
            long leadingSinceNanos,
            int learners,
            int syncedFollowers,
            int syncedObservers,
            long lastProposalBytes,
            long minProposalBytes,
            long maxProposalBytes,
            boolean isRecovering,
            boolean canWrite,
            boolean areWritesStopped) {}

    /** Returns the version in ZooKeeper's format, as in {@code 3.9.5-...}. */
    String version();

    /** Returns the build date. */
    String builtOn();

    /** Returns the start time of this server in monotonic nanoseconds. */
    long startedNanos();

    /** Returns the current state of the node. */
    Node node();

    /** Returns true if this voter has set data aside, and does not vote yet. A rolling update must wait for it. */
    default boolean isRepairing() {
        return false;
    }

    /** Returns true if the data has reached its limit. */
    boolean isDataFull();

    /** Begins the lines of {@code dump} about sessions and ephemeral znodes. Returns the step that adds more, until it returns true. */
    BooleanSupplier dump(Consumer<String> lines);

    /** Returns additional metrics for {@code mntr}, by name without the prefix. */
    Map<String, Number> metrics();

    /** Returns the watches on znodes; null while there is no node. */
    @Nullable
    Watches watches();

    /** Begins a list of watches. It ends early if the server loads its data again, because that ends all watches. */
    default Watches.Listing listWatches(Function<Watches, Watches.Listing> order) {
        Watches watches = watches();
        if (watches == null) {
            return visitor -> true;
        }
        Watches.Listing listing = order.apply(watches);
        return visitor -> !watches.equals(watches()) || listing.step(visitor);
    }

    /** Returns the lines of {@code hash}: each has a zxid and the digest of the state at that zxid. */
    List<String> digests();

    /** Returns the text of {@code conf}. It may read files, so it must not be called on the event loop. */
    String configuration();

    /** Returns the sizes of the snapshot folder and the journal folder in bytes. Not for the event loop. */
    long[] directorySizes();

    /** Returns the lines of {@code envi}, as {@code key=value}. Not for the event loop. */
    List<String> environment();

    /** Returns the known facts about a session, one per line: its state and its events. */
    List<String> session(long session);

    /** Returns the identity that a client has proved last, without the hash of a password; null if it has none, or has disconnected. */
    default @Nullable String loginOf(long connection) {
        return null;
    }

    /** Returns the setting that closes {@code sess}, which has no login; null if the server answers it. */
    @Nullable
    String againstSessionWord();

    /** Returns the lines of {@code port} about the other ports that listen at this address of the server. */
    List<String> otherPorts(InetAddress reached);

    /** Executes one of the commands of ClickHouse Keeper, and returns its answer. */
    String keeperCommand(String word);

    /** Returns the text of {@code migr}. */
    String migration();

    /** Resets the statistics about proposals. */
    void resetStats();

    /** Returns the executor for the slow methods. */
    Executor background();
}
