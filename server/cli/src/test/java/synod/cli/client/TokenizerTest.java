package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenizerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            get /a                | get;/a
              get   /a            | get;/a
            set /a 'one two'      | set;/a;one two
            set /a "one \\" two"  | set;/a;one " two
            set /a "a\\\\b"       | set;/a;a\\b
            set /a "a\\nb"        | set;/a;a\\nb
            set /a one\\ two      | set;/a;one two
            set /a 'a\\b'         | set;/a;a\\b
            set /a x'y z'"w"      | set;/a;xy zw
            get /a # why          | get;/a
            get /a#b              | get;/a#b
            """)
    void splitsLinesIntoWords(String line, String words) {
        assertThat(Tokenizer.of(line)).containsExactly(words.split(";"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            create /a #secret        | # starts a comment
            set /a C:\\secret        | a backslash outside quotes is removed
            set /a secret\\          | does not continue a line
            set /a "secret\\nb"      | stays a backslash and an n
            set /a {"secret":"b"}    | quotes inside a value are removed
            set /a $secret           | no variables
            set /a "$secret"         | no variables
            set /a "{"secret":1}"    | quotes inside a value are removed
            set /a key="secret"      | quotes inside a value are removed
            set /a 'secret''s'       | quotes inside a value are removed
            """)
    void warnsOnceWithoutRepeatingTheValue(String line, String warning) {
        List<String> warnings = new ArrayList<>();
        Tokenizer.of(line, warnings::add);
        assertThat(warnings).singleElement().asString().contains(warning).doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#all of it",
                "get /a # why",
                "set /a '#ff0000'",
                "set /a \\#ff0000",
                "set /a 'C:\\new\\'",
                "set /a '{\"a\":\"$b\"}'",
                "create /a [1] --acl 'world:anyone:r'",
                "set /a one\\ two",
                "set /a --file='a b'",
                "set /a \"it's 5$\"\t--json",
                "set /a 5$"
            })
    void clearLinesGetNoWarning(String line) {
        List<String> warnings = new ArrayList<>();
        Tokenizer.of(line, warnings::add);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set /f \\", "set /f \\  "})
    void refusesALineThatIsMeantToContinue(String line) {
        assertThatThrownBy(() -> Tokenizer.of(line))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("does not continue a line");
    }

    @Test
    void keepsEmptyWordsInQuotes() {
        assertThat(Tokenizer.of("set /a ''")).isEqualTo(List.of("set", "/a", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "   ", "# all of it"})
    void returnsNoWordsForEmptyLines(String line) {
        assertThat(Tokenizer.of(line)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set /a 'x", "set /a \"x", "set /a \"x\\\""})
    void refusesMissingClosingQuotes(String line) {
        assertThatThrownBy(() -> Tokenizer.of(line))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("missing closing quote");
    }
}
