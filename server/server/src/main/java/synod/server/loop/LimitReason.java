package synod.server.loop;

/** Reasons to refuse writes of clients. */
public enum LimitReason {
    /** The audit log cannot be written. */
    AUDIT,
    /** The disks have little free space. */
    DISK
}
