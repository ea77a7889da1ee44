package synod.client;

/**
 * Event of a watch.
 *
 * @param kind type of the change
 * @param path path of the changed znode
 * @param zxid transaction that made the change; -1 if the server does not report it, for example for a change that the
 *     client missed while it was disconnected
 */
public record Event(Kind kind, String path, long zxid) {
    /** Changes of a znode, in the order of their numbers in the protocol. */
    public enum Kind {
        /** The znode was created. */
        CREATED("NodeCreated"),
        /** The znode was deleted. */
        DELETED("NodeDeleted"),
        /** The data was replaced. */
        DATA_CHANGED("NodeDataChanged"),
        /** A child was created or deleted. */
        CHILDREN_CHANGED("NodeChildrenChanged");

        private final String apiName;

        Kind(String apiName) {
            this.apiName = apiName;
        }

        /** Returns the name of the event in ZooKeeper's API. */
        public String apiName() {
            return apiName;
        }
    }
}
