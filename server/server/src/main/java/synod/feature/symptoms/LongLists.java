package synod.feature.symptoms;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import synod.feature.Symptom;
import synod.kernel.Bytes;
import synod.server.loop.notes.LongReplies;
import synod.server.state.NearLimit;
import synod.service.zookeeper.ClientNote.LongReply;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.wire.zookeeper.ClientRequest;

/**
 * Describes the replies and the lists of children that are too long for a Java client, or will be soon.
 *
 * @param maxBytes the assumed {@code jute.maxbuffer} of the clients
 */
record LongLists(long maxBytes) {
    /** A server cannot know the setting of its clients. An operator who has raised its own has probably raised theirs too. */
    static LongLists besideServerWith(int maxFrameBytes) {
        return new LongLists(Math.max(LongReply.JAVA_MAX_BYTES, maxFrameBytes));
    }

    /** Returns the length from which a list needs attention. */
    long minBytes() {
        return (long) (NearLimit.NEAR * maxBytes);
    }

    /**
     * @param names returns the name of a znode for the reader
     * @param now monotonic nanoseconds
     */
    List<Symptom> symptoms(
            Tree tree, List<TreeScan.LongList> lists, LongReplies replies, Function<Bytes, String> names, long now) {
        List<Symptom> all = new ArrayList<>();
        List<Bytes> named = new ArrayList<>();
        for (LongReplies.Entry reply : replies.recent(now)) {
            boolean isList = reply.read() == ClientRequest.GetChildren.class;
            boolean isRefused = reply.isRefused(now);
            long min = isRefused ? LongReply.JAVA_MAX_BYTES : minBytes();
            if (reply.bytes() >= min && (!isList || canStillBeLong(tree, reply.path(), min))) {
                String text = "The " + reply.text(names.apply(reply.path()));
                all.add(isRefused ? refused(text) : near(text));
                named.add(isList ? reply.path() : Bytes.EMPTY);
            }
        }
        for (TreeScan.LongList list : lists) {
            if (!named.contains(list.path()) && canStillBeLong(tree, list.path(), minBytes())) {
                all.add(near("The list of the " + list.children() + " children of " + names.apply(list.path())
                        + " has about " + list.bytes() + " bytes"));
            }
        }
        return all;
    }

    private static boolean canStillBeLong(Tree tree, Bytes path, long minBytes) {
        Znode znode = new Znode();
        // A reply also has a header.
        return path.length() == 0
                || (tree.find(path, znode) && TreeScan.canBeLong(tree, znode.numChildren(), minBytes - 128));
    }

    private static Symptom refused(String text) {
        return new Symptom(
                Symptom.Kind.REPLY_TOO_LONG,
                text + ", and closed its connection. A Java client refuses more than its jute.maxbuffer, "
                        + LongReply.JAVA_MAX_BYTES + " bytes by default.",
                "Make the answer shorter, for example with synod delete. Or start the client with a larger"
                        + " -Djute.maxbuffer: the setting of the servers does not help it.");
    }

    private Symptom near(String text) {
        return new Symptom(
                Symptom.Kind.LONG_LIST,
                text + ". A Java client with jute.maxbuffer=" + maxBytes + " cannot read more bytes than that.",
                "Delete znodes, or spread them over several parents. Or raise jute.maxbuffer in the Java clients, and"
                        + " then on the servers, which ends this warning.");
    }
}
