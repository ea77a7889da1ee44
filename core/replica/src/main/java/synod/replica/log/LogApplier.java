package synod.replica.log;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.Turn;
import synod.replica.wire.peer.ValueCodec;

/**
 * Applies the slots of the log to the state machines, in order and once. A request batch can be in the log several times,
 * because its server sends it again when a leader is lost; {@link AppliedBatches} lets the first one through.
 *
 * <pre>
 * command     = request batches, raise or end
 * batches     = 1:1  timeMillis:8  request batch*
 * raise       = 2:1  feature level:4
 * end     = 3:1 slot:8 bytes
 * converted   = 4:1  as batches, but also before the first feature level
 * loss        = 5:1  from feature level 4 on: answered commands may be missing before this one
 * </pre>
 */
public final class LogApplier implements Turn {
    /** The kind of request batches from a journal of format 1. No server proposes a new one. */
    public static final int CONVERTED_BATCHES = 4;

    private static final int BATCHES = 1;
    private static final int RAISE = 2;
    private static final int END = 3;
    private static final int LOSS = 5;

    /** Receives each request right after it was applied. */
    public interface Listener {
        /** See {@link ServerTask#onApplied}. */
        void onApplied(int service, long waiter);
    }

    private final StateMachines machine;
    private final AppliedBatches appliedBatches;
    private final LevelRange levels;
    private long appliedSlot;
    private long leaderships;
    private boolean hasLostSlot;
    private int featureLevel;
    private long requests;

    private long slot;
    private long timeMillis;
    private long waiter;
    private @Nullable Bytes end;

    /**
     * @param appliedSlot the last slot that the state contains
     * @param leaderships the number of leaderships up to that slot
     * @param featureLevel the feature level at that slot
     * @param levels the feature levels that this release supports
     */
    public LogApplier(
            StateMachines machine,
            AppliedBatches appliedBatches,
            long appliedSlot,
            long leaderships,
            int featureLevel,
            LevelRange levels) {
        this.machine = machine;
        this.featureLevel = featureLevel;
        this.levels = levels;
        this.appliedBatches = appliedBatches;
        this.appliedSlot = appliedSlot;
        this.slot = appliedSlot;
        this.leaderships = leaderships;
        machine.onFeatureLevel(featureLevel);
    }

    @Override
    public long slot() {
        return slot;
    }

    @Override
    public long timeMillis() {
        return timeMillis;
    }

