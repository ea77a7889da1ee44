package synod.replica.wire.quorum;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.members.list.ServerList;
import synod.zab.ZabMembers;

/** Converts members to the text that ZooKeeper's servers exchange: the server lines, then the version in hexadecimal. */
public final class MembersText {
    private static final String VERSION = "version=";

    private MembersText() {}

    /** Returns the text. */
    public static Bytes encode(ZabMembers members) {
        String text = ServerList.of(members.membership()).text() + VERSION + Long.toHexString(members.version());
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Reads a text. Without a version, it has the version 0.
     *
     * @throws MalformedBytesException if its servers cannot form an ensemble
     */
    public static ZabMembers decode(Bytes bytes) throws MalformedBytesException {
        String text = new String(bytes.toArray(), StandardCharsets.UTF_8);
        try {
            int at = text.lastIndexOf(VERSION);
            long version = at < 0
                    ? 0
                    : Long.parseLong(text.substring(at + VERSION.length()).strip(), 16);
            return new ZabMembers(version, ServerList.parse(text).membership());
        } catch (IllegalArgumentException e) {
            // The reason quotes the text, and bytes from the network must not reach a log.
            throw new MalformedBytesException("a list of members cannot be read, or is no ensemble");
        }
    }
}
