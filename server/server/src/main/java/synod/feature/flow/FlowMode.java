package synod.feature.flow;

/** Values of {@code synod.flow}. */
public enum FlowMode {
    /** Requests wait in fair queues when the server is busy, and limits in the tree apply. */
    ON,
    /** Requests run in the order of their arrival, as in Apache ZooKeeper. */
    OFF
}
