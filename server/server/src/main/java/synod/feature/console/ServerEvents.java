package synod.feature.console;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.Status;
import synod.server.api.JsonObject;
import synod.server.data.DiskState;
import synod.server.data.Upkeep;
import synod.server.loop.NodeView;
import synod.server.state.PublishedState;
import synod.server.state.Release;

/** Finds the events of a server by comparing its state with that of the second before. For the event loop only. */
final class ServerEvents {
    /** A state comes every second. A longer delay than this is a pause. */
    private static final long PAUSE_NANOS = 500_000_000L;

    private final EventFeed feed;
    private final Upkeep upkeep;
    private final NodeView node;
    private final Map<String, Object> values = new HashMap<>();
    private @Nullable PublishedState before;

    ServerEvents(EventFeed feed, Upkeep upkeep, NodeView node) {
        this.feed = feed;
        this.upkeep = upkeep;
        this.node = node;
        feed.add(
                "start",
                EventFeed.Level.INFO,
                "This server has started, with release " + Release.current().version() + ".");
    }

    void onRevocation(String session) {
        feed.add("session", EventFeed.Level.INFO, "An admin has ended " + session + ".");
    }

    void onState(PublishedState state) {
        PublishedState last = before;
        long lateNanos =
                last == null || last.status() == null ? 0 : state.nanos() - last.nanos() - TimeUnit.SECONDS.toNanos(1);
        if (lateNanos >= PAUSE_NANOS) {
            feed.add(
                    "pause",
                    EventFeed.Level.WARNING,
                    "This server was paused for at least " + TimeUnit.NANOSECONDS.toMillis(lateNanos) + " ms.");
        }
        Status status = state.status();
        if (status != null) {
            ofEnsemble(state, status, last == null ? List.of() : last.linked());
            ofServer(state, status);
        }
        before = state;
    }

    /** Stores a value, and returns true if it differs from the stored one, or at first from {@code usual}. */
    private boolean changes(String name, Object usual, Object value) {
        return !Objects.requireNonNullElse(values.put(name, value), usual).equals(value);
    }

    private void ofEnsemble(PublishedState state, Status status, List<NodeId> wereLinked) {
        NodeId leader = status.leader();
        // The round shows an election that the same server has won.
        if (changes("leader", "", leader == null ? "" : leader + " " + status.round())
                && status.role() != Status.Role.STANDALONE) {
            feed.add(
                    "leader",
                    leader == null ? EventFeed.Level.CRITICAL : EventFeed.Level.INFO,
                    leader == null ? "This server has no leader." : "Server " + leader.value() + " leads.");
        }
        state.linked().stream()
                .filter(peer -> !wereLinked.contains(peer))
                .forEach(peer -> feed.add("peer", EventFeed.Level.INFO, "Server " + peer.value() + " is connected."));
        wereLinked.stream()
                .filter(peer -> !state.linked().contains(peer))
                .forEach(peer -> feed.add(
                        "peer", EventFeed.Level.WARNING, "The connection to server " + peer.value() + " is lost."));
        String members = state.servers().servers().stream()
                .map(line -> line.id().value() + (line.isObserver() ? " (observer)" : ""))
                .collect(Collectors.joining(", "));
        if (changes("members", "", members)) {
            feed.add("members", EventFeed.Level.INFO, "The members are " + members + ".");
        }
        String protocol = node.protocol().title();
        if (changes("protocol", protocol, protocol)) {
            feed.add("protocol", EventFeed.Level.INFO, "The protocol is " + protocol + " now.");
        }
    }

    private void ofServer(PublishedState state, Status status) {
        if (changes("serving", false, status.serving())) {
            feed.add(
                    "serving",
                    status.serving() ? EventFeed.Level.INFO : EventFeed.Level.CRITICAL,
                    status.serving()
                            ? "This server serves clients."
                            : "This server has stopped serving clients: "
                                    + status.report().reason() + ".");
        }
        DiskState disk = upkeep.diskState();
        if (changes("disk", DiskState.OK, disk)) {
            feed.add(
                    "disk",
                    disk == DiskState.OK ? EventFeed.Level.INFO : EventFeed.Level.WARNING,
                    "The state of the disk is " + JsonObject.word(disk) + ".");
        }
        int step = state.admission() == null ? 0 : state.admission().step().number();
        if (changes("overload", 0, step)) {
            feed.add(
                    "overload",
                    step == 0 ? EventFeed.Level.INFO : EventFeed.Level.WARNING,
                    step == 0 ? "The overload is over." : "Flow control is at overload step " + step + ".");
        }
        if (changes("snapshot", 0L, state.snapshotMillis())) {
            feed.add("snapshot", EventFeed.Level.INFO, "This server has saved a snapshot.");
        }
        if (changes("backup", upkeep.lastBackupMillis(), upkeep.lastBackupMillis()) && upkeep.lastBackupMillis() > 0) {
            feed.add(
                    "backup",
                    EventFeed.Level.INFO,
                    "The last backup is from " + Instant.ofEpochMilli(upkeep.lastBackupMillis()) + ".");
        }
        if (changes("failures", 0L, upkeep.backupFailures())) {
            feed.add("backup", EventFeed.Level.WARNING, "A backup has failed: see the log of this server.");
        }
    }
}
