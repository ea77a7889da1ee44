package synod.replica.migration;

import org.jspecify.annotations.Nullable;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.service.zookeeper.commands.ZooKeeperState;

/**
 * Everything that a server takes from one protocol to the next.
 *
 * @param change the committed switch
 * @param state the state before the switch, which does not change any more; null if this server has missed a part of it
 * @param isNamed true if the switch names the disk of this server. Otherwise the server continues as with an empty disk
 */
public record ProtocolEnd(ProtocolSwitch change, @Nullable ZooKeeperState state, boolean isNamed) {}
