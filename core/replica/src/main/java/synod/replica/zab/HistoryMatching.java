package synod.replica.zab;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.DivergedException;
import synod.replica.wire.quorum.QuorumPacket;
import synod.zab.Message;
import synod.zab.ServerState;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabSettings;

/**
 * Compares the history of a learner with that of its leader, before the synchronization changes anything. A leader that has finished its
 * discovery has all committed transactions, and no zxid names two transactions. Only a rollback of disks breaks these rules.
 *
 * <p>The leader puts a flag for "established" and its {@link EpochLineage} into the data of DIFF, TRUNC and SNAP. Servers of Apache ZooKeeper
 * neither send nor get this data.
 */
final class HistoryMatching {
    /** The others need time for an election without the refused leader. Later it gets another try, because its data may have changed. */
    private static final int REFUSED_INIT_LIMITS = 3;

    private final Zab core;
    private final Consumer<Note> notes;
    private final long refusalNanos;

    /** The leaders that this server has refused since it last served, and the time until which it ignores votes for them. */
    private final Map<NodeId, Long> refusedUntil = new TreeMap<>();

    private EpochLineage applied;

    /** The lineage of the state that the leader is sending. */
    private EpochLineage offered = new EpochLineage();

    HistoryMatching(Zab core, ZabSettings settings, EpochLineage ofSnapshot, Consumer<Note> notes) {
        this.core = core;
        this.notes = notes;
        this.refusalNanos = REFUSED_INIT_LIMITS * settings.initNanos();
        this.applied = ofSnapshot;
    }

    static boolean beginsSync(Message message) {
        return message instanceof Message.Diff || message instanceof Message.Trunc || message instanceof Message.Snap;
    }

    void onApplied(Transaction transaction) {
        applied.add(transaction);
    }

    EpochLineage applied() {
        return applied;
    }

    /** Returns a copy, because the snapshot may have to wait for the disk. */
    EpochLineage offered() {
        return offered.with(List.of());
    }

    void onStateReplaced() {
        applied = offered;
    }

    /** Adds the history of this leader to the first packet of a synchronization. */
    QuorumPacket withLineage(QuorumPacket first) {
        ByteWriter out = new ByteWriter(64);
        out.writeBoolean(core.isEstablished());
        applied.with(core.undelivered()).write(out);
        return new QuorumPacket(first.type(), first.zxid(), out.toBytes());
    }

    /**
     * Returns true if this learner may take the synchronization that begins with a packet.
     *
     * @param adoptEpoch runs if the refused leader has a prefix of this history; see {@link Zab#adoptEpoch}
     * @throws DivergedException if it may not, and a quorum follows the leader
     */
    boolean admitsSync(NodeId leader, QuorumPacket first, long now, BooleanSupplier adoptEpoch)
            throws MalformedBytesException {
        ByteReader in = new ByteReader(Objects.requireNonNullElse(first.data(), Bytes.EMPTY));
        boolean isEstablished = in.remaining() > 0 && in.readByte() != 0;
        EpochLineage theirs = EpochLineage.read(in);
        OptionalLong repeated = theirs.repeatedEpoch(applied.with(core.undelivered()));
        if (repeated.isEmpty() && !theirs.lacksEndOf(applied)) {
            offered = theirs.upTo(first.zxid());
            refusedUntil.remove(leader);
            return true;
        }
        String conflict = "server " + leader.value()
                + (repeated.isPresent()
                        ? " has other transactions in epoch " + repeated.getAsLong() + " than this server"
                        : " lacks zxid 0x" + Long.toHexString(core.deliveredUpTo())
                                + ", which this server knows as committed");
        if (isEstablished) {
            throw new DivergedException(conflict + ", and a quorum follows server " + leader.value());
        }
        // A try raises the epoch of that leader and its followers, so they would win the next election.
        if (repeated.isEmpty() && applied.hasEndOf(theirs) && adoptEpoch.getAsBoolean()) {
            // They are only behind, and can follow this server. It must take part in each try to stay ahead.
            refusedUntil.put(leader, now);
        } else {
            // The try of a second leader must not overtake this one.
            refusedUntil.remove(leader);
            refusedUntil.put(leader, refusedUntil.values().stream().reduce(now, Math::max) + refusalNanos);
        }
        notes.accept(new ZabReplicaNote.LeaderRefused(conflict));
        return false;
    }

    /** Returns false for a proposal to elect a refused leader, which would win again and again. Its followers may still prove its quorum. */
    boolean admitsVote(Message.Notification vote, long now) {
        return vote.state() != ServerState.LOOKING
                || core.state() != ServerState.LOOKING
                || refusedUntil.entrySet().stream()
                        .noneMatch(refused ->
                                refused.getKey().value() == vote.vote().leader() && now < refused.getValue());
    }

    void onServing() {
        refusedUntil.clear();
    }

    List<NodeId> refused() {
        return List.copyOf(refusedUntil.keySet());
    }
}
