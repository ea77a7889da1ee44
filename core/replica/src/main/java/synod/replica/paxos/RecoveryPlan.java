package synod.replica.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.StoppedServer;

/**
 * The state with which an ensemble continues after the disks of a majority are lost. All slots that one of the disks knows to
 * be chosen stay. After them, each slot gets the value with the highest ballot that any disk has accepted, as a new leader
 * would choose it (<i>Paxos Made Simple</i>, section 2.3): it may have been acknowledged.
 *
 * @param base the server whose disk has the longest chosen log
 * @param decided the values after its chosen slots, without gaps
 * @param missing the voters whose disks are lost
 */
public record RecoveryPlan(Disk base, SortedMap<Long, Entry> decided, List<Integer> missing) {
    /**
     * Facts about one disk.
     *
     * @param server the number of its server
     * @param ensemble the id of its ensemble
     * @param members the voters, as far as this disk knows
     * @param isVoting true if the server has all its promises
     * @param isInDoubt true if the server may have lost early votes
     * @param chosen the slot up to which everything is chosen
     * @param lastMillis the time of the last accepted write; 0 for none
     * @param undecided the accepted values after {@code chosen}
     */
    public record Disk(
            int server,
            long ensemble,
            Membership members,
            boolean isVoting,
            boolean isInDoubt,
            long chosen,
            long lastMillis,
            List<Entry> undecided) {
        /** Copies the list. */
        public Disk {
            undecided = List.copyOf(undecided);
        }

        /** Returns the facts about the disk of a server; null if it was never a member of an ensemble. */
        public static @Nullable Disk of(int server, StoppedServer content) {
            VoterList voters = content.voters();
            if (voters == null || content.ensembleId() == 0) {
                return null;
            }
            return new Disk(
                    server,
                    content.ensembleId(),
                    voters.membership(List.of(), Bytes.EMPTY),
                    content.isVoting(),
                    content.isInDoubt(),
                    content.chosenUpTo(),
                    content.lastMillis(),
                    List.copyOf(content.undecided().values()));
        }
    }

    /** Thrown if there is nothing to recover, or if the disks do not belong together. */
    public static final class UnsuitableDisksException extends Exception {
        private static final long serialVersionUID = 1L;

        private UnsuitableDisksException(String message) {
            super(message);
        }
    }

    /** Makes the plan from all disks that are left. */
    public static RecoveryPlan of(List<Disk> disks) throws UnsuitableDisksException {
        Disk base = disks.stream().max(Comparator.comparingLong(Disk::chosen)).orElse(null);
        if (base == null) {
            throw new UnsuitableDisksException("there are no disks");
        }
        long voting = 0;
        boolean hasAllVotes = false;
        for (Disk disk : disks) {
            if (disk.ensemble != base.ensemble) {
                throw new UnsuitableDisksException("server " + disk.server + " belongs to ensemble "
                        + Long.toHexString(disk.ensemble) + ", and server " + base.server + " to ensemble "
                        + Long.toHexString(base.ensemble) + ": leave out the files of one of them");
            }
            int index = base.members.indexOf(NodeId.of(disk.server));
            voting |= index >= 0 && disk.isVoting ? 1L << index : 0;
            hasAllVotes |= index >= 0 && disk.isVoting && !disk.isInDoubt;
        }
        List<Integer> missing = missing(base, voting);
        // As in an election, voters that are all in doubt need each other voter.
        if (base.members.quorums().isPrepareQuorum(voting) && (hasAllVotes || missing.isEmpty())) {
            throw new UnsuitableDisksException(
                    "no recovery is needed: these servers are a quorum. Start them. Start the"
                            + " others with empty data directories, and they copy the data");
        }
        return new RecoveryPlan(base, decided(disks, base.chosen), missing);
    }

    private static SortedMap<Long, Entry> decided(List<Disk> disks, long chosen) {
        TreeMap<Long, Entry> highest = new TreeMap<>();
        for (Disk disk : disks) {
            for (Entry entry : disk.undecided) {
                Entry known = highest.get(entry.slot());
                boolean isIntact = !(entry.value() instanceof Value.Damaged);
                if (entry.slot() > chosen
                        && isIntact
                        && (known == null || entry.ballot().isAbove(known.ballot()))) {
                    highest.put(entry.slot(), entry);
                }
            }
        }
        if (!highest.isEmpty()) {
            for (long slot = chosen + 1; slot < highest.lastKey(); slot++) {
                highest.putIfAbsent(slot, new Entry(slot, Ballot.ZERO, Value.NO_OP));
            }
        }
        return highest;
    }

    private static List<Integer> missing(Disk base, long voting) {
        List<Integer> missing = new ArrayList<>();
        for (int i = 0; i < base.members.voters().size(); i++) {
            if ((voting & 1L << i) == 0) {
                missing.add(base.members.voters().get(i).id().value());
            }
        }
        return missing;
    }

    /** Returns the slots of {@link #decided} whose values no disk has. They get a value without effect. */
    public List<Long> holes() {
        return decided.values().stream()
                .filter(entry -> entry.ballot().equals(Ballot.ZERO))
                .map(Entry::slot)
                .toList();
    }

    /** Returns the time after which the lost disks may have acknowledged writes; 0 if it is unknown. */
    public long lossBeginsMillis(List<Disk> disks) {
        return disks.stream().mapToLong(Disk::lastMillis).max().orElse(0);
    }

    /** Returns a value of the plan, for tests. */
    @Nullable
    Value valueAt(long slot) {
        Entry entry = decided.get(slot);
        return entry == null ? null : entry.value();
    }
}
