package synod.mirror.apache;

import org.jspecify.annotations.Nullable;
import synod.replica.mirror.MirrorLink;
import synod.replica.shipping.MirrorConfig;

/** Opens links to Apache ZooKeeper. */
public final class ApacheSources implements AutoCloseable {
    /**
     * Begins to connect. Neither this method nor the returned link blocks.
     *
     * @param login the content of the mirror's login file; null without one
     * @param receiver any thread may call it
     */
    public MirrorLink dial(MirrorConfig config, String address, @Nullable String login, MirrorLink receiver) {
        receiver.close("this release cannot follow Apache ZooKeeper");
        return receiver;
    }

    @Override
    public void close() {}
}