    @Override
    public long leadership() {
        return leaderships;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    public AppliedBatches appliedBatches() {
        return appliedBatches;
    }

    /** Returns the slot up to which everything is applied. */
    public long appliedSlot() {
        return appliedSlot;
    }

    /** Returns the number of requests that were applied since the start of this server. */
    public long requests() {
        return requests;
    }

    /** Returns 64 bits that depend on everything applied so far. */
    public long digest() {
        return 31 * machine.digest() + featureLevel;
    }

    /** Returns a number that distinguishes this state from others that an ensemble can begin with; never 0. */
    public long identity() {
        long identity = 31 * (31 * digest() + appliedSlot) + leaderships;
        return identity == 0 ? 1 : identity;
    }

    /** Returns the state machines, for a snapshot. */
    public StateMachines machines() {
        return machine;
    }

    /** Returns the connection that waits for the result of the current request on this server; 0 if there is none. */
    public long waiter() {
        return waiter;
    }

    /** Passes over a slot without a command. */
    public void skip(long skipped) {
        begin(skipped);
        appliedSlot = skipped;
    }

    /** Notes that a recovery has left the slots that are known to be chosen. From here on, a chosen value can be missing. */
    public void allowLostSlots() {
        hasLostSlot = true;
    }

    @Override
    public boolean followsLostSlot() {
        return hasLostSlot;
    }

    /** The members are these from this slot on. */
    public void changeMembership(long first, Membership membership) {
        begin(first);
        if (end == null) {
            machine.onMembership(this, membership);
        }
        appliedSlot = first;
    }

    /** Begins a leadership. */
    public void beginLeadership(long first) {
        begin(first);
        leaderships++;
        if (end == null) {
            machine.onLeadership(this);
        }
        appliedSlot = first;
    }

    /**
     * Tells the state machine the members after a restart. From the third feature level on, a restart replaces nothing that the log has
     * written, because the servers restart at different slots.
     *
     * @param isFirst true if the log has not changed the members
     */
    public void restoreMembership(Membership membership, boolean isFirst) {
        machine.restoreMembership(membership, isFirst && featureLevel < FeatureLevel.THIRD);
    }

    /** Tells the state machine the first members of an ensemble. They replace those in a seed. */
    public void beginMembership(Membership membership) {
        machine.restoreMembership(membership, true);
    }

    /** Begins a command of request batches, which must follow. */
    public static void beginBatches(ByteWriter out, long timeMillis) {
        out.writeByte(BATCHES);
        out.writeLong(timeMillis);
    }

    /** Returns the timestamp of a command of request batches, in milliseconds since 1970; 0 for any other command. */
    public static long timeOf(Bytes command) {
        if (command.length() <= Long.BYTES || command.at(0) != BATCHES) {
            return 0;
        }
        long time = 0;
        for (int i = 1; i <= Long.BYTES; i++) {
            time = time << Byte.SIZE | Byte.toUnsignedInt(command.at(i));
        }
        return time;
    }

    /**
     * Returns the command that ends the log. Later slots have no effect.
     *
     * @param slot the command has no effect in any other slot, because its proposer has checked the state before this one
     * @param reason the result of {@link #end()} afterwards
     */
    public static Bytes endAt(long slot, Bytes reason) {
        ByteWriter out = new ByteWriter(ValueCodec.COMMAND_HEADER_BYTES + 1 + Long.BYTES + reason.length());
        ValueCodec.beginCommand(out);
        out.writeByte(END);
        out.writeLong(slot);
        out.write(reason);
        return ValueCodec.endCommand(out);
    }

    /** Returns the reason in the command that has ended the log; null before. Snapshots do not contain it. */
    public @Nullable Bytes end() {
        return end;
    }

    /** Returns the command that follows the remaining ones after all voters have lost their power. */
    public static Bytes possibleLoss() {
        ByteWriter out = new ByteWriter(ValueCodec.COMMAND_HEADER_BYTES + 1);
        ValueCodec.beginCommand(out);
        out.writeByte(LOSS);
        return ValueCodec.endCommand(out);
    }

    /** Returns true for {@link #possibleLoss}. */
    public static boolean isPossibleLoss(Bytes command) {
        return command.length() == 1 && command.at(0) == LOSS;
    }

    /** Returns the command that raises the feature level. */
    public static Bytes raise(int level) {
        ByteWriter out = new ByteWriter(ValueCodec.COMMAND_HEADER_BYTES + 1 + Integer.BYTES);
        ValueCodec.beginCommand(out);
        out.writeByte(RAISE);
        out.writeInt(level);
        return ValueCodec.endCommand(out);
    }

    /** Applies a command to a state without client sides. */
    public void apply(long next, Bytes command, OutgoingBatches outgoing) {
        apply(next, command, outgoing, (service, waiting) -> {});
    }

    /**
     * Applies a command: the request batches in it that are next in the streams of their servers, or a new feature level.
     *
     * @throws UnusableStateException if this release does not support the feature level of the log
     */
    public void apply(long next, Bytes command, OutgoingBatches outgoing, Listener listener) {
        if (end != null) {
            skip(next);
            return;
        }
        begin(next);
        ByteReader in = new ByteReader(command);
        try {
            int kind = in.readByte();
            switch (kind) {
                case BATCHES, CONVERTED_BATCHES -> {
                    if (kind == BATCHES && featureLevel == FeatureLevel.NONE) {
                        throw new UnusableStateException("the log has requests before its first feature level: a"
                                + " development version of Synod wrote it. Start with an empty data directory");
                    }
                    timeMillis = in.readLong();
                    while (in.remaining() > 0) {
                        applyBatch(RequestBatch.decode(in), outgoing, listener);
                    }
                }
                case END ->
                    end = in.readLong() == next ? in.readBytes(in.remaining()).compact() : null;
                case LOSS -> machine.onPossibleLoss(this);
                case RAISE -> applyLevel(in.readInt());
                default -> throw new MalformedBytesException("kind " + kind);
            }
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException(
                    "slot " + next + " holds a command that cannot be read: " + e.getMessage());
        }
        // Not earlier: a read barrier on this slot is not passed while some of the slot's requests are still to come.
        appliedSlot = next;
    }

    private void begin(long next) {
        if (next != appliedSlot + 1) {
            throw new InvariantViolationException("slot " + next + " delivered after slot " + appliedSlot);
        }
        slot = next;
    }

    /** The level never falls: a leader may have proposed a raise before it had applied another one. */
    private void applyLevel(int level) {
        if (!levels.supports(level)) {
            throw UnusableStateException.ofLevel(level, levels);
        }
        if (level > featureLevel) {
            featureLevel = level;
            machine.onFeatureLevel(featureLevel);
            machine.onUpgrade(this);
        }
    }

    private void applyBatch(RequestBatch batch, OutgoingBatches outgoing, Listener listener)
            throws MalformedBytesException {
        if (appliedBatches.offer(batch.origin(), batch.incarnation(), batch.sequence())
                != AppliedBatches.Verdict.NEXT) {
            return;
        }
        long @Nullable [] waiters = outgoing.applied(batch);
        requests += batch.count();
        ByteReader in = new ByteReader(batch.requests());
        for (int index = 0; index < batch.count(); index++) {
            waiter = waiters == null ? 0 : waiters[index];
            int service = StateMachines.serviceOf(in);
            machine.apply(this, in);
            listener.onApplied(service, waiter);
        }
        waiter = 0;
        in.end();
    }
}
