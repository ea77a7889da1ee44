package synod.server.loop;

import synod.replica.zab.ZabReplicaSettings;
import synod.server.peers.QuorumLinkSettings;

/**
 * Settings of a node that uses ZAB.
 *
 * @param replica the settings of the server
 * @param links the settings of its connections to other servers
 */
public record ZabNodeSettings(ZabReplicaSettings replica, QuorumLinkSettings links) {}
