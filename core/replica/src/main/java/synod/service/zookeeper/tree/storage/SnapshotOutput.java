package synod.service.zookeeper.tree.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.function.Consumer;
import synod.kernel.Bytes;

/** Collects the bytes of a snapshot and passes them on in blocks. */
public final class SnapshotOutput {
    /** The minimum size of a block, except the last one. Most blocks are only slightly larger, and less than 64 KiB. */
    static final int BLOCK = 60 << 10;

    private static final int FIRST_CAPACITY = BLOCK + 4096;

    private byte[] array = new byte[FIRST_CAPACITY];
    private int size;

    /** Arrays of blocks that were released. */
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();

    public void putByte(int value) {
        room(1);
        array[size++] = (byte) value;
    }

    public void putInt(int value) {
        for (int shift = 24; shift >= 0; shift -= 8) {
            putByte(value >>> shift);
        }
    }

    public void putLong(long value) {
        putInt((int) (value >>> 32));
        putInt((int) value);
    }

    /** Writes a number with seven bits per byte, the lowest bits first. It must not be negative. */
    public void putVarint(int value) {
        int rest = value;
        while (rest >= 0x80) {
            putByte(rest | 0x80);
            rest >>>= 7;
        }
        putByte(rest);
    }

    public void putBytes(byte[] from, int offset, int length) {
        putVarint(length);
        room(length);
        System.arraycopy(from, offset, array, size, length);
        size += length;
    }

    public void putBytes(Bytes bytes) {
        putBytes(bytes.array(), bytes.offset(), bytes.length());
    }

    /** Passes on the content if it fills a block. */
    public void flushFull(Consumer<Bytes> sink) {
        if (size >= BLOCK) {
            flush(sink);
        }
    }

    public void flush(Consumer<Bytes> sink) {
        if (size > 0) {
            Bytes block = Bytes.wrap(array, 0, size);
            byte[] next = spare.pollLast();
            array = next == null ? new byte[FIRST_CAPACITY] : next;
            size = 0;
            sink.accept(block);
        }
    }

    /** Takes back a block that has been read. The array of a large znode is not kept. */
    public void giveBack(Bytes block) {
        if (block.array().length >= FIRST_CAPACITY && block.array().length <= 2 * FIRST_CAPACITY) {
            spare.addLast(block.array());
        }
    }

    private void room(int more) {
        if (array.length - size < more) {
            array = Arrays.copyOf(array, Math.max(2 * array.length, Math.addExact(size, more)));
        }
    }
}
