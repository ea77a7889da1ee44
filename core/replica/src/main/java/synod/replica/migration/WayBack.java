package synod.replica.migration;

import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.replica.wire.quorum.ProtocolSwitch;

/**
 * The means of a server with Multi-Paxos to return to ZAB.
 *
 * @param since the switch that has brought this server to Multi-Paxos
 * @param fixedMembers the members that this server would use with ZAB; null if it takes them from the switch
 */
public record WayBack(ProtocolSwitch since, @Nullable Membership fixedMembers, SwitchPort port) {}
