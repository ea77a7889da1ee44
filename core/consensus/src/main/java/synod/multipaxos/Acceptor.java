package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Acceptor of all slots: it has one promise, and the accepted value of each slot. The callers check first that this
 * replica may vote.
 */
final class Acceptor {
    private final PaxosSettings settings;
    private final SlotLog log;
    private final EarlyVotes earlyVotes;

    /**
     * The promised ballot. It is durable, or its record is already on the way to the disk: messages about it wait for
     * the disk.
     */
    private Ballot promised;

    /** The ballot of the leader to which this node has granted a lease until {@link #leaseUntil}. */
    private Ballot leaseBallot = Ballot.ZERO;

    private long leaseUntil = Long.MIN_VALUE;

    /** This node promises nothing before this time, because its previous incarnation may have granted a lease. */
    private long startupWaitUntil;

    Acceptor(PaxosSettings settings, SlotLog log, EarlyVotes earlyVotes, Ballot promised, long startupWaitUntil) {
        this.earlyVotes = earlyVotes;
        this.settings = settings;
        this.log = log;
        this.promised = promised;
        this.startupWaitUntil = startupWaitUntil;
    }

    Ballot promised() {
        return promised;
    }

    SlotLog log() {
        return log;
    }

    EarlyVotes earlyVotes() {
        return earlyVotes;
    }

    /** Ends the wait after the start. The caller knows that no previous incarnation of this node has voted. */
    void skipStartupWait() {
        startupWaitUntil = Long.MIN_VALUE;
    }

    /** Grants a lease: until it ends, this node promises no other node's ballot. */
    void holdLease(Ballot ballot, long now, long nanos) {
        leaseBallot = ballot.isAbove(leaseBallot) ? ballot : leaseBallot;
        leaseUntil = Math.max(leaseUntil, now + nanos);
    }

    /** Ends the lease of this ballot. Its leader has given it up. */
    void releaseLease(Ballot ballot) {
        if (leaseBallot.equals(ballot)) {
            leaseUntil = Long.MIN_VALUE;
        }
    }

    /**
     * Returns the time until this acceptor may promise a ballot of {@code candidate}; 0 if it may do so now.
     *
     * @param released the highest ballot whose leader gave up its lease
     */
    long waitNanos(long now, NodeId candidate, Ballot released) {
        long silence = startupWaitUntil > now ? startupWaitUntil - now : 0;
        boolean isOwed = leaseUntil > now && leaseBallot.node() != candidate.value() && leaseBallot.isAbove(released);
        return isOwed ? Math.max(silence, leaseUntil - now) : silence;
    }

    /** Promises a ballot above all earlier ones. The caller has checked {@link #waitNanos}. */
    void promise(long now, Ballot ballot, Ballot released, Effects<Message, Record, Value> out) {
        if (!ballot.isAbove(promised)) {
            throw LogRule.PROMISE_KEPT.broken("promised " + promised + ", would promise " + ballot);
        }
        if (waitNanos(now, NodeId.of(ballot.node()), released) > 0) {
            throw LogRule.LEASE_KEPT.broken("a lease of " + leaseBallot + " is valid, would promise " + ballot);
        }
        promised = ballot;
        out.persist(new Record.Promised(ballot));
    }

    /**
     * Restores the promise after a recovery.
     *
     * @param atLeast the highest ballot that this node can have promised, as reported by the other voters
     */
    void restorePromise(Ballot atLeast, Effects<Message, Record, Value> out) {
        promised = atLeast.isAbove(promised) ? atLeast : promised;
        out.persist(new Record.Promised(promised));
    }

    /** Returns the accepted values from slot {@code from} on, as many as fit into one message. */
    Message.Promise page(long from, long chosenUpTo, NodeNumbers generations) {
        List<Entry> entries = new ArrayList<>();
        long weight = 0;
        long next = 0;
        for (long slot = Math.max(from, log.first()); slot <= log.last(); slot++) {
            Value value = log.valueAt(slot);
            if (value != null) {
                Entry entry = new Entry(slot, log.ballotAt(slot), value);
                if (!entries.isEmpty() && weight + entry.weight() > settings.messageBytes()) {
                    next = slot;
                    break;
                }
                weight += entry.weight();
                entries.add(entry);
            }
        }
        return new Message.Promise(promised, from, entries, next, chosenUpTo, generations, earlyVotes.doubtUpTo() > 0);
    }

    /**
     * Accepts a value, which also promises its ballot. Does not write a value again that is already stored.
     *
     * @return true if this repaired a damaged slot
     */
    boolean accept(Ballot ballot, long slot, Value value, Effects<Message, Record, Value> out) {
        if (ballot.isBelow(promised)) {
            throw LogRule.PROMISE_KEPT.broken("promised " + promised + ", would accept " + ballot + " in " + slot);
        }
        if (value instanceof Value.Damaged) {
            throw LogRule.DAMAGE_NEVER_SPREADS.broken(
                    "asked to accept a damaged value in " + slot + " under " + ballot);
        }
        promised = ballot;
        return put(ballot, slot, value, out);
    }

    /**
     * Stores a chosen value. This does not need the promise: a chosen value is the same under every higher ballot.
     *
     * @param ballot a ballot under which the value was proposed, not below the ballot under which it was chosen
     * @return true if this repaired a damaged slot
     */
    boolean learn(Ballot ballot, long slot, Value value, Effects<Message, Record, Value> out) {
        if (log.ballotAt(slot).isAbove(ballot) && log.isIntact(slot)) {
            // This slot was accepted under a higher ballot, which by P2b has the same value.
            requireSame(LogRule.CHOSEN_STAYS, slot, value);
            return false;
        }
        Ballot held = log.ballotAt(slot);
        if (held.isAbove(ballot) && log.valueAt(slot) instanceof Value.Superseded) {
            // That ballot is of a branch that a rollback has abandoned. Readers of the journal take the highest one of
            // a slot.
            return put(new Ballot(held.round() + 1, held.node()), slot, value, out);
        }
        return put(log.ballotAt(slot).isAbove(ballot) ? log.ballotAt(slot) : ballot, slot, value, out);
    }

    private boolean put(Ballot ballot, long slot, Value value, Effects<Message, Record, Value> out) {
        boolean isSameBallot = log.ballotAt(slot).equals(ballot);
        if (isSameBallot && log.isIntact(slot)) {
            requireSame(LogRule.BALLOT_UNIQUE, slot, value);
            return false;
        }
        boolean wasDamaged = log.valueAt(slot) instanceof Value.Damaged;
        log.put(slot, ballot, value);
        out.persist(new Record.Accepted(ballot, slot, value));
        return wasDamaged;
    }

    /** Promises the ballot of a proposal. Its values may be stored already, as learnt ones, and then cause no record. */
    void follow(Ballot ballot, Effects<Message, Record, Value> out) {
        if (ballot.isAbove(promised)) {
            promised = ballot;
            out.persist(new Record.Promised(ballot));
        }
    }

    void requireSame(LogRule rule, long slot, Value value) {
        if (!value.equals(log.valueAt(slot))) {
            throw rule.broken("slot " + slot + " holds " + log.valueAt(slot) + " of " + log.ballotAt(slot)
                    + ", received " + value);
        }
    }
}
