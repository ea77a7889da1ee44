package synod.multipaxos;

import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * The votes that this replica gives before its disk has them, and its doubt after it may have lost some.
 *
 * <p>A durable record announces the last slot that may get such a vote, and names the present boot of the machine. A replica that starts in
 * another boot is in doubt until it has learnt all slots up to that one. Here a <i>boot</i> lasts as long as the host can prove that
 * the kernel has kept all writes. The reasons are in {@code docs/internals/decisions/0080-all-kernels-count-as-a-quorum-of-disks.md}.
 */
final class EarlyVotes {
    /** A record announces this many slots. So many can be without an fsync, and a leader may have to fill them after a loss of power. */
    private static final int SLOTS = 1_024;

    /** Two commands within this time start the announcements, and this time without a command ends them. */
    static final long QUIET_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final int span;
    private Record.EarlyVotes announced = Record.EarlyVotes.NONE;
    private long boot;
    private boolean isAllowed;

    /** The slot of the newest announcement that is known to be durable, unless a later record takes it back. */
    private long storedUpTo;

    /** The slot of the newest announcement. Each has a higher one, so that its confirmation cannot be taken for another. */
    private long highest;

    /** True from an announcement until it is durable. */
    private boolean isPending;

    private long doubtUpTo;

    /** The last new slot that the present event has offered for an early vote; 0 if there is none. */
    private long offered;

    private long quietAt = Long.MIN_VALUE;
    private boolean isBusy;

    private long chosenSlots;

    EarlyVotes(NodeId self, PaxosSettings settings, List<Record> records) {
        this.self = self;
        this.span = (int) Math.min(SLOTS, 4L * settings.windowSlots());
        for (Record entry : records) {
            announced = entry instanceof Record.EarlyVotes later ? later : announced;
        }
        this.doubtUpTo = announced.upTo();
        this.highest = announced.upTo();
    }

    /** Takes the number of the present boot; 0 if it is unknown. The kernel of the same boot has kept all that it was given. */
    void onBoot(long present) {
        boot = present;
        doubtUpTo = present != 0 && present == announced.boot() ? 0 : doubtUpTo;
    }

    void allow() {
        isAllowed = true;
    }

    /** Returns true if this replica may know chosen values that are on no disk. */
    boolean isInUse() {
        return isAllowed || announced.upTo() > 0;
    }

    /** Returns the last slot in which this replica may have lost a vote; 0 if it has no doubt. */
    long doubtUpTo() {
        return doubtUpTo;
    }

    /**
     * Returns true if a vote in this slot could become durable above a lost one. The other voters may still lose that value too, and a
     * later slot must not outlive it. A chosen slot beyond the announcement has waited for an fsync, so a disk has the earlier ones.
     *
     * @param lastHeld the highest slot that this replica has accepted or learnt
     * @param watermark the leader's last chosen slot
     */
    boolean wouldLeaveHole(long slot, long lastHeld, long watermark) {
        return lastHeld < doubtUpTo && slot > lastHeld + 1 && watermark <= doubtUpTo;
    }

    /** Returns the record that the journal must keep, if there is one. */
    List<Record> standingRecords() {
        return announced.upTo() == 0 ? List.of() : List.of(announced);
    }

    /** Returns the record that ends the early votes. It follows their values, so they are durable when it is. */
    List<Record> end() {
        if (announced.upTo() == 0 || doubtUpTo > 0) {
            return List.of();
        }
        announced = Record.EarlyVotes.NONE;
        storedUpTo = 0;
        isPending = false;
        return List.of(announced);
    }

    /**
     * Announces further slots in time, or ends the early votes. Due after each event. Heartbeats are events, so the quiet period needs
     * no timer.
     *
     * @param areUseful true if all voters are there. Otherwise the announcement would only make a start after a loss of power harder
     */
    void review(long now, boolean areUseful, SlotLog log, long chosenUpTo, Effects<Message, Record, Value> out) {
        watchCommands(now, log);
        if (doubtUpTo > chosenUpTo) {
            return;
        }
        if (doubtUpTo > 0) {
            doubtUpTo = 0;
            out.note(new DurabilityNote.DoubtEnded());
            end().forEach(out::persist);
        }
        long lastSlot = log.last();
        if (!isAllowed || !areUseful || !isBusy) {
            end().forEach(out::persist);
        } else if (!isPending && storedUpTo < lastSlot + span / 2) {
            highest = Math.max(highest + 1, lastSlot + span);
            announced = new Record.EarlyVotes(highest, boot);
            isPending = true;
            out.persist(announced);
            out.send(self, new Message.EarlyVotesStored(highest));
        }
    }

    /** A single command starts nothing: it would be durable as soon as its announcement, which would only add a risk and an fsync. */
    private void watchCommands(long now, SlotLog log) {
        boolean isRecent = now < quietAt;
        isBusy &= isRecent;
        if (offered > 0 && log.valueAt(offered) instanceof Value.Command) {
            isBusy = isRecent;
            quietAt = now + QUIET_NANOS;
        }
        offered = 0;
    }

    void onStored(long upTo) {
        if (upTo == announced.upTo()) {
            storedUpTo = upTo;
            isPending = false;
        }
    }

    /**
     * Votes for proposals as soon as the kernel has their records, if that is allowed.
     *
     * @param lastBefore the highest slot that this replica had accepted before them
     */
    void vote(NodeId leader, Message.Accepted vote, long lastBefore, Effects<Message, Record, Value> out) {
        if (isAllowed && vote.lastSlot() > lastBefore) {
            offered = vote.lastSlot();
        }
        // An fsync for a later slot must cover these records too. Otherwise a loss could leave a hole below a durable
        // slot.
        if (vote.lastSlot() <= storedUpTo && vote.firstSlot() > lastBefore) {
            out.sendWritten(leader, new Message.Written(vote));
        }
    }

    /** This replica, as the leader, has chosen a slot with early votes. */
    void onChosen() {
        chosenSlots++;
    }

    long chosenSlots() {
        return chosenSlots;
    }
}
