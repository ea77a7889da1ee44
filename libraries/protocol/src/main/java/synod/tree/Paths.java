package synod.tree;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** Rules for paths, checked on their UTF-8 bytes, and the hash of a name. */
public final class Paths {
    /** The root. */
    public static final Bytes ROOT = of("/");
    /** The parent of the reserved znodes. */
    public static final Bytes ZOOKEEPER = of("/zookeeper");
    /** The parent of the quotas. */
    public static final Bytes QUOTA = of("/zookeeper/quota");
    /** The znode that contains the members of the ensemble as text. */
    public static final Bytes CONFIG = of("/zookeeper/config");

    /** The parent of the znodes that only Synod gives a meaning. */
    public static final Bytes SYNOD = of("/synod");

    private static final int HASH_SEED = 0x811c_9dc5;
    private static final int HASH_PRIME = 0x0100_0193;

    private Paths() {}

    /** Creates a path from text. */
    public static Bytes of(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns true if a path is valid. A valid path begins with a slash and does not end with one, unless it is the
     * root. It has no empty component and no component {@code .} or {@code ..}. It contains no control characters,
     * surrogates, private-use characters or non-characters of the basic plane, no characters outside that plane (a Java
     * client sees surrogates there), and no malformed UTF-8.
     */
    public static boolean isValid(Bytes path) {
        byte[] array = path.array();
        int from = path.offset();
        int end = from + path.length();
        if (path.length() == 0 || array[from] != '/') {
            return false;
        }
        if (path.length() == 1) {
            return true;
        }
        int start = from + 1;
        while (true) {
            int next = endOfName(array, start, end);
            if (next < 0 || !isName(array, start, next)) {
                return false;
            }
            if (next == end) {
                return true;
            }
            start = next + 1;
        }
    }

    /** Returns true if a range is one component of a valid path. */
    public static boolean isValidName(byte[] array, int offset, int length) {
        int end = offset + length;
        return endOfName(array, offset, end) == end && isName(array, offset, end);
    }

    /** Returns true if the component is not empty, not {@code .} and not {@code ..}. */
    private static boolean isName(byte[] array, int start, int end) {
        int length = end - start;
        return length > 2
                || (length == 1 && array[start] != '.')
                || (length == 2 && (array[start] != '.' || array[start + 1] != '.'));
    }

    /** Returns the index of the next slash or of the end; -1 if a character before it is not allowed. */
    private static int endOfName(byte[] array, int start, int end) {
        int at = start;
        while (at < end) {
            int b = array[at];
            if (b == '/') {
                return at;
            }
            if (b >= ' ' && b != 0x7f) {
                at++;
            } else {
                int size = b < 0 ? sizeOfCharacter(array, at, end) : 0;
                if (size == 0) {
                    return -1;
                }
                at += size;
            }
        }
        return end;
    }

    /** Returns the length of an allowed character of two or three bytes; 0 for anything else. */
    private static int sizeOfCharacter(byte[] array, int at, int end) {
        int first = array[at] & 0xff;
        if (first >= 0xc2 && first <= 0xdf) {
            if (at + 1 >= end || !isContinuation(array[at + 1])) {
                return 0;
            }
            // U+0080 to U+009F are control characters.
            return first == 0xc2 && (array[at + 1] & 0xff) < 0xa0 ? 0 : 2;
        }
        if (first < 0xe0 || first > 0xef || at + 2 >= end) {
            return 0;
        }
        if (!isContinuation(array[at + 1]) || !isContinuation(array[at + 2])) {
            return 0;
        }
        int character = (first & 0x0f) << 12 | (array[at + 1] & 0x3f) << 6 | (array[at + 2] & 0x3f);
        boolean isOverlong = character < 0x0800;
        boolean isForbidden = (character >= 0xd800 && character <= 0xf8ff) || character >= 0xfff0;
        return isOverlong || isForbidden ? 0 : 3;
    }

    private static boolean isContinuation(byte b) {
        return (b & 0xc0) == 0x80;
    }

    /** Returns true if the path contains a slash and no U+0000. Create and delete check this first. */
    public static boolean hasSlashAndNoNul(Bytes path) {
        return lastSlash(path) >= 0 && !hasNul(path);
    }

    /** Returns true if the path contains U+0000, which exists checks. */
    public static boolean hasNul(Bytes path) {
        byte[] array = path.array();
        for (int at = path.offset(); at < path.offset() + path.length(); at++) {
            if (array[at] == 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the index of the last slash within the path; -1 if there is none. */
    public static int lastSlash(Bytes path) {
        byte[] array = path.array();
        int at = path.offset() + path.length() - 1;
        while (at >= path.offset() && array[at] != '/') {
            at--;
        }
        return at - path.offset();
    }

    /** Returns the path of the parent as a slice; the root if the only slash is the first byte. */
    public static Bytes parent(Bytes path) {
        int slash = lastSlash(path);
        return slash <= 0 ? ROOT : path.slice(0, slash);
    }

    /** Returns true if a path is {@code subtree} or below it. The subtree is not the root. Allocates nothing. */
    public static boolean isWithin(Bytes path, Bytes subtree) {
        int length = subtree.length();
        return (path.length() == length || (path.length() > length && path.at(length) == '/'))
                && Arrays.equals(
                        path.array(),
                        path.offset(),
                        path.offset() + length,
                        subtree.array(),
                        subtree.offset(),
                        subtree.offset() + length);
    }

    /** Returns true if a path is {@code subtree} or below it. The subtree can be the root. */
    public static boolean contains(Bytes subtree, Bytes path) {
        return subtree.length() == 1 || isWithin(path, subtree);
    }

    /** Returns a path as text. */
    public static String text(Bytes path) {
        return new String(path.array(), path.offset(), path.length(), StandardCharsets.UTF_8);
    }

    /** Reads a length and a valid path, as a slice. */
    public static Bytes read(ByteReader in) throws MalformedBytesException {
        Bytes path = in.readSized();
        if (!isValid(path)) {
            throw new MalformedBytesException("an invalid path: " + path);
        }
        return path;
    }

    /** Compares valid paths in the order of {@code TreeRows.next}: a znode, then its descendants, then its next sibling. */
    public static int compare(Bytes one, Bytes other) {
        int start = 1;
        while (start < one.length() && start < other.length()) {
            int a = one.offset() + start;
            int b = other.offset() + start;
            int aEnd = endOfName(one.array(), a, one.offset() + one.length());
            int bEnd = endOfName(other.array(), b, other.offset() + other.length());
            int byName = Arrays.compareUnsigned(one.array(), a, aEnd, other.array(), b, bEnd);
            if (byName != 0) {
                int byHash = Integer.compare(hash(one.array(), a, aEnd - a), hash(other.array(), b, bEnd - b));
                return byHash != 0 ? byHash : byName;
            }
            start += aEnd - a + 1;
        }
        return Integer.compare(one.length(), other.length());
    }

    /** Returns true for the four znodes that cannot be deleted. */
    public static boolean isReserved(Bytes path) {
        return path.length() <= CONFIG.length()
                && (path.equals(ROOT) || path.equals(ZOOKEEPER) || path.equals(QUOTA) || path.equals(CONFIG));
    }

    /** Returns the hash that orders the children of a znode. */
    public static int hash(byte[] array, int offset, int length) {
        int hash = HASH_SEED;
        for (int at = offset; at < offset + length; at++) {
            hash = (hash ^ array[at]) * HASH_PRIME;
        }
        return spread(hash);
    }

    /**
     * The initial value of a hash that is computed byte by byte with {@link #hashStep} and completed with {@link
     * #spread}.
     */
    public static int hashSeed() {
        return HASH_SEED;
    }

    public static int hashStep(int hash, byte b) {
        return (hash ^ b) * HASH_PRIME;
    }

    public static int spread(int hash) {
        int mixed = hash;
        mixed = (mixed ^ (mixed >>> 16)) * 0x85eb_ca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2_ae35;
        return mixed ^ (mixed >>> 16);
    }
}
