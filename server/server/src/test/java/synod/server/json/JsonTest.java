package synod.server.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonTest {
    @Test
    void writesValuesOfAllKinds() {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        all.put("text", "x");
        all.put("long", Long.MIN_VALUE);
        all.put("part", new BigDecimal("0.25"));
        all.put("truth", true);
        all.put("none", null);
        all.put("list", List.of(1, List.of(), Map.of()));
        all.put("endless", Double.POSITIVE_INFINITY);
        all.put("file", java.nio.file.Path.of("a", "b"));
        assertThat(Json.text(all)).isEqualTo("""
                {
                  "text" : "x",
                  "long" : -9223372036854775808,
                  "part" : 0.25,
                  "truth" : true,
                  "none" : null,
                  "list" : [
                    1,
                    [ ],
                    { }
                  ],
                  "endless" : "Infinity",
                  "file" : "a/b"
                }
                """);
    }

    @Test
    void compactTextHasNoBlanks() {
        Supplier<Object> later = () -> Map.of("a\u202e", List.of(1e7, 0.1, Double.NaN));
        assertThat(Json.compact(List.of(later, List.of(), Map.of())))
                .isEqualTo("[{\"a\\u202E\":[1.0E7,0.1,\"NaN\"]},[],{}]");
    }

    @Test
    void writesADeepTree() {
        Object tree = List.of();
        for (int depth = 1; depth < 1_100; depth++) {
            tree = List.of(tree);
        }
        assertThat(Json.compact(tree)).isEqualTo("[".repeat(1_100) + "]".repeat(1_100));
    }

    @Test
    void surrogatePairsMayCrossTheEndOfABuffer() {
        for (String start : List.of("", "a")) {
            String text = start + "\ud83d\ude00".repeat(10_000);
            assertThat(Json.compact(Map.of(text, text))).isEqualTo("{\"" + text + "\":\"" + text + "\"}");
        }
    }

    @Test
    void readerGetsEachCharacterBack() {
        StringBuilder all = new StringBuilder();
        IntStream.rangeClosed(0, Character.MAX_VALUE).forEach(c -> all.append((char) c));
        assertThat(JsonReader.parse(Json.compact(Map.of("all", all)))).containsEntry("all", all.toString());
    }

    @Test
    void escapesLineBreaksAndTabs() {
        assertThat(Json.text("a\nb\tc\rd")).isEqualTo("\"a\\nb\\tc\\rd\"\n");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            value = {
                "a\"b, a\\\"b",
                "a\\b, a\\\\b",
                "a\u0001b, a\\u0001b",
                "a\u007f\u009b\u061c\u200e\u202e\u2069b, a\\u007F\\u009B\\u061C\\u200E\\u202E\\u2069b",
                "\u00e9\u20ac, \u00e9\u20ac",
                "\ud83d\ude00, \ud83d\ude00",
                "\ud83dx, \\uD83Dx",
                "x\ude00, x\\uDE00"
            })
    void escapesSpecialCharacters(String text, String expected) {
        assertThat(Json.text(text)).isEqualTo("\"" + expected + "\"\n");
    }
}
