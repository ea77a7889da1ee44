package synod.service.zookeeper.watch;

import java.util.Arrays;
import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * A path with its watchers in both tables. It is also the key for lookups, pointed to a range of bytes. Keys are
 * comparable, which keeps the map fast if hashes collide.
 */
final class WatchedPath implements Comparable<WatchedPath> {
    final WatcherSet data = new WatcherSet();
    final WatcherSet children = new WatcherSet();
    /** The number of the last cleanup that included this path. */
    long mark;

    private byte[] array;
    private int offset;
    private int length;
    private int hash;

    WatchedPath(byte[] array) {
        this.array = array;
        point(array, 0, array.length);
    }

    /** Points this key to a range of bytes. */
    void point(byte[] newArray, int newOffset, int newLength) {
        point(newArray, newOffset, newLength, Paths.hash(newArray, newOffset, newLength));
    }

    /** Points this key to a range of bytes with a known hash. */
    void point(byte[] newArray, int newOffset, int newLength, int newHash) {
        array = newArray;
        offset = newOffset;
        length = newLength;
        hash = newHash;
    }

    int length() {
        return length;
    }

    /** Drops the bytes of a path that is in no table any more. */
    void forgetPath() {
        point(Bytes.EMPTY.array(), 0, 0, 0);
    }

    Bytes path() {
        return Bytes.wrap(array, offset, length);
    }

    /** Returns a copy without watchers, to be stored. */
    WatchedPath kept() {
        return new WatchedPath(Arrays.copyOfRange(array, offset, offset + length));
    }

    boolean isWatchedBy(long connection) {
        return data.modesOf(connection) != 0 || children.modesOf(connection) != 0;
    }

    boolean isUnwatched() {
        return data.size() == 0 && children.size() == 0;
    }

    @Override
    public int compareTo(WatchedPath other) {
        return Arrays.compareUnsigned(
                array, offset, offset + length, other.array, other.offset, other.offset + other.length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof WatchedPath path && hash == path.hash && compareTo(path) == 0;
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
