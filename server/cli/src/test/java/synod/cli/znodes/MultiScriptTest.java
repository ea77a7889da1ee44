package synod.cli.znodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.cli.client.UsageException;

final class MultiScriptTest {
    private final List<String> warnings = new ArrayList<>();

    private List<MultiScript.Operation> parse(List<String> lines) {
        return MultiScript.parse(lines, null, warnings::add);
    }

    @Test
    void warningNamesItsLine() {
        parse(List.of("delete /a", "create /color #ff0000"));
        assertThat(warnings).singleElement().asString().startsWith("line 2: # starts a comment");
    }

    @Test
    void wordWithAnAtSignIsData(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("body"), "too many words");
        assertThat(parse(List.of("set /a '@" + file + "'"))).hasSize(1);
    }

    @Test
    void parsesOneOperationPerLine() {
        List<MultiScript.Operation> operations = parse(List.of(
                "# what changes",
                "create -e --acl auth::all /a 'one two'",
                "",
                "set --version 3 /b x   # and this",
                "delete /c",
                "check --version 0 /d"));
        assertThat(operations).extracting(MultiScript.Operation::line).containsExactly(2, 4, 5, 6);
        assertThat(operations).extracting(operation -> operation.call().path()).containsExactly("/a", "/b", "/c", "/d");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get /a                    | line 2: "get" cannot be part of a multi
            set /a                    | line 2: Missing required parameter: 'DATA'
            check /a                  | line 2: Missing required option: '--version=N'
            delete a                  | line 2: "a" is not a path
            create --ttl 5s -e /a     | line 2: choose only one: ephemeral, container
            create --acl x /a         | line 2: "x" is not scheme:id:permissions
            create --speed /a         | line 2: Unknown option: '--speed'
            delete --version x /a     | line 2: Invalid value for option '--version'
            """)
    void reportsTheLineWithAnError(String line, String message) {
        assertThatThrownBy(() -> parse(List.of("delete /fine", line)))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(message);
    }
}
