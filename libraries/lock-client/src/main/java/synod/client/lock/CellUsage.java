package synod.client.lock;

import java.util.List;
import synod.locks.v1.ListUsageReply;

/**
 * The resources that the clients of a cell use.
 *
 * @param principals at most 1,000 principals, those with the most memory at the master first
 * @param omitted the number of further principals
 */
public record CellUsage(List<Principal> principals, int omitted) {
    /**
     * The resources of one principal.
     *
     * @param name its certificate or user, and without those its address; empty for the super user
     * @param nodes the nodes that it has created
     * @param bytes the bytes that these nodes count against its quota
     * @param locks the locks that its sessions hold or wait for
     * @param cached the nodes in the caches of its sessions
     * @param observed the nodes that its sessions observe
     */
    public record Principal(String name, int sessions, int nodes, long bytes, int locks, int cached, int observed) {}

    static CellUsage of(ListUsageReply reply) {
        return new CellUsage(
                reply.getPrincipalsList().stream()
                        .map(usage -> new Principal(
                                usage.getPrincipal(),
                                usage.getSessions(),
                                usage.getNodes(),
                                usage.getBytes(),
                                usage.getLocks(),
                                usage.getCached(),
                                usage.getObserved()))
                        .toList(),
                reply.getOmitted());
    }
}
