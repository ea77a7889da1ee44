package synod.kernel;

/**
 * Voter of a membership.
 *
 * @param priority the voter with the highest priority waits for the shortest time before it starts an election. The
 *     priority only changes waiting times; it never overrides a ballot
 */
public record Member(NodeId id, int priority) {}
