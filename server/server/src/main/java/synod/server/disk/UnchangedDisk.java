package synod.server.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;

/**
 * Folder whose files stay as they are: all changes go to memory and are lost in the end. A journal that was not closed
 * properly can be opened with it without a repair of the files.
 */
public final class UnchangedDisk implements Disk {
    private final Path folder;
    private final TreeMap<String, Changed> changed = new TreeMap<>();
    private final Set<String> deleted = new HashSet<>();

    public UnchangedDisk(Path folder) {
        this.folder = folder;
    }

    /** Content of a file that was changed, in memory. */
    private static final class Changed {
        private byte[] bytes;
        private int length;

        private Changed(byte[] bytes) {
            this.bytes = bytes;
            this.length = bytes.length;
        }

        private void grow(long size) {
            if (size > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.toIntExact(size));
            }
            length = Math.max(length, Math.toIntExact(size));
        }
    }

    @Override
    public List<String> list() {
        Set<String> names = new TreeSet<>(changed.keySet());
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !deleted.contains(name) && !name.equals("LOCK"))
                    .forEach(names::add);
        } catch (IOException e) {
            throw new DiskFailureException("cannot list " + folder, e);
        }
        return new ArrayList<>(names);
    }

    @Override
    public DiskFile open(String name) {
        return new OpenFile(name);
    }

    @Override
    public boolean exists(String name) {
        return changed.containsKey(name) || (!deleted.contains(name) && Files.exists(folder.resolve(name)));
    }

    @Override
    public void rename(String from, String to) {
        Changed content = content(from);
        delete(from);
        changed.put(to, content);
    }

    @Override
    public void delete(String name) {
        changed.remove(name);
        deleted.add(name);
    }

    @Override
    public void fsyncDirectory() {
        // Nothing has to last.
    }

    @Override
    public long freeBytes() {
        return Long.MAX_VALUE / 2;
    }

    /** Returns the content of a file for changes. */
    private Changed content(String name) {
        Changed known = changed.get(name);
        if (known == null) {
            try {
                known = new Changed(exists(name) ? Files.readAllBytes(folder.resolve(name)) : new byte[0]);
            } catch (IOException e) {
                throw new DiskFailureException("cannot read " + folder.resolve(name), e);
            }
            changed.put(name, known);
        }
        return known;
    }

    private final class OpenFile implements DiskFile {
        private final String name;

        private OpenFile(String name) {
            this.name = name;
            if (!exists(name)) {
                changed.put(name, new Changed(new byte[0]));
            }
        }

        @Override
        public int read(long position, ByteBuffer into) {
            Changed content = changed.get(name);
            if (content == null) {
                try (DiskFile file = FileDisk.readOnly(folder.resolve(name))) {
                    return file.read(position, into);
                }
            }
            int count = (int) Math.max(0, Math.min(into.remaining(), content.length - position));
            if (count > 0) {
                into.put(content.bytes, (int) position, count);
            }
            return count;
        }

        @Override
        public void write(long position, ByteBuffer from) {
            Changed content = content(name);
            content.grow(position + from.remaining());
            from.get(content.bytes, (int) position, from.remaining());
        }

        @Override
        public void preallocate(long size) {
            content(name).grow(size);
        }

        @Override
        public void fsync() {
            // Nothing has to last.
        }

        @Override
        public long size() {
            Changed content = changed.get(name);
            try {
                return content == null ? Files.size(folder.resolve(name)) : content.length;
            } catch (IOException e) {
                throw new DiskFailureException("cannot read " + folder.resolve(name), e);
            }
        }

        @Override
        public void truncate(long size) {
            if (size < size()) {
                Changed content = content(name);
                Arrays.fill(content.bytes, (int) size, content.bytes.length, (byte) 0);
                content.length = (int) size;
            }
        }

        @Override
        public void close() {
            // The content stays for the next reader.
        }
    }
}
