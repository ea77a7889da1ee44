package synod.replica.zab;

import synod.replica.log.ClientPort;
import synod.replica.log.JournalPort;
import synod.replica.migration.SwitchPort;
import synod.replica.snapshot.SnapshotPort;

/** Everything that a {@link ZabReplica} does to the world. A result arrives later, as an input of its own. */
public interface ZabPorts extends QuorumPort, SwitchPort, JournalPort, SnapshotPort, ClientPort {}
