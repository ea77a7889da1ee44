package synod.feature.doctor;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The machine as the checks see it. The methods may block for some seconds, and leave nothing behind. */
public interface CheckedMachine {
    /**
     * State of a folder.
     *
     * @param existing the folder, or its nearest parent if it is missing. The other values describe this one
     * @param type the type of the file system, such as {@code ext4}
     * @param device a name that is equal for folders on one device
     * @param freeBytes the usable space
     * @param sizeBytes the size of the file system; 0 if it is unknown
     */
    record FolderState(
            Path existing,
            boolean isWritable,
            String owner,
            String type,
            String device,
            long freeBytes,
            long sizeBytes) {}

    /**
     * Process that listens on a port.
     *
     * @param pid its id; 0 if this user may not see it
     */
    record PortOwner(long pid, String command) {}

    /** End of an attempt to connect. */
    enum Reach {
        OPEN,
        REFUSED,
        SILENT
    }

    /** Result of an attempt to connect, with the duration of a round trip if the port is open. */
    record PortProbe(Reach reach, long nanos) {}

    /** Returns the name of the user of this process. */
    String user();

    /** Returns a small file, such as those in {@code /proc}; empty if it is missing or cannot be read. */
    String systemFile(String path);

    /** Returns a path without links; the same path if it is missing. */
    default Path realPath(Path path) {
        return path;
    }

    /** Describes a folder. */
    FolderState folder(Path path) throws IOException;

    /** Writes 4 KiB and calls fsync, 200 times or for 10 seconds. Returns the durations in nanoseconds. */
    long[] fsyncNanos(Path folder) throws IOException;

    /** Returns the addresses of a name; none if it is unknown. There is no reverse lookup. */
    List<InetAddress> addresses(String host);

    /** Returns true if a server on this machine can listen on the address. */
    boolean isOwn(InetAddress address);

    /** Returns the process that prevents listening on the address; null if there is none. */
    @Nullable
    PortOwner owner(InetSocketAddress address);

    /** Connects to a port and disconnects. */
    PortProbe probe(InetSocketAddress address);

    /** Returns the time in milliseconds since 1970. */
    long wallMillis();

    /** Returns true if the system reports that no time service sets its clock. */
    boolean isClockUnsynchronized();

    /** Returns the size of a jump of the clock that this object has noticed in the last hour; 0 for none. */
    long clockJumpMillis();

    /** Returns true if the system cleans this directory, and systemd can hide it from a service. */
    boolean isTemporary(Path directory);
}
