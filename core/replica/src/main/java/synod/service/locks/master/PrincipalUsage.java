package synod.service.locks.master;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.service.zookeeper.access.BytesComparator;

/**
 * The resources of one principal that grow with its clients and data (Burrows, The Chubby lock service 4.5).
 *
 * @param principal the {@link LockSession#owner} of its sessions
 * @param bytes the bytes that its nodes count against the quotas
 * @param locks the locks that its sessions hold or wait for
 * @param cached the nodes in the caches of its sessions
 * @param observed the nodes that its sessions observe
 */
public record PrincipalUsage(
        Bytes principal, int sessions, int nodes, long bytes, int locks, int cached, int observed) {
    /** The approximate memory of a session, and of one of its entries. They only decide the order. */
    private static final long SESSION_BYTES = 1_000;

    private static final long ENTRY_BYTES = 100;

    /** Returns all principals, those with the most memory first. The cost grows with the sessions and their locks. */
    static List<PrincipalUsage> of(LockTable table, LockMaster master) {
        TreeMap<Bytes, PrincipalUsage> all = new TreeMap<>(BytesComparator.BY_BYTES);
        table.shares()
                .forEach((owner, share) ->
                        all.put(owner, new PrincipalUsage(owner, 0, share.nodes(), share.bytes(), 0, 0, 0)));
        for (SessionLease lease : master.leases()) {
            LockSession session = table.session(lease.session);
            if (session != null) {
                Bytes owner = session.owner();
                int locks = table.locked(lease.session).size();
                all.merge(
                        owner,
                        new PrincipalUsage(owner, 1, 0, 0, locks, lease.cached.size(), lease.observed.size()),
                        PrincipalUsage::plus);
            }
        }
        return all.values().stream()
                .sorted(Comparator.comparingLong(PrincipalUsage::memoryBytes).reversed())
                .toList();
    }

    private PrincipalUsage plus(PrincipalUsage other) {
        return new PrincipalUsage(
                principal,
                sessions + other.sessions,
                nodes + other.nodes,
                bytes + other.bytes,
                locks + other.locks,
                cached + other.cached,
                observed + other.observed);
    }

    private long memoryBytes() {
        return bytes + SESSION_BYTES * sessions + ENTRY_BYTES * ((long) locks + cached + observed);
    }

    /** Writes {@code length:4 principal sessions:4 nodes:4 bytes:8 locks:4 cached:4 observed:4}. */
    void write(ByteWriter out) {
        out.writeSized(principal);
        out.writeInt(sessions);
        out.writeInt(nodes);
        out.writeLong(bytes);
        out.writeInt(locks);
        out.writeInt(cached);
        out.writeInt(observed);
    }

    static PrincipalUsage read(ByteReader in) throws MalformedBytesException {
        return new PrincipalUsage(
                in.readSized(), in.readInt(), in.readInt(), in.readLong(), in.readInt(), in.readInt(), in.readInt());
    }
}
