package synod.server.loop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.members.MemberChanges;
import synod.replica.members.MemberSettings;
import synod.replica.members.list.ServerList;
import synod.server.files.DurableFile;

/**
 * Compares the server lines of the configuration with the members. The file {@code members} in the data folder has the lines that
 * the configuration had when the members last changed. If the configuration has others now, an operator has edited it since.
 *
 * <p>For the event loop only, unless a method says otherwise.
 */
public final class MemberFiles {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final String NAME = "members";

    private final Path file;
    private final NodeView node;
    private final Consumer<SortedMap<NodeId, HostPort>> links;
    private final Executor background;

    /** The server lines at the start. They count as edited only until the members change. */
    private volatile MemberSettings lines;

    private volatile Supplier<@Nullable String> currentLines = () -> null;

    /** The last known version of the list of members; -1 before the data is loaded. */
    private long version = -1;

    /** @param links receives the addresses of the other members */
    MemberFiles(
            NodeSettings settings, NodeView node, Consumer<SortedMap<NodeId, HostPort>> links, Executor background) {
        this.file = settings.eventsFolder().resolve(NAME);
        this.lines = settings.replica().members();
        this.node = node;
        this.links = links;
        this.background = background;
    }

    /** Returns the lines that a data folder has recorded, empty for a server that was alone; null for none. For any thread. */
    public static @Nullable String recordedIn(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        return Files.exists(file) ? Files.readString(file) : null;
    }

    /** Records in the data folder of a stopped server that it is alone. Any server lines then count as an edit. */
    public static void recordAlone(Path folder) throws IOException {
        DurableFile.of(folder.resolve(NAME)).replace("");
    }

    /** Returns the server lines for the next node. Any thread may call it. */
    MemberSettings lines() {
        return lines;
    }

    /** See {@link NodeLifecycle#readServerLinesFrom}. Any thread may call it. */
    void readLinesFrom(Supplier<@Nullable String> source) {
        currentLines = source;
    }

    /** Reads the server lines of the configuration; null if that fails. Not for the event loop. */
    @Nullable
    String currentLines() {
        return currentLines.get();
    }

    /** See {@link NodeLifecycle#onServerLinesWritten}. Any thread may call it. */
    void onLinesWritten() {
        record(currentLines);
    }

    /** The ensemble was formed with the lines of the start. */
    void onFormed() {
        record(() -> null);
        onMembers();
    }

    /** The protocol has changed, and the versions of the members begin again. */
    void onSwitched() {
        version = -1;
        record(currentLines);
    }

    /** The node has loaded or changed its members. Connects to new members, and no longer to former ones. */
    void onMembers() {
        Node replica = node.replica();
        if (replica != null && replica.supports(Capability.MEMBER_REQUESTS)) {
            MemberChanges changes = replica.members();
            if (version >= 0 && version != changes.newestVersion()) {
                // New addresses that this change has missed still count as an edit.
                if (!changes.hasEditedAddresses()) {
                    record(currentLines);
                }
            } else if (version < 0 && changes.newestVersion() > 0 && areLinesInForce()) {
                // The operator has adapted the file to the members. A later return to the recorded lines is an edit.
                record(() -> null);
            }
            version = changes.newestVersion();
        }
        ServerList members = node.servers();
        if (!members.servers().isEmpty()) {
            links.accept(addressesOfOthers(members));
        }
    }

    private boolean areLinesInForce() {
        return lines.listed().length() == 0
                || lines.listed().equals(node.servers().addresses());
    }

    private SortedMap<NodeId, HostPort> addressesOfOthers(ServerList members) {
        ServerList listed = ServerList.parse(linesAtStart());
        SortedMap<NodeId, HostPort> others = new TreeMap<>();
        members.servers().forEach(server -> others.put(server.id(), server.peerAddress()));
        if (members.find(node.self()) == null) {
            // A server that joins or was removed may know outdated addresses. The operator can correct those in its
            // file.
            listed.servers().forEach(server -> others.put(server.id(), server.peerAddress()));
        } else if (lines.isNew()) {
            // The servers may have moved. Only edited files can say so while the servers do not find each other.
            listed.servers().forEach(server -> others.replace(server.id(), server.peerAddress()));
        }
        others.remove(node.self());
        return others;
    }

    private String linesAtStart() {
        return new String(lines.listed().toArray(), StandardCharsets.UTF_8);
    }

    /**
     * Records server lines, so that they do not count as an edit after the next start.
     *
     * @param source returns the lines, or null for those with which this server has started
     */
    private void record(Supplier<@Nullable String> source) {
        lines = lines.withListed(lines.listed(), false);
        String atStart = linesAtStart();
        background.execute(() -> write(Objects.requireNonNullElse(source.get(), atStart)));
    }

    /** A failure is only logged: then the lines count as edited after the next start. */
    private void write(String text) {
        try {
            DurableFile.of(file).replace(text);
        } catch (IOException e) {
            log.warn("cannot write {}", file, e);
        }
    }
}
