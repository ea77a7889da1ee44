package synod.service.zookeeper.tree.storage;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * The directories between the root and one znode. Finding a znode allocates nothing. The cursor is reused. Its position
 * is valid until the tree changes.
 */
public final class PathCursor {
    private static final int FIRST_DEPTH = 16;

    private final Directory root;
    private final @Nullable TreeMemory memory;
    /** The directories on the way, from the root to the parent of the znode. */
    private Directory[] ancestors = new Directory[FIRST_DEPTH];

    private int depth;
    /** The place of the znode in its parent. Undefined for the root. */
    final Directory.Spot spot = new Directory.Spot();

    /** The place of a child of the znode, with or without an entry, after {@link #toChild}. */
    public final Directory.Spot child = new Directory.Spot();

    private @Nullable Object entry;

    /** Creates a cursor that cannot add or remove directories. */
    public PathCursor(Directory root) {
        this(root, null);
    }

    /** @param memory counts the directories that this cursor adds and removes */
    public PathCursor(Directory root, @Nullable TreeMemory memory) {
        this.memory = memory;
        this.root = root;
    }

    /**
     * Moves to the znode of this path. Returns false if there is none, which is always the case for a malformed path.
     */
    boolean to(byte[] array, int offset, int length) {
        depth = 0;
        entry = null;
        if (length == 0 || array[offset] != '/') {
            return false;
        }
        if (length == 1) {
            entry = root;
            return true;
        }
        Object at = root;
        int end = offset + length;
        int start = offset + 1;
        while (true) {
            int hash = Paths.hashSeed();
            int next = start;
            while (next < end && array[next] != '/') {
                hash = Paths.hashStep(hash, array[next]);
                next++;
            }
            if (!(at instanceof Directory directory)) {
                return false;
            }
            push(directory);
            if (next == end) {
                entry = directory.find(Paths.spread(hash), array, start, next - start, spot) ? spot.entry() : null;
                return entry != null;
            }
            at = directory.entryOf(Paths.spread(hash), array, start, next - start);
            start = next + 1;
        }
    }

    public boolean to(Bytes path) {
        return to(path.array(), path.offset(), path.length());
    }

    /** Moves to the parent of a path that has a slash. */
    public boolean toParent(Bytes path) {
        int slash = Paths.lastSlash(path);
        if (slash == 0) {
            depth = 0;
            entry = root;
            return true;
        }
        return to(path.array(), path.offset(), slash);
    }

    /** Looks for the last component of the path, from its parent. Returns true if it exists. */
    public boolean toChild(Bytes path) {
        int name = Paths.lastSlash(path) + 1;
        return toChild(path.array(), path.offset() + name, path.length() - name);
    }

    /** Looks for a child by its name. Returns true if it exists. */
    public boolean toChild(byte[] array, int offset, int length) {
        Directory directory = directory();
        return directory != null && directory.find(Paths.hash(array, offset, length), array, offset, length, child);
    }

    /** Tests the records of the existing znodes on a valid path, except those whose paths are shorter than {@code minLength}. */
    public boolean allMatch(Bytes path, int minLength, Predicate<byte[]> test) {
        byte[] array = path.array();
        Object at = root;
        int end = 1;
        while (end < minLength || test.test(Page.record(at))) {
            int start = end == 1 ? 1 : end + 1;
            end = start;
            while (end < path.length() && array[path.offset() + end] != '/') {
                end++;
            }
            int name = path.offset() + start;
            if (end == start
                    || !(at instanceof Directory directory)
                    || !directory.find(Paths.hash(array, name, end - start), array, name, end - start, child)) {
                return true;
            }
            at = child.entry();
        }
        return false;
    }

    /** Returns the current znode: a packed record or a directory. */
    public Object entry() {
        return Objects.requireNonNull(entry);
    }

    public byte[] record() {
        return Page.record(entry());
    }

    @Nullable
    public Directory directory() {
        return entry instanceof Directory directory ? directory : null;
    }

    public int childCount() {
        return entry instanceof Directory directory ? directory.count() : 0;
    }

    /** Replaces the record of the current znode. */
    public void replaceRecord(byte[] record) {
        if (entry instanceof Directory directory) {
            directory.record = record;
        } else {
            spot.replace(record);
            entry = record;
        }
    }

    /** Turns the current znode into a directory, so that it can have children. */
    public Directory becomeDirectory() {
        if (entry instanceof Directory directory) {
            return directory;
        }
        Objects.requireNonNull(memory).addDirectory(1);
        Directory directory = new Directory(record());
        spot.replace(directory);
        entry = directory;
        return directory;
    }

    /** Turns the current znode, whose last child is deleted, back into a packed record. The root stays a directory. */
    public void becomeLeaf() {
        if (depth > 0) {
            Objects.requireNonNull(memory).addDirectory(-1);
            byte[] record = record();
            spot.replace(record);
            entry = record;
        }
    }

    /** Adds a number to the descendant counts of all ancestors of the current znode. */
    public void countBelowAncestors(int difference) {
        for (int i = 0; i < depth; i++) {
            ancestors[i].descendants += difference;
        }
    }

    private void push(Directory directory) {
        if (depth == ancestors.length) {
            ancestors = Arrays.copyOf(ancestors, 2 * depth);
        }
        References.put(ancestors, depth++, directory);
    }
}
