package synod.replica.identity;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.ReplicaSettings;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Place;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberSettings;
import synod.replica.members.list.ServerList;

/**
 * Compares the server lines of the configuration with the members. The data directory records the lines that the configuration had when the
 * members last changed. If the configuration has others now, an operator has edited it since.
 */
public final class MemberLines {
    /** The record in the data directory. */
    public interface Store {
        /**
         * Records server lines in the background, so that they do not count as an edit after the next start.
         *
         * @param rereads true for the lines that the configuration has now, if it can be read
         */
        void record(String atStart, boolean rereads);
    }

    private final NodeId self;
    private final Supplier<@Nullable Node> node;
    private final Consumer<SortedMap<NodeId, HostPort>> links;
    private final Store store;

    /** The server lines at the start. They count as edited only until the members change. */
    private volatile MemberSettings lines;

    /** The last known version of the list of members; -1 before the data is loaded. */
    private long version = -1;

    /** @param links receives the addresses of the other members */
    public MemberLines(
            ReplicaSettings settings,
            Supplier<@Nullable Node> node,
            Consumer<SortedMap<NodeId, HostPort>> links,
            Store store) {
        this.self = settings.self();
        this.lines = settings.members();
        this.node = node;
        this.links = links;
        this.store = store;
    }

    /**
     * Returns the settings with the members and the lines of a start. An edited file has an effect only when the other servers have the same one.
     *
     * @param recorded empty for a server that was alone; null for none
     */
    public static ReplicaSettings applyTo(
            ReplicaSettings settings, ServerList file, @Nullable String recorded, DataVolumes volumes) {
        // A standalone server has no cluster to join.
        boolean mayBootstrap = file.servers().isEmpty() || volumes.isMissing(Place.NO_BOOTSTRAP);
        String known = recorded == null || file.servers().isEmpty() ? file.text() : recorded;
        return settings.withMembership(
                        known.isEmpty()
                                ? Membership.ofVoters(settings.self().value())
                                : ServerList.parse(known).membership())
                .withMembers(settings.members()
                        .withListed(file.addresses(), !known.equals(file.text()))
                        .withBootstrap(mayBootstrap));
    }

    static ServerList fileOf(MemberSettings settings) {
        return ServerList.parse(new String(settings.listed().toArray(), StandardCharsets.UTF_8));
    }

    static SortedMap<NodeId, HostPort> addressesIn(ServerList list) {
        SortedMap<NodeId, HostPort> addresses = new TreeMap<>();
        list.servers().forEach(server -> addresses.put(server.id(), server.peerAddress()));
        return addresses;
    }

    /** Returns the addresses of all servers of a list but one. */
    public static SortedMap<NodeId, HostPort> othersIn(ServerList list, NodeId self) {
        SortedMap<NodeId, HostPort> others = addressesIn(list);
        others.remove(self);
        return others;
    }

    /** Returns the server lines for the next node. Any thread may call it. */
    public MemberSettings lines() {
        return lines;
    }

    /** The server has written its server lines itself, so they are no edit. Any thread may call it. */
    public void onLinesWritten() {
        record(true);
    }

    /** Takes each note of the node. */
    public void onNote(Note note) {
        if (note instanceof ConsensusNote.MembershipChanged) {
            onMembers();
        } else if (note instanceof ConsensusNote.EnsembleFormed) {
            onFormed();
        }
    }

    /** The ensemble was formed with the lines of the start. */
    private void onFormed() {
        record(false);
        onMembers();
    }

    /** The protocol has changed, and the versions of the members begin again. */
    public void onSwitched() {
        version = -1;
        record(true);
    }

    /** The node has loaded or changed its members. Connects to new members, and no longer to former ones. */
    public void onMembers() {
        Node replica = node.get();
        if (replica == null) {
            return;
        }
        ServerList members = ServerList.of(replica.membership());
        boolean areLinesInForce = lines.listed().length() == 0 || lines.listed().equals(members.addresses());
        if (replica.supports(Capability.STORED_MEMBERS)) {
            MemberChanges changes = replica.members();
            if (version >= 0 && version != changes.newestVersion()) {
                // New addresses that this change has missed still count as an edit.
                if (!changes.hasEditedAddresses()) {
                    record(true);
                }
            } else if (version < 0 && changes.newestVersion() > 0 && areLinesInForce) {
                // The operator has adapted the file to the members. A later return to the recorded lines is an edit.
                record(false);
            }
            version = changes.newestVersion();
        }

        if (!members.servers().isEmpty()) {
            links.accept(addressesOfOthers(members));
        }
    }

    private SortedMap<NodeId, HostPort> addressesOfOthers(ServerList members) {
        ServerList listed = fileOf(lines);
        SortedMap<NodeId, HostPort> others = othersIn(members, self);
        if (members.find(self) == null) {
            // A server that joins or was removed may know outdated addresses. The operator can correct those in its
            // file.
            listed.servers().forEach(server -> others.put(server.id(), server.peerAddress()));
        } else if (lines.isNew()) {
            // The servers may have moved. Only edited files can say so while the servers do not find each other.
            listed.servers().forEach(server -> others.replace(server.id(), server.peerAddress()));
        }
        others.remove(self);
        return others;
    }

    private void record(boolean rereads) {
        lines = lines.withListed(lines.listed(), false);
        store.record(fileOf(lines).text(), rereads);
    }
}
