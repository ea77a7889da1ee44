package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.paxos.Ballot;
import synod.replica.paxos.PaxosReplica;

/** Decides for a single write whether {@code docs/reference/consistency.md} allows its loss, and why. */
final class AllowedLosses {
    enum Reason {
        /** A disk was restored from a snapshot that is older than the write, and the write's leader was elected before that restore. */
        DISK_ROLLBACK,

        /** A rollback across a membership change has left two quorums, and the side with the write was emptied or quarantined. */
        SPLIT_BRAIN,

        /** All voters have lost power with {@code synod.durability=replicas}, and a server has named an earlier write as its last. */
        POWER_LOSS,

        /** A forced recovery has continued from a server that lacked the write. */
        FORCED_RECOVERY,

        /** A wrong address has led the server to a leader in the clone of its cluster, or in the original. These are separate clusters. */
        LEADER_OF_A_CLONE,

        /** A wrong address has completed the leader's quorum with a copy of a member that runs in another deployment. */
        COPY_IN_THE_QUORUM,

        /** The deployment has ended up with an ensemble that does not descend from that of the write. */
        OTHER_ENSEMBLE;

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /**
     * The first sign that a write is committed: its reply, or its znode on a serving server.
     *
     * @param electedAt the time of the election of the leader that this server followed
     * @param crossesClones true if only one of this server and that leader is a clone
     * @param needsCopy true if that leader has a quorum only with a copy in another deployment
     */
    private record Commit(
            String deployment, long ensembleId, long at, long electedAt, boolean crossesClones, boolean needsCopy) {}

    /** The first ballots of two ensembles can be equal. */
    private record Leadership(long ensembleId, Ballot ballot) {}

    private record Election(SimHost leader, long at) {}

    /**
     * A disk snapshot that has replaced the data of a machine.
     *
     * @param ensembleId 0 for a snapshot from before the bootstrap. Such disks form the same ensemble again
     * @param takenAt the snapshot is older than all later events of the deployment
     * @param crossesMemberChange true if the members have changed since the snapshot
     */
    private record Restore(String deployment, long ensembleId, long takenAt, long at, boolean crossesMemberChange) {}

    private record MemberChange(String deployment, long ensembleId, ConsensusNote.MembershipChanged note) {}

    private record Recovery(long replaced, BitSet kept) {}

    private final IdentityWorld world;
    private final Map<Integer, Commit> commits = new HashMap<>();
    private final List<Restore> restores = new ArrayList<>();
    private final Map<Leadership, Election> elections = new HashMap<>();
    private final Map<MemberChange, Long> memberChanges = new HashMap<>();

    /** By the ensemble id of the new timeline. */
    private final Map<Long, Recovery> recoveries = new HashMap<>();

    private final BitSet unsynced = new BitSet();
    private final BitSet discarded = new BitSet();

    AllowedLosses(IdentityWorld world) {
        this.world = world;
    }

    void onCommitted(int write, SimHost host) {
        if (!commits.containsKey(write)) {
            long now = world.timeline.now();
            Election election = elections.getOrDefault(
                    new Leadership(host.ensembleId(), host.leaderBallot), new Election(host, now));
            boolean crossesClones = election.leader.isClone != host.isClone;
            commits.put(
                    write,
                    new Commit(
                            host.deployment,
                            host.ensembleId(),
                            now,
                            election.at,
                            crossesClones,
                            needsCopy(election.leader, host.deployment)));
            dateDisks();
        }
    }

    private static boolean needsCopy(SimHost leader, String deployment) {
        PaxosReplica node = leader.replica();
        if (node == null || leader.links == null) {
            return false;
        }
        List<SimHost> side = new ArrayList<>(leader.links.peers());
        side.add(leader);
        Set<NodeId> copies = side.stream()
                .filter(each -> each.files.data.isCopy && !each.deployment.equals(deployment))
                .map(each -> each.files.myid)
                .collect(Collectors.toSet());
        // A link to a member of the other side is open, but adds no vote.
        Set<NodeId> others = side.stream()
                .filter(each -> each.leaderBallot.equals(leader.leaderBallot))
                .map(each -> each.files.myid)
                .filter(id -> !copies.contains(id))
                .collect(Collectors.toSet());
        return !copies.isEmpty() && !node.membership().isQuorum(others::contains);
    }

