package synod.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the loop and the migration depend on the protocol between the servers. Comments and sentences may name it. */
final class ProtocolNamesTest {
    private static final Path SOURCES = Path.of("src/main/java");
    private static final List<String> FREE = List.of("synod/server/loop", "synod/feature/migration");

    /** The doctor prints these: the code of a finding, and the value that it advises. */
    private static final Set<String> PRINTED =
            Set.of("FindingKind.java: ZAB_LIMIT", "ConfigurationChecks.java: ZAB_LIMIT", "FolderChecks.java: \"zab\"");

    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "//[^\\n]*+",
                    "/\\*.*?\\*/",
                    "\"\"\".*?\"\"\"",
                    "\"(?:[^\"\\\\]++|\\\\.)*+\"",
                    "'(?:[^'\\\\]++|\\\\.)*+'",
                    "protocol(?:\\(\\))?\\s*(?:[=!]=|\\.equals\\b)(?!\\s*null)",
                    "\\w++"),
            Pattern.DOTALL);

    private static final Pattern DEPENDENCE = Pattern.compile(
            "\\w*(?:[Zz]ab(?![a-z])|ZAB(?![A-Z])|(?i:paxos))\\w*|\"(?i:zab|paxos)\"|protocol\\W+(?:equals)?");

    private static Stream<String> dependences(String source) {
        return TOKEN.matcher(source).results().map(MatchResult::group).filter(DEPENDENCE.asMatchPredicate());
    }

    @Test
    void otherPackagesAskForCapabilities() throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (FREE.stream().noneMatch(SOURCES.relativize(file)::startsWith)) {
                    dependences(Files.readString(file)).forEach(name -> found.add(file.getFileName() + ": " + name));
                }
            }
        }
        assertThat(found)
                .as("ask NodeView.can or Capability.of instead of naming a protocol")
                .hasSameElementsAs(PRINTED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "import synod.multipaxos.Entry;",
                "if (node instanceof PaxosReplica)",
                "setup.usesZab()",
                "case ZAB -> '\"';",
                "text.equals(\"zab\")",
                "node.protocol() != ServerProtocol.DEFAULT"
            })
    void findsDependence(String source) {
        assertThat(dependences(source)).hasSize(1);
    }

    @Test
    void allowsCommentsSentencesAndOtherWords() {
        assertThat(dependences("/** With ZAB. */ warn(\"no \\\"backups\\\" with ZAB\", node.protocol()); // Paxos"))
                .isEmpty();
        assertThat(dependences("isLinearizable = can(LINEARIZABLE_READS);")).isEmpty();
    }
}
