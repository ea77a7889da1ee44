package synod.replica.identity.links;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerHello.Start;

/**
 * Detects an old copy of this server's data folder. The folder lists the starts of its server, and each peer stores the last one
 * that it has seen. If a peer knows a start that the list lacks, the folder has also lost promises, and the server loses its vote.
 *
 * <p>Each number is higher than the previous one by a random step. So an old copy cannot catch up by starting several times.
 * {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md} lists the cases that this does not detect.
 *
 * <p>If most disks were rolled back, a late peer knows starts that the working quorum has forgotten, and must not take its vote. So a server
 * that serves with a quorum under log matching drops its earlier starts, and accepts every lower number. From then on its numbers follow
 * the wall clock, so that a start after a restore is higher than the forgotten ones. A wrong clock affects only this detection.
 */
public final class StartHistory {
    /** The number of starts that a directory remembers. */
    public static final int MAX_STARTS = 1_000;

    private static final int MAX_PEERS = 1_000;
    private static final int PEER_NUMBERS = 3;

    /** A random step is at most two seconds of the clock. */
    private static final int NUMBERS_PER_MILLI = 1 << 20;

    /** The year 2109. A later clock must not let the numbers overflow. */
    private static final long MAX_MILLIS = 1L << 42;

    /** The two stored lists. */
    public enum Part {
        OWN,
        PEERS
    }

    /** The disk. */
    public interface Store {
        /** Returns no numbers if the list is missing or damaged. Detection then begins again with this start. */
        List<Long> read(Part part);

        /** Waits for the disk. Returns true if the numbers are durable. */
        boolean write(Part part, List<Long> numbers);

        void writeLater(Part part, List<Long> numbers);

        /** Stores a detection, because its peer may be down at the next start. Returns false if that fails. */
        boolean markOldCopy();

        boolean isMarked();

        /** Removes the mark. If that fails, the next start only recovers once more. */
        void clearMark();

        /** Returns the place, for messages. */
        String directory();
    }

    /** The server whose starts these are. */
    public interface Owner {
        /** Returns true if the server serves with a quorum that has matched its log. */
        boolean isMatched();

        /** Returns true if the server has had no quorum for longer than a failover takes, and its vote is of no use for getting one. */
        boolean isExcluded();

        /**
         * The server must not vote until it has recovered.
         *
         * @param isMarked false if the next start would not know that
         */
        void onOldCopy(String cause, boolean isMarked);
    }

    /** The result of a comparison with the start that a member knows. */
    public enum Verdict {
        AGREES,
        /** The member has probably met a copy of this directory, for example in a staging system. */
        MET_COPY,
        /** This directory is an old copy. It has a new start now, which the next handshake names. */
        OLD_COPY
    }

    private final @Nullable Store store;
    private final @Nullable Owner owner;

    /** The number of the folder, followed by its starts, oldest first. Empty if no start was ever written. */
    private final List<Long> own = new ArrayList<>();

    private final Map<NodeId, Start> peers = new LinkedHashMap<>();
    private final LongSupplier coins;

    /** As in the store, which the event loop must not ask at each review. */
    private boolean isOldCopy;

    /** True once this start has served with a quorum. A later failover does not put the data in question again. */
    private boolean wasMatched;

    /**
     * Creates a history for connections that never vote. It names no start at all: the files may belong to a copy of the ensemble, whose
     * starts would stop healthy members.
     */
    public StartHistory() {
        this.store = null;
        this.owner = null;
        this.coins = () -> 0;
    }

    /** Reads the starts of the peers. {@link #withNewStart} must follow before the first link. */
    public StartHistory(Store store, Owner owner, LongSupplier coins) {
        this.store = store;
        this.owner = owner;
        this.coins = coins;
        this.isOldCopy = store.isMarked();
        List<Long> others = store.read(Part.PEERS);
        for (int i = 0; i + PEER_NUMBERS <= others.size(); i += PEER_NUMBERS) {
            peers.put(NodeId.of(others.get(i).intValue()), new Start(others.get(i + 1), others.get(i + 2)));
        }
    }

    /** Records a start, waits for the disk, and returns this history. Another thread may run it while the server loads its data. */
    public StartHistory withNewStart(long wallMillis) {
        Store files = Objects.requireNonNull(store);
        List<Long> before = files.read(Part.OWN);
        List<Long> after = withStart(before, wallMillis, coins);
        // Peers must learn only of starts that are on the disk. With a full disk, this start counts as the last one.
        own.addAll(files.write(Part.OWN, after) ? after : before);
        return this;
    }

