package synod.multipaxos;

import synod.kernel.NodeId;

/**
 * Another disk has taken over the number of this voter. This disk lacks the promises of the other one, so its process must end
 * (rule MC9).
 */
public final class DiskReplacedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DiskReplacedException(NodeId voter) {
        super("server " + voter.value() + " has used another data directory since this one");
    }
}
