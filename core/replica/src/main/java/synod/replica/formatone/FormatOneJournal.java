package synod.replica.formatone;

import java.util.ArrayList;
import java.util.List;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.LostRecords;
import synod.journal.Replay;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.Value;
import synod.paxos.Ballot;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.RecordCodec;

/**
 * Appends the records of a journal of format 1 to a new journal. Only commands and identities differ from the present format.
 *
 * <pre>
 * identity  = disk id:8  count:4  disk id of the founder:8*  disk ids:numbers  generations:numbers  is voting:1
 * numbers   = count:1  (node:1  number:8)*
 * </pre>
 */
final class FormatOneJournal implements Replay {
    private final Journal to;
    private final NodeId self;
    private final Membership members;
    private final long snapshotSlot;
    private final boolean isSnapshotLost;
    private ReplicaIdentity identity = ReplicaIdentity.UNKNOWN;
    private Ballot impliedPromise = Ballot.ZERO;
    private long identityPosition;

    /** The old position of the last identity before the newest generation. Damage before it is repaired. */
    private long repairedBefore;

    /**
     * @param members the members with which the ensemble was formed
     * @param snapshotSlot of the converted snapshot; 0 without one
     * @param isSnapshotLost true if a snapshot is damaged
     */
    FormatOneJournal(Journal to, NodeId self, Membership members, long snapshotSlot, boolean isSnapshotLost) {
        this.to = to;
        this.self = self;
        this.members = members;
        this.snapshotSlot = snapshotSlot;
        this.isSnapshotLost = isSnapshotLost;
    }

    @Override
    public void onRecord(long position, JournalRecord old) {
        try {
            if (old.kind() == RecordCodec.IDENTIFIED) {
                identify(position, identity(new ByteReader(old.body())));
                return;
            }
            Record entry = RecordCodec.decode(old.kind(), old.slot(), old.round(), old.node(), old.body());
            if (entry instanceof Record.Accepted accepted) {
                accept(accepted);
            } else if (entry instanceof Record.ChosenUpTo chosen) {
                // Below a snapshot from a peer, the journal may have values that were not chosen. So the record only
                // counts together with the newest snapshot.
                append(new Record.ChosenUpTo(chosen.slot(), isSnapshotLost ? chosen.slot() : snapshotSlot));
            } else {
                append(entry);
            }
        } catch (MalformedBytesException e) {
            throw unreadable(position, e);
        }
    }

    /** Records the damage of the old journal. Without it, the server would vote as if it had lost nothing. */
    void finish(List<LostRecords> damage) {
        boolean hasLostPromises = false;
        for (LostRecords lost : damage) {
            if (lost instanceof LostRecords.Body body && body.kind() == RecordCodec.ACCEPTED) {
                try {
                    accept(RecordCodec.decodeDamaged(body.kind(), body.slot(), body.round(), body.node()));
                } catch (MalformedBytesException e) {
                    throw unreadable(body.position(), e);
                }
            } else {
                hasLostPromises |= lost.lastPosition() >= repairedBefore;
            }
        }
        if (hasLostPromises && members.voters().size() == 1) {
            throw new UnusableStateException("its journal has lost records, and no other voter has them."
                    + " Start a new data directory from the newest snapshot with synod seed");
        }
        if (hasLostPromises) {
            // A replica without a disk id recovers before it votes.
            append(new Record.Identified(new ReplicaIdentity(
                    0,
                    identity.founderDiskIds(),
                    identity.diskIds(),
                    identity.quorums(),
                    identity.generations(),
                    false)));
        }
    }

    private void accept(Record.Accepted old) throws MalformedBytesException {
        if (old.slot() > snapshotSlot) {
            Value value = old.value() instanceof Value.Command command
                    ? new Value.Command(FormatOneCommand.convert(command.bytes()))
                    : old.value();
            append(new Record.Accepted(old.ballot(), old.slot(), value));
        } else if (old.ballot().isAbove(impliedPromise)) {
            // The snapshot contains the value, but not the promise that the acceptance implies.
            impliedPromise = old.ballot();
            append(new Record.Promised(impliedPromise));
        }
    }

    private void identify(long position, ReplicaIdentity next) {
        if (next.generations().of(self) > identity.generations().of(self)) {
            repairedBefore = identityPosition;
        }
        identityPosition = position;
        identity = next;
        append(new Record.Identified(next));
    }

    private ReplicaIdentity identity(ByteReader in) throws MalformedBytesException {
        long diskId = in.readLong();
        List<Long> founderDiskIds = new ArrayList<>();
        for (int left = in.readCount(Long.BYTES); left > 0; left--) {
            founderDiskIds.add(in.readLong());
        }
        NodeNumbers diskIds = numbers(in);
        NodeNumbers generations = numbers(in);
        boolean isVoting = in.readByte() != 0;
        in.end();
        if (diskIds.isEmpty()) {
            return new ReplicaIdentity(diskId, founderDiskIds, diskIds, null, generations, isVoting);
        }
        refuseOtherVoters(diskIds);
        return new ReplicaIdentity(diskId, founderDiskIds, diskIds, members.quorums(), generations, isVoting);
    }

    /** The journal names the voters, but not their quorums. Those of other voters would be wrong for good. */
    private void refuseOtherVoters(NodeNumbers diskIds) {
        List<NodeId> voters = new ArrayList<>();
        for (int i = 0; i < diskIds.size(); i++) {
            voters.add(diskIds.nodeAt(i));
        }
        if (!voters.equals(members.voters().stream().map(Member::id).toList())) {
            throw new UnusableStateException("its ensemble was formed with the voters "
                    + voters.stream().map(NodeId::value).toList() + ", but the voters are now "
                    + members.votersText() + ". List the first voters in zoo.cfg, and change them after the upgrade");
        }
    }

    private static NodeNumbers numbers(ByteReader in) throws MalformedBytesException {
        NodeNumbers numbers = NodeNumbers.NONE;
        for (int left = in.readByte(); left > 0; left--) {
            numbers = numbers.with(NodeId.of(in.readByte()), in.readLong());
        }
        return numbers;
    }

    private void append(Record entry) {
        Ballot ballot = RecordCodec.ballot(entry);
        Bytes body = RecordCodec.body(entry);
        to.append(new JournalRecord(
                RecordCodec.kind(entry), RecordCodec.slot(entry), ballot.round(), ballot.node(), body));
    }

    private static UnusableStateException unreadable(long position, MalformedBytesException cause) {
        return new UnusableStateException(
                "the journal's record " + position + " does not have format 1: " + cause.getMessage());
    }
}
