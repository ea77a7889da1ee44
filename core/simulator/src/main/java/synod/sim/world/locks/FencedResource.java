package synod.sim.world.locks;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.service.locks.state.Sequencer;
import synod.sim.host.ViolationException;

/**
 * A resource outside the ensemble that a lock protects. It knows no clock and no server: it accepts a write unless it has
 * accepted one with a newer sequencer. It also checks that a holder never writes again after another holder has written.
 */
final class FencedResource {
    private final Set<Long> former = new HashSet<>();
    private @Nullable Sequencer newest;
    private long writer;

    /**
     * Takes a write, however late it arrives.
     *
     * @param holder a number that each acquisition of the lock has for itself; not 0
     * @return true if the write is accepted
     */
    boolean write(long holder, Sequencer sequencer) {
        Sequencer last = newest;
        if (last != null && sequencer.isOlderThan(last)) {
            return false;
        }
        newest = sequencer;
        if (holder != writer) {
            former.add(writer);
            writer = holder;
        }
        if (former.contains(holder)) {
            throw new ViolationException("two holders write in turn under " + sequencer);
        }
        return true;
    }
}
