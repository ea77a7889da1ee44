package synod.service.mirror.state;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;

/**
 * Consecutive paths of a subtree, in the order of {@link Paths#compare}.
 *
 * @param after the last path before the range; empty if the range begins with the subtree
 * @param through the last path of the range; empty if the range ends with the subtree
 */
public record PathRange(Bytes subtree, Bytes after, Bytes through) {
    /** Returns all paths of a subtree. */
    public static PathRange of(Bytes subtree) {
        return new PathRange(subtree, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** Returns true if the range begins with its subtree. */
    public boolean isFirst() {
        return after.length() == 0;
    }

    /** Returns true if the range ends with its subtree. */
    public boolean isLast() {
        return through.length() == 0;
    }

    /** Returns the rest of the subtree. After the last range, this is the whole subtree again. */
    public PathRange rest() {
        return new PathRange(subtree, through, Bytes.EMPTY);
    }

    /** Returns true if both ranges begin at the same place. */
    public boolean beginsLike(PathRange other) {
        return subtree.equals(other.subtree) && after.equals(other.after);
    }

    /** Returns true if a valid path is in the range. */
    public boolean contains(Bytes path) {
        return Paths.contains(subtree, path)
                && (isFirst() || Paths.compare(after, path) < 0)
                && (isLast() || Paths.compare(path, through) <= 0);
    }

    /** Writes the three paths with their lengths. */
    public void write(ByteWriter out) {
        out.writeSized(subtree);
        out.writeSized(after);
        out.writeSized(through);
    }

    /** Reads the bytes of {@link #write}. */
    public static PathRange read(ByteReader in) throws MalformedBytesException {
        Bytes subtree = Paths.read(in).compact();
        return new PathRange(subtree, readBound(in, subtree), readBound(in, subtree));
    }

    private static Bytes readBound(ByteReader in, Bytes subtree) throws MalformedBytesException {
        Bytes path = in.readSized().compact();
        if (path.length() > 0 && !(Paths.isValid(path) && Paths.contains(subtree, path))) {
            throw new MalformedBytesException("a range leaves its subtree");
        }
        return path;
    }
}
