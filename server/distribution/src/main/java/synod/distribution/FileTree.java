package synod.distribution;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Files, folders and links in memory, which become a tar. Names are relative, and missing parent folders are added. */
final class FileTree {
    private static final int READABLE = 0644;
    private static final int EXECUTABLE = 0755;
    private static final int GROUP_WRITABLE = 0775;

    @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
    private record Item(byte type, int mode, int owner, byte[] content) {}

    private final SortedMap<String, Item> items = new TreeMap<>();

    FileTree file(String name, byte[] content) {
        return put(name, new Item(TarConstants.LF_NORMAL, READABLE, 0, content));
    }

    FileTree file(String name, String text) {
        return file(name, text.getBytes(StandardCharsets.UTF_8));
    }

    FileTree link(String name, String target) {
        return put(name, new Item(TarConstants.LF_SYMLINK, 0777, 0, target.getBytes(StandardCharsets.UTF_8)));
    }

    /** Adds a folder to which its owner and the group 0 may write. */
    FileTree writableFolder(String name, int owner) {
        return put(name, new Item(TarConstants.LF_DIR, GROUP_WRITABLE, owner, new byte[0]));
    }

    /** Adds a file or a folder of the disk. A file that starts with {@code #!} is executable, also after a checkout without modes. */
    FileTree copy(String name, Path source) throws IOException {
        return copy(name, source, Set.of());
    }

    /** Does the same without the files and folders that have one of these names. */
    FileTree copy(String name, Path source, Set<String> omitted) throws IOException {
        if (omitted.contains(source.getFileName().toString())) {
            return this;
        }
        if (Files.isSymbolicLink(source)) {
            return link(name, Files.readSymbolicLink(source).toString());
        }
        if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> children = Files.list(source)) {
                for (Path child : children.toList()) {
                    copy(name + "/" + child.getFileName(), child, omitted);
                }
            }
            return this;
        }
        byte[] content = Files.readAllBytes(source);
        boolean isProgram =
                Files.isExecutable(source) || (content.length > 1 && content[0] == '#' && content[1] == '!');
        return put(name, new Item(TarConstants.LF_NORMAL, isProgram ? EXECUTABLE : READABLE, 0, content));
    }

    /** Adds another tree below a folder. */
    FileTree add(String folder, FileTree other) {
        other.items.forEach((name, item) -> put(folder + "/" + name, item));
        return this;
    }

    private FileTree put(String name, Item item) {
        items.put(name, item);
        for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            items.putIfAbsent(name.substring(0, slash), new Item(TarConstants.LF_DIR, EXECUTABLE, 0, new byte[0]));
        }
        return this;
    }

    /** Returns the content of each regular file. */
    SortedMap<String, byte[]> files() {
        SortedMap<String, byte[]> files = new TreeMap<>();
        items.forEach((name, item) -> {
            if (item.type == TarConstants.LF_NORMAL) {
                files.put(name, item.content);
            }
        });
        return files;
    }

    /** Returns the tar, in which all entries have this time. */
    byte[] tar(Instant time) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = writer(bytes)) {
            for (Map.Entry<String, Item> each : items.entrySet()) {
                Item item = each.getValue();
                TarArchiveEntry entry = entry(each.getKey(), item.type, item.mode, time);
                entry.setUserId(item.owner);
                boolean isFile = item.type == TarConstants.LF_NORMAL;
                entry.setSize(isFile ? item.content.length : 0);
                if (item.type == TarConstants.LF_SYMLINK) {
                    entry.setLinkName(new String(item.content, StandardCharsets.UTF_8));
                }
                tar.putArchiveEntry(entry);
                if (isFile) {
                    tar.write(item.content);
                }
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    /** Returns a writer for the format of GNU tar, because dpkg does not read the extensions of POSIX. */
    static TarArchiveOutputStream writer(ByteArrayOutputStream bytes) {
        TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, StandardCharsets.UTF_8.name());
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
        return tar;
    }

    /** Returns an entry that belongs to root. */
    static TarArchiveEntry entry(String name, byte type, int mode, Instant time) {
        TarArchiveEntry entry = new TarArchiveEntry(type == TarConstants.LF_DIR ? name + "/" : name, type);
        entry.setMode(mode);
        entry.setModTime(FileTime.from(time));
        entry.setNames("", "");
        return entry;
    }
}
