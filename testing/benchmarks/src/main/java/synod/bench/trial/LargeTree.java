package synod.bench.trial;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import synod.kernel.Bytes;

/**
 * Paths and data of a large tree. The root has many children, and each of them has a thousand children. The data of each znode
 * starts with its number.
 *
 * @param znodes number of znodes, without the root and its children
 */
record LargeTree(int znodes) {
    static final int CHILDREN = 1_000;
    static final int DATA_BYTES = 100;
    static final Bytes ROOT = Bytes.wrap(ascii("/tree"));

    int parents() {
        return (znodes + CHILDREN - 1) / CHILDREN;
    }

    static Bytes parent(int number) {
        return Bytes.wrap(ascii(String.format(Locale.ROOT, "/tree/p%05d", number)));
    }

    /** Returns the path of one znode. Its parent has the number {@code number / CHILDREN}. */
    static Bytes path(int number) {
        byte[] path = ascii("/tree/p00000/z00000000");
        digits(path, 12, number / CHILDREN);
        digits(path, path.length, number);
        return Bytes.wrap(path);
    }

    static Bytes data(int number) {
        return Bytes.wrap(ByteBuffer.allocate(DATA_BYTES).putLong(number).array());
    }

    private static void digits(byte[] path, int end, int number) {
        int rest = number;
        for (int i = end - 1; rest > 0; i--) {
            path[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
