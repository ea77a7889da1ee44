package synod.sim.host;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** One end of a TCP connection. It delivers bytes in order. After the first loss, it never delivers again. */
public final class SimSocket {
    /** One direction of a connection. */
    public interface Path {
        /** Draws the time that the next bytes need. */
        long delayNanos();

        /** Draws the time until the next bytes have left the buffer of the sender. */
        default long drainNanos() {
            return delayNanos();
        }

        /** Takes the bandwidth for some bytes, and returns the time at which the last one leaves. */
        default long occupy(int bytes) {
            return 0;
        }

        /** Returns true if bytes that arrive now are lost. */
        default boolean isCut() {
            return false;
        }
    }

    /** The process at one end. */
    public interface Receiver {
        /** Bytes have arrived. */
        void onBytes(Bytes bytes);

        /** The other end or the network has closed the connection. */
        void onClosed(String reason);
    }

    private final Timeline timeline;
    private final Path path;
    private SimSocket other = this;
    private @Nullable Receiver receiver;
    private long lastArrival;
    private boolean isClosed;
    private boolean isBroken;
    private long brokenAt;
    private boolean hasDialled;

    private SimSocket(Timeline timeline, Path path) {
        this.timeline = timeline;
        this.path = path;
    }

    /** Creates a connection, and returns the end that sends over {@code there}. */
    public static SimSocket pair(Timeline timeline, Path there, Path back) {
        SimSocket near = new SimSocket(timeline, there);
        near.hasDialled = true;
        near.other = new SimSocket(timeline, back);
        near.other.other = near;
        return near;
    }

    /** Returns the other end. */
    public SimSocket other() {
        return other;
    }

    /** Sets the receiver of all later bytes. */
    public void listen(Receiver newReceiver) {
        receiver = newReceiver;
    }

    /** Returns true if this end neither sends nor receives any more. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Returns true if this end has dialled and is still open, although its connection has lost bytes within the given time. */
    boolean isNewlyDead(long withinNanos) {
        return hasDialled && isBroken && !isClosed && timeline.now() - brokenAt <= withinNanos;
    }

    /** Sends bytes, which arrive in one piece. */
    public void write(Bytes bytes) {
        if (!isClosed) {
            lastArrival = Math.max(lastArrival, path.occupy(bytes.length()));
            carry(() -> {
                if (other.receiver != null) {
                    other.receiver.onBytes(bytes);
                }
            });
        }
    }

    /** Draws the time until the written bytes have left. */
    long drainNanos() {
        return path.drainNanos();
    }

    /** Closes this end. The other end learns it after all written bytes. */
    public void close(String reason) {
        if (!isClosed) {
            isClosed = true;
            carry(() -> other.reset(reason));
        }
    }

    /** Closes this end at once, and notifies its receiver. */
    public void reset(String reason) {
        if (!isClosed) {
            close(reason);
            if (receiver != null) {
                receiver.onClosed(reason);
            }
        }
    }

    /** Closes this end as a loss of power does: nothing more arrives at the other end. */
    public void vanish() {
        isClosed = true;
        isBroken = true;
    }

    /** Runs an action at the other end, in order with the written bytes. */
    public void carry(Runnable arrival) {
        lastArrival = Math.max(lastArrival, timeline.now() + path.delayNanos());
        timeline.after(lastArrival - timeline.now(), () -> {
            if (path.isCut()) {
                markBroken();
                other.markBroken();
            }
            if (!isBroken && !other.isClosed) {
                arrival.run();
            }
        });
    }

    private void markBroken() {
        if (!isBroken) {
            isBroken = true;
            brokenAt = timeline.now();
        }
    }
}
