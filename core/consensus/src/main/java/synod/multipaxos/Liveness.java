package synod.multipaxos;

/**
 * The contact of a replica with its leader or, as the leader, with a quorum. It holds only for the time that it was asked for.
 *
 * @param isInTouch true if this replica has just heard its leader or, as the leader, a quorum
 * @param isLeaderWorking true if it is in touch, and has seen its present leader choose a slot
 * @param isElecting true if it takes part in an election to which a quorum has agreed
 * @param isFollowed true if it leads, and answers of a quorum keep arriving. Another leader may exist all the same
 * @param isLeaseValid true if it leads and is established, and no other replica can have been elected
 */
public record Liveness(
        boolean isInTouch, boolean isLeaderWorking, boolean isElecting, boolean isFollowed, boolean isLeaseValid) {}
