package synod.server.disk;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.journal.DiskFullException;

/** Disk in memory whose fsyncs can be delayed or made to fail. */
final class BadDisk implements Disk {
    private final Map<String, MemoryFile> files = new TreeMap<>();
    private final AtomicBoolean isBroken = new AtomicBoolean();
    private final AtomicBoolean isFull = new AtomicBoolean();
    private final AtomicInteger held = new AtomicInteger();
    private volatile CountDownLatch gate = new CountDownLatch(0);

    /** Makes every later fsync fail. */
    void breakFsyncs() {
        isBroken.set(true);
    }

    /** Returns true if an fsync is waiting. */
    boolean isHolding() {
        return held.get() > 0;
    }

    /** Makes the disk full, or gives it free space again. */
    void fill(boolean full) {
        isFull.set(full);
    }

    /** Makes every later fsync wait until the returned latch is counted down. */
    CountDownLatch holdFsyncs() {
        CountDownLatch held = new CountDownLatch(1);
        gate = held;
        return held;
    }

    @Override
    public synchronized List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public synchronized DiskFile open(String name) {
        return files.computeIfAbsent(name, MemoryFile::new);
    }

    @Override
    public synchronized boolean exists(String name) {
        return files.containsKey(name);
    }

    @Override
    public synchronized void rename(String from, String to) {
        MemoryFile file = files.remove(from);
        if (file == null) {
            throw new DiskFailureException("no file " + from);
        }
        files.put(to, file);
    }

    @Override
    public synchronized void delete(String name) {
        files.remove(name);
    }

    @Override
    public void fsyncDirectory() {}

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE;
    }

    private final class MemoryFile implements DiskFile {
        private final String name;
        private byte[] bytes = new byte[0];

        MemoryFile(String name) {
            this.name = name;
        }

        @Override
        public synchronized int read(long position, ByteBuffer into) {
            int count = (int) Math.max(0, Math.min(into.remaining(), bytes.length - position));
            into.put(bytes, (int) Math.min(position, bytes.length), count);
            return count;
        }

        @Override
        public synchronized void write(long position, ByteBuffer from) {
            preallocate(position + from.remaining());
            from.get(bytes, (int) position, from.remaining());
        }

        @Override
        public synchronized void preallocate(long size) {
            if (size > bytes.length) {
                if (isFull.get()) {
                    throw new DiskFullException("no room for " + name);
                }
                bytes = Arrays.copyOf(bytes, (int) size);
            }
        }

        @Override
        public void fsync() {
            held.incrementAndGet();
            try {
                gate.await();
            } catch (InterruptedException e) {
                throw new DiskFailureException("interrupted while forcing " + name, e);
            } finally {
                held.decrementAndGet();
            }
            if (isBroken.get()) {
                throw new DiskFailureException("fsync failed on " + name + ": Input/output error");
            }
        }

        @Override
        public synchronized long size() {
            return bytes.length;
        }

        @Override
        public synchronized void truncate(long size) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(size, bytes.length));
        }

        @Override
        public void close() {}
    }
}
