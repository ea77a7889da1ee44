package synod.sim.world;

import java.util.function.LongSupplier;
import synod.kernel.Bytes;
import synod.sim.host.Timeline;

/** Decides when the bytes of a {@link ClientConnection} arrive. Each direction keeps its order. */
public interface ClientRoute {

    /** Carries a frame to the server. */
    void toServer(Runnable arrival);

    /** Carries the frames that the server writes at this moment. */
    void toClient(Bytes frames, Runnable arrival);

    /** Returns true if {@link #toClient} must get one frame at a time, because the frames of one write take long. */
    default boolean splitsFrames() {
        return false;
    }

    /** The server allows more of its backlog to leave. */
    default void resumeSending() {}

    /** Carries the notice that the server has closed the connection. */
    default void closeToClient(Runnable arrival) {
        toClient(Bytes.EMPTY, arrival);
    }

    /** Returns a route that draws a delay for each frame. */
    static ClientRoute delayed(Timeline timeline, LongSupplier delayNanos) {
        return new ClientRoute() {
            private long atServer;
            private long atClient;

            @Override
            public void toServer(Runnable arrival) {
                atServer = carry(atServer, arrival);
            }

            @Override
            public void toClient(Bytes frames, Runnable arrival) {
                atClient = carry(atClient, arrival);
            }

            private long carry(long previous, Runnable arrival) {
                long at = Math.max(previous + 1, timeline.now() + delayNanos.getAsLong());
                timeline.after(at - timeline.now(), arrival);
                return at;
            }
        };
    }
}
