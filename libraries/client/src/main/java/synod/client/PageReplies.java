package synod.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;
import synod.tree.Stat;
import synod.wire.zookeeper.ReplyDecoder;

/** Decodes the replies to {@link Call#page}. */
final class PageReplies {
    private PageReplies() {}

    /** Reads the reply of a server with paged listing. */
    static Call.Page read(ReplyDecoder in, boolean withStats) throws MalformedBytesException {
        List<String> names = in.readList(ReplyDecoder::readString);
        Stat parent = in.readStat();
        boolean hasMore = in.readInt() != 0;
        if (hasMore && names.isEmpty()) {
            throw new MalformedBytesException("an empty page is not the last one");
        }
        Map<String, Stat> stats = new HashMap<>();
        for (int i = 0; withStats && i < names.size(); i++) {
            if (in.readInt() != 0) {
                stats.put(names.get(i), in.readStat());
            }
        }
        return new Call.Page(names, stats, parent, hasMore ? names.get(names.size() - 1) : null);
    }

    /** Reads the reply to getChildren2, without the children that another server has listed in earlier pages. */
    static Call.Page readRest(ReplyDecoder in, String after) throws MalformedBytesException {
        List<String> names = in.readList(ReplyDecoder::readString);
        if (!after.isEmpty()) {
            Bytes last = Paths.of("/" + after);
            names.removeIf(name -> Paths.compare(Paths.of("/" + name), last) <= 0);
        }
        return new Call.Page(names, Map.of(), in.readStat(), null);
    }
}
