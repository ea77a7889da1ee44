package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * An upper bound for the nodes that a session has ever been allowed to cache. It tells a new master which changes must wait for a
 * silent session. Immutable.
 *
 * <p>A mark is the hash of a path. A session with many marks gets one for all existing files, and at last one for all paths. The step in
 * between lets new nodes be created, which is all that a free lock needs.
 *
 * <p>Without marks, one dead client would stop all locks for a lease after a fail-over, as in Chubby. Their cost is that the first
 * cached read of a path waits for the log.
 */
public record CacheMarks(List<Integer> marks) {
    /** The marks of a new session. */
    static final CacheMarks NONE = new CacheMarks(List.of());

    /** Further files get the mark for all files. */
    static final int MAX_MARKS_OF_FILES = 64;

    static final int MAX_MARKS = 256;

    // Hashes are never negative.
    private static final int ALL_FILES = -1;
    private static final int ALL_PATHS = -2;

    /** The marks of a session that may have cached anything. */
    static final CacheMarks ALL = new CacheMarks(List.of(ALL_PATHS));

    /** Copies the list. */
    public CacheMarks {
        marks = List.copyOf(marks);
    }

    private static int hash(Bytes path) {
        return (int) (LockNode.checksum(path) >>> 33);
    }

    private static boolean isFile(@Nullable LockNode node) {
        return node != null && !node.isDirectory();
    }

    /** @param node the node with this path, or null */
    boolean covers(Bytes path, @Nullable LockNode node) {
        return !marks.isEmpty()
                && (marks.contains(ALL_PATHS)
                        || (isFile(node) && marks.contains(ALL_FILES))
                        || marks.contains(hash(path)));
    }

    /** Returns marks that also cover a path. */
    CacheMarks with(Bytes path, @Nullable LockNode node) {
        if (marks.size() >= MAX_MARKS) {
            return ALL;
        }
        List<Integer> more = new ArrayList<>(marks);
        more.add(isFile(node) && marks.size() >= MAX_MARKS_OF_FILES ? ALL_FILES : hash(path));
        return new CacheMarks(more);
    }

    /** Writes {@code count:4 mark:4*}. */
    void write(ByteWriter out) {
        out.writeInt(marks.size());
        marks.forEach(out::writeInt);
    }

    static CacheMarks read(ByteReader in) throws MalformedBytesException {
        List<Integer> marks = new ArrayList<>();
        for (int left = in.readCount(Integer.BYTES); left > 0; left--) {
            marks.add(in.readInt());
        }
        return new CacheMarks(marks);
    }
}
