package synod.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.testkit.ServerProcess;

/** A file system in memory, mounted as the data folder of a server. The test is skipped if this user must not mount one. */
final class SmallVolume implements AutoCloseable {
    private final ServerProcess server;
    private final Path folder;

    SmallVolume(ServerProcess server, int mebibytes) throws IOException {
        this.server = server;
        this.folder = Files.createDirectories(server.folder().resolve("data"));
        Path id = folder.resolve("myid");
        String number = Files.exists(id) ? Files.readString(id) : "";
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "tmpfs", folder.toString()) == 0,
                "mounting a file system needs root");
        if (!number.isEmpty()) {
            Files.writeString(id, number);
        }
    }

    private static int run(String... command) throws IOException {
        return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
    }

    /** Shrinks the volume until only this many bytes are free. */
    void leaveFree(long bytes) throws IOException {
        FileStore store = Files.getFileStore(folder);
        long size = store.getTotalSpace() - store.getUsableSpace() + bytes;
        assertThat(run("mount", "-o", "remount,size=" + size, folder.toString()))
                .isZero();
    }

    @Override
    public void close() throws IOException {
        server.kill();
        assertThat(run("umount", folder.toString())).isZero();
    }
}
