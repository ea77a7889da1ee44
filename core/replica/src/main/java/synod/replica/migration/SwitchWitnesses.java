package synod.replica.migration;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.wire.quorum.ProtocolSwitch;

/**
 * Tells a guest whether a switch is that of its own ensemble. Guests have no lines to compare, so two known servers must report it. One
 * report may come from another ensemble, through a wrong address.
 */
public final class SwitchWitnesses {
    private final NodeId self;

    /** The last switch that each known server has reported. */
    private final Map<NodeId, ProtocolSwitch> reported = new TreeMap<>();

    public SwitchWitnesses(NodeId self) {
        this.self = self;
    }

    /** Takes a report. Returns true if this server is a guest in the switch, and may give up its data for it. */
    public boolean confirm(ProtocolSwitch change, Membership known, NodeId sender) {
        if (!change.concernsGuest(self, known, sender)) {
            return false;
        }
        reported.put(sender, change);
        return Collections.frequency(reported.values(), change) > 1;
    }
}
