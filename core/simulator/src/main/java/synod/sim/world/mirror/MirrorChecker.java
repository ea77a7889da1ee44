package synod.sim.world.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.tree.Paths;

/**
 * Checks the mirrors of all ensembles after each batch of inputs. It takes the states of a source from its trees, and not from
 * its change log. A state that no server of the source had at the end of a batch is not compared.
 */
final class MirrorChecker {
    /** The end of a source, which a mirror has replaced. */
    private record Succession(String successor, Position end, PathFilter filter, long leapZxid, boolean isPlanned) {}

    /** The last check of a server or of one of its mirrors, in the present incarnation. */
    private record Seen(Position position, boolean isCopying) {}

    /** False if a test damages a mirror on purpose. */
    boolean comparesStates = true;

    private final TreeMap<Integer, TreeMap<Long, TreeView>> states = new TreeMap<>();
    private final TreeMap<String, TreeMap<String, Seen>> seen = new TreeMap<>();
    private final TreeMap<String, Succession> successions = new TreeMap<>();
    private final TreeMap<String, Bytes> shipped = new TreeMap<>();
    private final TreeMap<String, Long> reached = new TreeMap<>();
    private final TreeSet<String> lossy = new TreeSet<>();

    /** For each promoted mirror whose ensemble has the only copy of its writes, a slot at which it was promoted. */
    private final TreeMap<String, Long> soleCopies = new TreeMap<>();

    /** For each server, the highest slot that it has applied in any incarnation. A start applies the slots up to there again. */
    private final TreeMap<String, Long> highestSlots = new TreeMap<>();

    /** The settings that any mirror of subtrees has had. */
    private final List<MirrorConfig> parts = new ArrayList<>();

    private int longestCommandBytes;

    /** Returns the length of the longest change entry, chunk or copy of its other services that a source has sent. */
    int longestCommandBytes() {
        return longestCommandBytes;
    }

    /** An operator has accepted that the promotion of a mirror loses writes. */
    void onLossAccepted(Site mirror) {
        lossy.add(mirror.name);
    }

    /** An operator has prepared the settings of a mirror. */
    void onConfigured(MirrorConfig config) {
        if (!config.filter().isWhole() && !parts.contains(config)) {
            parts.add(config);
        }
    }

    /** Returns the highest zxid of its source that the readers of a mirror could see. */
    long reached(Site mirror) {
        return reached.getOrDefault(mirror.name, -1L);
    }

    void onEnded(SiteServer server) {
        seen.remove(server.toString());
    }

    /** Checks that only chosen entries are shipped, and that all servers ship the same rows for a position. */
    void onSend(SiteServer server, MirrorMessage message) {
        if (message instanceof MirrorMessage.Fenced fenced) {
            longestCommandBytes = Math.max(
                    longestCommandBytes,
                    fenced.registry().length() + fenced.lockFiles().length());
        } else if (message instanceof MirrorMessage.Chunk sent) {
            ByteWriter sessions = new ByteWriter(128);
            sent.chunk().sessions().write(sessions);
            int bytes = sent.chunk().rows().stream().mapToInt(ZnodeRow::bytes).sum();
            longestCommandBytes = Math.max(longestCommandBytes, bytes + sessions.length());
        } else if (comparesStates && message instanceof MirrorMessage.Batch sent) {
            for (ChangeEntry entry : sent.batch().entries()) {
                int bytes = ChangeBatch.of(sent.batch().from(), entry.position(), List.of(entry))
                        .bytes();
                longestCommandBytes = Math.max(longestCommandBytes, bytes);
            }
        }
        if (comparesStates && message instanceof MirrorMessage.Batch sent) {
            server.site.world.checker(server.node).onReply(server.node, server.replica());
            if (server.tasks().position().isBefore(sent.batch().to())) {
                throw new ViolationException(server + " ships " + sent.batch().to() + " before it has applied it");
            }
            for (ChangeEntry entry : sent.batch().entries()) {
                ByteWriter out = new ByteWriter(16);
                out.writeLong(entry.position().number());
                out.writeLong(entry.timeMillis());
                Bytes before = shipped.putIfAbsent(entry.position().toString(), out.toBytes());
                if (before != null && !before.equals(out.toBytes())) {
                    throw new ViolationException(
                            server + " ships " + entry.position() + " with another number or time");
                }
            }
        }
    }

    void onTurn(SiteServer server) {
        ShippingState state = server.state();
        Position position = server.tasks().position();
        if (state.whole() == null && !position.isNone()) {
            TreeMap<Long, TreeView> history = states.computeIfAbsent(position.formation(), key -> new TreeMap<>());
            if (!history.containsKey(position.zxid())) {
                history.put(position.zxid(), TreeView.of(server.replica()));
                // An old source of a part keeps its formation when it follows its successor, and so changes again.
                successions.values().stream()
                        .filter(succession ->
                                succession.filter.isWhole() || !state.mirrors().containsKey(succession.successor))
                        .forEach(succession -> check(succession, position));
            }
        }
        checkSoleCopies(server, state);
        for (MirrorState mirror : state.mirrors().values()) {
            if (mirror.phase().isWritable()) {
                onPromoted(server, mirror);
            } else {
                onFollowing(server, mirror);
            }
        }
        highestSlots.merge(server.toString(), server.replica().appliedSlot(), Math::max);
    }

