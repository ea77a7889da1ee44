package synod.server.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Identifies the kernel's instance of a mounted file system, its superblock, which owns the page cache.
 *
 * <p>Mount ids change with each container, and device numbers stay when a volume is mounted again. But ext4, XFS and Btrfs create a
 * directory below {@code /sys/fs} for each instance. Its inode number is new each time, equal in all namespaces, and visible to any user.
 */
final class MountIdentity {
    /** Before 4.14, sysfs reuses an inode number at once. */
    private static final Pattern OLD_KERNEL = Pattern.compile("([23]|4\\.(\\d|1[0-3]))\\D");

    private record Mount(String device, String point, String type, String source) {}

    private final Path root;

    /** @param root the parent of {@code proc} and {@code sys} */
    MountIdentity(Path root) {
        this.root = root;
    }

    /**
     * Returns a text that changes with each boot, and each time that the volume of a directory is unmounted and mounted again.
     *
     * @throws IOException if the system does not tell
     */
    String of(Path directory) throws IOException {
        String boot = read(root.resolve("proc/sys/kernel/random/boot_id"));
        Mount mount = mountOf(directory);
        if (mount.type.equals("tmpfs")) {
            // No file outlives the instance.
            return boot;
        }
        if (OLD_KERNEL.matcher(read(root.resolve("proc/sys/kernel/osrelease"))).lookingAt()) {
            throw new IOException("Linux is older than 4.14");
        }
        Path instance = switch (mount.type) {
            case "ext4", "xfs" -> byDevice(mount);
            case "btrfs" -> bySource(mount);
            default -> throw new IOException("the file system is " + mount.type);
        };
        return boot + " " + Files.getAttribute(instance, "unix:ino");
    }

    /** Returns the device of a file as {@code major:minor}. */
    static String deviceOf(Path file) throws IOException {
        long device = (Long) Files.getAttribute(file, "unix:dev");
        return ((device >>> 8) & 0xfff) + ":" + ((device & 0xff) | ((device >>> 12) & 0xfff00));
    }

    /** Java's {@code FileStore} can name a mount that another one hides. */
    private Mount mountOf(Path directory) throws IOException {
        String device = deviceOf(directory);
        String path = directory.toRealPath() + "/";
        Mount nearest = new Mount("", "", "unknown", "");
        for (String line : read(root.resolve("proc/self/mountinfo")).lines().toList()) {
            List<String> fields = List.of(line.split(" ", -1));
            int type = fields.indexOf("-") + 1;
            String point = fields.get(4).replace("\\040", " ");
            Mount mount = new Mount(
                    fields.get(2), point.equals("/") ? point : point + "/", fields.get(type), fields.get(type + 1));
            if (mount.device.equals(device)) {
                return mount;
            }
            if (path.startsWith(mount.point) && mount.point.length() >= nearest.point.length()) {
                nearest = mount;
            }
        }
        // Each subvolume of Btrfs has a device number of its own.
        if (nearest.type.equals("btrfs")) {
            return nearest;
        }
        throw new IOException("no mount has the device " + device);
    }

    /** Avoids {@code /sys/dev/block}, which a container runtime may mask. */
    private Path byDevice(Mount mount) throws IOException {
        for (Path instance : list(root.resolve("sys/fs/" + mount.type))) {
            if (has(root.resolve("sys/class/block/" + instance.getFileName() + "/dev"), mount.device)) {
                return instance;
            }
        }
        throw new IOException("/sys/fs does not list the device " + mount.device);
    }

    private Path bySource(Mount mount) throws IOException {
        for (Path instance : list(root.resolve("sys/fs/btrfs"))) {
            for (Path device : list(instance.resolve("devices"))) {
                if (mount.source.equals("/dev/" + device.getFileName())
                        || has(device.resolve("dm/name"), mount.source.replace("/dev/mapper/", ""))) {
                    return instance;
                }
            }
        }
        throw new IOException("/sys/fs does not list the device " + mount.source);
    }

    private static boolean has(Path file, String text) throws IOException {
        return Files.exists(file) && read(file).equals(text);
    }

    private static List<Path> list(Path directory) throws IOException {
        List<Path> all = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                entries.forEach(all::add);
            } catch (DirectoryIteratorException e) {
                throw new IOException("cannot list " + directory, e);
            }
        }
        return all;
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
    }
}
