package synod.paxos;

import synod.kernel.Bytes;

/**
 * Value with the ballot under which it was proposed.
 *
 * @param ballot belongs to this value only: each ballot has at most one value
 * @param value the proposed value
 */
public record Proposal(Ballot ballot, Bytes value) {
    @Override
    public String toString() {
        return value + " at " + ballot;
    }
}
