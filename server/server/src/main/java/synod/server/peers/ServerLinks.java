package synod.server.peers;

/** Connections to other servers, as the event loop uses them at the end of a turn. */
public interface ServerLinks {
    /** Sends everything that was written in this turn. */
    void flush();

    /** Closes every connection, because this node stops or reloads its data from disk. */
    void closeAll();
}
