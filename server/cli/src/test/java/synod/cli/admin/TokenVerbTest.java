package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.server.http.TokenFile;

/** Tests of {@code synod token create}. */
final class TokenVerbTest {
    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();

    private int create(String token) throws IOException {
        Path source = Files.writeString(folder.resolve("source"), token + "\n");
        PrintWriter out = new PrintWriter(output, true);
        return new CommandLine(new TokenVerb())
                .setOut(out)
                .setErr(out)
                .execute(
                        "create",
                        "chart",
                        "--role=admin",
                        "--data-dir",
                        folder.toString(),
                        "--from",
                        source.toString());
    }

    @Test
    void tokenHasNoDefaultRole() {
        CommandLine line = new CommandLine(new TokenVerb()).setErr(new PrintWriter(output, true));

        assertThat(line.execute("create", "prometheus", "--data-dir", folder.toString()))
                .isEqualTo(2);
        assertThat(output.toString()).contains("Missing required option: '--role");
        assertThat(folder.resolve(TokenFile.NAME)).doesNotExist();
    }

    @Test
    void unreadableFileKeepsItsTokens() throws IOException {
        Path file = Files.writeString(folder.resolve(TokenFile.NAME), "old admin a b\n", StandardCharsets.UTF_16);
        assertThat(create("0123456789abcdef".repeat(2))).isOne();
        assertThat(output.toString()).contains("is not UTF-8 in line 1");
        assertThat(file).usingCharset(StandardCharsets.UTF_16).hasContent("old admin a b");
    }

    @Test
    @Tag("full")
    void rootCreatesTheFileForTheUserOfTheServer() throws IOException {
        assumeThat(Files.getAttribute(folder, "unix:uid"))
                .as("only root can change an owner")
                .isEqualTo(0);
        Files.setAttribute(Files.createDirectory(folder.resolve("synod")), "unix:uid", 4001);
        Path file = folder.resolve(TokenFile.NAME);
        for (int i = 0; i < 2; i++) {
            assertThat(create("\ufeff" + "0123456789abcdef".repeat(2) + "\r")).isZero();
            assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(4001);
        }
    }

    @Test
    void chosenTokenMustBeLongAndIsNeitherPrintedNorStored() throws IOException {
        String token = "0123456789abcdef".repeat(2);
        TokenFile file = new TokenFile(folder.resolve(TokenFile.NAME));
        assertThat(create(token.substring(1))).isEqualTo(2);
        assertThat(file.path()).doesNotExist();
        assertThat(create(token)).isZero();
        file.reload();
        assertThat(file.entryOf("Bearer " + token)).isNotNull();
        assertThat(output + Files.readString(file.path())).contains("32 to 512").doesNotContain(token.substring(1));
    }

    @Test
    @Tag("full")
    void simultaneousChangesKeepEachToken() throws Exception {
        List<Callable<Integer>> commands = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            commands.add(() -> quietly(new LoginVerb(), "ada", "--admin=127.0.0.1:1", "--data-dir=" + folder));
            commands.add(() -> quietly(new TokenVerb(), "create", name, "--role=admin", "--data-dir=" + folder));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Integer> code : threads.invokeAll(commands)) {
                assertThat(code.get()).isZero();
            }
        }
        assertThat(new TokenFile(folder.resolve(TokenFile.NAME)).read().entries())
                .hasSize(6);
        assertThat(folder.resolve(TokenFile.NAME + ".lock")).doesNotExist();
    }

    private int quietly(Object verb, String... words) {
        PrintWriter out = new PrintWriter(output, true);
        return new CommandLine(verb).setOut(out).setErr(out).execute(words);
    }
}
