package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The commands below one heading of a page in {@code docs/install}, and the output that the page shows. Commands are in blocks without a
 * language, and output in those with {@code text}. A line of three dots stands for output that is left out.
 */
record PageSection(List<String> commands, List<String> shown) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$");

    static PageSection of(String page, String heading) throws IOException {
        String text =
                Files.readString(BuiltRelease.PROJECT.resolve("docs/install").resolve(page));
        assertThat(text).contains("# " + heading + "\n");
        String section = text.substring(text.indexOf("# " + heading + "\n")).split("\n#+ ", -1)[0];
        List<String> commands = new ArrayList<>();
        List<String> shown = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(section).results().toList()) {
            if (block.group(1).isEmpty()) {
                commands.addAll(block.group(2).lines().toList());
            } else if (block.group(1).equals("text")) {
                shown.addAll(block.group(2)
                        .lines()
                        .filter(line -> !line.equals("..."))
                        .toList());
            }
        }
        assertThat(commands).as(heading).isNotEmpty();
        return new PageSection(commands, shown);
    }

    String script() {
        return String.join("\n", commands) + "\n";
    }

    /** Requires the shown lines in their order. Versions, numbers, the leader and the widths of columns may differ. */
    void assertShownIn(String output) {
        assertThat(withoutNumbers(output.lines().toList())).as(output).containsSubsequence(withoutNumbers(shown));
    }

    private static List<String> withoutNumbers(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceAll("[0-9]+(\\.[0-9]+){2}([-~]\\w+)*", "#")
                        .replaceAll("leads|follows", "ROLE")
                        .replaceAll("0x\\p{XDigit}+|\\p{XDigit}{7,}|[0-9][0-9.,]*", "#")
                        .replaceAll("\\s+", " ")
                        .strip())
                .toList();
    }
}
