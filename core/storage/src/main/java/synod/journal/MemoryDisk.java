package synod.journal;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/**
 * A disk in memory without faults, on which every write is durable at once. It serves tests, which can change the content of its
 * files, and benchmarks that must not measure the kernel. The simulator has disks with faults.
 */
public final class MemoryDisk implements Disk {
    private final TreeMap<String, MemoryFile> files = new TreeMap<>();

    /** Returns an independent copy of this disk. */
    public MemoryDisk copy() {
        MemoryDisk copy = new MemoryDisk();
        files.forEach((name, file) -> copy.put(name, Arrays.copyOf(file.bytes, file.size)));
        return copy;
    }

    /** Returns the content of a file. Changes of the array change the file, until the file grows. */
    public byte[] bytes(String name) {
        MemoryFile file = file(name);
        if (file.bytes.length != file.size) {
            file.bytes = Arrays.copyOf(file.bytes, file.size);
        }
        return file.bytes;
    }

    /** Creates or replaces a file. */
    public void put(String name, byte[] bytes) {
        files.put(name, new MemoryFile(bytes));
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public DiskFile open(String name) {
        return files.computeIfAbsent(name, absent -> new MemoryFile(new byte[0]));
    }

    @Override
    public boolean exists(String name) {
        return files.containsKey(name);
    }

    @Override
    public void rename(String from, String to) {
        MemoryFile file = file(from);
        files.remove(from);
        files.put(to, file);
    }

    @Override
    public void delete(String name) {
        files.remove(name);
    }

    @Override
    public void fsyncDirectory() {}

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    private MemoryFile file(String name) {
        MemoryFile file = files.get(name);
        if (file == null) {
            throw new DiskFailureException("no file " + name);
        }
        return file;
    }

    /** The array can be longer than the file, so that appending is cheap. The rest of it is zero. */
    private static final class MemoryFile implements DiskFile {
        private byte[] bytes;
        private int size;

        MemoryFile(byte[] bytes) {
            this.bytes = bytes;
            this.size = bytes.length;
        }

        @Override
        public int read(long position, ByteBuffer into) {
            int start = (int) Math.min(position, size);
            int count = Math.min(into.remaining(), size - start);
            into.put(bytes, start, count);
            return count;
        }

        @Override
        public void write(long position, ByteBuffer from) {
            preallocate(position + from.remaining());
            from.get(bytes, (int) position, from.remaining());
        }

        @Override
        public void preallocate(long wanted) {
            int end = Math.toIntExact(wanted);
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
            }
            size = Math.max(size, end);
        }

        @Override
        public void fsync() {}

        @Override
        public long size() {
            return size;
        }

        @Override
        public void truncate(long wanted) {
            if (wanted < size) {
                Arrays.fill(bytes, (int) wanted, size, (byte) 0);
                size = (int) wanted;
            }
        }

        @Override
        public void close() {}
    }
}
