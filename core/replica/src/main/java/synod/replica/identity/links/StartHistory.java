package synod.replica.identity.links;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.identity.data.DataProblem;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.PeerHello.Start;

/**
 * Detects an old copy of this server's data folder. The folder lists the starts of its server, and each peer stores the last one
 * that it has seen. If a peer knows a start that the list lacks, the folder has also lost promises, and the server stops.
 *
 * <p>Each number is higher than the previous one by a random step. So an old copy cannot catch up by starting several times.
 * {@code docs/internals/decisions/0003-voters-recover-before-they-vote.md} lists the cases that this does not detect.
 *
 * <p>If most disks were rolled back, a late peer knows starts that the working quorum has forgotten, and must not stop it. So a server
 * that serves with a quorum under log matching drops its earlier starts, and no lower number stops it. From then on its numbers follow
 * the wall clock, so that a start after a restore is higher than the forgotten ones. A wrong clock affects only this detection.
 */
public final class StartHistory {
    private static final String ADVICE =
            "The copy lacks promises and writes, and must not vote. Start the server with the newer"
                    + " directory. If most voters have only old copies, move nothing: the offline steps of \"synod recover\" use all of them."
                    + " If the other voters have a quorum, a server with an empty directory copies their data."
                    + " If a member has run on data of a staging system, see \"Data from a staging copy\" in docs/operate/data.md";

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

        /** Returns the place, for messages. */
        String directory();
    }

    /** The server whose starts these are. */
    public interface Owner {
        /** Returns true if the server serves with a quorum that has matched its log. */
        boolean isMatched();

        /**
         * The server must stop.
         *
         * @param isMarked false if the next start would not know of the problem
         */
        void onOldCopy(DataProblem problem, boolean isMarked);
    }

    private final @Nullable Store store;
    private final @Nullable Owner owner;

    /** The number of the folder, followed by its starts, oldest first. Empty if no start was ever written. */
    private final List<Long> own = new ArrayList<>();

    private final Map<NodeId, Start> peers = new LinkedHashMap<>();
    private boolean isRevealed;

    /** True once this start has served with a quorum. A later failover does not put the data in question again. */
    private boolean wasMatched;

    /** The member that has named the stored start of a copy before then. */
    private @Nullable NodeId refused;

    /**
     * Creates a history for connections that never vote. It names no start at all: the files may belong to a copy of the ensemble, whose
     * starts would stop healthy members.
     */
    public StartHistory() {
        this.store = null;
        this.owner = null;
    }

    /**
     * Records a start, and waits for the disk.
     *
     * @throws UnusableStateException if the folder is known to be an old copy
     */
    public StartHistory(Store store, Owner owner, long wallMillis, LongSupplier coins) {
        this.store = store;
        this.owner = owner;
        DataProblem known = problemOf(store);
        if (known != null) {
            throw new UnusableStateException(known.text());
        }
        List<Long> before = store.read(Part.OWN);
        List<Long> after = withStart(before, wallMillis, coins);
        // Peers must learn only of starts that are on the disk. With a full disk, this start counts as the last one.
        own.addAll(store.write(Part.OWN, after) ? after : before);
        List<Long> others = store.read(Part.PEERS);
        for (int i = 0; i + PEER_NUMBERS <= others.size(); i += PEER_NUMBERS) {
            peers.put(NodeId.of(others.get(i).intValue()), new Start(others.get(i + 1), others.get(i + 2)));
        }
    }

    /** Returns a problem if a peer has revealed the folder as an old copy. */
    public static @Nullable DataProblem problemOf(Store store) {
        return store.isMarked() ? oldCopy(store, "another server") : null;
    }

    private static DataProblem oldCopy(Store store, String peer) {
        return new DataProblem(
                "the directory " + store.directory() + " is an old copy: " + peer
                        + " knows a later start of this server",
                ADVICE,
                true);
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
        wasMatched |= owner != null && !isRevealed && owner.isMatched();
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
     * Returns true if the folder {@link #contains} the start that a member knows. Otherwise it stops the server, unless a quorum has vouched
     * for its data. That member has then met a copy of this directory, for example in a staging system. The start of the copy is stored under
     * the own number, so that one such member cannot stop the next start either. Two can: a reverted virtual machine also believes that a
     * quorum has vouched for it.
     */
    public boolean check(NodeId self, NodeId peer, Start known) {
        boolean isOfCopy = known.equals(peers.get(self));
        if (store == null || owner == null || contains(known)) {
            return !isRevealed && !isOfCopy;
        }
        if (wasMatched) {
            remember(self, known);
        } else if (isOfCopy && (refused == null || refused.equals(peer))) {
            refused = peer;
        } else {
            isRevealed = true;
            owner.onOldCopy(oldCopy(store, "server " + peer.value()), store.markOldCopy());
        }
        return false;
    }
}
