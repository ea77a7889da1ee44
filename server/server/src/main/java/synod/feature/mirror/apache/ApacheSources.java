package synod.feature.mirror.apache;

import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.process.SpareMemory;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.Position;
import synod.service.mirror.tasks.MirrorLink;

/**
 * Opens the links of this server to Apache ZooKeeper. Thread-safe.
 *
 * <p>ZooKeeper cannot send the changes after a position, so each link must begin with a copy. A first link refuses the mirror as
 * too old, and offers a new position. The mirror begins a copy at it and dials again. Only one link accepts that position.
 */
public final class ApacheSources implements AutoCloseable {
    private static final int KEY_BYTES = 32;

    /** A position for a mirror that is at {@code before}. */
    private record Offer(MirrorConfig config, Position before, Position position) {}

    private final SecureRandom random = new SecureRandom();
    private final Set<ApacheLink> links = ConcurrentHashMap.newKeySet();
    private final Bytes key;
    private final SpareMemory spare;

    // An ensemble has only one whole mirror.
    private @Nullable Offer offer;
    private volatile @Nullable String refusedPath;
    private volatile boolean isClosed;

    /**
     * Creates an object without links and threads.
     *
     * @param spare lends the memory for the index of the source's znodes
     */
    public ApacheSources(SpareMemory spare) {
        this.spare = spare;
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        key = Bytes.wrap(bytes);
    }

    /**
     * Begins to connect to one server. Neither this method nor those of the link block.
     *
     * @param login such as {@code digest:super:secret}; null for none
     * @param copied the present znodes of the mirror
     * @param receiver gets the answers on a thread of the link
     */
    public MirrorLink dial(
            MirrorConfig config, String address, @Nullable String login, CopiedZnodes copied, MirrorLink receiver) {
        ApacheLink link = new ApacheLink(this, config, address, login, copied, receiver, spare);
        links.add(link);
        if (isClosed) {
            link.close("the server is stopping");
        }
        Thread thread = new Thread(
                () -> {
                    try {
                        link.run();
                    } finally {
                        links.remove(link);
                    }
                },
                "mirror-zookeeper");
        thread.setDaemon(true);
        thread.start();
        return link;
    }

    /** Returns the position at which a mirror can begin a copy. It is the same until the mirror has moved. */
    synchronized Position offer(MirrorConfig config, Position before, long sourceZxid) {
        if (offer == null || !offer.config().equals(config) || !offer.before().equals(before)) {
            Position next =
                    new Position(random.nextInt() | 1, Math.max(before.zxid() + 1, sourceZxid), before.number() + 1);
            offer = new Offer(config, before, next);
        }
        return offer.position();
    }

    /** Returns true if no link has sent anything after this position. */
    synchronized boolean isOffered(Position position) {
        return offer != null && offer.position().equals(position);
    }

    /** Returns true if the mirror may lose its znodes at this position: it is new, or an operator has let it start over. */
    synchronized boolean startsOver(Position position) {
        return position.isNone()
                || (offer != null && isOffered(position) && offer.before().isNone());
    }

    /** Withdraws an offer. Returns false if another link has taken it. */
    synchronized boolean take(Position position) {
        boolean isOffered = isOffered(position);
        offer = isOffered ? null : offer;
        return isOffered;
    }

    /** Returns the key from which the mirror computes the passwords of sessions. */
    Bytes key() {
        return key;
    }

    /** Returns the znode that has ended the last link. The next link reads it first, instead of the whole tree each second. */
    @Nullable
    String refusedPath() {
        return refusedPath;
    }

    void setRefusedPath(@Nullable String path) {
        refusedPath = path;
    }

    /** Ends all links. Their threads close the sessions. */
    @Override
    public void close() {
        isClosed = true;
        links.forEach(link -> link.close("the server is stopping"));
    }
}
