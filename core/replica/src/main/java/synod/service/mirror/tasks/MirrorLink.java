package synod.service.mirror.tasks;

/**
 * One end of a connection between a mirror and its source, as the other end sees it. The host implements it for the network, and
 * the tasks implement it for the host. A call to the host must not come back into a task before it has returned.
 */
public interface MirrorLink {
    /** Takes a message. It has no effect after {@link #close}. */
    void send(MirrorMessage message);

    /** Ends the connection after the earlier messages. The reason is for the operator. */
    void close(String reason);
}
