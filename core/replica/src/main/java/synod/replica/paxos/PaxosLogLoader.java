package synod.replica.paxos;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.journal.LostRecords;
import synod.journal.OpenedJournal;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Damage;
import synod.multipaxos.Hosting;
import synod.multipaxos.MultiPaxos;
import synod.multipaxos.PaxosSettings;
import synod.multipaxos.Record;
import synod.multipaxos.Restored;
import synod.multipaxos.Value;
import synod.multipaxos.VoterList;
import synod.paxos.Ballot;
import synod.replica.SnapshotMembers;
import synod.replica.catchup.JournalIndex;
import synod.replica.catchup.JournalValues;
import synod.replica.log.LogApplier;
import synod.replica.log.OtherVotersException;
import synod.replica.log.UnusableStateException;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.RecordCodec;
import synod.replica.wire.quorum.ZabRecordCodec;

/** Restores the log of Multi-Paxos from the records of the journal, and from what the journal has lost. */
public final class PaxosLogLoader {
    private record Placed(long position, Record entry) {}

    private final NodeId self;
    private final Membership configured;
    private final PaxosSettings settings;
    private final boolean isLeaseEnough;
    private final List<Placed> records = new ArrayList<>();
    private final JournalValues values;

    /** The lowest slot after the snapshot that a record names. */
    private long firstSlot = Long.MAX_VALUE;

    private long lastSlot;
    private Hosting.Founding founding = Hosting.Founding.BY_ALL;
    private long boot;
    private Ballot impliedPromise = Ballot.ZERO;

    /**
     * @param configured the members that the configuration lists
     * @param isLeaseEnough true if a leader may answer a question for the read index from its lease
     */
    public PaxosLogLoader(NodeId self, Membership configured, PaxosSettings settings, boolean isLeaseEnough) {
        this.self = self;
        this.configured = configured;
        this.settings = settings;
        this.isLeaseEnough = isLeaseEnough;
        this.values = new JournalValues(settings);
    }

    /** Sets two facts of the {@link Hosting}, before the start. */
    void hostWith(Hosting.Founding allowed, long presentBoot) {
        founding = allowed;
        boot = presentBoot;
    }

    /**
     * Takes the next record of the journal.
     *
     * @param snapshotSlot of the loaded snapshot; 0 without one
     * @throws UnusableStateException if another version wrote it
     */
    public void record(long position, JournalRecord entry, long snapshotSlot) {
        try {
            Record decoded = RecordCodec.decode(entry.kind(), entry.slot(), entry.round(), entry.node(), entry.body());
            if (decoded instanceof Record.Accepted value) {
                onAccepted(position, value, snapshotSlot);
                values.onAccepted(position, value, entry.body().length(), snapshotSlot);
                return;
            }
            if (decoded instanceof Record.ChosenUpTo chosen) {
                // Earlier releases do not name the snapshot from which they started, and it may have come from a peer.
                values.onChosen(entry.body().length() == 0 ? snapshotSlot : chosen.above(), chosen.slot());
                onSlot(chosen.slot(), snapshotSlot);
            }
            records.add(new Placed(position, decoded));
        } catch (MalformedBytesException e) {
            if (ZabRecordCodec.isKind(entry.kind())) {
                throw UnusableStateException.ofZab();
            }
            throw new UnusableStateException("the journal's record " + position + " cannot be read (" + e.getMessage()
                    + "): another version of Synod wrote it; start that version");
        }
    }

    /** The log may not get this value, but it needs the promise that the acceptance implies. */
    private void onAccepted(long position, Record.Accepted value, long snapshotSlot) {
        onSlot(value.slot(), snapshotSlot);
        lastSlot = Math.max(lastSlot, value.slot());
        if (value.ballot().isAbove(impliedPromise)) {
            impliedPromise = value.ballot();
            records.add(new Placed(position, new Record.Promised(impliedPromise)));
        }
    }

    private void onSlot(long slot, long snapshotSlot) {
        if (slot > snapshotSlot) {
            firstSlot = Math.min(firstSlot, slot);
        }
    }

