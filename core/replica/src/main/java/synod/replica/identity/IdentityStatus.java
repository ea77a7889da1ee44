package synod.replica.identity;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;

/**
 * The state of a server, as health checks, commands and the log show it.
 *
 * @param reason a sentence without a full stop. It can name the addresses of servers
 */
public record IdentityStatus(State state, String reason, Remedy remedy) {
    /** The status while the node reads its disk. */
    public static final IdentityStatus LOADING =
            new IdentityStatus(State.LOADING, "this server loads its data", Remedy.NONE);

    /** The states. Their words are part of the HTTP API. */
    public enum State {
        LOADING,
        /** The server asks the other voters before it uses its data. */
        PROBING,
        /** A new cluster or timeline waits for its voters. */
        BOOTSTRAPPING,
        /** The server waits to be added, or was removed. */
        NON_MEMBER,
        /** There is a quorum, and the server lacks its data or its vote. */
        CATCHING_UP,
        VOTING,
        OBSERVING,
        /** The missing voters would restore the quorum. */
        NO_QUORUM,
        /** There is no quorum, and a power loss may have destroyed early votes. */
        IN_DOUBT,
        /** Another server has a conflicting history, and neither side has a quorum, or both have. */
        DIVERGED,
        /** Voters of another cluster or timeline keep this server from serving. */
        FOREIGN,
        /** So many voters have lost their data that no wait can restore the quorum. */
        STUCK;

        /** Returns the name for users, such as {@code no-quorum}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The steps for an operator. The simulated operator does the same. */
    public enum Remedy {
        NONE(""),
        START_VOTERS("Start the missing voters, or check their addresses and the network"),
        START_OR_RECOVER(
                "Start the missing voters, or check their addresses and the network. If their data is lost, start empty replacements and run synod recover quorum"),
        CORRECT_LINES(
                "Use the same server lines on all servers, and check their myid and the DNS. Restart those that had a wrong address"),
        UPGRADE_PEERS("See \"Open older data\" in docs/operate/upgrade.md"),
        FINISH_UPGRADE("If the leader runs 0.4.0, run synod upgrade finish"),
        CHECK_LINKS(
                "Check the addresses, the network and the load of the other servers. This one rejoins when it reaches their leader"),
        REJOIN(
                "Check the addresses and the network. If they are right, and the other servers have a quorum, stop this one, move the directory"
                        + " synod out of its dataDir and dataLogDir, and start it"),
        ADD_MEMBER(
                "Add it with synod member add, or stop it. If it has data of another cluster, or bootstraps although it is a member,"
                        + " first move the directory synod out of its dataDir and dataLogDir"),
        FIND_CLUSTER(
                "Start the servers that have the data, and list them in the server lines. If this server is no member there, add it with"
                        + " synod member add. If no server has the data, see \"After a quarantine\" in docs/operate/recovery.md"),
        CHOOSE_CLUSTER(
                "If a server line is wrong, correct it and restart this server. Otherwise choose the ensemble whose data stays. Stop the"
                        + " servers of the ensemble that you give up, move the directory synod out of their dataDir and dataLogDir, and start them"),
        CHOOSE_TIMELINE(
                "Start the missing voters. If that does not help, choose the timeline that is to stay: see \"When old servers return\" in"
                        + " docs/operate/recovery.md"),
        JOIN_TIMELINE(
                "To join that timeline, list only its members and this server in the server lines, and restart this server. If it still"
                        + " waits, stop it, move the directory synod out of its dataDir and dataLogDir, and start it. To keep this data"
                        + " instead, see \"When old servers return\" in docs/operate/recovery.md"),
        RENEW_CONSENT(
                "If the earlier timeline is to stay, stop this server, move the directory synod out of its dataDir and dataLogDir, and"
                        + " start it. Otherwise empty all other servers in that way, and run synod recover quorum against this one again"),
        CHOOSE_SIDE(
                "Keep one side, usually the one that serves clients, and empty the servers of the discarded side: see \"Split brain\" in docs/operate/recovery.md"),
        FIND_DATA(
                "Check the volumes of these servers, and put the lost data directories back. See \"A lost quorum\" in docs/operate/recovery.md"),
        RECOVER(
                "Put the lost data directories back, or run synod recover quorum against the server whose data is to stay"),
        AWAIT_COPIES(
                "Wait until the other voters have copied the data. If that does not end, check their logs, their disks and the network"),
        COMPARE_SEEDS(
                "Check the logs of all voters, and the network. A new ensemble needs the same server lines on all voters, and the same"
                        + " backup for synod seed, or none"),
        CHECK_VOTERS("If this lasts, check the logs, the disks and the network of the voters"),
        INVESTIGATE("Check the logs, the disks and the network of the voters. The last resort is synod recover quorum");

        private final String advice;

        Remedy(String advice) {
            this.advice = advice;
        }

        /** Returns the steps, without a last full stop. */
        public String advice() {
            return advice;
        }
    }

    /** Returns the status of a node without a {@link ServerIdentity}: a standalone server, or one with ZAB. */
    public static IdentityStatus of(@Nullable Node node) {
        if (node == null) {
            return LOADING;
        }
        Status status = node.status();
        return status.leader() == null
                ? new IdentityStatus(State.NO_QUORUM, "this server has no leader", Remedy.NONE)
                : Diagnosis.working(status);
    }

    /** Returns the reason and the remedy, without a last full stop. */
    public String text() {
        return remedy == Remedy.NONE ? reason : reason + ". " + remedy.advice;
    }

    /** Returns a list such as {@code server 2, server 3}. */
    public static String servers(Collection<NodeId> ids) {
        return ids.stream().map(id -> "server " + id.value()).collect(Collectors.joining(", "));
    }
}