    /** A promoted mirror must not begin a new copy, until its ensemble is fenced or the operator has removed it. */
    private void checkSoleCopies(SiteServer server, ShippingState state) {
        for (Site source : server.site.sites.all) {
            String key = server.site.name + "/" + source.name;
            Long slot = soleCopies.get(key);
            if (slot == null || server.replica().appliedSlot() < slot) {
                continue;
            }
            MirrorState mirror = state.mirrors().get(source.name);
            if (mirror == null
                    || state.activeFences().stream().anyMatch(fence -> fence.state() == SourceFence.State.FENCED)) {
                soleCopies.remove(key);
            } else if (!mirror.phase().isWritable()) {
                throw new ViolationException(
                        server + " was promoted, and follows " + source + " again without a fence");
            }
        }
    }

    private void onFollowing(SiteServer server, MirrorState mirror) {
        Seen now = new Seen(mirror.applied(), mirror.copy() != null);
        reached.merge(server.site.name, mirror.applied().zxid(), Math::max);
        Seen before = seen.computeIfAbsent(server.toString(), key -> new TreeMap<>())
                .put(mirror.config().name(), now);
        if (comparesStates && !mirror.failure().isEmpty()) {
            throw new ViolationException(server + " has stopped its mirror: " + mirror.failure());
        }
        if (mirror.config().filter().isWhole()
                && mirror.position().zxid() >= mirror.control().beforeZxid()
                && comparesStates) {
            throw new ViolationException(server + " has passed the limit of its operator: " + mirror.position());
        }
        if (now.equals(before) || now.position.isNone()) {
            return;
        }
        if (before != null && comparesStates && now.position.isBefore(before.position)) {
            throw new ViolationException(server + " goes back from " + before.position + " to " + now.position);
        }
        boolean isReplay = server.replica().appliedSlot() <= highestSlots.getOrDefault(server.toString(), 0L);
        if (before != null && before.isCopying && !now.isCopying && !isReplay) {
            server.site.world.count("copy completed");
        }
        TreeView source = stateAt(now.position);
        if (source == null) {
            server.site.world.count("state of a mirror not compared");
        } else if (comparesStates) {
            server.site.world.judge(Check.MIRRORED_STATE);
            compare(server, mirror, source);
        }
    }

    private @Nullable TreeView stateAt(Position position) {
        TreeMap<Long, TreeView> history = states.get(position.formation());
        return history == null ? null : history.get(position.zxid());
    }

    private void compare(SiteServer server, MirrorState mirror, TreeView source) {
        TreeView own = TreeView.of(server.replica());
        String difference = difference(mirror.config(), source, own);
        // During a copy, a part may have a new filter and the znodes of an old one.
        boolean hasOldFilter = difference != null
                && mirror.copy() != null
                && parts.stream()
                        .filter(old -> old.name().equals(mirror.config().name()))
                        .anyMatch(old -> difference(old, source, own) == null);
        if (difference != null && !hasOldFilter) {
            throw new ViolationException(
                    server + " has a state at " + mirror.applied() + " that its source did not have: " + difference);
        }
    }

    private static @Nullable String difference(MirrorConfig config, TreeView source, TreeView own) {
        PathFilter filter = config.filter();
        String difference = filter.isWhole()
                ? TreeView.difference(source.znodes(), own.znodes())
                : TreeView.difference(source.selected(filter, filter.hasEphemerals()), own.mirrored(config));
        if (difference == null && filter.hasSessions() && !source.sessions().equals(own.sessions())) {
            difference = "the sessions are " + own.sessions() + " instead of " + source.sessions();
        }
        return difference;
    }

    private void onPromoted(SiteServer server, MirrorState mirror) {
        String key = server.site.name + "/" + mirror.generation();
        if (!successions.containsKey(key)) {
            Succession succession = new Succession(
                    server.site.name,
                    mirror.applied(),
                    mirror.config().filter(),
                    server.replica().tree().lastZxid(),
                    !lossy.contains(server.site.name));
            successions.put(key, succession);
            soleCopies.put(
                    server.site.name + "/" + mirror.config().name(),
                    server.replica().appliedSlot());
            server.site.world.count(succession.isPlanned ? "planned promotion" : "promotion with loss");
            Position end = succession.end;
            for (long zxid : states.getOrDefault(end.formation(), new TreeMap<>())
                    .tailMap(end.zxid())
                    .keySet()) {
                check(succession, new Position(end.formation(), zxid, Position.UNCOUNTED));
            }
        }
    }

    /** Returns the fenced znodes of a part. The source still deletes ephemerals, and counts the excluded children of a znode. */
    private static SortedMap<String, ZnodeRow> fenced(TreeView source, PathFilter filter) {
        SortedMap<String, ZnodeRow> rows = source.selected(filter, false);
        for (Bytes excluded : filter.excludes()) {
            rows.replaceAll((path, row) ->
                    Paths.contains(excluded, Paths.of(path)) || Paths.of(path).equals(Paths.parent(excluded))
                            ? row.withCounters(row.version(), 0, row.lifetime())
                            : row);
        }
        return rows;
    }

    /** Checks a state of a source against a promotion: its zxid is lower, and a planned promotion has not missed a change. */
    private void check(Succession succession, Position position) {
        if (position.formation() != succession.end.formation()) {
            return;
        }
        if (position.zxid() >= succession.leapZxid) {
            throw new ViolationException("the old source has " + position + ", but its successor began with 0x"
                    + Long.toHexString(succession.leapZxid));
        }
        if (!succession.isPlanned || !succession.end.isBefore(position)) {
            return;
        }
        TreeView last = stateAt(succession.end);
        TreeView later = Objects.requireNonNull(stateAt(position));

        String difference = succession.filter.isWhole()
                ? "it has " + position
                : last == null
                        ? null
                        : TreeView.difference(fenced(last, succession.filter), fenced(later, succession.filter));
        if (difference != null) {
            throw new ViolationException(
                    "the source has changed after a planned switch at " + succession.end + ": " + difference);
        }
    }
}