    /**
     * Refuses a configuration of a server alone if this disk voted with others. It has no port for them.
     *
     * @param atSnapshot the members that the snapshot names, or null
     * @throws OtherVotersException if there are others
     */
    public void refuseMissingVoters(@Nullable Membership atSnapshot) {
        VoterList recorded = recordedVoters(atSnapshot);
        if (recorded != null
                && recorded.voters().size() > 1
                && configured.voters().size() == 1) {
            throw new OtherVotersException(recorded.toString());
        }
    }

    /** Returns true if no other server can send a snapshot. An ensemble may have grown since it was configured, or have another voter. */
    private boolean isAlone() {
        VoterList recorded = recordedVoters(null);
        return configured.voters().size() == 1
                && (recorded == null || recorded.voters().equals(List.of(self)));
    }

    /**
     * Returns the first members of the ensemble. Only the disk knows them, because the configuration may have changed since.
     */
    private Membership firstMembers(@Nullable Membership atSnapshot, @Nullable ChosenMembership chosen) {
        VoterList first = atSnapshot == null || chosen != null ? null : VoterList.of(atSnapshot);
        for (Placed placed : records) {
            if (placed.entry instanceof Record.Identified identified
                    && identified.identity().quorums() != null) {
                first = identified.identity().firstVoters();
            }
        }
        if (first == null || first.equals(VoterList.of(configured))) {
            return configured;
        }
        List<NodeId> observers = new ArrayList<>(configured.observers());
        if (!observers.contains(self)) {
            observers.add(self);
            Collections.sort(observers);
        }
        // The configuration may list servers that are no members, for example after bin/synod detach.
        Membership members = first.membership(observers, Bytes.EMPTY);
        return first.membership(
                observers, ServerList.of(configured).only(members).addresses());
    }

    /** Returns the voters of the journal, or of the snapshot if the journal lost them; null if no ensemble was formed. */
    private @Nullable VoterList recordedVoters(@Nullable Membership atSnapshot) {
        VoterList recorded = atSnapshot == null ? null : VoterList.of(atSnapshot);
        for (Placed placed : records) {
            if (placed.entry instanceof Record.Identified identified) {
                VoterList voters = identified.identity().voters();
                recorded = voters == null ? recorded : voters;
            }
        }
        return recorded;
    }

    /** Returns the ids of the ensembles that the journal names. It has two after {@link Detachment}. */
    Set<Long> ensembles() {
        Set<Long> ids = new TreeSet<>();
        for (Placed placed : records) {
            if (placed.entry instanceof Record.Identified identified) {
                ids.add(identified.identity().ensembleId());
            }
        }
        return ids;
    }

    /** See {@link JournalValues#keptBytes}. */
    long valueBytes() {
        return values.keptBytes();
    }

    /** Returns the last slot of the journal, or the slot of the snapshot if the journal has no newer one. */
    public long lastSlot() {
        return lastSlot;
    }

    /**
     * Restores the log.
     *
     * @param opened the journal and its damage
     * @param snapshotSlot of the loaded snapshot; 0 without one
     * @param hasSnapshot false if there is no snapshot
     * @param atSnapshot the members that the snapshot names; null without one, or for a seed
     * @param snapshotState what the log stored in the snapshot; empty without one, or for a seed
     * @param seed the identity of the state if the snapshot is a seed; otherwise 0
     * @param coin 64 random bits, drawn for this start alone
     * @throws UnusableStateException if the data cannot be used and no other server can repair them
     */
    public PaxosLog start(
            OpenedJournal opened,
            long snapshotSlot,
            boolean hasSnapshot,
            @Nullable Membership atSnapshot,
            Bytes snapshotState,
            long seed,
            Ports ports,
            long now,
            long coin) {
        Damage damage = damage(opened, snapshotSlot, hasSnapshot && seed == 0);
        long firstPosition = opened.journal().firstPosition();
        if (!hasSnapshot && firstPosition > 1 && isAlone()) {
            throw new UnusableStateException("the journal begins at record " + firstPosition
                    + " and there is no good snapshot of what came before; restore the data directory from a backup");
        }
        if (isAlone() && configured.indexOf(self) >= 0) {
            refuseLoss(damage, snapshotSlot);
        }
        values.kept().forEach(kept -> records.add(new Placed(kept.position(), kept.value())));
        records.sort((a, b) -> Long.compare(a.position, b.position));
        AcceptedPositions accepted = new AcceptedPositions();
        JournalIndex index = values.index();
        long leftOut = values.leftOutUpTo();
        List<Record> kept = new ArrayList<>(records.size());
        lastSlot = Math.max(lastSlot, snapshotSlot);
        for (Placed placed : records) {
            Record entry = placed.entry;
            if (entry instanceof Record.Accepted value) {
                accepted.add(value.slot(), placed.position);
            }
            kept.add(entry);
        }
        ChosenMembership chosen = SnapshotMembers.chosenIn(snapshotState);
        Membership first = firstMembers(atSnapshot, chosen);
        Restored restored = new Restored(
                first, snapshotSlot, chosen, kept, damage, seed, opened.isBlank() && (!hasSnapshot || seed != 0), coin);
        Value afterLoss = new Value.Command(LogApplier.possibleLoss());
        Hosting hosting =
                new Hosting(founding, true, leftOut, boot, afterLoss, SnapshotMembers.lineageIn(snapshotState));
        MultiPaxos core = MultiPaxos.restore(self, settings, restored, hosting, now);
        if (opened.isForgetful() || damage == Damage.RECORDS) {
            index.distrust();
        }
        index.onRecorded(snapshotSlot, core.extent().recordedUpTo());
        LogJournal journal =
                new LogJournal(ports, accepted, index, leftOut, opened.journal().lastPosition(), settings);
        return new PaxosLog(self, first, core, settings, journal, isLeaseEnough, ports);
    }

