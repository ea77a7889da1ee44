/**
 * The server with Multi-Paxos. {@link synod.replica.paxos.ReplicaStart} loads the disk and connects the parts, and {@link
 * synod.replica.paxos.PaxosReplica} runs them in each batch of inputs. Everything that leaves goes through {@link
 * synod.replica.paxos.Ports}. {@link synod.replica.paxos.PaxosLog} is the ordered log: the core of the protocol with its journal.
 */
@NullMarked
package synod.replica.paxos;

import org.jspecify.annotations.NullMarked;
