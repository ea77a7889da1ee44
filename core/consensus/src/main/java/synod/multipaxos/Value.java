package synod.multipaxos;

import synod.kernel.Bytes;
import synod.kernel.Membership;
import synod.paxos.Ballot;

/** Content of one slot of the log. */
public sealed interface Value {
    /** The only instance of {@link NoOp}. */
    NoOp NO_OP = new NoOp();

    /** The only instance of {@link Damaged}. */
    Damaged DAMAGED = new Damaged();

    /** The only instance of {@link Superseded}. */
    Superseded SUPERSEDED = new Superseded();

    /**
     * Returns the approximate size of the value in a message or in memory, in bytes. Windows and pages are limited by
     * this size.
     */
    int weight();

    /**
     * Fills a slot that a new leader finds empty, so that later slots can be delivered (<i>Paxos Made Simple</i>,
     * section 3).
     */
    record NoOp() implements Value {
        @Override
        public int weight() {
            return 16;
        }
    }

    /**
     * The first value that each leader proposes for itself. The leader takes commands after this value is chosen. State
     * machines count leaderships by it.
     *
     * @param ballot the ballot of the leadership
     */
    record Lead(Ballot ballot) implements Value {
        @Override
        public int weight() {
            return 32;
        }
    }

    /**
     * A new membership. It has no effect if another membership was chosen since it was proposed.
     *
     * @param replacedSlot slot of the membership that this one replaces; 0 for the first one
     * @param membership applies from the next slot on
     * @param diskIds the disk id of each voter when it became a voter
     * @param generations the known generations, see {@link ReplicaIdentity#generations}
     */
    record Configure(long replacedSlot, Membership membership, NodeNumbers diskIds, NodeNumbers generations)
            implements Value {
        @Override
        public int weight() {
            int members = membership.voters().size() + membership.observers().size();
            return 64
                    + 16 * members
                    + 12 * (diskIds.size() + generations.size())
                    + membership.addresses().length();
        }
    }

    /**
     * A command for the state machine. The log does not interpret it.
     *
     * @param bytes must not change
     */
    record Command(Bytes bytes) implements Value {
        @Override
        public int weight() {
            return 16 + bytes.length();
        }
    }

    /**
     * Marks an accepted value whose bytes are lost. The disk still has the slot and the ballot. A replica reports this
     * value in promises, but never proposes it, sends it as chosen, or delivers it.
     */
    record Damaged() implements Value {
        @Override
        public int weight() {
            return 16;
        }
    }

    /**
     * Marks an accepted value that a later leadership has ruled out. The slot keeps its ballot, and counts as free. A replica reports this
     * value only in promises.
     */
    record Superseded() implements Value {
        @Override
        public int weight() {
            return 16;
        }
    }
}
