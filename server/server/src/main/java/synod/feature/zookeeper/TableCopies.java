package synod.feature.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.server.api.ApiCaller;
import synod.server.gateway.FourLetterData;
import synod.server.gateway.GatewayReport;
import synod.server.http.AdminAnswer;
import synod.server.loop.NodeView;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.tree.EphemeralsByOwner;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Paths;

/**
 * Copies the watches and the ephemeral znodes for the commands that list them. The copies are trees, because a hash table or a list moves
 * all its entries when it grows. For the event loop only.
 */
final class TableCopies {
    /** The heap of one row, besides its path. */
    private static final int ENTRY_BYTES = 90;

    private final NodeView node;
    private final FourLetterData data;
    private final GatewayReport report;

    TableCopies(NodeView node, FourLetterData data, GatewayReport report) {
        this.node = node;
        this.data = data;
        this.report = report;
    }

    LongListings.Copy watchesBySession(ApiCaller caller) {
        Map<Long, Set<String>> sessions = new TreeMap<>();
        return new OfWatches(
                new Visibility(caller),
                data.listWatches(Watches::byConnection),
                ENTRY_BYTES,
                Map.of("session_id_to_watched_paths", sessions),
                (path, connection) -> sessions.computeIfAbsent(report.session(connection), session -> new TreeSet<>())
                        .add(Paths.text(path)));
    }

    LongListings.Copy watchesByPath(ApiCaller caller) {
        Map<String, Set<Long>> paths = new TreeMap<>();
        return new OfWatches(
                new Visibility(caller),
                data.listWatches(Watches::byPath),
                2 * ENTRY_BYTES,
                Map.of("path_to_session_ids", paths),
                (path, connection) -> paths.computeIfAbsent(Paths.text(path), name -> new TreeSet<>())
                        .add(report.session(connection)));
    }

    LongListings.Copy dump(ApiCaller caller) {
        return new Dump(new Visibility(caller));
    }

    /** Leaves out the paths that a caller may not see, and counts them. */
    private final class Visibility {
        private final ApiCaller caller;
        private long hidden;

        Visibility(ApiCaller caller) {
            this.caller = caller;
        }

        boolean shows(Bytes path) {
            Node replica = node.replica();
            boolean isVisible = replica != null && caller.maySee(replica.tree(), path);
            hidden += isVisible ? 0 : 1;
            return isVisible;
        }

        /** A complete answer has exactly the fields of ZooKeeper. */
        AdminAnswer answer(Map<String, ?> fields) {
            Map<String, Object> all = new LinkedHashMap<>(fields);
            if (hidden > 0) {
                all.put("hidden", hidden);
            }
            return AdminAnswer.of(all);
        }
    }

    private static final class OfWatches implements LongListings.Copy {
        private final Visibility visibility;
        private final Watches.Listing watches;
        private final Map<String, ?> fields;
        private final Watches.Visitor collect;
        private long bytes;

        /** @param add adds a watch to the fields */
        OfWatches(
                Visibility visibility,
                Watches.Listing watches,
                int entryBytes,
                Map<String, ?> fields,
                Watches.Visitor add) {
            this.visibility = visibility;
            this.watches = watches;
            this.fields = fields;
            this.collect = (path, connection) -> {
                if (visibility.shows(path)) {
                    bytes += entryBytes + path.length();
                    add.onWatch(path, connection);
                }
            };
        }

        @Override
        public boolean step() {
            return watches.step(collect);
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public AdminAnswer answer() {
            return visibility.answer(fields);
        }
    }

    private final class Dump implements LongListings.Copy {
        private final SortedMap<Long, Set<Long>> ends = new TreeMap<>();
        private final SortedMap<Long, Supplier<List<String>>> ephemerals = new TreeMap<>();
        private final Visibility visibility;
        private final @Nullable EphemeralsByOwner list;
        private Set<Bytes> ofOwner = Set.of();
        private long bytes;

        Dump(Visibility visibility) {
            this.visibility = visibility;
            Node replica = node.replica();
            list = replica == null ? null : new EphemeralsByOwner(replica.tree());
            if (replica != null) {
                long wall = node.clientEvents().wallMillis();
                boolean isKeeper = replica.figures()
                        .eachDeadline(
                                (id, left) -> ends.computeIfAbsent(wall + left / 1_000_000, end -> new TreeSet<>())
                                        .add(id));
                if (!isKeeper) {
                    ends.clear();
                }
            }
        }

        @Override
        public boolean step() {
            Node replica = node.replica();
            return list == null || replica == null || list.step(replica.tree(), this::onOwner, this::onPath);
        }

        private void onOwner(long owner) {
            Set<Bytes> paths = new TreeSet<>(BytesComparator.BY_BYTES);
            ofOwner = paths;
            // The thread of the HTTP server makes the texts.
            ephemerals.put(owner, () -> paths.stream().map(Paths::text).toList());
        }

        private void onPath(Bytes path) {
            if (visibility.shows(path)) {
                ofOwner.add(path);
                bytes += ENTRY_BYTES + path.length();
            }
        }

        @Override
        public long bytes() {
            return bytes;
        }

        @Override
        public AdminAnswer answer() {
            if (list != null && node.replica() == null) {
                return AdminAnswer.failed("this server loads its data again: repeat the command");
            }
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("expiry_time_to_session_ids", ends);
            fields.put("session_id_to_ephemeral_paths", ephemerals);
            return visibility.answer(fields);
        }
    }
}
