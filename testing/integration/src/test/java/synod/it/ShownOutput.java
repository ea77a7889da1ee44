package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Compares the output that a page shows with the real one. The page has it in a block after the comment {@code <!-- output: NAME -->}.
 * Each of its lines must occur, and three dots stand for lines that it leaves out. Addresses, sites, paths, numbers, the choice of the leader and the
 * momentary state of a mirror may differ, and a busy server may add its pauses.
 */
public final class ShownOutput {
    private static final Path DOCS = Path.of("../../docs");

    private ShownOutput() {}

    /** Fails unless the page shows this output. The output also goes to {@code target/shown-output}, for the author of the page. */
    public static void check(String page, String name, String printed) throws IOException {
        Files.writeString(
                Files.createDirectories(Path.of("target", "shown-output")).resolve(name + ".txt"), printed);
        Matcher block = Pattern.compile("(?s)<!-- output: " + name + " -->\n```text\n(.*?)```")
                .matcher(Files.readString(DOCS.resolve(page)));
        if (!block.find()) {
            assertThat(printed)
                    .as("%s does not show the output of %s", page, name)
                    .isBlank();
            return;
        }
        List<String> shown = masked(block.group(1));
        assertThat(shown).as("the block %s in %s", name, page).isNotEmpty();
        assertThat(masked(printed)).as("the output of %s in %s", name, page).containsAll(shown);
    }

    private static List<String> masked(String text) {
        return text.lines()
                .map(line -> line.replaceAll("\\d+\\.\\d+\\.\\d+(-\\w+)+", "N")
                        .replaceAll("; in the minute before, .*", "")
                        .replaceAll("old epoch|\\S+(?= pid )|(?<=code=)[\\w-]+", "N")
                        .replaceAll("[\\w.]+(:\\d{4,5})+", "ADDRESS")
                        .replaceAll("(?<![\\w/])(/[\\w.-]+){2,}", "PATH")
                        .replaceAll("\\b(0x\\p{XDigit}+|\\p{XDigit}{8,}|\\p{XDigit}*\\d\\p{XDigit}*)\\b", "N")
                        .replaceAll("\\d+", "N")
                        .replaceAll("N([.,]N)*( (ms|s|bytes|[KMG]iB)\\b)?", "N")
                        .replaceAll("\\b(N(ms|[hms]))+\\b", "N")
                        .replaceAll("(N \\w+?)(ies|y|s)\\b", "$1")
                        .replaceAll("io \\w+, apply [\\w-]+", "TASKS")
                        .replaceAll("leader|follower|leads|follows", "ROLE")
                        .replaceAll("\\b(east|west)\\b", "SITE")
                        .replaceAll("\\s+", " ")
                        .strip())
                .filter(line -> !line.isEmpty() && !line.equals("..."))
                .toList();
    }
}
