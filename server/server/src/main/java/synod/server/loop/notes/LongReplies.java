package synod.server.loop.notes;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.server.process.RateLimitedLog;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.LongReply;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/**
 * The latest replies that were too long for ZooKeeper's Java client, or almost. That client closes its connection and reports only
 * ConnectionLoss, so the server must name the cause. For the event loop only.
 */
public final class LongReplies {
    static final int KEPT = 8;

    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int MAX_PATH_BYTES = 1_024;

    /** A client that refuses a reply closes its connection when the first bytes arrive. */
    private static final long REACTION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The last long reply to one address for one read. */
    public static final class Entry {
        private final Bytes address;
        private final Class<? extends ClientRequest> read;
        private final Bytes path;
        private long session;
        private int bytes;
        private long sentNanos;
        private boolean isRefused;
        private long refusedNanos;

        private Entry(Bytes address, Class<? extends ClientRequest> read, Bytes path) {
            this.address = address;
            this.read = read;
            this.path = path;
        }

        /** Returns the znode; empty if the read has none. */
        public Bytes path() {
            return path;
        }

        public int bytes() {
            return bytes;
        }

        public Class<? extends ClientRequest> read() {
            return read;
        }

        /** Returns true if the client has lately closed its connection after such a reply. */
        public boolean isRefused(long now) {
            return isRefused && now - refusedNanos < REMEMBERED_NANOS;
        }

        /** Returns a part of a sentence that names the client, the read with this name of its znode, and the length. */
        public String text(String znode) {
            String subject = "the answer to a read of " + znode;
            if (read == ClientRequest.GetChildren.class) {
                subject = "the list of the children of " + znode;
            } else if (read == ClientRequest.MultiRead.class) {
                subject = "the answer to a multi read that begins with " + znode;
            } else if (read == ClientRequest.GetEphemerals.class) {
                subject = "the list of its ephemeral znodes";
            }
            return "client at " + Paths.text(address) + " (session 0x" + Long.toHexString(session) + ") got " + subject
                    + ", with " + bytes + " bytes";
        }
    }

    /** The newest entry comes first. */
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    private final RateLimitedLog lineLimit = new RateLimitedLog(TimeUnit.MINUTES.toNanos(1));

    /**
     * Records a note about a long reply or a closed connection, and ignores other notes.
     *
     * @param now monotonic nanoseconds
     */
    public void onNote(Note note, long now) {
        if (note instanceof LongReply reply) {
            // Unlike a list, a value does not grow by itself.
            if (reply.read() != ClientRequest.GetData.class || reply.bytes() > LongReply.JAVA_MAX_BYTES) {
                add(reply, now);
            }
        } else if (note instanceof ClientNote.ConnectionEnded ended && ended.reason() == null) {
            for (Entry entry : entries) {
                if (entry.session == ended.session()
                        && entry.bytes > LongReply.JAVA_MAX_BYTES
                        && now - entry.sentNanos < REACTION_NANOS) {
                    onRefused(entry, now);
                }
            }
        }
    }

    private void add(LongReply reply, long now) {
        Bytes path = reply.path().length() > MAX_PATH_BYTES ? Bytes.EMPTY : reply.path();
        Entry entry = entries.stream()
                .filter(known ->
                        known.read == reply.read() && known.path.equals(path) && known.address.equals(reply.address()))
                .findFirst()
                .orElseGet(() -> new Entry(reply.address(), reply.read(), path));
        entry.session = reply.session();
        entry.bytes = reply.bytes();
        entry.sentNanos = now;
        entries.remove(entry);
        entries.addFirst(entry);
        if (entries.size() > KEPT) {
            // Clients that cope with their replies must not displace one that fails.
            entries.remove(entries.stream()
                    .skip(1)
                    .filter(old -> !old.isRefused(now))
                    .reduce((newer, older) -> older)
                    .orElse(entries.getLast()));
        }
    }

    private void onRefused(Entry entry, long now) {
        entry.isRefused = true;
        entry.refusedNanos = now;
        if (lineLimit.allows(Paths.text(entry.address), now) >= 0) {
            log.warn(
                    "the {}, and closed its connection. A Java client refuses more than its jute.maxbuffer, {} bytes by"
                            + " default, and reports ConnectionLoss. Read less at once, or raise jute.maxbuffer in the client",
                    entry.text(entry.path.length() == 0 ? "a znode" : Paths.text(entry.path)),
                    LongReply.JAVA_MAX_BYTES);
        }
    }

    /** Returns the entries of the last ten minutes, the newest first. */
    public List<Entry> recent(long now) {
        return entries.stream()
                .filter(entry -> now - entry.sentNanos < REMEMBERED_NANOS)
                .toList();
    }
}
