package synod.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import synod.tree.Paths;

/** Compares the search with that of Java's strings. */
final class TextSearchTest {
    @Test
    void findsTheFirstMatchInAnyCase() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            String wanted = word(random, random.nextInt(6));
            String text = word(random, random.nextInt(30));
            assertThat(new TextSearch(wanted).indexIn(Paths.of(text)))
                    .isEqualTo(text.toLowerCase(Locale.ROOT).indexOf(wanted.toLowerCase(Locale.ROOT)));
        }
    }

    private static String word(SplittableRandom random, int length) {
        return random.ints(length, 0, 3)
                .mapToObj(i -> "aAb".substring(i, i + 1))
                .collect(Collectors.joining());
    }
}