    void onNote(SimHost host, Note note) {
        if (note instanceof ConsensusNote.Elected elected) {
            elections.put(
                    new Leadership(host.ensembleId(), elected.ballot()), new Election(host, world.timeline.now()));
        } else if (note instanceof ConsensusNote.MembershipChanged changed) {
            memberChanges.putIfAbsent(
                    new MemberChange(host.deployment, host.ensembleId(), changed), world.timeline.now());
            dateDisks();
        }
    }

    /** Marks the disks with the time, which their snapshots inherit. */
    void dateDisks() {
        for (SimHost host : world.hosts) {
            host.files.data.holder = host;
            NodeId writer = host.files.data.writer;
            if (writer != null && !writer.equals(host.files.self())) {
                // The server refuses this disk, so it stays as old as it is.
                continue;
            }
            host.files.data.usedAt.put(host.deployment, world.timeline.now());
            if (host.ensembleId() != 0) {
                host.files.data.ensembleId = host.ensembleId();
            }
        }
    }

    /** An operator gives a machine other data. Once a disk has a copy, a swap can roll a machine back too. */
    void onReplacing(SimHost host, SimDirectory next) {
        boolean hasCopy = next.isCopy || next.isOfClone || host.files.data.isCopy || host.isClone;
        boolean isUsable = next.hasJournalRoot() && host.files.myid.equals(next.writer);
        if (hasCopy && isUsable && next.holder != host) {
            long takenAt = next.usedAt.getOrDefault(host.deployment, 0L);
            boolean crossesMemberChange = memberChanges.entrySet().stream()
                    .anyMatch(change -> change.getValue() > takenAt
                            && change.getKey().ensembleId == next.ensembleId
                            && (change.getKey().deployment.equals(host.deployment)
                                    || next.usedAt.containsKey(change.getKey().deployment)));
            Restore restore =
                    new Restore(host.deployment, next.ensembleId, takenAt, world.timeline.now(), crossesMemberChange);
            world.trace(host + " gets a snapshot: " + restore);
            restores.add(restore);
            host.hasRestoredDisk = true;
        }
        if (next != host.files.data) {
            onDiscarded(host.files.data);
        }
    }

    void onDiscarded(SimDirectory data) {
        discarded.or(data.shown);
    }

    /** Returns true if a machine has a write only because it has got a disk snapshot from another deployment. */
    boolean isImported(int write, SimHost host) {
        Commit commit = commits.get(write);
        return commit != null && host.files.data.isCopy && !commit.deployment.equals(host.deployment);
    }

    void onUnsynced(int write) {
        unsynced.set(write);
    }

    void onRecovered(long replaced, long successor, BitSet kept) {
        recoveries.put(successor, new Recovery(replaced, kept));
    }

    /** Returns the reason why an ensemble may lack a committed write, or null if it must have it. */
    @Nullable
    Reason of(int write, long ensembleId) {
        Commit commit = commits.get(write);
        if (commit == null) {
            throw new IllegalArgumentException("no client has seen write " + write);
        }
        if (commit.ensembleId != ensembleId) {
            return ofOtherTimeline(write, commit, ensembleId);
        }
        List<Restore> older = restores.stream()
                .filter(each -> each.deployment.equals(commit.deployment)
                        && (each.ensembleId == ensembleId || each.ensembleId == 0)
                        && each.takenAt < commit.at)
                .toList();
        if (older.stream().anyMatch(each -> commit.electedAt <= each.at)) {
            return Reason.DISK_ROLLBACK;
        }
        if (discarded.get(write) && older.stream().anyMatch(Restore::crossesMemberChange)) {
            return Reason.SPLIT_BRAIN;
        }
        if (commit.crossesClones) {
            return Reason.LEADER_OF_A_CLONE;
        }
        if (commit.needsCopy) {
            return Reason.COPY_IN_THE_QUORUM;
        }
        return unsynced.get(write) ? Reason.POWER_LOSS : null;
    }

    /** A write that a recovery has kept is in the first files of its timeline, so no rollback of that timeline can lose it. */
    private @Nullable Reason ofOtherTimeline(int write, Commit commit, long ensembleId) {
        Recovery last = recoveries.get(ensembleId);
        if (last != null && last.kept.get(write)) {
            return null;
        }
        for (Recovery each = last; each != null; each = recoveries.get(each.replaced)) {
            if (each.replaced == commit.ensembleId) {
                return Reason.FORCED_RECOVERY;
            }
        }
        return Reason.OTHER_ENSEMBLE;
    }
}
