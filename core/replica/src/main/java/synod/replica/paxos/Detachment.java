package synod.replica.paxos;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.OpenedJournal;
import synod.kernel.FeatureLevel;
import synod.kernel.MajorityQuorums;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.replica.StoppedServer;
import synod.replica.log.LogApplier;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.NewState;
import synod.replica.wire.peer.RecordCodec;
import synod.snapshot.SnapshotStore;

/**
 * Makes a stopped voter the only voter of an ensemble of its own, with the data on its disk. This is the way back after
 * a majority of the disks is lost. Writes that this voter never accepted are lost.
 */
public final class Detachment implements AutoCloseable {
    private final NodeId self;
    private final Journal journal;
    private ReplicaIdentity identity = ReplicaIdentity.UNKNOWN;
    private long lastAccepted;
    private boolean hasMemberChange;

    private Detachment(Disk journalDisk, JournalSettings settings, NodeId self) {
        this.self = self;
        OpenedJournal opened = Journal.open(journalDisk, settings, this::onRecord);
        this.journal = opened.journal();
        if (hasMemberChange || identity.membership() != null) {
            // The log would bring the other voters back.
            journal.close();
            throw new UnusableStateException(
                    "nothing was changed: the members of this ensemble have changed since its first"
                            + " start, so this directory cannot become standalone. Save its data with synod recover");
        }
        boolean isVoter = identity.isVoting() && identity.diskIds().size() > 1;
        if (!isVoter || !opened.damage().isEmpty()) {
            journal.close();
            throw new UnusableStateException(
                    isVoter
                            ? "the journal is damaged, so this server cannot tell what it accepted: start a new ensemble"
                                    + " from a backup"
                            : "this is not the data directory of a voter that has all its data: it was standalone, observed, or"
                                    + " was still recovering from a lost disk");
        }
    }

    /**
     * Reads the journal of a stopped voter.
     *
     * @throws UnusableStateException if it cannot become a single server; the message says why
     * @throws synod.journal.UnusableFormatException if the files have a newer format
     * @throws synod.journal.DiskFailureException if the disk fails
     */
    public static Detachment open(Disk journalDisk, JournalSettings settings, NodeId self) {
        return new Detachment(journalDisk, settings, self);
    }

    private void onRecord(long position, JournalRecord entry) {
        Record decoded;
        try {
            decoded = RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("the journal's record " + position + " cannot be read: " + e.getMessage());
        }
        if (decoded instanceof Record.Identified identified) {
            identity = identified.identity();
        }
        hasMemberChange |= decoded instanceof Record.Accepted accepted && accepted.value() instanceof Value.Configure;
        if (!(decoded instanceof Record.EarlyVotes)) {
            lastAccepted = Math.max(lastAccepted, RecordCodec.slot(decoded));
        }
    }

    /** Returns the voters that the data folder belongs to. */
    public @Nullable VoterList voters() {
        return identity.voters();
    }

    /** Returns the last slot in which this voter accepted a value. */
    public long lastAccepted() {
        return lastAccepted;
    }

    /** Returns a code of this disk, which the operator repeats to confirm. */
    public String code() {
        return Integer.toHexString((int) identity.diskId());
    }

    /**
     * Records durably that this server is the only voter, and saves its state. Only an ensemble begins an epoch with each leadership. So
     * a replay of the same slots would give other zxids from now on, and other results for the requests that check them.
     * The other voters may have given out later zxids, and a mirror may have been promoted, so the state leaps and waits as in a recovery.
     *
     * @param before the content of the disk before this call
     */
    public void detach(StoppedServer before, Disk snapshots) {
        LogApplier state = before.recover(before.undecidedWithoutGap());
        NodeNumbers diskIds = NodeNumbers.NONE.with(self, identity.diskId());
        journal.append(JournalEntries.of(new Record.Identified(new ReplicaIdentity(
                identity.diskId(), List.of(), diskIds, new MajorityQuorums(1), NodeNumbers.NONE, true))));
        journal.fsync();
        if (state.featureLevel() != FeatureLevel.NONE) {
            NewState.write(state, Membership.ofVoters(self.value()), SnapshotStore.open(snapshots));
        }
    }

    @Override
    public void close() {
        journal.close();
    }
}
