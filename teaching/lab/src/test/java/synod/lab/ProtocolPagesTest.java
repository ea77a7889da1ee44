package synod.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.lab.Lab.Format;
import synod.lab.draw.Picture;
import synod.lab.play.Scenario;
import synod.lab.trace.Trace;

/** Checks that the pages about the protocols have current pictures and name existing classes. */
final class ProtocolPagesTest {
    private static final Pattern CLASS = Pattern.compile("`(synod\\.[a-z.]+\\.[A-Z][A-Za-z]+)`");

    /** A phone shrinks a picture up to this width, and its text stays readable. */
    private static final int MAX_SHRINKABLE_WIDTH = 470;

    /** A taller picture needs an excerpt, because the reader loses sight of the names of the processes. */
    private static final int MAX_HEIGHT = 1800;

    /** Starts a comment of a scenario that is a line {@code hide} or {@code show} for the picture in its lesson only. */
    private static final String EXCERPT = "#excerpt ";

    private static Trace excerpt(String name) {
        return Lab.play(Scenario.parse(String.valueOf(Library.text(name)).replace(EXCERPT, "")), null, 0);
    }

    private static int size(String picture, String dimension) {
        Matcher found = Pattern.compile(" " + dimension + "=\"(\\d+)\"").matcher(picture);
        assertThat(found.find()).isTrue();
        return Integer.parseInt(found.group(1));
    }

    static Stream<String> names() {
        return Library.names().stream();
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.list(Docs.PROTOCOLS)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void thePictureIsWhatTheLabMakes(String name) {
        String picture = Lab.show(excerpt(name), Format.SVG);
        Docs.assertSays(Docs.PROTOCOLS.resolve(name + ".svg"), picture);
        assertThat(size(picture, "height"))
                .as("add lines \"%shide\" and \"%sshow\"", EXCERPT, EXCERPT)
                .isLessThan(MAX_HEIGHT);
    }

    @Test
    void eachExcerptLinksToItsFullRun() throws IOException {
        List<String> needed = names().filter(
                        name -> String.valueOf(Library.text(name)).contains(EXCERPT))
                .toList();
        for (String name : needed) {
            Docs.assertSays(
                    Docs.PROTOCOLS.resolve("full/" + name + ".svg"),
                    Picture.of(Lab.play(Library.scenario(name), null, 0)));
        }
        String all = String.join("", pages().stream().map(Docs::read).toList());
        assertThat(needed).isNotEmpty().allMatch(name -> all.contains("](full/" + name + ".svg)"));
        try (Stream<Path> files = Files.list(Docs.PROTOCOLS.resolve("full"))) {
            assertThat(files).hasSameSizeAs(needed);
        }
    }

    @Test
    void eachWidePictureHasANarrowOneForPhones() throws IOException {
        String all = String.join("", pages().stream().map(Docs::read).toList());
        List<Path> needed = new ArrayList<>();
        for (String name : Library.names()) {
            Trace trace = excerpt(name);
            if (size(Picture.of(trace), "width") > MAX_SHRINKABLE_WIDTH) {
                String file = "narrow/" + name + ".svg";
                needed.add(Docs.PROTOCOLS.resolve(file));
                Docs.assertSays(Docs.PROTOCOLS.resolve(file), Picture.narrow(trace));
                assertThat(all).contains("<picture><source media=\"(max-width: 600px)\" srcset=\"" + file + "\">");
            }
        }
        try (Stream<Path> files = Files.list(Docs.PROTOCOLS.resolve("narrow"))) {
            assertThat(files).containsExactlyInAnyOrderElementsOf(needed);
        }
    }

    @Test
    void everyPictureIsOnAPageWithTheCommandThatMakesIt() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path page : pages()) {
            all.append(Docs.read(page));
        }
        for (String name : Library.names()) {
            assertThat(all).contains("(" + name + ".svg)").contains("bin/synod lab " + name);
        }
    }

    @Test
    void noPictureIsLeftOver() throws IOException {
        try (Stream<Path> files = Files.list(Docs.PROTOCOLS)) {
            assertThat(files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".svg"))
                            .map(name -> name.substring(0, name.length() - 4)))
                    .isSubsetOf(Library.names());
        }
    }

    @Test
    void theClassesThatAreNamedExist() throws IOException {
        List<String> named = new ArrayList<>();
        for (Path page : pages()) {
            Matcher found = CLASS.matcher(Docs.read(page));
            while (found.find()) {
                named.add(found.group(1));
            }
        }
        assertThat(named).hasSizeGreaterThan(20);
        for (String type : named) {
            assertThatCode(() -> Class.forName(type)).as(type).doesNotThrowAnyException();
        }
    }
}
