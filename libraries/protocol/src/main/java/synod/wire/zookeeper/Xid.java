package synod.wire.zookeeper;

/** Reserved xids. Every other xid is a number of the client, which the reply repeats. */
public final class Xid {
    /** The xid of watch events. */
    public static final int NOTIFICATION = -1;

    /** The xid of pings and their replies. */
    public static final int PING = -2;

    /** The xid that most clients use for auth requests. */
    public static final int AUTH = -4;

    /** The xid that the C client uses for setWatches. */
    public static final int SET_WATCHES = -8;

    private Xid() {}
}
