package synod.embedded;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFile;

/** Real files without fsync and without preallocation. A killed server loses nothing, because the operating system continues. */
record UnsyncedDisk(Disk disk) implements Disk {
    @Override
    public List<String> list() {
        return disk.list();
    }

    @Override
    public DiskFile open(String name) {
        return new UnsyncedFile(disk.open(name));
    }

    @Override
    public @Nullable DiskFile openExisting(String name) {
        return disk.openExisting(name);
    }

    @Override
    public boolean exists(String name) {
        return disk.exists(name);
    }

    @Override
    public void rename(String from, String to) {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) {
        disk.delete(name);
    }

    @Override
    public void fsyncDirectory() {}

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }

    private record UnsyncedFile(DiskFile file) implements DiskFile {
        @Override
        public int read(long position, ByteBuffer into) {
            return file.read(position, into);
        }

        @Override
        public void write(long position, ByteBuffer from) {
            file.write(position, from);
        }

        /** Leaves a hole, which reads as zeros. */
        @Override
        public void preallocate(long size) {
            file.extend(size);
        }

        @Override
        public void fsync() {}

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void truncate(long size) {
            file.truncate(size);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
