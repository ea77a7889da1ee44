package synod.server.api;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;
import synod.tree.Paths;

/** Finds a text in bytes, in linear time (Knuth, Morris and Pratt). The case of ASCII letters does not matter. */
public final class TextSearch {
    private final byte[] wanted;

    /** For each length of a match, the length of the next shorter one. */
    private final int[] fallback;

    public TextSearch(String text) {
        wanted = text.getBytes(StandardCharsets.UTF_8);
        fallback = new int[wanted.length + 1];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = lower(wanted[i]);
            fallback[i + 1] = i == 0 ? 0 : extend(fallback[i], wanted[i]);
        }
    }

    private static byte lower(byte letter) {
        return letter >= 'A' && letter <= 'Z' ? (byte) (letter + 'a' - 'A') : letter;
    }

    private int extend(int matched, byte next) {
        int length = matched;
        while (length > 0 && wanted[length] != next) {
            length = fallback[length];
        }
        return wanted[length] == next ? length + 1 : 0;
    }

    /** Returns the index of the first match, or -1. */
    public int indexIn(Bytes bytes) {
        int matched = 0;
        int at = 0;
        while (matched < wanted.length && at < bytes.length()) {
            matched = extend(matched, lower(bytes.at(at++)));
        }
        return matched == wanted.length ? at - matched : -1;
    }

    public boolean isIn(String text) {
        return wanted.length == 0 || indexIn(Paths.of(text)) >= 0;
    }
}
