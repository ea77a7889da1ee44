package synod.service.zookeeper;

import java.util.function.Consumer;
import synod.service.mirror.state.MirrorState;

/** Lets a {@code sync} of a mirrored path wait for the source. */
public interface SourceSyncs {
    /**
     * Waits until a mirror has applied everything that its source had before this call.
     *
     * @param then receives true later, or false if that takes too long
     */
    void await(MirrorState mirror, Consumer<Boolean> then);
}