    /** Stops the only voter before it records a loss. No other server can repair it, but the operator may still have the files. */
    private void refuseLoss(Damage damage, long snapshotSlot) {
        String advice =
                ". This server has no others to copy from. If a file was moved or replaced, put it back. Otherwise restore a backup with synod seed";
        if (damage == Damage.RECORDS) {
            throw new UnusableStateException("the journal has lost records" + advice);
        }
        if (firstSlot != Long.MAX_VALUE && firstSlot > snapshotSlot + 1) {
            throw new UnusableStateException("the snapshots end at slot " + snapshotSlot
                    + ", and the journal continues at slot " + firstSlot + advice);
        }
    }

    /**
     * Returns the damage that the core must know. Values whose slot is known but whose bytes are lost are added to the
     * records.
     */
    private Damage damage(OpenedJournal opened, long snapshotSlot, boolean hasOwnSnapshot) {
        long repairedBefore = lastIdentityOfAnEarlierGeneration();
        Damage worst = Damage.NONE;
        for (LostRecords lost : opened.damage()) {
            if (lost instanceof LostRecords.Body body && body.kind() == RecordCodec.ACCEPTED) {
                Record.Accepted damaged = damagedEntry(body);
                values.index().putDamaged(body.slot(), damaged.ballot(), body.position());
                if (body.slot() > snapshotSlot) {
                    worst = worst == Damage.RECORDS ? worst : Damage.VALUES;
                    onAccepted(body.position(), damaged, snapshotSlot);
                }
                if (body.slot() > Math.max(snapshotSlot, values.leftOutUpTo())) {
                    records.add(new Placed(body.position(), damaged));
                }
            } else if (lost.lastPosition() >= repairedBefore) {
                worst = Damage.RECORDS;
            }
        }
        // If the journal is gone and the snapshots are still there, every promise is lost.
        return opened.isBlank() && hasOwnSnapshot ? Damage.RECORDS : worst;
    }

    private static Record.Accepted damagedEntry(LostRecords.Body body) {
        try {
            return RecordCodec.decodeDamaged(body.kind(), body.slot(), body.round(), body.node());
        } catch (MalformedBytesException e) {
            throw new UnusableStateException(
                    "the journal's record " + body.position() + " cannot be read: " + e.getMessage());
        }
    }

    /**
     * Returns the position of the last identity before this server's newest generation, or 0. Votes of earlier generations do not count, so
     * damage before that position is repaired already. A start that finds damage writes such an identity first.
     *
     * <p>The first identity of the newest generation proves nothing, because earlier ones may be damaged or trimmed.
     */
    private long lastIdentityOfAnEarlierGeneration() {
        long generation = 0;
        long previous = 0;
        long position = 0;
        for (Placed placed : records) {
            if (placed.entry instanceof Record.Identified identified) {
                long own = identified.identity().generations().of(self);
                if (own > generation) {
                    generation = own;
                    position = previous;
                }
                previous = placed.position;
            }
        }
        return position;
    }
}
