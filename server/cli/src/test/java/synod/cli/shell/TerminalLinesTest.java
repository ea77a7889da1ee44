package synod.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.output.Printer;
import synod.client.Client;

/** Lines from a terminal without any features. */
final class TerminalLinesTest {
    @TempDir
    private Path folder;

    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

    private TerminalLines lines(String typed, Path history) throws IOException {
        InputStream in = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
        return new TerminalLines(
                new DumbTerminal("test", "dumb", in, screen, StandardCharsets.UTF_8),
                new Completion(
                        new CommandLine(CommandLine.Model.CommandSpec.create()),
                        () -> null,
                        (path, beginning, most) -> java.util.Map.of()),
                history);
    }

    private List<String> read(TerminalLines lines) throws IOException {
        List<String> all = new ArrayList<>();
        try (lines) {
            for (String line = lines.next("> "); line != null; line = lines.next("> ")) {
                all.add(line);
            }
        }
        return all;
    }

    @Test
    void returnsLinesUntilTheEnd() throws IOException {
        assertThat(read(lines("get /a\nset /a 'x!y'\n", folder.resolve("h"))))
                .containsExactly("get /a", "set /a 'x!y'");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("> ");
    }

    @Test
    void dropsALineThatTheLocaleCannotDecode() throws IOException {
        assertThat(read(lines("set /a gr\ufffdn\n", folder.resolve("h")))).containsExactly("");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("not run", "LC_ALL");
    }

    @Test
    void storesLinesWithoutCredentials() throws IOException {
        Path history = folder.resolve("deep").resolve("history");
        read(lines(
                "get /a\naddauth digest bob:secret\n \"addauth\" digest:bob:secret\n addauth x:secret\naddauth 'digest bob:secret\nls /\n",
                history));
        assertThat(Files.readString(history))
                .contains("get /a")
                .contains("ls /")
                .doesNotContain("secret");
    }

    @Test
    void createsAHistoryFileThatOnlyTheOwnerCanRead() throws IOException {
        Path history = folder.resolve("history");
        if (!Files.getFileStore(folder).supportsFileAttributeView("posix")) {
            return;
        }
        read(lines("get /a\n", history));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
                .isEqualTo("rw-------");
    }

    @Test
    void printsEventsBetweenCommands() throws IOException {
        try (TerminalLines lines = lines("", folder.resolve("h"))) {
            lines.print("NodeCreated /a");
        }
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("NodeCreated /a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            addauth digest a:b       | true
            'addauth' digest a:b     | true
            ADDAUTH digest a:b       | true
            addauthx                 | true
            get /addauth             | false
            set /a 'auth             | true
            set /a 'x                | false
            """)
    void findsLinesWithCredentials(String line, boolean isSecret) {
        assertThat(ShellHistory.isSecret(line)).isEqualTo(isSecret);
    }

    @Test
    void showsTheConnectionInThePrompt() {
        assertThat(Prompt.of(Client.State.CONNECTED, "a:1")).isEqualTo("synod a:1> ");
        assertThat(Prompt.of(Client.State.CONNECTING, "null")).isEqualTo("synod (no connection)> ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file/history", "file/deep/history", "directory"})
    void worksWithAHistoryFileThatCannotBeWritten(String history) throws IOException {
        Files.createFile(folder.resolve("file"));
        Files.createDirectory(folder.resolve("directory"));

        assertThat(read(lines("get /a\n", folder.resolve(history)))).containsExactly("get /a");
        assertThat(screen.toString(StandardCharsets.UTF_8)).contains("the history is not saved", "--history");
    }

    @Test
    void readsLinesFromAPipe() throws IOException {
        try (PipedLines lines = new PipedLines(
                new ByteArrayInputStream("a\nb".getBytes(StandardCharsets.UTF_8)),
                new Printer(OutputStream.nullOutputStream()))) {
            assertThat(lines.next("")).isEqualTo("a");
            assertThat(lines.next("")).isEqualTo("b");
            assertThat(lines.next("")).isNull();
        }
    }
}
