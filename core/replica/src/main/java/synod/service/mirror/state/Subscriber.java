package synod.service.mirror.state;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * A mirror or another reader, as its source knows it. The source writes its change log while it has a subscriber.
 *
 * @param id the name of the mirror, {@code @} and the id of its ensemble; only a name for other readers
 * @param neededZxid the subscriber still needs the entries after this zxid; {@link Long#MAX_VALUE} if none are kept for it
 * @param isSemiSync true if it has applied everything up to {@code neededZxid}, and answers to later writes wait for it
 */
public record Subscriber(String id, long neededZxid, boolean isSemiSync) {
    /** Returns false for a reader that cannot be promoted. */
    boolean isMirror() {
        return id.contains("@");
    }

    void write(ByteWriter out) {
        out.writeText(id);
        out.writeLong(neededZxid);
        out.writeBoolean(isSemiSync);
    }

    static Subscriber read(ByteReader in) throws MalformedBytesException {
        return new Subscriber(in.readText(), in.readLong(), in.readBoolean());
    }
}