    /** Returns true if the folder was revealed as an old copy, and its server has not recovered since. */
    public boolean isOldCopy() {
        return isOldCopy;
    }

    /** The server has caught up with what the copy had forgotten. */
    public void onRecovered() {
        isOldCopy = false;
        if (store != null) {
            store.clearMark();
        }
    }

    private static List<Long> withStart(List<Long> before, long wallMillis, LongSupplier coins) {
        List<Long> after = new ArrayList<>(before.isEmpty() ? List.of(coins.getAsLong() | 1, 0L) : before);
        long next = after.get(after.size() - 1) + 1 + Math.floorMod(coins.getAsLong(), Integer.MAX_VALUE);
        // A complete list begins with 0. It keeps to small steps, as earlier releases do.
        long millis = after.get(1) == 0 ? 0 : Math.min(wallMillis, MAX_MILLIS);
        after.add(Math.max(next, millis * NUMBERS_PER_MILLI + Math.floorMod(coins.getAsLong(), NUMBERS_PER_MILLI)));
        if (after.size() > 1 + MAX_STARTS) {
            after.remove(1);
        }
        return after;
    }

    /** Drops the earlier starts once log matching has confirmed the data. */
    public void review() {
        wasMatched |= owner != null && !isOldCopy && owner.isMatched();
        if (store != null && wasMatched && own.size() > 2) {
            own.subList(1, own.size() - 1).clear();
            store.writeLater(Part.OWN, List.copyOf(own));
        }
    }

    /** Returns the present start of this server. */
    public Start own() {
        return own.isEmpty() ? Start.NONE : new Start(own.get(0), own.get(own.size() - 1));
    }

    /** Returns the last known start of a peer. */
    public Start of(NodeId peer) {
        return peers.getOrDefault(peer, Start.NONE);
    }

    /** Stores the start of a peer that has accepted this server. */
    public void remember(NodeId peer, Start start) {
        // A peer that only asks a question names no start, and may still have an old copy.
        if (store == null || start.equals(of(peer)) || start.equals(Start.NONE)) {
            return;
        }
        peers.remove(peer);
        peers.put(peer, start);
        if (peers.size() > MAX_PEERS) {
            peers.remove(peers.keySet().iterator().next());
        }
        List<Long> numbers = new ArrayList<>();
        peers.forEach((id, last) -> numbers.addAll(List.of((long) id.value(), last.folder(), last.number())));
        store.writeLater(Part.PEERS, numbers);
    }

    /** Returns true if the folder agrees with the start that a peer knows. */
    boolean contains(Start known) {
        review();
        // A new folder has another number, and recovers its promises before it votes.
        return own.isEmpty()
                || known.folder() != own.get(0)
                || known.number() < own.get(1)
                || own.subList(1, own.size()).contains(known.number());
    }

    /**
     * Compares the folder with the start that a member knows. A server whose data a quorum has confirmed blames a copy, and stores that
     * start under its own number, so that a restart does not change its mind. But a reverted virtual machine also remembers a quorum. So the
     * member is right in the end if this server stays excluded.
     */
    public Verdict check(NodeId self, NodeId peer, Start known) {
        if (store == null || owner == null || contains(known)) {
            return Verdict.AGREES;
        }
        if (!isOldCopy && (wasMatched || known.equals(peers.get(self))) && !owner.isExcluded()) {
            remember(self, known);
            return Verdict.MET_COPY;
        }
        boolean isMarked = store.markOldCopy();
        isOldCopy = true;
        wasMatched = false;
        if (isMarked) {
            continueAbove(store, known);
        }
        owner.onOldCopy(
                "the directory " + store.directory() + " is an old copy: server " + peer.value()
                        + " knows a later start of this server",
                isMarked);
        return Verdict.OLD_COPY;
    }

    /** The number of the folder stays, so that a second restore of the same copy is detected too. */
    private void continueAbove(Store files, Start forgotten) {
        long next =
                Math.max(own().number(), forgotten.number()) + 1 + Math.floorMod(coins.getAsLong(), Integer.MAX_VALUE);
        List<Long> numbers = List.of(forgotten.folder(), next);
        own.clear();
        // Peers must learn only of starts that are on the disk.
        own.addAll(files.write(Part.OWN, numbers) ? numbers : List.of());
    }
}
