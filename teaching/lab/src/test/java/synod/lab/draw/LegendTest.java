package synod.lab.draw;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.trace.Trace;

/** Checks that the legend explains each symbol of its picture. */
@Tag("full")
final class LegendTest {
    private static final Pattern LOOK = Pattern.compile("class=\"([^\"]+)\"");
    private static final Pattern SIGN = Pattern.compile(
            "line( is t-[a-z0-9-]+| down| paused)?|message (arrived|copy|lost|open)|disk|clock|crash|back|side side[01]");

    static Stream<String> names() {
        return Library.names().stream();
    }

    private static Set<String> signs(String markup) {
        Set<String> signs = new TreeSet<>();
        Matcher look = LOOK.matcher(markup);
        while (look.find()) {
            Matcher sign = SIGN.matcher(look.group(1));
            if (sign.lookingAt()) {
                signs.add(sign.group());
            }
        }
        for (String arrowhead : new String[] {"\u25b8", "\u25c2"}) {
            if (markup.contains(arrowhead)) {
                signs.add(arrowhead);
            }
        }
        return signs;
    }

    @ParameterizedTest
    @MethodSource("names")
    void theLegendExplainsEachSignOfThePicture(String name) {
        Trace trace = Lab.play(Library.scenario(name), null, 0);
        Chart chart = Chart.of(trace);
        Set<String> explained = signs(Legend.of(trace, chart.arrows()));
        assertThat(explained).containsAll(signs(Picture.part(trace, chart)));
    }
}
