package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.LogNote;
import synod.replica.log.LogSettings;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;

/**
 * Compares the states of the servers. Every {@link LogSettings#digestSlots} slots, each server sends the digest of its state
 * to the others. If two digests of one slot differ, a majority shows which server is wrong.
 */
public final class DigestComparison {
    private static final int KEPT = 8;

    /** The last slots that one server reported, with their digests. The last place is for a slot between the regular ones. */
    private static final class Reported {
        final long[] slots = new long[KEPT + 1];
        final long[] digests = new long[KEPT + 1];
    }

    private final NodeId self;
    private final int interval;
    private final PeerPort peers;
    private final Consumer<Note> notes;
    private final SortedMap<NodeId, Reported> reported = new TreeMap<>();

    public DigestComparison(NodeId self, LogSettings settings, PeerPort peers, Consumer<Note> notes) {
        this.self = self;
        this.interval = settings.digestSlots();
        this.peers = peers;
        this.notes = notes;
    }

    /** Returns true if the servers compare their states at this slot. */
    public boolean isDue(long slot) {
        return slot % interval == 0;
    }

    /** Sends the digest of this server's state. Returns false if a majority has another state. */
    public boolean onApplied(long slot, long digest, Membership membership) {
        keep(self, slot, digest);
        for (NodeId member : members(membership)) {
            if (!member.equals(self)) {
                peers.send(member, new PeerMessage.StateDigest(slot, digest));
            }
        }
        return agrees(slot, digest, membership);
    }

    /** Takes the digest of a peer's state. Returns false if a majority has another state than this server. */
    public boolean onReported(NodeId peer, long slot, long digest, Membership membership) {
        keep(peer, slot, digest);
        // Without a digest of its own, this server has nothing to compare. If it is behind, onApplied compares later.
        return !hasReported(self, slot) || agrees(slot, find(self, slot, digest), membership);
    }

    /** Begins a comparison at the present slot, which need not be a regular one. The caller asks the peers for their digests. */
    void beginProbe(long slot, long digest) {
        reported.values().forEach(last -> last.slots[KEPT] = 0);
        keep(self, slot, digest);
    }

    void forget() {
        reported.clear();
    }

    private boolean agrees(long slot, long own, Membership membership) {
        for (NodeId peer : members(membership)) {
            long theirs = find(peer, slot, own);
            if (theirs == own) {
                continue;
            }
            if (hasMajority(slot, theirs, membership)) {
                notes.accept(new LogNote.Diverged(slot, own, theirs, peer));
                return false;
            }
            notes.accept(new LogNote.DigestsDiffer(peer, slot, own, theirs, hasMajority(slot, own, membership)));
        }
        return true;
    }

    private boolean hasMajority(long slot, long digest, Membership membership) {
        int same = 0;
        for (var voter : membership.voters()) {
            if (hasReported(voter.id(), slot) && find(voter.id(), slot, digest) == digest) {
                same++;
            }
        }
        return same > membership.voters().size() / 2;
    }

    private static List<NodeId> members(Membership membership) {
        List<NodeId> members = new ArrayList<>();
        membership.voters().forEach(voter -> members.add(voter.id()));
        members.addAll(membership.observers());
        return members;
    }

    private void keep(NodeId node, long slot, long digest) {
        Reported last = reported.computeIfAbsent(node, any -> new Reported());
        last.slots[place(slot)] = slot;
        last.digests[place(slot)] = digest;
    }

    private boolean hasReported(NodeId node, long slot) {
        Reported last = reported.get(node);
        return last != null && last.slots[place(slot)] == slot;
    }

    /** Returns the digest that a server reported for a slot, or {@code otherwise}. */
    private long find(NodeId node, long slot, long otherwise) {
        Reported last = reported.get(node);
        return last != null && last.slots[place(slot)] == slot ? last.digests[place(slot)] : otherwise;
    }

    private int place(long slot) {
        return isDue(slot) ? (int) (slot / interval % KEPT) : KEPT;
    }
}
