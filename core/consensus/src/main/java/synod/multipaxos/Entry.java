package synod.multipaxos;

import synod.paxos.Ballot;

/**
 * Accepted or chosen value of one slot, as sent in messages.
 *
 * @param slot from 1
 * @param ballot the value was proposed under this ballot
 * @param value may be {@link Value.Damaged} or {@link Value.Superseded} only in a promise
 */
public record Entry(long slot, Ballot ballot, Value value) {
    /** Returns the approximate size of the entry in a message, in bytes. */
    public int weight() {
        return 24 + value.weight();
    }
}
