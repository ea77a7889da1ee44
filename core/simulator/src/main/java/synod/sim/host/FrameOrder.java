package synod.sim.host;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import synod.kernel.Bytes;
import synod.wire.zookeeper.Xid;

/**
 * Checks that a connection carries only a sequence of frames that ZooKeeper could have sent: the connect reply, and then watch events and
 * one reply for each request, in order. That includes pings. Only the reply to credentials may overtake others.
 */
public final class FrameOrder {
    /** The start of each failure. */
    public static final String RULE = "a connection carries only frames that ZooKeeper could have sent";

    private final ArrayDeque<Integer> unanswered = new ArrayDeque<>();
    private final boolean allowsKeepalives;
    private boolean hasConnectRequest;
    private boolean hasConnectReply;
    private long lastZxid;

    /** @param allowsKeepalives true if the operator has asked for unsolicited replies to pings, which have no zxid */
    public FrameOrder(boolean allowsKeepalives) {
        this.allowsKeepalives = allowsKeepalives;
    }

    /** The server has read a frame. It has no length prefix. */
    public void onRequest(Bytes frame) {
        if (hasConnectRequest) {
            unanswered.addLast(bufferOf(frame).getInt());
        }
        hasConnectRequest = true;
    }

    /** The server has written frames, with their length prefixes. */
    public void onReplies(Bytes frames) {
        ByteBuffer in = bufferOf(frames);
        while (in.hasRemaining()) {
            int end = in.getInt() + in.position();
            if (hasConnectReply) {
                check(in.getInt(), in.getLong());
            }
            hasConnectReply = true;
            in.position(end);
        }
    }

    private void check(int xid, long zxid) {
        if (xid == Xid.NOTIFICATION
                || (allowsKeepalives && xid == Xid.PING && zxid == 0)
                || (xid == Xid.AUTH && unanswered.removeFirstOccurrence(xid))) {
            return;
        }
        Integer oldest = unanswered.pollFirst();
        if (oldest == null || oldest != xid) {
            throw new ViolationException(
                    RULE + "; but a reply has xid " + xid + ", and the oldest open request " + oldest);
        }
        if (xid == Xid.PING && zxid < lastZxid) {
            throw new ViolationException(RULE + "; but the reply to a ping has zxid " + zxid + " after " + lastZxid);
        }
        lastZxid = Math.max(lastZxid, zxid);
    }

    private static ByteBuffer bufferOf(Bytes bytes) {
        return ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length());
    }
}
