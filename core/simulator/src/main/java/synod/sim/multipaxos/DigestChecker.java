package synod.sim.multipaxos;

import java.util.HashMap;
import java.util.Map;

/** Checks that nodes with the same applied slots have the same state: the same digest and the same zxid. */
final class DigestChecker {
    private record Seen(int node, long zxid, long digest) {}

    private final Map<Long, Seen> bySlot = new HashMap<>();

    /** Reports the state of a node after a slot. */
    void applied(int node, long slot, long zxid, long digest) {
        Seen seen = bySlot.get(slot);
        if (seen == null) {
            bySlot.put(slot, new Seen(node, zxid, digest));
        } else if (seen.digest != digest || seen.zxid != zxid) {
            throw new LogViolationException("at slot " + slot + " n" + node + " has zxid 0x" + Long.toHexString(zxid)
                    + " and digest " + Long.toHexString(digest) + ", n" + seen.node + " had 0x"
                    + Long.toHexString(seen.zxid) + " and " + Long.toHexString(seen.digest));
        }
    }
}
