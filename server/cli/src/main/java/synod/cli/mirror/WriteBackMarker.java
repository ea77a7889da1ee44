package synod.cli.mirror;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.tree.Stat;

/**
 * The state of a write-back, which it stores at ZooKeeper with each multi. Each zxid that the write-back has not used itself can belong to
 * a write of another client. Such a gap stays in the marker until a comparison of all znodes has checked it.
 *
 * @param version the version of the znode; {@link #ABSENT} if it does not exist yet
 * @param synodZxid the zxid of Synod at the last write; 0 if it is unknown
 * @param bounds the zxids before and after each gap, in turn. The last gap has no end
 */
record WriteBackMarker(int version, long synodZxid, List<Long> bounds) {
    static final int ABSENT = -1;

    private static final int MAX_GAPS = 250;
    private static final String PREFIX = "zxids ";
    private static final Pattern NUMBER = Pattern.compile("[0-7]?[0-9a-f]{1,15}");

    /** Reads the znode. With other data, as an operator or an earlier release writes it, all zxids up to its own count as checked. */
    static WriteBackMarker of(byte @Nullable [] data, Stat stat) {
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        List<String> words = text.startsWith(PREFIX)
                ? List.of(text.substring(PREFIX.length()).split(" ", -1))
                : List.of();
        if (words.isEmpty() || words.size() % 2 != 0 || !words.stream().allMatch(NUMBER.asMatchPredicate())) {
            return new WriteBackMarker(stat.version(), 0, List.of(stat.mzxid()));
        }
        List<Long> numbers =
                words.stream().map(word -> Long.parseLong(word, 16)).toList();
        return new WriteBackMarker(ABSENT, numbers.get(0), numbers.subList(1, numbers.size())).written(stat);
    }

    /** Returns the data of the znode. */
    byte[] data() {
        return Stream.concat(Stream.of(synodZxid), bounds.stream())
                .map(Long::toHexString)
                .collect(Collectors.joining(" ", PREFIX, ""))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the state after a multi that has stored this one. */
    WriteBackMarker written(Stat stat) {
        List<Long> next = new ArrayList<>(bounds);
        if (next.get(next.size() - 1) + 1 == stat.mzxid()) {
            next.remove(next.size() - 1);
        } else {
            next.add(stat.mzxid());
        }
        next.add(stat.mzxid());
        return new WriteBackMarker(stat.version(), synodZxid, next);
    }

    /** Returns true if another client has used this zxid, and no comparison has checked it. */
    boolean isForeign(long zxid) {
        for (int i = 0; i < bounds.size(); i += 2) {
            if (zxid > bounds.get(i) && (i == bounds.size() - 1 || zxid < bounds.get(i + 1))) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the next write must wait for a comparison of all znodes. */
    boolean isFull() {
        return bounds.size() > 2 * MAX_GAPS;
    }
}
