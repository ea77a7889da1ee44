package synod.service.zookeeper.restore;

import java.util.Arrays;
import java.util.Comparator;
import synod.kernel.Bytes;

/** Keys that sort paths by their names, and keep each subtree together. No valid path has the bytes 0 and 1. */
final class PathKeys {
    /** Each parent comes before its children. */
    static final Comparator<String> PARENTS_FIRST = PathKeys::compare;

    private PathKeys() {}

    private static int compare(String one, String other) {
        for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
            char a = one.charAt(i);
            char b = other.charAt(i);
            if (a != b) {
                return Integer.compare(a == '/' ? 0 : a, b == '/' ? 0 : b);
            }
        }
        return Integer.compare(one.length(), other.length());
    }

    /** @param group sorts before the path */
    static byte[] of(int group, Bytes path, boolean isAfterChildren) {
        byte[] key = new byte[1 + path.length() + (isAfterChildren ? 1 : 0)];
        key[key.length - 1] = 1;
        key[0] = (byte) group;
        for (int i = 0; i < path.length(); i++) {
            key[1 + i] = path.at(i) == '/' ? 0 : path.at(i);
        }
        return key;
    }

    static Bytes path(byte[] key) {
        byte[] path = Arrays.copyOfRange(key, 1, key.length - (key[key.length - 1] == 1 ? 1 : 0));
        for (int i = 0; i < path.length; i++) {
            path[i] = path[i] == 0 ? (byte) '/' : path[i];
        }
        return Bytes.wrap(path);
    }
}
