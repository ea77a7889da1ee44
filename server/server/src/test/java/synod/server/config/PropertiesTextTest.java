package synod.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.config.PropertiesText.Entry;

/** Tests of the forms in which people type and save {@code zoo.cfg}. */
final class PropertiesTextTest {
    @TempDir
    Path folder;

    private List<String> entries(String text, Charset encoding) throws IOException {
        Path file = Files.writeString(folder.resolve("zoo.cfg"), text, encoding);
        return PropertiesText.parse(PropertiesText.read(file)).stream()
                .map(entry -> entry.key() + ">" + entry.value())
                .toList();
    }

    static Stream<Arguments> forms() {
        return Stream.of(
                arguments("a = b \nc: d\ne f\ng", List.of("a>b", "c>d", "e>f", "g>")),
                arguments("  # comment\n! too\na=1\n\n b=2 # no comment", List.of("a>1", "b>2 # no comment")),
                arguments("a=1\r\nb=2\rc=3", List.of("a>1", "b>2", "c>3")),
                arguments("\ufeffa=1\r\n", List.of("a>1")),
                arguments("b=1\na=2\nb=3", List.of("b>1", "a>2", "b>3")),
                arguments("a=b=c\nd==e\ns.1=h:1:2;2181", List.of("a>b=c", "d>=e", "s.1>h:1:2;2181")),
                arguments("a\\=b=c\\:d\ne\\ f=g", List.of("a=b>c:d", "e f>g")),
                arguments("a=\\u0041\\u00e9\nb=\\tx\\ ", List.of("a>Aé", "b>x")),
                arguments("a=C:\\\\data\\\\\nb=C:\\zk\\temp", List.of("a>C:\\data\\", "b>C:zk\temp")),
                arguments("a=1\\\r\n  2\\\n#3\nb=4", List.of("a>12#3", "b>4")),
                arguments("a=1\\\n\nb=2\\ \nc=3\\", List.of("a>1", "b>2", "c>3")),
                arguments("#a\\\nb=1\n# C:\\users", List.of("b>1")),
                arguments("\u3000a=1\\\n\u20032\u3000\n\u3000# comment", List.of("a>12")),
                arguments("a=1\u2028b=2\n#\u0085c=3", List.of("a>1\u2028b=2")),
                arguments("a=1\n\0\0", List.of("a>1", "\0\0>")),
                arguments("a=grün 密码", List.of("a>grün 密码")));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void readsUtf8(String text, List<String> expected) throws IOException {
        assertThat(entries(text, UTF_8)).isEqualTo(expected);
    }

    @Test
    void readsLatin1AsZooKeeperDoes() throws IOException {
        assertThat(entries("# Größe\r\na=grün\r\n", ISO_8859_1)).containsExactly("a>grün");
        assertThat(entries("\u00ef\u00bb\u00bfa=grün", ISO_8859_1)).containsExactly("a>grün");
        assertThat(entries("# 密码\na=1", Charset.forName("GBK"))).containsExactly("a>1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void refusesOtherFormsOfUnicode(String encoding) {
        for (String start : List.of("", "\ufeff", "\ufeff\n")) {
            assertThatThrownBy(() -> entries(start + "a=1\r\n", Charset.forName(encoding)))
                    .hasMessageContainingAll("zoo.cfg", "save it as UTF-8");
        }
    }

    @Test
    void reportsTheFirstLineOfAnEntry() {
        assertThat(PropertiesText.parse("# x\\\na=1\\\n2\n\nb=3"))
                .containsExactly(new Entry("a", "12", "line 2"), new Entry("b", "3", "line 5"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b=\\u12", "dataDir=C:\\users\\zk"})
    void refusesInvalidEscapeSequence(String line) {
        assertThatThrownBy(() -> PropertiesText.parse("a=1\n" + line))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("line 2", "a backslash itself is written \\\\");
    }
}
