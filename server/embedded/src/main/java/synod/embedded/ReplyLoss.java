package synod.embedded;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** The wish of a test that one reply be lost. All connections of one protocol share it. Thread-safe. */
final class ReplyLoss {
    /** The path of the next write that loses its reply; null for none. */
    private @Nullable String wanted;

    private int count;

    synchronized void loseNext(String path) {
        if (!path.startsWith("/") || (path.endsWith("/") && path.length() > 1)) {
            throw new IllegalArgumentException("a path starts with a slash and does not end with one: " + path);
        }
        wanted = path;
    }

    synchronized int count() {
        return count;
    }

    synchronized @Nullable String wanted() {
        return wanted;
    }

    /** Returns true for only one of the writes that were sent for this path. */
    synchronized boolean take(String path) {
        boolean isFirst = path.equals(wanted);
        if (isFirst) {
            wanted = null;
            count++;
        }
        return isFirst;
    }

    static boolean isAtOrBelow(Bytes path, String top) {
        return top.equals("/") || (new String(path.toArray(), StandardCharsets.UTF_8) + "/").startsWith(top + "/");
    }
}
