package synod.replica.zab;

import synod.kernel.Bytes;
import synod.kernel.NodeId;

/** The connections between the servers of a ZooKeeper ensemble. */
public interface QuorumPort {

    /**
     * Opens a connection to the quorum port of the leader. {@link ZabReplica#onDisconnected} follows if that fails.
     *
     * @param connection a new number
     */
    void connect(NodeId leader, long connection);

    /** Writes to a connection that is open or being opened. Does nothing if it is closed. */
    void write(long connection, Bytes bytes);

    /** Asks for {@link ZabReplica#onSent} when everything that was written to a connection so far has left this process. */
    void confirmSent(long connection);

    /** Stops or resumes reading from a connection. Bytes that were read already may still arrive. */
    void setReceiving(long connection, boolean on);

    /** Closes a connection after everything that was written to it. No input about it follows. */
    void disconnect(long connection);
}
