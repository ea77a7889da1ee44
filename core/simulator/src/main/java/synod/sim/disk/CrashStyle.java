package synod.sim.disk;

/** Effect of a power loss on writes that were not followed by an fsync. */
public enum CrashStyle {
    /** All of them are lost. */
    LOST,
    /** All of them are durable. */
    KEPT,
    /** All writes before a random one are durable, of that one some sectors, and later ones are lost. */
    TORN,
    /** Each sector, file size and file name has any of its versions, independently of the others. */
    REORDERED
}
