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

    /** The last slots that one server reported, with their digests. */
    private static final class Reported {
        final long[] slots = new long[KEPT];
        final long[] digests = new long[KEPT];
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
        long own = find(self, slot, digest);
        return agrees(slot, own, membership);
    }

    private boolean agrees(long slot, long own, Membership membership) {
        int voters = membership.voters().size();
        for (NodeId peer : members(membership)) {
            long theirs = find(peer, slot, own);
            if (theirs == own) {
                continue;
            }
            int same = 0;
            for (var voter : membership.voters()) {
                if (!voter.id().equals(self) && find(voter.id(), slot, own) == theirs) {
                    same++;
                }
            }
            if (same > voters / 2) {
                notes.accept(new LogNote.Diverged(slot, own, theirs, peer));
                return false;
            }
            notes.accept(new LogNote.DigestsDiffer(peer, slot, own, theirs));
        }
        return true;
    }

    private static List<NodeId> members(Membership membership) {
        List<NodeId> members = new ArrayList<>();
        membership.voters().forEach(voter -> members.add(voter.id()));
        members.addAll(membership.observers());
        return members;
    }

    private void keep(NodeId node, long slot, long digest) {
        Reported last = reported.computeIfAbsent(node, any -> new Reported());
        int place = (int) (slot / interval % KEPT);
        last.slots[place] = slot;
        last.digests[place] = digest;
    }

    /** Returns the digest that a server reported for a slot, or {@code otherwise}. */
    private long find(NodeId node, long slot, long otherwise) {
        Reported last = reported.get(node);
        if (last == null) {
            return otherwise;
        }
        int place = (int) (slot / interval % KEPT);
        return last.slots[place] == slot ? last.digests[place] : otherwise;
    }
}
