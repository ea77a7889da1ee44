package synod.server.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.stream.Stream;

/** Gives the files that root has written into the folder of a stopped server to the user of this server. */
public final class FolderOwner {
    private static final String ROOT = "root";

    private FolderOwner() {}

    /**
     * Gives root's files in a folder to the owner of this folder. If that is root too, they go to the owner of the folder above.
     * Does nothing for other callers than root.
     */
    public static void restore(Path folder) throws IOException {
        if (!ROOT.equals(System.getProperty("user.name")) || !Portable.isPosix(folder) || !Files.isDirectory(folder)) {
            return;
        }
        PosixFileAttributes own = Files.readAttributes(folder, PosixFileAttributes.class);
        PosixFileAttributes wanted = isOfRoot(own)
                ? Files.readAttributes(folder.toAbsolutePath().resolveSibling("."), PosixFileAttributes.class)
                : own;
        if (isOfRoot(wanted)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (isOfRoot(view.readAttributes())) {
                    view.setGroup(wanted.group());
                    view.setOwner(wanted.owner());
                }
            }
        }
    }

    private static boolean isOfRoot(PosixFileAttributes file) {
        return file.owner().getName().equals(ROOT);
    }
}
