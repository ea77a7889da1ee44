package synod.server.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the owner and the mode of replaced files. */
@Tag("full")
final class DurableFileTest {
    @TempDir
    Path folder;

    private Path file(String name, String mode) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve(name), "old"), PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private static String owner(Path file) throws IOException {
        return Files.getAttribute(file, "unix:uid") + ":" + Files.getAttribute(file, "unix:gid");
    }

    private static Path giveAway(Path file) throws IOException {
        assumeThat(Files.getAttribute(file, "unix:uid"))
                .as("only root can change an owner")
                .isEqualTo(0);
        return Files.setAttribute(Files.setAttribute(file, "unix:uid", 4001), "unix:gid", 4002);
    }

    @Test
    void existingFileKeepsItsModeAndALeftoverDisappears() throws IOException {
        Path file = file("a", "rw-rw----");
        file("a.new", "rw-rw-rw-");
        DurableFile.secret(file).replace("new");
        assertThat(file).hasContent("new");
        assertThat(mode(file)).isEqualTo("rw-rw----");
        assertThat(folder.toFile().list()).containsExactly("a");
    }

    @Test
    void newFileIsPrivateOrLikeItsModel() throws IOException {
        DurableFile.secret(folder.resolve("a")).orNewLike(folder).replace("new");
        assertThat(mode(folder.resolve("a"))).isEqualTo("rw-------");
        DurableFile.of(folder.resolve("b"))
                .orNewLike(file("model", "r--r-----"))
                .replace("new");
        assertThat(mode(folder.resolve("b"))).isEqualTo("r--r-----");
    }

    @Test
    void rootKeepsTheOwnerAndGivesANewFileToTheOwnerOfTheFolder() throws IOException {
        Path file = giveAway(file("a", "rw-------"));
        DurableFile.secret(file).replace("new");
        assertThat(owner(file)).isEqualTo("4001:4002");

        giveAway(folder);
        DurableFile.of(folder.resolve("b")).replace("new");
        assertThat(owner(folder.resolve("b"))).isEqualTo("4001:4002");
        DurableFile.secret(folder.resolve("c")).replace("new");
        assertThat(owner(folder.resolve("c"))).startsWith("0:");
    }

    @Test
    void rootGivesAWholeFolderToTheUserOfTheServer() throws IOException {
        Path file = Files.createFile(
                Files.createDirectories(folder.resolve("synod/journal")).resolve("a"));
        giveAway(folder);
        FolderOwner.restore(folder.resolve("synod"));
        assertThat(owner(file)).isEqualTo("4001:4002");
        assertThat(owner(folder.resolve("synod"))).isEqualTo("4001:4002");
    }

    @Test
    void linkStaysALink() throws IOException {
        Path shared = file("shared", "rw-------");
        Path link = Files.createSymbolicLink(folder.resolve("link"), shared);
        DurableFile.of(link).replace("new");
        assertThat(link).isSymbolicLink();
        assertThat(shared).hasContent("new");
    }

    @Test
    void onlyARegularFileIsReplaced() throws IOException {
        Path other = Files.createDirectory(folder.resolve("a"));
        assertThatThrownBy(() -> DurableFile.of(other).replace("new")).hasMessageContaining("not a regular file");
        assertThat(folder.toFile().list()).containsExactly("a");
    }
}
