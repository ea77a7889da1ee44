package synod.replica.loop;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Frames that clients have sent in one turn of the event loop, in order of arrival. For the event loop only.
 *
 * <p>The queue separates the reading of sockets from the execution of requests. Without it, the just-in-time compiler
 * inlines half of the server into each step of reading, and a new server is busy with compilation for seconds.
 */
final class FrameQueue {
    /** With this number of frames, the turn executes them before it reads more. */
    private static final int MAX_FRAMES = 1024;

    private long[] connections = new long[64];
    private @Nullable Bytes[] frames = new @Nullable Bytes[64];
    private int count;
    private int taken;

    /** Adds a frame. Returns true if the queue is full and must be emptied now. */
    boolean add(long connection, Bytes frame) {
        if (count == frames.length) {
            connections = Arrays.copyOf(connections, 2 * count);
            frames = Arrays.copyOf(frames, 2 * count);
        }
        connections[count] = connection;
        frames[count++] = frame;
        return count >= MAX_FRAMES;
    }

    /** Returns true if there is another frame. Read it with {@link #connection}, then {@link #take}. */
    boolean hasNext() {
        if (taken < count) {
            return true;
        }
        taken = 0;
        count = 0;
        return false;
    }

    /** Returns the connection of the next frame. */
    long connection() {
        return connections[taken];
    }

    /** Removes and returns the next frame. */
    Bytes take() {
        Bytes frame = frames[taken];
        frames[taken++] = null;
        if (frame == null) {
            throw new IllegalStateException("there is no next frame");
        }
        return frame;
    }
}
