package synod.service.zookeeper;

/**
 * The memory that clients use on one server.
 *
 * @param data the replicated data of all services
 * @param sessions the replicated sessions of all services
 * @param watches the watches of this server's clients
 * @param replies the replies and watch events that they have not read yet
 */
public record ClientMemory(Use data, Use sessions, Use watches, Use replies) {
    /** An amount and its limit. */
    public record Use(long bytes, long limitBytes) {}
}
